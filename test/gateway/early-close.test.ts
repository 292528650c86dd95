/** Some clients write their commands and close the socket without reading the replies. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { test } from 'node:test';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const INCR = 'INCR n\r\n';
const INPUTS = {
  'one command': INCR,
  'a pipeline': INCR.repeat(900),
  'a pipeline beyond the first credit': `${INCR}${' '.repeat(50)}`.repeat(900),
  'a handshake and a transaction': `HELLO 3\r\nCLIENT SETNAME a\r\nMULTI\r\n${INCR}${INCR}EXEC\r\nQUIT\r\n`,
  'large writes': `SET k ${'v'.repeat(3_000)}\r\n${INCR}`.repeat(15),
  'writes between other commands': `PING\r\nTIME\r\n${INCR}`.repeat(5),
  'a last request that is incomplete': `${INCR}*2\r\n$4\r\nINCR`,
};

test('the commands of a client that closes at once are executed', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const gateway = await RealGateway.start(cluster, { t });
  const { redisPort } = cluster.address(0);
  const observer = await RespConnection.open(redisPort);
  for (const [route, port] of Object.entries({ directly: redisPort, 'through a gateway': gateway.port })) {
    for (const [name, input] of Object.entries(INPUTS)) {
      await t.test(`${name}, ${route}`, async () => {
        await observer.ask('DEL', 'n');
        const socket = connect(port, '127.0.0.1');
        socket.write(input, () => socket.destroy());
        await once(socket, 'close');
        const expected = input.split(INCR).length - 1;
        let reply: string | undefined;
        await poll(
          () => `InputIsKept: the counter is ${expected}, not ${reply}`,
          async () => (reply = await observer.ask('INCRBY', 'n', '0')) === `:${expected}\r\n`,
        );
      });
    }
  }
  await gateway.reaches(0, 'connections');
  await gateway.reaches(0, 'buffered_bytes');
  assert.equal(await gateway.stop(), 0);
  assert.doesNotMatch(gateway.output, /did not finish in time/);
});
