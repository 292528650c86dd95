/** Clients time out, and send their writes again through the same gateway. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { connect as connectSecurely } from 'node:tls';
import { Authority, withoutOpenssl } from '../../node/lib/tls/testing/certificates.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { FOLLOW_LEADER, RealGateway } from '../testing/real-gateway.ts';
import { askOnce, RespConnection } from '../testing/resp-connection.ts';
import { encodeCommands } from '../../node/lib/redis/encode-commands.ts';

const REFUSED = /^-UNKNOWNOUTCOME this request was not run again/;
/** The default of redis-rb. */
const TIMEOUT_MS = 1_000;
const INCR = ['INCRBY', 'balance', '100'];
const TRANSACTION = [['MULTI'], ['INCR', 'n'], ['EXEC']];

/** Returns a connection that has written, so that its next write needs no further round trip. */
async function usedConnection(port: number): Promise<RespConnection> {
  const connection = await RespConnection.open(port);
  await connection.ask('INCR', 'warm');
  return connection;
}

async function timeOut(connection: RespConnection, requests: readonly string[][]): Promise<void> {
  const replies = connection.pipeline(requests);
  await pause(TIMEOUT_MS);
  connection.close();
  assert.equal((await replies).at(-1), undefined);
}

test('a retry is refused if its first attempt has run, and runs if that has not', async (t) => {
  const cluster = await RealCluster.start(t);
  const gateway = await RealGateway.start(cluster, { t, args: FOLLOW_LEADER });

  await t.test('the followers freeze, and accept the writes later', async () => {
    const leader = await cluster.leader();
    const followers = cluster.indexes.filter((index) => index !== leader);
    const [first, second] = [await usedConnection(gateway.port), await usedConnection(gateway.port)];
    for (const index of followers) cluster.signal(index, 'SIGSTOP');
    await Promise.all([timeOut(first, [INCR]), timeOut(second, TRANSACTION)]);
    const retrying = await RespConnection.open(gateway.port);
    const retried = retrying.pipeline([INCR, ...TRANSACTION, ['MGET', 'balance', 'n']]);
    for (const index of followers) cluster.signal(index, 'SIGCONT');
    const [incremented = '', , , executed = '', values] = await retried;
    // A new leader may have dropped the first attempts.
    assert.ok(REFUSED.test(incremented) || incremented === ':100\r\n', incremented);
    assert.ok(REFUSED.test(executed) || executed === '*1\r\n:1\r\n', executed);
    assert.equal(values, '*2\r\n$3\r\n100\r\n$1\r\n1\r\n');
    assert.equal(await retrying.ask(...INCR), ':200\r\n');
    retrying.close();
  });

  await t.test('the write is sent to replicas that have lost power', async () => {
    await cluster.allReady();
    const connection = await usedConnection(gateway.port);
    for (const index of cluster.indexes) cluster.signal(index, 'SIGSTOP');
    await timeOut(connection, [['INCR', 'visits']]);
    const retrying = await RespConnection.open(gateway.port);
    const retried = retrying.ask('INCR', 'visits');
    await cluster.kill(...cluster.indexes);
    for (const index of cluster.indexes) cluster.restart(index);
    assert.equal(await retried, ':1\r\n');
    assert.equal(await retrying.ask('GET', 'visits'), '$1\r\n1\r\n');
    retrying.close();
  });
});

/** Returns when the gateway has written the reply, which a pause of the replica makes late. */
async function answerLate(
  cluster: RealCluster,
  gateway: RealGateway,
  socket: Socket,
  words: string[],
): Promise<void> {
  const sentBytes = await gateway.metric('sent_bytes_total');
  cluster.signal(0, 'SIGSTOP');
  socket.write(encodeCommands([words]));
  await pause(TIMEOUT_MS);
  cluster.signal(0, 'SIGCONT');
  await poll('the reply is written', async () => (await gateway.metric('sent_bytes_total')) > sentBytes);
}

test('a reply that crosses the timeout of its client counts as unread', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const gateway = await RealGateway.start(cluster, { t });
  const deaf = connect(gateway.port, '127.0.0.1').pause();
  await once(deaf, 'connect');
  await answerLate(cluster, gateway, deaf, ['INCR', 'n']);
  // Like redis-py, the client shuts the socket down before it closes it.
  await once(deaf.end(), 'finish');
  deaf.destroy();
  assert.match(await askOnce(gateway.port, 'INCR', 'n'), REFUSED);
  assert.equal(await gateway.metric('refused_retries_total'), 1);
});

test('a client that reads a late reply and closes has not timed out', { skip: withoutOpenssl }, async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const authority = new Authority(t, 'applications');
  const { certificate, key } = authority.issue();
  const args = [`--tls-cert-file=${certificate}`, `--tls-key-file=${key}`, '--tls-allow-plaintext'];
  const gateway = await RealGateway.start(cluster, { t, args });
  const address = { port: gateway.port, host: '127.0.0.1' };
  await askOnce(gateway.port, 'RPUSH', 'jobs', 'a', 'b', 'c', 'd', 'e');
  for (const open of [() => connect(address), () => connectSecurely({ ...address, ca: authority.pem })]) {
    for (const words of [
      ['INCR', 'n'],
      ['BLPOP', 'jobs', '0'],
    ]) {
      const socket = open();
      socket.write('PING\r\n');
      await once(socket, 'data');
      socket.once('data', () => socket.destroySoon());
      await answerLate(cluster, gateway, socket, words);
      await gateway.reaches(0, 'connections');
    }
  }
  assert.equal(await askOnce(gateway.port, 'INCR', 'n'), ':3\r\n');
  await gateway.stop();
  assert.equal(await askOnce(cluster.address(0).redisPort, 'LLEN', 'jobs'), ':3\r\n');
});

test('a write that times out during CLIENT PAUSE runs once', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const gateway = await RealGateway.start(cluster, { t });
  const { redisPort } = cluster.address(0);
  const [short, long] = [await usedConnection(gateway.port), await usedConnection(gateway.port)];
  const retries = [await RespConnection.open(gateway.port), await RespConnection.open(gateway.port)] as const;
  t.after(() => retries.forEach((each) => each.close()));
  // The gateway stops reading this pipeline, so it cannot see that its client has left.
  const pipeline = Array.from({ length: 3_000 }, (_, index) => ['RPUSH', 'jobs', String(index).padEnd(200)]);
  assert.equal(await askOnce(redisPort, 'CLIENT', 'PAUSE', '60000', 'WRITE'), '+OK\r\n');
  assert.match(
    await text(connect(gateway.port, '127.0.0.1').end('INCR n\r\n')),
    /^-CLUSTERDOWN .* not executed/,
  );
  await Promise.all([timeOut(short, [INCR]), timeOut(long, pipeline)]);
  const retried = Promise.all([retries[0].ask(...INCR), retries[1].pipeline(pipeline)]);
  await pause(TIMEOUT_MS);
  assert.equal(await askOnce(redisPort, 'CLIENT', 'UNPAUSE'), '+OK\r\n');
  assert.equal((await retried)[0], ':100\r\n');
  assert.equal(await askOnce(redisPort, 'LLEN', 'jobs'), ':3000\r\n');
});
