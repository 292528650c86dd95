/** `INFO`, `MEMORY STATS` and `PUBSUB` through a gateway cover all shards. Shard 1 has the key `foo`. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { poll } from '../testing/poll.ts';
import { PushClient } from '../testing/push-client.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { ask } from './testing/one-request.ts';

const KEYS = 200;

interface Scene {
  readonly cluster: ShardedCluster;
  /** The port of the gateway. */
  readonly port: number;
}

async function fieldsOf(port: number, request: string): Promise<Record<string, string | undefined>> {
  const lines = (await ask(port, request)).split('\r\n');
  return Object.fromEntries(lines.map((line) => line.split(':') as [string, string]));
}

async function assertKeys(port: number, keys: number, staleShards = ''): Promise<void> {
  const { db0 = '', stale_shards: stale } = await fieldsOf(port, 'INFO');
  assert.deepEqual([db0.split(',')[0], stale], [`keys=${keys}`, staleShards]);
}

test('a gateway describes the shards as one server', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 1, dataQuota: '16MiB' });
  const scene = { cluster, port: (await RealGateway.start(cluster.shard(0).cluster, { t })).port };
  await t.test('each key is counted once at every step of a split', () => countKeys(scene));
  await t.test('memory and counters are the sums over the shards', () => addUp(scene));
  await t.test('PUBSUB finds the subscribers of all shards', () => findSubscribers(t, scene));
  await t.test('a transaction can ask for many channels, but not for any number of patterns', () =>
    askOften(scene),
  );
  await t.test('a shard that hangs or is down has its last known figures', () => loseShard(scene));
});

async function countKeys({ cluster, port }: Scene): Promise<void> {
  await ask(port, Array.from({ length: KEYS }, (_, index) => `SET key:${index} x`).join('|'));
  const split = await cluster.beginSplit();
  await split.runThrough('give');
  await assertKeys(port, KEYS);
  await split.runThrough('take');
  assert.equal(await ask(cluster.address(1).clusterPort, 'SET foo x'), 'OK');
  await assertKeys(port, KEYS + 1);
  await split.runThrough('drop');
  await assertKeys(port, KEYS + 1);
  await split.finish();
  // Concurrent clients share queries, but each must see its own write.
  await Promise.all(
    Array.from({ length: 30 }, async (_, index) => {
      const { db0 = '' } = await fieldsOf(port, `SET {foo}${index} x PX 900000|INFO keyspace`);
      assert.match(db0, /expires=[1-9]/);
    }),
  );
  assert.equal(await ask(port, 'DBSIZE'), String(KEYS + 31));
  await assertKeys(port, KEYS + 31);
  assert.match(await ask(port, 'MULTI|SET foo y|INFO keyspace|EXEC'), new RegExp(`db0:keys=${KEYS + 31},`));
  assert.match(await ask(port, 'SELECT 3|SET a b|INFO keyspace'), /expires=30,avg_ttl=8\d{5}\s+db3:keys=1,/);
}

async function addUp({ cluster, port }: Scene): Promise<void> {
  for (const site of cluster.shards)
    await site.until('it has swept', ({ ownership }) => ownership?.isSweeping === false);
  await ask(port, 'GET foo|GET {foo}missing|GET {bar}missing');
  const all = await fieldsOf(port, 'INFO');
  const parts = await Promise.all(
    [0, 1].map((shard) => fieldsOf(cluster.address(shard).clusterPort, 'INFO')),
  );
  for (const field of ['used_memory', 'db_used_memory', 'maxmemory', 'keyspace_hits', 'keyspace_misses'])
    assert.equal(Number(all[field]), Number(parts[0]?.[field]) + Number(parts[1]?.[field]), field);
  assert.equal(all['maxmemory_human'], '32.00M');
  const statistics = new RegExp(`keys.count,${KEYS + 32},.*dataset.bytes,${all['used_memory']},`);
  for (const key of ['foo', 'bar']) assert.match(await ask(port, `GET ${key}|MEMORY STATS`), statistics);
}

async function findSubscribers(t: TestContext, { cluster, port }: Scene): Promise<void> {
  for (const [shard, channel] of ['bar', 'foo'].entries()) {
    const client = await PushClient.open(t, cluster.address(shard).clusterPort);
    await client.ask(
      `SSUBSCRIBE ${channel}`,
      'SUBSCRIBE news',
      `SUBSCRIBE only:${shard}`,
      'PSUBSCRIBE n*',
      `PSUBSCRIBE ${shard}*`,
    );
  }
  for (const [request = '', reply] of [
    ['NUMSUB news only:1 nobody news', 'news,2,only:1,1,nobody,0,news,2'],
    ['NUMSUB', ''],
    ['NUMPAT', '3'],
    ['CHANNELS', 'news,only:0,only:1'],
    ['CHANNELS *:1', 'only:1'],
    ['SHARDCHANNELS', 'bar,foo'],
    ['SHARDNUMSUB foo', 'foo,1'],
    ['SHARDNUMSUB foo bar a', 'foo,1,bar,1,a,0'],
  ])
    assert.equal(await ask(port, `PUBSUB ${request}`), reply, request);
  assert.equal(await ask(port, 'MULTI|INCR bar|PUBSUB NUMPAT|DEL bar|EXEC'), '1,3,1');
}

async function askOften({ port }: Scene): Promise<void> {
  const execute = async (count: number, requestOf: (index: number) => string): Promise<string[]> => {
    const requests = Array.from({ length: count }, (_, index) => requestOf(index));
    return (await ask(port, ['MULTI', ...requests, 'EXEC'].join('|'))).split(',');
  };
  assert.deepEqual(
    await execute(3000, (index) => `PUBSUB NUMSUB only:${index}`),
    Array.from({ length: 3000 }, (_, index) => [`only:${index}`, index < 2 ? '1' : '0']).flat(),
  );
  const matches = await execute(1100, (index) => `PUBSUB CHANNELS *:${index}`);
  assert.deepEqual(matches.slice(0, 3), ['only:0', 'only:1', '']);
  assert.match(matches.slice(1000).join(), /too many different PUBSUB commands/);
  assert.equal(await ask(port, 'PUBSUB CHANNELS *:1'), 'only:1');
}

async function loseShard({ cluster, port }: Scene): Promise<void> {
  const second = cluster.shard(1).cluster;
  second.signal(0, 'SIGSTOP');
  const [subscribers] = await Promise.all([
    ask(port, 'PUBSUB NUMSUB news'),
    assertKeys(port, KEYS + 31, '1'),
  ]);
  assert.equal(subscribers, 'news,1');
  second.signal(0, 'SIGCONT');
  await poll(
    'the shard answers again',
    async () => (await fieldsOf(port, 'INFO paxoskv'))['stale_shards'] === '',
  );
  await second.kill(0);
  await ask(port, 'SET bar x');
  await assertKeys(port, KEYS + 32, '1');
}
