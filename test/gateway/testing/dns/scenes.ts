/**
 * Restarts during which DNS keeps returning the old addresses. Whatever depends on DNS thus fails, and no
 * scene has to measure a delay. `cached-dns.test.ts` runs this file.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import type { ShardsOverview } from '../../../../node/lib/admin-api/shards.ts';
import { eventually } from '../../../../node/lib/testing/eventually.ts';
import { Authority } from '../../../../node/lib/tls/testing/certificates.ts';
import { RunningArchiver } from '../../../paxosctl/archive/testing/running-archiver.ts';
import { copyOf } from '../../../testing/directory-copy.ts';
import { paxosctl, PROGRAM, succeeded, succeeds } from '../../../testing/paxosctl.ts';
import { poll } from '../../../testing/poll.ts';
import { RealGateway } from '../../../testing/real-gateway.ts';
import { RespConnection } from '../../../testing/resp-connection.ts';
import { scratchDirectory } from '../../../testing/scratch-directory.ts';
import { NameServer, SILENT_IP, UNREACHABLE_IP } from './name-server.ts';
import { PAXOSCTL_DOMAIN, Pod, roll, runDuring, startPods } from './pods.ts';

const SERVICE = 'kv-peers.shop.svc';
const SECRET = 'a-secret-that-is-long-enough-for-a-cluster';
const DNS_CACHE_MS = 30_000;
const OK = '+OK\r\n';

async function connect(t: TestContext, { port }: RealGateway): Promise<RespConnection> {
  const client = await RespConnection.open(port);
  t.after(() => client.close());
  return client;
}

function endpointsOf(pods: readonly Pod[]): string {
  return pods.map(({ adminEndpoint }) => adminEndpoint).join(',');
}

/** A slow machine only lowers the result. */
async function queriesPerSecond(names: NameServer): Promise<number> {
  const [before, startMs] = [names.queries.length, performance.now()];
  await eventually('the lookups go on', () => names.queries.length >= before + 1_000);
  return Math.round((1_000 * (names.queries.length - before)) / (performance.now() - startMs));
}

async function startSecurePods(t: TestContext, names: NameServer) {
  const authority = new Authority(t);
  const { certificate, key } = authority.issue(`DNS:${SERVICE},DNS:*.${SERVICE}`);
  const [secretFile, passwordFile] = [
    path.join(authority.directory, 'secret'),
    path.join(authority.directory, 'password'),
  ];
  writeFileSync(secretFile, SECRET);
  writeFileSync(passwordFile, `not-${SECRET}`);
  const access = [
    `--tls-ca-file=${authority.file}`,
    `--cluster-secret-file=${secretFile}`,
    `--password-file=${passwordFile}`,
  ];
  const pods = await startPods(t, names, {
    args: [`--tls-cert-file=${certificate}`, `--tls-key-file=${key}`, ...access],
    credentials: { tls: { ca: authority.pem }, secret: SECRET },
  });
  return { pods, authority, access };
}

test('paxosctl works in a pod while DNS denies the names of all replicas', async (t) => {
  const names = await NameServer.start(t);
  const { pods, access } = await startSecurePods(t, names);
  const [follower, , leader] = pods;
  names.pods.clear();
  names.expireCache();
  assert.match(await follower.paxosctl('status', ...access), /leader/);
  await follower.paxosctl('put', 'greeting', 'hello', ...access);
  assert.match(await leader.paxosctl('get', 'greeting', ...access), /hello/);
  await follower.paxosctl('export', path.join(scratchDirectory(), 'dump.rdb'), '--format=rdb', ...access);
  await follower.paxosctl('transfer', (await follower.ready()).id, ...access);
  await follower.until('leads', '/v1/status', ({ role }) => role === 'leader');
  assert.deepEqual(
    names.queries.filter((name) => name.endsWith(PAXOSCTL_DOMAIN)),
    [],
  );
});

test('busy and idle gateways follow a rolling update, with TLS and a password', async (t) => {
  const names = await NameServer.start(t);
  const { pods, authority } = await startSecurePods(t, names);
  const choices = { t, args: [`--cluster-ca-file=${authority.file}`] };
  const [busy, idle] = [
    await RealGateway.start([SERVICE], choices),
    await RealGateway.start([SERVICE], choices),
  ];
  const client = await connect(t, busy);
  assert.equal(await client.ask('AUTH', `not-${SECRET}`), OK);
  let [count, longestMs, isRolling] = [0, 0, true];
  const increment = async (): Promise<boolean> => {
    const [isLast, startMs] = [!isRolling, performance.now()];
    assert.equal(await client.ask('INCR', 'count'), `:${(count += 1)}\r\n`);
    longestMs = Math.max(longestMs, performance.now() - startMs);
    return isLast;
  };

  await Promise.all([
    roll(pods).finally(() => (isRolling = false)),
    eventually('the update ends', increment),
  ]);
  t.diagnostic(`the slowest request took ${Math.round(longestMs)} ms`);
  const late = await connect(t, idle);
  assert.equal(await late.ask('AUTH', `not-${SECRET}`), OK);
  assert.equal(await late.ask('INCR', 'count'), `:${count + 1}\r\n`);
  names.expireCache();
  await pods[2].ready();
});

test('an archiver and a replicator follow a rolling update', async (t) => {
  const names = await NameServer.start(t);
  const pods = await startPods(t, names);
  const standby = new Pod(t, names, 'west-0.west-peers.shop.svc');
  const primary = `--primary=${endpointsOf(pods)}`;
  await succeeds(() =>
    paxosctl(['seed', primary, `--dir=${standby.directory}`, `--address=${standby.host}`]),
  );
  standby.start();
  names.expireCache();
  runDuring(t, [PROGRAM, 'follow', primary, `--endpoints=${standby.adminEndpoint}`]);
  const options = ['--to', scratchDirectory(), '--endpoints', endpointsOf(pods)];
  const archiver = await RunningArchiver.start(t, { addresses: [] }, options);
  const client = await connect(t, await RealGateway.start([SERVICE], { t }));
  const copyKey = async (count: number): Promise<void> => {
    assert.equal(await client.ask('SET', `key ${count}`, 'value'), OK);
    await standby.until('has the key', '/v1/status', ({ keys }) => keys === count);
    await archiver.caughtUp();
  };

  await copyKey(1);
  await roll(pods.slice(0, 2));
  await pods[1].ready();
  await copyKey(2);
  await pods[2].replace();
  await copyKey(3);
});

test('a shard follows the rolling update of another, and sends few queries when that is gone', async (t) => {
  const names = await NameServer.start(t);
  const pods = await startPods(t, names);
  const others = [0, 1, 2].map((ordinal) => new Pod(t, names, `kv-s1-${ordinal}.kv-s1-peers.shop.svc`));
  const endpoints = `--endpoints=${endpointsOf(pods)}`;
  await succeeds(() => paxosctl(['shards', 'enable', endpoints]));
  runDuring(t, [PROGRAM, 'shards', 'split', '--count=2', `--to=${endpointsOf(others)}`, endpoints]);
  for (const pod of pods)
    await pod.until<{ handover: unknown }>('splits', '/v1/replication', ({ handover }) => handover !== null);
  const place = others.flatMap(({ directory, host }) => [`--dir=${directory}`, `--address=${host}`]);
  await succeeds(() => paxosctl(['seed', '--shard=1', `--primary=${endpointsOf(pods)}`, ...place]));
  for (const other of others) other.start();
  names.expireCache();
  const seesKeys = (count: number): Promise<unknown> =>
    Promise.all(
      others.map((other) =>
        other.until<ShardsOverview>(
          `sees ${count} keys in shard 0`,
          '/v1/shards',
          ({ shards }) => shards.length === 2 && shards[0]?.report?.keys === count,
        ),
      ),
    );
  await seesKeys(0);
  const gateway = await RealGateway.start([SERVICE], { t });
  const client = await connect(t, gateway);
  // The key "a" belongs to shard 1, and "b" to shard 0.
  assert.equal(await client.ask('SET', 'a', 'value'), OK);

  // DNS denies the name of the replica to which shard 0 redirects first.
  const statuses = await Promise.all(others.map((other) => other.ready()));
  const hidden = others[statuses.findIndex(({ role }) => role === 'leader')] ?? assert.fail();
  names.pods.delete(hidden.host);
  names.expireCache();
  succeeded(await paxosctl(['put', 'a', 'other', endpoints]));
  const { out } = succeeded(await paxosctl(['status', `--endpoints=${endpointsOf(others)}`]));
  assert.match(out, new RegExp(`leader .*${hidden.host}`));
  // Then it returns an outdated address.
  for (const ip of [SILENT_IP, UNREACHABLE_IP]) {
    names.pods.set(hidden.host, ip);
    names.expireCache();
    succeeded(await paxosctl(['put', 'a', ip, endpoints]));
  }
  names.pods.set(hidden.host, hidden.ip);
  names.expireCache();

  await roll(pods);
  assert.equal(await client.ask('SET', 'b', 'value'), OK);
  await seesKeys(1);

  await Promise.all(pods.map((pod) => pod.stop()));
  names.expireCache();
  const rate = await queriesPerSecond(names);
  t.diagnostic(`three replicas and a gateway sent ${rate} queries per second`);
  assert.ok(rate < 90, `${rate} queries per second`);
});

test('an old copy waits until DNS shows it to the replicas that were added later', async (t) => {
  const names = await NameServer.start(t);
  const pods = [0, 1, 2].map((ordinal) => new Pod(t, names, `kv-${ordinal}.${SERVICE}`));
  const [first, ...added] = pods as [Pod, Pod, Pod];
  const start = (some: readonly Pod[]): void => {
    for (const pod of some) pod.start();
    names.expireCache();
  };
  start(pods);
  await first.status();
  await first.paxosctl('bootstrap');
  await first.ready();
  await first.stop();
  const restore = copyOf(first.directory);
  start([first]);
  await first.ready();
  for (const pod of added)
    await first.paxosctl('member', 'add', (await pod.status()).id, pod.host, '--promote');
  await first.paxosctl('put', 'greeting', 'acknowledged');
  await Promise.all(pods.map((pod) => pod.stop()));

  restore();
  start(added);
  await Promise.all(added.map((pod) => pod.ready()));
  first.start();
  const outlastsCache = async (): Promise<boolean> => {
    const { leader, uptimeMs } = await first.status();
    assert.equal(leader, null, `the copy has elected itself after ${uptimeMs} ms`);
    return uptimeMs > DNS_CACHE_MS;
  };
  await poll('the cache is due to expire', outlastsCache, 4 * DNS_CACHE_MS);
  names.expireCache();
  await first.ready();
  assert.match(await first.paxosctl('get', 'greeting'), /acknowledged/);
});
