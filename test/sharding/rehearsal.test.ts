/** What the metric and `paxosctl` say about applications, before and after sharding is enabled. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test, type TestContext } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import type { ClusterFindings } from '../../node/lib/admin-api/sharding-findings.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { jsonOf, paxosctlAt, type Said, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { reportSlowed } from '../testing/slowed-gateway.ts';

/** Renews several locks at once, as Redisson does. The locks may also follow the holder in ARGV. */
const RENEWAL = `
local locks = #ARGV > 1 and {unpack(ARGV, 2)} or KEYS
local result = {}
for i, lock in ipairs(locks) do
  result[i] = redis.call('hexists', lock, ARGV[1])
  if result[i] == 1 then redis.call('pexpire', lock, 30000) end
end
return result`;
const SHA = hash('sha1', RENEWAL);
const LIBRARY = `#!lua name=stats
redis.register_function{function_name='size', callback=function() return redis.call('dbsize') end, flags={'no-writes'}}`;

async function open(t: TestContext, port: number, name: string): Promise<RespConnection> {
  const connection = await RespConnection.open(port);
  t.after(() => connection.close());
  await connection.ask('CLIENT', 'SETNAME', name);
  return connection;
}

function check(cluster: RealCluster, ...args: string[]): Promise<Said> {
  return paxosctlAt(cluster, [0], ['shards', 'check', ...args]);
}

/** Returns the rows of the client with this name. */
function rowsOf(said: Said, name: string): string[] {
  return (jsonOf(said) as ClusterFindings).findings
    .filter(({ clientName }) => clientName === name)
    .map(({ reason, command, script, call, via, count }) =>
      [reason, command, script, call, via, count].filter(Boolean).join(' '),
    )
    .toSorted();
}

async function metricOf(cluster: RealCluster): Promise<Record<string, number>> {
  const sums: Record<string, number> = {};
  for (const { adminPort } of cluster.addresses) {
    const page = await (await fetch(`http://127.0.0.1:${adminPort}/metrics`)).text();
    for (const [, reason = '', value] of page.matchAll(
      /^paxoskv_sharding_refusals_total\{reason="(.*?)".* (\d+)$/gm,
    ))
      sums[reason] = (sums[reason] ?? 0) + Number(value);
  }
  return sums;
}

test('a cluster without shards shows what sharding would do to its applications', async (t) => {
  const cluster = await RealCluster.start(t, 3);
  const gateway = await RealGateway.start(cluster, { t });

  await t.test('divided commands and slowed pipelines are listed, but do not fail the check', async () => {
    assert.match(succeeded(await check(cluster)).out, /^No request was found.*\n.* of 3 replicas since /);
    const cache = await open(t, gateway.port, 'cache');
    await cache.pipeline([
      ['DEL', 'PLANTED', 'b'],
      ['MGET', '{a}1', '{a}2'],
    ]);
    await cache.pipeline(Array.from({ length: 100 }, (_, index) => ['INCR', `counter:${index}`]));
    assert.deepEqual(rowsOf(succeeded(await check(cluster, '--output=json')), 'cache'), [
      'divided del gateway 1',
      'pipeline incr gateway 1',
    ]);
  });

  await t.test('the calls of scripts are counted once, for the client that has sent them', async () => {
    const locks = await open(t, gateway.port, 'locks');
    await locks.ask('CLIENT', 'SETINFO', 'LIB-NAME', 'Redisson');
    await locks.pipeline([
      ['HSET', 'lock:a', 'PLANTED', '1'],
      ['FUNCTION', 'LOAD', LIBRARY],
    ]);
    assert.equal(await locks.ask('EVAL', RENEWAL, '1', 'lock:a', 'PLANTED'), '*1\r\n:1\r\n');
    for (const keys of [
      ['2', 'lock:a', 'lock:b', 'PLANTED'],
      ['1', 'lock:a', 'PLANTED', 'lock:a', 'lock:b'],
    ])
      assert.equal(await locks.ask('EVALSHA', SHA, ...keys), '*2\r\n:1\r\n:0\r\n');
    await locks.pipeline([['MULTI'], ['GET', 'a'], ['EVALSHA', SHA, '0', 'PLANTED', 'lock:a'], ['EXEC']]);
    for (const { redisPort } of cluster.addresses) {
      const stats = await open(t, redisPort, 'stats');
      assert.match((await stats.ask('FCALL_RO', 'size', '0')) ?? '', /^:\d+/);
    }
    const said = await check(cluster, '--output=json');
    assert.equal(said.code, 1);
    assert.deepEqual(rowsOf(said, 'locks'), [
      `cross-slot evalsha ${SHA} gateway 1`,
      `cross-slot evalsha ${SHA} hexists gateway 1`,
      `cross-slot exec ${SHA} hexists gateway 1`,
    ]);
    assert.deepEqual(rowsOf(said, 'stats'), [
      'cross-slot fcall_ro size dbsize redis 3',
      'redis-port * redis 3',
    ]);
    assert.doesNotMatch(said.out, /PLANTED|lock:/);
    await cluster.assertSameState();
  });

  await t.test('the metric has the same counts, and includes HTTP transactions', async () => {
    const body = JSON.stringify({ success: [{ get: { key: 'a' } }, { get: { key: 'b' } }] });
    const response = await fetch(`http://127.0.0.1:${cluster.address(0).httpPort}/v1/txn`, {
      method: 'POST',
      body,
    });
    assert.ok(response.ok, await response.text());
    const expected = { 'redis-port': 3, 'cross-slot': 7, 'cross-database': 0, divided: 1, pipeline: 1 };
    await eventually('the metric has all counts', async () =>
      isDeepStrictEqual(await metricOf(cluster), expected),
    );
    const { out } = await check(cluster);
    assert.match(out, /^cross-slot +POST \/v1\/txn +- +http +127\.0\.0\.1 +default /m);
    assert.match(out, /evalsha > hexists +\w{40} +gateway +127\.0\.0\.1 +default +locks +Redisson +1 /);
    assert.match(out, /^Remedy \d: Set pipeline-order to slot/m);
  });

  await t.test('shards enable warns, and the shard then counts the scripts that it refuses', async () => {
    assert.match(
      succeeded(await paxosctlAt(cluster, [0], ['shards', 'enable'])).error,
      /^warning: .*Redisson/s,
    );
    const locks = await open(t, cluster.address(await cluster.leader()).clusterPort, 'sharded');
    assert.match((await locks.ask('EVALSHA', SHA, '1', 'lock:a', 'id', 'lock:b')) ?? '', /^-CROSSSLOT/);
    assert.deepEqual(rowsOf(await check(cluster, '--output=json'), 'sharded'), [
      `cross-slot evalsha ${SHA} hexists cluster 1`,
    ]);
  });

  await t.test('a replica that does not answer is named', async () => {
    assert.equal((await check(cluster, '--since=1ms')).code, 0);
    await cluster.kill(2);
    const { code, out } = await check(cluster, '--since=1ms');
    assert.match(out, new RegExp(`The clients of \\S+:${cluster.address(2).adminPort} are missing`));
    assert.equal(code, 5);
  });
});

test('with two shards, paxosctl covers both, and names the gateways that are slowed', async (t) => {
  const cluster = await ShardedCluster.start(t);
  const [first, second] = [cluster.shard(0).cluster, cluster.shard(1).cluster];
  const client = await open(t, cluster.address(1).clusterPort, 'second');
  await client.ask('MGET', 'a', 'd');
  assert.deepEqual(rowsOf(await check(first, '--output=json'), 'second'), ['cross-slot mget cluster 1']);

  await reportSlowed(t, first, 'node-7');
  const asked = [first, second].flatMap((group) =>
    [['status'], ['shards', 'status']].map((command) => paxosctlAt(group, [0], command)),
  );
  for (const { out, error } of (await Promise.all(asked)).map(succeeded))
    assert.match(out + error, /through the gateway node-7 are slowed, because pipeline-order is connection/);
});
