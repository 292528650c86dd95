/** What cluster clients get if they ask all nodes, or select another database. Shard 1 has the key `foo`. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { poll } from '../testing/poll.ts';
import { PushClient } from '../testing/push-client.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { ask } from './testing/one-request.ts';

const REPLICAS = [0, 1, 2];

test('the nodes of the cluster port add up to one cluster', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 0, replicas: REPLICAS.length });
  await t.test('without shards, one node counts each client', (each) => countOnce(each, cluster));
  await cluster.growTo(2);
  await t.test('with shards, one node counts each client', (each) => countOnce(each, cluster));
  await t.test('the other databases are found on shard 0', () => otherDatabases(cluster));
});

async function mastersOf(cluster: ShardedCluster): Promise<number[]> {
  return await Promise.all(
    cluster.shards.map(async (site) => site.cluster.address(await site.cluster.leader()).clusterPort),
  );
}

async function all(ports: readonly number[], request: string): Promise<string[]> {
  return await Promise.all(ports.map((port) => ask(port, request)));
}

function sum(replies: readonly string[], pattern: RegExp): number {
  return replies.reduce((total, reply) => total + Number(pattern.exec(reply)?.[1]), 0);
}

async function countOnce(t: TestContext, cluster: ShardedCluster): Promise<void> {
  const addresses = cluster.shards.flatMap((_, shard) =>
    REPLICAS.map((each) => cluster.address(shard, each)),
  );
  const nodes = addresses.map(({ clusterPort }) => clusterPort);
  const gateway = await RealGateway.start(cluster.shard(0).cluster, { t });
  const ports = [...nodes, ...addresses.map(({ redisPort }) => redisPort), gateway.port];
  const name = `of-${nodes.length}`;
  for (const port of ports) {
    const client = await PushClient.open(t, port);
    await client.ask(`CLIENT SETNAME ${name}`);
    // This leaves a parked stream at shard 1.
    if (port === gateway.port) await client.ask('GET foo');
    await client.ask(`SUBSCRIBE ${name}`, `PSUBSCRIBE ${name}:${port}:*`);
  }
  for (const asked of [nodes, await mastersOf(cluster)]) {
    assert.equal(sum(await all(asked, `PUBSUB NUMSUB ${name}`), /,(\d+)/), ports.length);
    assert.equal(sum(await all(asked, 'PUBSUB NUMPAT'), /(\d+)/), ports.length);
    assert.equal(sum(await all(asked, 'INFO stats'), /pubsub_patterns:(\d+)/), ports.length);
    assert.equal((await all(asked, 'PUBSUB CHANNELS')).filter(Boolean).length, cluster.shards.length);
  }
  const lines = (await all(nodes, 'CLIENT LIST')).flatMap((list) => list.split('\n'));
  const named = lines.filter((line) => line.includes(` name=${name} `));
  assert.equal(named.length, ports.length);
  const id = /id=(\d+)/.exec(named[0] ?? '')?.[1];
  assert.equal(
    (await all(nodes.slice(0, REPLICAS.length), `CLIENT LIST ID ${id}`)).filter(Boolean).length,
    1,
  );

  const subscriber = await PushClient.open(t, cluster.address(0, 2).clusterPort);
  await subscriber.ask('SSUBSCRIBE bar');
  await poll(
    'the shard channel has one subscriber',
    async () => sum(await all(nodes, 'PUBSUB SHARDNUMSUB bar'), /,(\d+)/) === 1,
  );
  // The Redis port of each replica still answers for its whole group.
  const ofGroup = 2 * REPLICAS.length + 1;
  for (const replica of REPLICAS)
    assert.equal(
      await ask(cluster.address(0, replica).redisPort, `PUBSUB NUMSUB ${name}`),
      `${name},${ofGroup}`,
    );
}

async function otherDatabases(cluster: ShardedCluster): Promise<void> {
  const [first = 0, second = 0] = await mastersOf(cluster);
  for (const request of [
    'GET foo',
    'READONLY|GET foo',
    'WATCH foo',
    'MULTI|SELECT 2|INCR foo',
    'MULTI|SELECT 2|GET foo',
    'EVAL return 1 foo',
  ])
    assert.equal(await ask(second, `SELECT 1|${request}`), `Error: MOVED 12182 127.0.0.1:${first}`, request);
  assert.equal(await ask(first, 'SELECT 1|MSET foo 1 bar 2|COPY foo foo DB 2|SELECT 2|GET foo'), '1');
  assert.match(await ask(first, 'SELECT 1|MOVE bar 0'), /database 0 is sharded/);
  for (const [request, atFirst, atSecond] of [
    ['DBSIZE', '2', '0'],
    ['KEYS f*', 'foo', ''],
    ['SCAN 0 MATCH f*', '0,foo', '0,'],
    ['CLUSTER COUNTKEYSINSLOT 12182', '1', '0'],
    ['CLUSTER GETKEYSINSLOT 12182 5', 'foo', ''],
    ['FLUSHDB', 'OK', 'OK'],
    ['READONLY|RANDOMKEY', 'null', 'null'],
  ]) {
    const replies = [await ask(first, `SELECT 1|${request}`), await ask(second, `SELECT 1|${request}`)];
    assert.deepEqual(replies, [atFirst, atSecond], request);
  }
  for (const port of [first, second]) {
    const ranges = new RegExp(`^0,16382,127.0.0.1,${first},.*,16383,16383,127.0.0.1,${second},`);
    assert.match(await ask(port, 'SELECT 1|CLUSTER SLOTS'), ranges);
    assert.match(await ask(port, 'SELECT 1|SELECT 0|CLUSTER SLOTS'), /^0,8191,/);
  }
}
