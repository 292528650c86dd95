/**
 * Compares eviction with Redis 8, which has every policy. The servers count different sizes and draw
 * different samples, so the tests compare which kinds of keys survive, and what clients are told.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { EVICTION_POLICIES } from '../../../node/src/kv/state/eviction-settings.ts';
import { StoreReplica } from '../../../node/src/replica/testing/store-replica.ts';
import { runServer } from '../../../node/src/servers/resp/testing/running-server.ts';
import { RespConnection, valueOf } from '../../testing/resp-connection.ts';
import { compareWith, needs, startReference } from './testing/comparison.ts';

const VALUE = 'v'.repeat(10_000);
const KEYS = 100;
/** The fields of `INFO` that PaxosKV and Redis compare with `maxmemory`. */
const SIZE_FIELDS = ['used_memory_dataset', 'used_memory'];

async function bothServers(t: TestContext): Promise<RespConnection[]> {
  const replica = new StoreReplica();
  replica.nowMs = Date.now();
  const ports = [(await runServer(t, replica)).port, await startReference(t, 'Redis 8')];
  const connections = await Promise.all(ports.map((port) => RespConnection.open(port)));
  t.after(() => connections.forEach((connection) => connection.close()));
  return connections;
}

/** Returns the distinct replies to writing that many keys. */
async function fill(
  server: RespConnection,
  prefix: string,
  count: number,
  ...options: string[]
): Promise<unknown[]> {
  const replies = new Set<unknown>();
  for (let key = 0; key < count; key += 1)
    replies.add(await server.ask('SET', `${prefix}${key}`, VALUE, ...options));
  return [...replies];
}

async function survivors(server: RespConnection, prefix: string): Promise<string> {
  const { length } = valueOf((await server.ask('KEYS', `${prefix}*`)) ?? '') as readonly unknown[];
  return length === 0 ? 'none' : length === KEYS ? 'all' : 'some';
}

/** Fills the server, overfills it in several ways, and describes what happens. */
async function story(server: RespConnection, policy: string, sizeField: string): Promise<object> {
  await server.pipeline([['CONFIG', 'SET', 'maxmemory', '0', 'maxmemory-policy', policy], ['FLUSHALL']]);
  // The two kinds alternate, so that neither is older.
  for (let key = 0; key < KEYS; key += 1) {
    await server.ask('SET', `lasting${key}`, VALUE);
    await server.ask('SET', `expiring${key}`, VALUE, 'EX', '1000');
  }
  const [, usedBytes = ''] =
    new RegExp(`${sizeField}:(\\d+)`).exec((await server.ask('INFO', 'memory')) ?? '') ?? [];
  await server.ask('CONFIG', 'SET', 'maxmemory', String(Number(usedBytes) + 5 * VALUE.length));
  const expiringWrites = await fill(server, 'later', KEYS / 2, 'EX', '2000');
  const afterExpiring = [await survivors(server, 'lasting'), await survivors(server, 'expiring')];
  const lastingWrites = await fill(server, 'more', 2 * KEYS);
  // Redis counts the buffers of its clients, too, so it may be just below the quota now.
  await server.ask('CONFIG', 'SET', 'maxmemory', String(Number(usedBytes) - 10 * VALUE.length));
  const whenFull = await server.pipeline([
    ['EVAL', "return redis.pcall('SET', 'script', 'v')", '0'],
    ['EVAL', "#!lua\nreturn redis.call('SET', 'script', 'v')", '0'],
    ['SET', 'small', 'v'],
    ['DEL', 'absent'],
  ]);
  const hasEvicted = !/evicted_keys:0\r/.test((await server.ask('INFO', 'stats')) ?? '');
  return { expiringWrites, afterExpiring, lastingWrites, whenFull, hasEvicted };
}

test('as in Redis 8: what each policy evicts, and when it refuses writes', needs('Redis 8'), async (t) => {
  const servers = await bothServers(t);
  for (const policy of EVICTION_POLICIES.toReversed()) {
    const [ours, theirs] = await Promise.all(
      servers.map((server, at) => story(server, policy, SIZE_FIELDS[at] as string)),
    );
    assert.deepEqual(ours, theirs, policy);
  }
});

compareWith('Redis 8', 'OBJECT FREQ, OBJECT IDLETIME and TOUCH under each kind of policy', [
  ...['allkeys-lfu', 'volatile-lru', 'allkeys-random', 'noeviction'].flatMap((policy) => [
    `CONFIG SET maxmemory-policy ${policy}`,
    'DEL key',
    'OBJECT FREQ key',
    'SET key value',
    'OBJECT FREQ key',
    'EXISTS key',
    'TTL key',
    'TYPE key',
    'OBJECT FREQ key',
    'TOUCH key absent',
    'OBJECT FREQ key',
  ]),
  'CONFIG SET maxmemory-policy allkeys-lfu',
  'OBJECT IDLETIME key',
]);
