/** Requests over a limit: the client gets an error that names it, and the connection stays open. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { secretsOf } from '../../../auth/testing/secret-files.ts';
import type { ReplicaEvent } from '../../../events/replica-events.ts';
import { ANNOUNCED_BULK_BYTES_MAX, UNAUTHENTICATED_BULK_BYTES_MAX } from '../limits.ts';
import { RawClient, request } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';

const REDIS_CLI = '/usr/bin/redis-cli';
const AFFORDABLE_BYTES = 16 * 2 ** 20;
const LONG = 'v'.repeat(AFFORDABLE_BYTES + 1);
const SAID = `ERR 'set' is too large: argument 2 has ${LONG.length} bytes, the limit is 16777216 (268435456 with more memory); this request was not executed`;

function smallReplica(): StoreReplica {
  const replica = new StoreReplica();
  replica.statusChanges = {
    scriptMemory: { budgetBytes: AFFORDABLE_BYTES, affordableBytes: AFFORDABLE_BYTES },
  };
  return replica;
}

test('ioredis gets an error that names the limit of a value, also in a pipeline, and keeps its connection', async (t) => {
  const events: ReplicaEvent[] = [];
  const server = await runServer(t, smallReplica(), { observer: (event) => events.push(event) });
  const redis = new Redis({ port: server.port, host: '127.0.0.1', maxRetriesPerRequest: 0 });
  t.after(() => redis.disconnect());
  // The handshake of ioredis contains a command that only Redis Enterprise knows.
  await redis.ping();
  events.length = 0;
  await assert.rejects(redis.set('k', LONG), { message: SAID });
  const results = await redis.pipeline().set('a', '1').set('k', LONG).get('a').exec();
  assert.deepEqual(
    results?.map(([error, result]) => error?.message ?? result),
    ['OK', SAID, '1'],
  );
  assert.equal(server.statistics.connectionsReceived, 1);
  const notices = events.flatMap((event) => (event.kind === 'notice' ? [event.text] : []));
  assert.equal(notices.length, 2);
  assert.match(
    notices[0] ?? '',
    /^refused a request from 127\.0\.0\.1:\d+: 'set' is too large: argument 2 has/,
  );
  const refused = events.filter((event) => event.kind === 'commandDone' && event.outcome === 'error');
  assert.equal(refused.length, 2, 'they are counted as commands with an error');
});

test('node-redis: a transaction with a value over the limit is not executed', async (t) => {
  const server = await runServer(t, smallReplica());
  const client = createClient({ socket: { port: server.port, host: '127.0.0.1' } });
  await client.connect();
  t.after(() => client.destroy());
  await assert.rejects(client.multi().set('a', '1').set('k', LONG).exec());
  assert.equal(await client.get('a'), null);
  assert.equal(server.statistics.connectionsReceived, 1);
});

test(
  'redis-cli -x prints the limit when its input is too large',
  { skip: !existsSync(REDIS_CLI) },
  async (t) => {
    const { port } = await runServer(t, smallReplica());
    const said = await new Promise<string>((resolve) => {
      const cli = execFile(REDIS_CLI, ['-p', String(port), '-x', 'set', 'k'], (_, stdout) => resolve(stdout));
      cli.stdin?.end(LONG, 'latin1');
    });
    assert.equal(said.trim(), SAID);
  },
);

test('without a password a large request gets NOAUTH, and the connection stays open', async (t) => {
  const { port } = await runServer(t, smallReplica(), { passwords: secretsOf(t, ['open sesame']).file });
  const client = await RawClient.open(port);
  const noPassword = '-NOAUTH Authentication required.\r\n';
  await client.ask(request('SET', 'k', LONG), noPassword);
  await client.ask(request('DEL', ...Array.from({ length: 1_000 }, () => 'k')), noPassword);
  client.send(request('AUTH', 'x'.repeat(UNAUTHENTICATED_BULK_BYTES_MAX + 1)));
  await client.expectMatch(/^-ERR 'auth' is too large: argument 1 has 16385 bytes, the limit is 16384/);
  await client.ask(request('AUTH', 'open sesame') + request('SET', 'k', 'v'), '+OK\r\n+OK\r\n');
});

test('an EXEC that is too large ends its transaction', async (t) => {
  const { port } = await runServer(t, smallReplica());
  const client = await RawClient.open(port);
  client.send(request('MULTI') + request('EXEC', LONG) + request('SET', 'a', '1'));
  await client.expectMatch(
    /^\+OK\r\n-EXECABORT Transaction discarded because of: 'exec' is too large.*\r\n\+OK\r\n$/,
  );
});

test('a client gets its protocol error also if it goes on sending for a while', async (t) => {
  const { port } = await runServer(t, smallReplica());
  const client = await RawClient.open(port);
  client.send(`*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$${ANNOUNCED_BULK_BYTES_MAX + 1}\r\n`);
  client.socket.pause();
  for (let count = 0; count < 4; count += 1) {
    const error = await new Promise((resolve) => {
      client.socket.write(LONG, 'latin1', resolve);
    });
    assert.ok(!(error instanceof Error), 'its pipe does not break');
  }
  client.socket.resume();
  await client.expectMatch(/^-ERR Protocol error: invalid bulk length\r\n$/);
  await client.expectClosed();
});
