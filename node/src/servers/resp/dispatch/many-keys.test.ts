/** Commands and transactions with thousands of keys, sent by real Redis clients. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { runServer } from '../testing/running-server.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';

const REDIS_CLI = '/usr/bin/redis-cli';
const COUNT = 20_000;
const NAMES = Array.from({ length: COUNT }, (_, index) => `k${index}`);

test('ioredis: a transaction of 20,000 SETs succeeds; MGET, EXISTS, TOUCH and UNLINK take all its keys', async (t) => {
  const { port } = await runServer(t, new StoreReplica());
  const redis = new Redis({ port, host: '127.0.0.1' });
  t.after(() => redis.disconnect());
  const multi = redis.multi();
  for (const name of NAMES) multi.set(name, name);
  const results = await multi.exec();
  assert.equal(results?.length, COUNT);
  assert.ok(results?.every(([error, result]) => error === null && result === 'OK'));
  assert.deepEqual(await redis.mget(NAMES), NAMES);
  assert.equal(await redis.exists(NAMES), COUNT);
  assert.equal(await redis.touch(NAMES), COUNT);
  assert.equal(await redis.unlink(NAMES), COUNT);
  assert.deepEqual(await redis.keys('*'), []);
});

test('node-redis: MSET of 20,000 keys, and a transaction that watches as many', async (t) => {
  const { port } = await runServer(t, new StoreReplica());
  const client = createClient({ socket: { port, host: '127.0.0.1' } });
  await client.connect();
  t.after(() => client.destroy());
  await client.mSet(NAMES.flatMap((name) => [name, '1']));
  await client.watch(NAMES);
  assert.deepEqual(await client.multi().del(NAMES).dbSize().exec(), [COUNT, 0]);
});

test(
  'xargs redis-cli del deletes as many keys as fit in a command line',
  { skip: !existsSync(REDIS_CLI) },
  async (t) => {
    const replica = new StoreReplica();
    const { port } = await runServer(t, replica);
    const redis = new Redis({ port, host: '127.0.0.1' });
    t.after(() => redis.disconnect());
    await redis.mset(NAMES.flatMap((name) => [name, '1']));
    const xargs = spawn('xargs', [REDIS_CLI, '-p', String(port), 'del'], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    let said = '';
    xargs.stdout.on('data', (chunk: Buffer) => (said += chunk.toString()));
    xargs.stdin.end(NAMES.join('\n'));
    await once(xargs, 'close');
    const counts = said.trim().split('\n').map(Number);
    assert.equal(
      counts.reduce((sum, count) => sum + count, 0),
      COUNT,
      said,
    );
    assert.equal(replica.store.keyspace.size, 0);
  },
);
