import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { Redis } from 'ioredis';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { runServer } from '../testing/running-server.ts';

async function connect(t: TestContext, replica = new StoreReplica()): Promise<Redis> {
  const { port } = await runServer(t, replica);
  const client = new Redis({ host: '127.0.0.1', port, retryStrategy: null });
  t.after(() => client.disconnect());
  return client;
}

function config(client: Redis, line: string): Promise<unknown> {
  return client.call('CONFIG', ...line.split(' '));
}

/** Returns the names and values, separated by spaces. */
async function get(client: Redis, patterns: string): Promise<string> {
  const reply = (await config(client, `GET ${patterns}`)) as object;
  return (Array.isArray(reply) ? reply : Object.entries(reply).flat()).join(' ');
}

test('maxmemory takes the units of Redis', async (t) => {
  const client = await connect(t);
  const sizes = {
    '7': 7,
    '7B': 7,
    '2k': 2000,
    '2KB': 2048,
    '3m': 3e6,
    '3mb': 3_145_728,
    '1g': 1e9,
    '1Gb': 2 ** 30,
  };
  for (const [text, bytes] of Object.entries(sizes)) {
    await config(client, `SET maxmemory ${text}`);
    assert.equal(await get(client, 'maxmemory'), `maxmemory ${bytes}`);
  }
  for (const text of ['-1', '1.5gb', 'mb', '1tb', '1MiB'])
    await assert.rejects(config(client, `SET maxmemory ${text}`), /argument must be a memory value/);
  await assert.rejects(config(client, 'SET maxmemory 99999999999gb'), /argument must be between/);
});

test("CONFIG GET and INFO show the policy of the connection's database", async (t) => {
  const client = await connect(t);
  await config(client, 'SET maxmemory-policy ALLKEYS-LRU DB1-maxmemory-policy noeviction db1-maxmemory 1mb');
  assert.equal(await get(client, 'maxmemory-policy'), 'maxmemory-policy allkeys-lru');
  await client.select(1);
  await client.set('key', 'value');
  assert.equal(await get(client, 'maxmemory-p*'), 'maxmemory-policy noeviction');
  const info = (await client.info('memory')).split('\r\n');
  const lines = [
    'maxmemory_policy:noeviction',
    'maxmemory_policy_global:allkeys-lru',
    'db_maxmemory:1048576',
  ];
  for (const line of [...lines, `db_used_memory:${112 + 3 + 5}`]) assert(info.includes(line), line);
  assert.equal(await get(client, 'db*'), 'db1-maxmemory-policy noeviction db1-maxmemory 1048576');

  await config(client, 'SET db1-maxmemory-policy default db1-maxmemory default');
  assert.equal(await get(client, 'maxmemory-policy db*'), 'maxmemory-policy allkeys-lru');
  assert.equal(await get(client, 'DB1-maxmemory-policy'), 'db1-maxmemory-policy default');
  for (const name of ['db01-maxmemory', 'db1024-maxmemory', 'db1-maxmemory-samples'])
    await assert.rejects(config(client, `SET ${name} 1`), /Unknown option/);
});

test('a managed setting accepts only its present value, and a refusal changes nothing', async (t) => {
  const replica = new StoreReplica();
  const client = await connect(t, replica);
  const args = ['manage', 'maxmemory-policy', 'volatile-ttl'];
  replica.store.executor.execute(INTERNAL.settings, args, { nowMs: 0, random: 0 });
  await config(client, 'SET maxmemory-policy volatile-ttl maxmemory-samples 9');
  for (const policy of ['allkeys-lru', 'default'])
    await assert.rejects(config(client, `SET maxmemory-samples 3 maxmemory-policy ${policy}`), /is managed/);
  assert.equal(await get(client, 'maxmemory-[ps]*'), 'maxmemory-policy volatile-ttl maxmemory-samples 9');
});

test("a managed policy accepts the value that CONFIG GET shows in the connection's database", async (t) => {
  const replica = new StoreReplica();
  const client = await connect(t, replica);
  const args = ['manage', 'maxmemory-policy', 'noeviction', 'db1-maxmemory-policy', 'allkeys-lru'];
  replica.store.executor.execute(INTERNAL.settings, args, { nowMs: 0, random: 0 });
  await client.select(1);
  assert.equal(await config(client, 'SET maxmemory-policy allkeys-lru'), 'OK');
  assert.equal(await config(client, 'SET maxmemory-policy ALLKEYS-LRU maxmemory-samples 9'), 'OK');
  await client.select(0);
  await assert.rejects(config(client, 'SET maxmemory-policy allkeys-lru'), /is managed/);
  assert.equal(await get(client, 'maxmemory-[ps]*'), 'maxmemory-policy noeviction maxmemory-samples 9');
});

test('parameters that only tune Redis are validated and stored', async (t) => {
  const client = await connect(t);
  assert.equal(
    await config(client, 'SET stop-writes-on-bgsave-error no hz 50 auto-aof-rewrite-min-size 1kb'),
    'OK',
  );
  assert.equal(await get(client, 'auto-aof-rewrite-min-size hz'), 'auto-aof-rewrite-min-size 1024 hz 50');
  await assert.rejects(config(client, 'SET activedefrag maybe'), /'activedefrag'.*one of no, yes/);
});

test('a request for less durability succeeds, and CONFIG GET shows that nothing changed', async (t) => {
  const client = await connect(t);
  assert.equal(await client.call('CONFIG', 'SET', 'appendfsync', 'everysec', 'save', '900 1 300 10'), 'OK');
  assert.equal(await get(client, 'appendfsync save'), 'appendfsync always save ');
  await assert.rejects(config(client, 'SET save 900'), /Invalid save parameters/);
  await assert.rejects(config(client, 'SET appendfsync often'), /everysec, always, no/);
});

test('a parameter whose effect would be missed is refused', async (t) => {
  const client = await connect(t);
  for (const change of [
    'appendonly no',
    'dir backups',
    'maxclients 5',
    'min-replicas-to-write 2',
    'protected-mode yes',
    'replica-read-only yes',
  ])
    await assert.rejects(config(client, `SET ${change}`), /immutable config|Unknown option/, change);
});
