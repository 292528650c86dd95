/** What the clients of the Redis port and the cluster port see. The key `foo` moves, and `bar` stays. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { poll } from '../testing/poll.ts';
import { PushClient } from '../testing/push-client.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { ask } from './testing/one-request.ts';

async function untilBlocked(port: number, clients: number): Promise<void> {
  await poll('the clients are blocked', async () =>
    (await ask(port, 'INFO clients')).includes(`blocked_clients:${clients}`),
  );
}

async function epochAt(port: number): Promise<number> {
  return Number(/cluster_my_epoch:(\d+)/.exec(await ask(port, 'CLUSTER INFO'))?.[1]);
}

test('the ports follow a cluster from no shards to two', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 0 });
  await t.test('the Redis port refuses what would cover one shard', () => enable(t, cluster));
  await t.test('a request may use only one hash slot', () => crossSlots(cluster));
  await t.test('a target holds requests for a limited time, and a range can return', () => reclaim(cluster));
  await t.test('a split redirects the clients of its range', () => handOver(t, cluster));
  await t.test('each shard describes the whole cluster and its own keys', () => describe(cluster));
  await t.test('a shard that restarts while another is down still has a complete map', () =>
    restart(cluster),
  );
});

test('Jedis is redirected when its request has been held for so long that it might time out', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 1 });
  const split = await cluster.beginSplit();
  const target = split.target.cluster.address(0).clusterPort;
  const jedis = await PushClient.open(t, target);
  await jedis.ask('CLIENT SETINFO LIB-NAME jedis');
  await split.runThrough('give');
  const held = jedis.ask('INCR foo');
  // The handover ends when a third of the client's timeout of 2 s has passed.
  await pause(700);
  await split.runThrough('take');
  assert.equal(String(await held), `Error: MOVED 12182 127.0.0.1:${target}`);
  assert.equal(String(await jedis.ask('INCR foo')), '1');
  await split.finish();
});

async function enable(t: TestContext, cluster: ShardedCluster): Promise<void> {
  const { redisPort, clusterPort } = cluster.address(0);
  assert.equal(await ask(redisPort, 'MSET foo 1 bar 2 {foo}2 3'), 'OK');
  assert.doesNotMatch(await ask(clusterPort, 'COMMAND INFO MGET'), /multi_shard/);
  const listener = await PushClient.open(t, redisPort);
  await listener.ask('SUBSCRIBE __keyevent@0__:expired');
  const blocked = ask(redisPort, 'BLPOP list 0');
  await untilBlocked(redisPort, 1);
  await cluster.enable();
  const refusal = new RegExp(`ERR this cluster is sharded.*cluster port \\(${clusterPort}\\)`);
  assert.match(await blocked, refusal);
  await listener.closed();
  for (const request of [
    'GET foo',
    'READONLY|GET foo',
    'DBSIZE',
    'SCAN 0',
    'WATCH foo',
    'MEMORY USAGE foo',
    'EVAL return 0',
    'SSUBSCRIBE foo',
    'PXKV.ONCE 0011223344556677 1 INCR foo',
    'SELECT 1|FLUSHALL',
    'SELECT 1|MULTI|SELECT 0|GET foo',
  ])
    assert.match(await ask(redisPort, request), refusal, request);
  for (const request of ['REPLCONF rdb-only 1|SYNC', 'PSUBSCRIBE __keyspace@0__:*', 'SELECT 1|MOVE a 0'])
    assert.match(await ask(redisPort, request), /ERR .* is sharded/, request);
  assert.match(await ask(redisPort, 'PSYNC ? -1'), /ERR unknown command/);
  assert.match(await ask(redisPort, 'MULTI|SELECT 99|GET foo'), refusal);
  assert.equal(await ask(redisPort, 'SELECT 1|MSET foo a bar b|MGET foo bar'), 'a,b');
  assert.equal(await ask(redisPort, 'PUBLISH channel message'), '0');
}

async function crossSlots(cluster: ShardedCluster): Promise<void> {
  const { clusterPort } = cluster.address(0);
  for (const request of [
    'MGET foo bar',
    'WATCH foo bar',
    'SSUBSCRIBE foo bar',
    'MULTI|INCR foo|INCR bar|EXEC',
    "EVAL redis.call('INCR','foo');redis.call('INCR','bar') 1 foo",
  ])
    assert.match(await ask(clusterPort, request), /^Error: CROSSSLOT/, request);
  assert.equal(await ask(clusterPort, 'MGET foo {foo}2'), '1,3');
  assert.match(await ask(clusterPort, 'COMMAND INFO MGET'), /multi_shard/);
}

async function reclaim(cluster: ShardedCluster): Promise<void> {
  const split = await cluster.beginSplit();
  const [source, target] = [cluster.address(0).clusterPort, split.target.cluster.address(0).clusterPort];
  const first = await epochAt(source);
  await split.runThrough('give');
  const second = await epochAt(source);
  const repeated = ask(target, 'INCR foo');
  const held = [
    ask(target, 'CLIENT SETINFO LIB-NAME redis-py|INCR foo'),
    ask(target, 'DBSIZE'),
    ask(source, 'FLUSHDB'),
    ask(source, 'MULTI|FLUSHDB|EXEC'),
  ];
  for (const reply of await Promise.all(held)) assert.match(reply, /^Error: CLUSTERDOWN .* not executed/);
  assert.equal(await repeated, `Error: MOVED 12182 127.0.0.1:${target}`);
  assert.equal(await ask(target, 'GET bar'), `Error: MOVED 5061 127.0.0.1:${source}`);
  assert.match(await ask(target, 'ROLE'), /^master/);
  assert.match(await ask(source, 'REPLCONF rdb-only 1|SYNC'), /keys of another shard/);
  const { number } = split;
  assert.equal((await split.target.step({ step: 'decline', number })).refusal, null);
  const to = (await split.target.replication()).cluster;
  assert.equal((await split.source.step({ step: 'reclaim', number, to, reason: 'a test' })).refusal, null);
  await poll(
    'the target sends its clients back',
    async () => (await ask(target, 'GET foo')) === `Error: MOVED 12182 127.0.0.1:${source}`,
  );
  await split.cancel();
  assert.equal(await ask(source, 'GET foo'), '1');
  assert.ok(first < second && second < (await epochAt(source)), 'each change of the range raises the epoch');
}

async function handOver(t: TestContext, cluster: ShardedCluster): Promise<void> {
  const split = await cluster.beginSplit();
  const [source, target] = [cluster.address(0).clusterPort, split.target.cluster.address(0).clusterPort];
  const open = async (...requests: string[]): Promise<PushClient> => {
    const client = await PushClient.open(t, source);
    await client.ask(...requests);
    return client;
  };
  const subscriber = await open('SSUBSCRIBE foo', 'SSUBSCRIBE bar');
  subscriber.keepsUnsubscriptions = true;
  const [cache, transaction] = [await open('CLIENT TRACKING ON', 'GET foo'), await open('MULTI', 'INCR foo')];
  const subscribing = await open('MULTI', 'SSUBSCRIBE foo');
  const blocked = ['BLPOP {foo}list 0', 'XREAD BLOCK 0 STREAMS {foo}stream $'].map((each) =>
    ask(source, each),
  );
  await untilBlocked(source, 2);
  await split.runThrough('give');
  const moved = `Error: MOVED 12182 127.0.0.1:${target}`;
  assert.deepEqual(await Promise.all(blocked), [moved, moved]);
  assert.equal(String(await transaction.ask('EXEC')), moved);
  assert.match(String(await subscribing.ask('EXEC')), /ERR the shard channel has moved/);
  for (const request of [
    'GET foo',
    'READONLY|GET foo',
    'SPUBLISH foo x',
    'SSUBSCRIBE foo',
    "EVAL redis.call('INCR','foo') 0",
  ])
    assert.equal(await ask(source, request), moved, request);
  await cache.through('invalidate all');
  assert.equal(await ask(source, 'SPUBLISH bar hello'), '1');
  assert.deepEqual(await subscriber.through('smessage bar hello'), [
    'sunsubscribe foo 1',
    'smessage bar hello',
  ]);
  await split.finish();
  assert.equal(await ask(target, 'INCR foo'), '2');
}

async function describe(cluster: ShardedCluster): Promise<void> {
  const [first, second] = [cluster.address(0).clusterPort, cluster.address(1).clusterPort];
  const slots = await ask(first, 'CLUSTER SLOTS');
  assert.match(slots, new RegExp(`^0,8191,127.0.0.1,${first},\\w{40},,8192,16383,127.0.0.1,${second},`));
  assert.equal(await ask(second, 'CLUSTER SLOTS'), slots);
  assert.notEqual(await ask(first, 'CLUSTER MYSHARDID'), await ask(second, 'CLUSTER MYSHARDID'));
  assert.match(await ask(second, 'INFO paxoskv'), /shard:1\s+shards:2\s+shard_slots:8192-16383/);
  assert.equal(await ask(second, "EVAL for\ti=1,2500\tdo\tredis.call('SET','{a}'..i,i)end 1 a"), 'null');
  assert.equal(await ask(second, 'CLUSTER COUNTKEYSINSLOT 15495'), '2500');
  assert.equal(await ask(first, 'CLUSTER COUNTKEYSINSLOT 12182'), '0');
  assert.equal(await ask(second, 'CLUSTER GETKEYSINSLOT 12182 5'), '{foo}2,foo');
  assert.equal(await ask(second, 'MULTI|CLUSTER GETKEYSINSLOT 12182 1|EXEC'), '{foo}2');
  assert.match(await ask(second, 'CLUSTER GETKEYSINSLOT 16384 1'), /Invalid slot/);
  assert.match(await ask(cluster.address(1).redisPort, 'SELECT 1|GET foo'), /only shard 0/);
}

async function restart(cluster: ShardedCluster): Promise<void> {
  for (const site of cluster.shards) await site.cluster.kill(0);
  cluster.shard(0).cluster.restart(0);
  await cluster.shard(0).cluster.ready(0);
  const [first, second] = [cluster.address(0).clusterPort, cluster.address(1).clusterPort];
  assert.match(await ask(first, 'CLUSTER SLOTS'), new RegExp(`,8192,16383,127.0.0.1,${second},`));
  assert.match(await ask(first, 'CLUSTER INFO'), /cluster_state:ok/);
  assert.equal(await ask(first, 'GET bar'), '2');
}
