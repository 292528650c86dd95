/** A cache beside a queue, on three replicas. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EventStream } from '../../node/src/servers/http/testing/event-stream.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { PushClient } from '../testing/push-client.ts';
import { RealCluster } from '../testing/real-cluster.ts';

const VALUE = 'v'.repeat(880);

function keys(prefix: string, from: number, end: number): string[] {
  return Array.from({ length: end - from }, (_, at) => `${prefix}${from + at}`);
}

async function fill(client: PushClient, prefix: string, from: number, end: number): Promise<void> {
  for (let first = from; first < end; first += 50) {
    const replies = await client.connection.pipeline(
      keys(prefix, first, first + 50).map((key) => ['SET', key, VALUE]),
    );
    assert.deepEqual(new Set(replies), new Set(['+OK\r\n']));
  }
}

test('eviction on three replicas', async (suite) => {
  const cluster = await RealCluster.start(suite);
  const clients = await Promise.all(
    cluster.addresses.map(({ redisPort }) => PushClient.open(suite, redisPort)),
  );
  const leader = await cluster.leader();
  const [first, second] = cluster.indexes.filter((index) => index !== leader) as [number, number];
  const [reader, writer] = [clients[first], clients[second]] as [PushClient, PushClient];

  await suite.test(
    'subscribers, watchers, caching clients and monitors hear of it at a follower',
    async (t) => {
      await writer.ask(
        'CONFIG SET db0-maxmemory 1500 maxmemory-policy allkeys-lrm notify-keyspace-events Ee',
      );
      await writer.ask(`SET old ${VALUE}`);
      const listener = await PushClient.open(t, cluster.address(first).redisPort);
      await listener.ask('SUBSCRIBE __keyevent@0__:evicted', 'CLIENT TRACKING ON', 'GET old', 'WATCH old');
      const { httpPort, adminPort } = cluster.address(first);
      const watch = await EventStream.open(`http://127.0.0.1:${httpPort}/v1/watch?key=old`);
      t.after(() => watch.close());
      await writer.ask(`SET new ${VALUE}`);
      await eventually('both pushes have come', () => listener.pushes.length === 2);
      assert.deepEqual(listener.pushes.toSorted(), ['invalidate old', 'message __keyevent@0__:evicted old']);
      assert.deepEqual((await watch.first(2))[1]?.data['events'], [{ type: 'evict', key: 'old' }]);
      assert.equal(await listener.ask('MULTI', 'GET new', 'EXEC'), null);
      assert.match((await listener.connection.ask('INFO', 'stats')) ?? '', /^evicted_keys:1\r$/m);
      const metrics = await (await fetch(`http://127.0.0.1:${adminPort}/metrics`)).text();
      assert.match(metrics, /^paxoskv_keys_evicted_total(\{.*\})? 1$/m);
      await writer.ask('CONFIG SET db0-maxmemory 0 maxmemory-policy noeviction', 'FLUSHALL');
    },
  );

  await suite.test('a value that travels in pieces displaces small ones', async () => {
    await writer.ask('CONFIG SET maxmemory 3000000 db1-maxmemory-policy allkeys-lru');
    await fill(writer, 'job', 0, 100);
    for (const client of [reader, writer]) await client.ask('SELECT 1');
    await fill(writer, 'small', 0, 3_000);
    assert.equal(await writer.connection.ask('SET', 'large', 'x'.repeat(2_000_000)), '+OK\r\n');
    await eventually('the cache fits its quota', async () => Number(await reader.ask('DBSIZE')) <= 900);
    assert.equal(await reader.ask('STRLEN large'), 2_000_000);
  });

  await suite.test('keys that only a follower has read survive, also under a new leader', async () => {
    await writer.ask('FLUSHDB', 'CONFIG SET db1-maxmemory 1000000 db1-maxmemory-policy allkeys-lfu');
    await fill(writer, 'page', 0, 1_000);
    const hot = keys('page', 0, 50).join(' ');
    for (const client of [clients[leader] as PushClient, writer]) {
      await client.ask('SELECT 1');
      // A new key has a frequency of 5, and every key loses 1 whenever a new minute begins.
      await eventually('a peer knows that all hot keys are used frequently', async () => {
        await reader.connection.pipeline(Array.from({ length: 50 }, () => ['MGET', ...hot.split(' ')]));
        const replies = await client.connection.pipeline(
          hot.split(' ').map((key) => ['OBJECT', 'FREQ', key]),
        );
        return replies.every((reply) => Number(reply?.slice(1)) >= 8);
      });
    }
    await fill(writer, 'page', 1_000, 2_000);
    await cluster.kill(leader);
    await eventually('a new leader takes writes', async () => (await writer.ask('SET probe 1')) === 'OK');
    await fill(writer, 'page', 2_000, 3_000);
    assert.equal(await reader.ask(`EXISTS ${hot}`), 50);
    assert.ok(Number(await reader.ask(`EXISTS ${keys('page', 50, 1_000).join(' ')}`)) < 100);
    assert.equal(await reader.ask('SELECT 0', 'DBSIZE'), 100);
    cluster.restart(leader);
    await cluster.allReady();
    await cluster.assertSameState();
  });
});

test('a cache without maxmemory evicts at the safe quota, for values of any size', async (t) => {
  const cluster = await RealCluster.start(t, 1, { memoryLimit: '256MiB' });
  const { connection } = await PushClient.open(t, cluster.address(0).redisPort);
  await connection.ask('CONFIG', 'SET', 'maxmemory-policy', 'allkeys-lru');
  // Together these take 48 MB, and the safe quota is 36 MiB.
  const replies: unknown[] = [];
  const [small, large] = ['v'.repeat(20_000), 'v'.repeat(4_000_000)];
  for (let first = 0; first < 1_000; first += 100)
    replies.push(
      ...(await connection.pipeline(keys('small', first, first + 100).map((key) => ['SET', key, small]))),
    );
  for (const key of keys('large', 0, 7)) replies.push(await connection.ask('SET', key, large));
  assert.deepEqual(new Set(replies), new Set(['+OK\r\n']));
  assert.equal(await connection.ask('EXISTS', ...keys('large', 0, 7)), ':7\r\n');
  assert.ok(Number((await connection.ask('DBSIZE'))?.slice(1)) < 500);
});
