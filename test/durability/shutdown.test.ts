/**
 * After SIGTERM, a replica shuts down within seconds, and every client gets a reply or a closed connection.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import path from 'node:path';
import { test } from 'node:test';
import { connect as connectSecurely } from 'node:tls';
import { SECRET } from '../../node/src/auth/testing/secret-files.ts';
import { NO_CREDENTIALS } from '../../node/src/process/options/credential-options.ts';
import { Authority, withoutOpenssl } from '../../node/lib/tls/testing/certificates.ts';
import { eventually, inTime } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection, valueOf } from '../testing/resp-connection.ts';

test('SIGTERM ends a replica with code 0, and every request in flight has an answer or an end', async (t) => {
  const cluster = await RealCluster.start(t);
  for (const role of ['leader', 'follower'] as const) {
    await t.test(`a ${role}`, async () => {
      const leader = await cluster.leader();
      const index = role === 'leader' ? leader : (leader + 1) % 3;
      await endsWell(cluster, index, `counter of a ${role}`);
      cluster.restart(index);
      await cluster.allReady();
      await cluster.assertSameState();
    });
  }
});

for (const usesTls of [false, true]) {
  const title = `a shutdown cuts off no reply and resets no connection, ${usesTls ? 'with' : 'without'} TLS`;
  test(title, { skip: withoutOpenssl }, async (t) => {
    const authority = new Authority(t);
    const clusterSecret = path.join(authority.directory, 'cluster-secret');
    writeFileSync(clusterSecret, SECRET);
    const tls = { ...authority.replicaFiles(), allowsPlaintext: true };
    const cluster = await RealCluster.start(t, 1, { access: { ...NO_CREDENTIALS, clusterSecret, tls } });
    const address = { host: '127.0.0.1', port: cluster.address(0).redisPort };
    const admin = await RespConnection.open(address.port);
    /** Waits for the first reply, but does not read it. */
    const send = async (requests: string): Promise<Socket> => {
      const socket = usesTls ? connectSecurely({ ...address, ca: authority.pem }) : connect(address);
      t.after(() => socket.destroy());
      socket.setEncoding('latin1').write(requests);
      await once(socket, 'readable');
      return socket;
    };
    const long = 'x'.repeat(6 * 1024 * 1024);
    const bulk = `$${long.length}\r\n${long}\r\n`;
    assert.equal(await admin.ask('RPUSH', 'long', long), ':1\r\n');
    const subscriber = await send('SUBSCRIBE c\n');
    assert.equal(await admin.ask('PUBLISH', 'c', long), ':1\r\n');
    const slow = await send('LPOP long\n');
    const blocked = await send('PING\nBRPOP jobs 0\nINCR never\n');
    const transaction = await send('MULTI\nINCR never\n');

    cluster.signal(0, 'SIGTERM');
    assert.equal(await readAll(blocked), '+PONG\r\n');
    // An open transaction is served for longest, so no connection executes requests after this one has ended.
    assert.equal(await readAll(transaction), '+OK\r\n+QUEUED\r\n');
    slow.write('INCR never\n');
    const [reply, messages] = await Promise.all([readAll(slow), readAll(subscriber)]);
    assert.ok(reply === bulk, `the reply has ${reply.length} of ${bulk.length} bytes`);
    assert.ok(messages.endsWith(bulk), 'the subscriber gets its whole message');
    assert.equal(await cluster.ended(0), 'exit code 0');

    // A client that connects at the first possible moment gets no error either.
    cluster.restart(0);
    const early = await eventually('the port is open', () =>
      RespConnection.open(address.port).catch(() => undefined),
    );
    assert.deepEqual(await early.pipeline([['READONLY'], ['EXISTS', 'never', 'long']]), [
      '+OK\r\n',
      ':0\r\n',
    ]);
  });
}

/** Rejects if the connection is reset. */
async function readAll(socket: Socket): Promise<string> {
  return (await inTime('the connection ends', socket.toArray())).join('');
}

async function endsWell(cluster: RealCluster, index: number, counter: string): Promise<void> {
  const port = cluster.address(index).redisPort;
  const idle = await RespConnection.open(port);
  assert.equal(await idle.ask('PING'), '+PONG\r\n');
  const busy = await Promise.all(Array.from({ length: 5 }, () => RespConnection.open(port)));
  const replies = busy.flatMap((connection) =>
    Array.from({ length: 500 }, () => connection.ask('INCR', counter)),
  );
  await replies[0];
  cluster.signal(index, 'SIGTERM');

  const outcomes = await inTime('every request is answered or its connection closed', Promise.all(replies));
  const acknowledged = outcomes.filter((outcome) => outcome?.startsWith(':') === true).length;
  assert.deepEqual(
    outcomes.filter((outcome) => outcome?.startsWith(':') === false),
    [],
  );
  assert.equal(await cluster.ended(index), 'exit code 0');
  await eventually('an idle connection is closed too', () => idle.isClosed);

  await cluster.leader();
  const survivor = await RespConnection.open(cluster.address((index + 1) % 3).redisPort);
  const count = Number(valueOf((await survivor.ask('GET', counter)) ?? '-lost\r\n'));
  assert.equal(count, acknowledged, 'a request without a reply was not executed');
}
