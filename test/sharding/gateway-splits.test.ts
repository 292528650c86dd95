import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Redis } from 'ioredis';
import { RawClient, request } from '../../node/src/servers/resp/testing/raw-client.ts';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import { LossyLinks } from '../gateway/testing/lossy-links.ts';
import { installAll } from '../programs/testing/languages.ts';
import { PushClient } from '../testing/push-client.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { SECRET, secretsOf } from '../../node/src/auth/testing/secret-files.ts';
import { NO_CREDENTIALS } from '../../node/src/process/options/credential-options.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import type { Site } from '../testing/standby.ts';
import { PlainClients } from './testing/plain-clients.ts';

const KEYS = Array.from({ length: 100 }, (_, index) => `scanned${index}`);

async function crashLeader({ cluster }: Site): Promise<void> {
  const leader = await cluster.leader();
  await cluster.kill(leader);
  cluster.restart(leader);
  await cluster.allReady();
}

async function scanFrom(client: Redis, cursor: string): Promise<string[]> {
  const [next, keys] = await client.scan(cursor, 'MATCH', 'scanned*');
  return next === '0' ? keys : [...keys, ...(await scanFrom(client, next))];
}

test('plain ioredis and BullMQ clients notice neither splits nor crashes', async (t) => {
  assert.equal((await installAll(['node'])).get('node'), undefined);
  const access = { ...NO_CREDENTIALS, clusterSecret: secretsOf(t, [SECRET]).name };
  const cluster = await ShardedCluster.start(t, { shards: 0, replicas: THOROUGH ? 3 : 1, access });
  const gateway = await RealGateway.start(cluster.shard(0).cluster, { t, args: ['--quorum-timeout=90s'] });
  const administrator = await RawClient.open(gateway.port);
  await administrator.ask('ACL SETUSER default >secret\r\n', '+OK\r\n');
  administrator.close();
  const clients = new PlainClients(t, gateway.port, 'secret');
  const [client, popper, reader] = [clients.connect(), clients.connect(), clients.connect()];
  // The requests behind the pop reach shard 0 before the gateway knows of any shards.
  const blocked = Promise.allSettled([
    popper.blpop('{a}list', 0),
    popper.keys('scanned*'),
    reader.xread('BLOCK', 0, 'STREAMS', '{a}stream', '$'),
  ]);
  await Promise.all(KEYS.map((key) => client.set(key, 1)));
  const [cursor, found] = await client.scan(0, 'MATCH', 'scanned*', 'COUNT', 30);
  await clients.work();

  await t.test('sharding is enabled and disabled', async () => {
    await cluster.enable();
    await clients.work();
    assert.equal((await cluster.shard(0).step({ step: 'disable' })).refusal, null);
    await clients.work();
    assert.equal((await client.keys('scanned*')).length, KEYS.length);
  });

  await t.test('a range returns to its source', async () => {
    const split = await cluster.beginSplit();
    await split.runThrough('give');
    assert.equal(await client.incr('{b}stays'), 1);
    const [keys] = await Promise.all([client.keys('scanned*'), split.cancel()]);
    assert.equal(keys.length, KEYS.length);
    await clients.work();
  });

  await t.test('leaders crash at each step of a split', async () => {
    const split = await cluster.beginSplit();
    await split.runThrough('give');
    await crashLeader(split.source);
    await split.runThrough('take');
    await clients.work();
    await crashLeader(split.target);
    await split.finish();
    await crashLeader(split.source);
    await clients.work();
  });

  await t.test('scans and blocked requests continue at four shards', async () => {
    await cluster.growTo(4);
    assert.deepEqual(new Set([...found, ...(await scanFrom(client, cursor))]), new Set(KEYS));
    await Promise.all([client.rpush('{a}list', 'x'), client.xadd('{a}stream', '1-1', 'f', 'v')]);
    const [popped, keys, entries] = (await blocked).map((each) =>
      each.status === 'fulfilled' ? each.value : assert.fail(String(each.reason)),
    );
    assert.deepEqual([popped, keys?.length], [['{a}list', 'x'], KEYS.length]);
    assert.match(JSON.stringify(entries), /"1-1"/);
    await clients.work();
  });

  await clients.finish();
  assert.equal(await gateway.metric('shard_available'), 4);
  for (const reason of ['replica', 'not_resumable', 'quorum_timeout', 'memory'])
    assert.equal(await gateway.metric('closed_connections_total', reason), 0, reason);
});

test('a command for all shards runs once, although a split falls between it and its reply', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 1 });
  const split = await cluster.beginSplit();
  const links = await LossyLinks.start(
    t,
    [split.source, split.target].map((site) => site.cluster.address(0).redisPort),
  );
  const gateway = await RealGateway.start(links.ports, { t });
  const [flusher, loader] = [await RawClient.open(gateway.port), await RawClient.open(gateway.port)];
  for (const client of [flusher, loader]) {
    t.after(() => client.close());
    await client.ask('DEL b\r\n', ':0\r\n');
  }
  links.loseOutput();
  flusher.send('FLUSHDB\r\n');
  loader.send(request('FUNCTION', 'LOAD', "#!lua name=once\nredis.register_function('f', function() end)"));
  await Promise.all([links.hasLost('+OK'), links.hasLost('once')]);
  await split.finish();
  const direct = await PushClient.open(t, cluster.address(1).clusterPort);
  assert.equal(await direct.ask('INCR a'), 1);
  links.cut();
  await Promise.all([flusher.expect('+OK\r\n'), loader.expect('$4\r\nonce\r\n')]);
  assert.equal(await direct.ask('INCR a'), 2);
});

test('a client-side cache is invalidated when its key moves, and when it changes afterwards', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 0 });
  const { port } = await RealGateway.start(cluster.shard(0).cluster, { t });
  const open = (): Promise<PushClient> => PushClient.open(t, port);
  const [plain, broadcast, redirecting, target] = await Promise.all([open(), open(), open(), open()]);
  await plain.ask('CLIENT TRACKING ON', 'GET a');
  await broadcast.ask('CLIENT TRACKING ON BCAST');
  await redirecting.ask(`CLIENT TRACKING ON REDIRECT ${Number(await target.ask('CLIENT ID'))}`, 'GET a');
  await cluster.growTo(2);
  for (const cache of [plain, broadcast, target]) await cache.through('invalidate all');
  // The second one shows that the client has reached the new shard.
  await broadcast.through('invalidate all');
  for (const reader of [plain, redirecting]) await reader.ask('GET a');
  await plain.ask('INCR a');
  for (const cache of [plain, broadcast, target]) await cache.through('invalidate a');
});
