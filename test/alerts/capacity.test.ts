/** Full disks, quotas, memory and containers, and logs that no snapshot trims. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdtempSync, rmdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { suite, test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import type { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { consoleTells } from '../testing/console-tells.ts';
import { prometheusMissing } from './testing/real-prometheus.ts';
import { faultsNoticed, setFaults } from '../testing/machine-faults.ts';
import { type Watched, watchedCluster } from './testing/watched-cluster.ts';

const skip = prometheusMissing();
const MIB = 1024 * 1024;
const VALUE_BYTES = 16 * 1024;
/** A third of the disk is still free when three replicas have created their first segments. */
const DISK_MIB = 300;
/** The smallest volume that the operator accepts, and too little data for a snapshot to be due. */
const SMALLEST_DISK_MIB = 256;
const SMALL_DATA_MIB = 52;
/** Fills many MiB with few writes. */
const LARGE_VALUE_BYTES = 256 * 1024;
/** Small enough to fill quickly. */
const MEMORY_MIB = 100;
const MEMORY_SHARES = [0.75, 0.89] as const;
/** Larger than the log of a cluster with little data whose snapshots succeed. */
const LOG_MIB = 450;
/** Less than Node.js itself uses. */
const LITTLE_MIB = 40;

function smallDisk(t: TestContext, mebibytes = DISK_MIB): string | undefined {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-disk-'));
  if (spawnSync('mount', ['-t', 'tmpfs', '-o', `size=${mebibytes}m`, 'tmpfs', directory]).status !== 0) {
    rmdirSync(directory);
    return undefined;
  }
  t.after(() => {
    spawnSync('umount', ['-l', directory]);
    rmdirSync(directory);
  });
  return directory;
}

/** Writes keys until the given share of the quota is used or a write is refused. Returns the last reply. */
async function fill(
  cluster: RealCluster,
  keys: number,
  valueBytes = VALUE_BYTES,
): Promise<string | undefined> {
  const connection = await RespConnection.open(cluster.address(0).redisPort);
  let reply: string | undefined = '+OK\r\n';
  for (let count = 0; count < keys && reply === '+OK\r\n'; count += 1) {
    reply = await connection.ask('SET', `key ${count}`, 'v'.repeat(valueBytes));
  }
  connection.close();
  return reply;
}

/** Sets keys until the data takes over 90% of the safe quota. */
async function nearlyFillSafeQuota(cluster: RealCluster): Promise<void> {
  const safeBytes = await eventually(
    'the safe quota is agreed',
    async () => (await cluster.status(0))?.usage?.safeQuotaBytes || undefined,
  );
  assert.equal(
    await fill(cluster, Math.floor((0.92 * safeBytes) / LARGE_VALUE_BYTES), LARGE_VALUE_BYTES),
    '+OK\r\n',
  );
}

/** Nothing but a warning may fire, and the cluster must still accept writes. */
async function warnsInTime({ cluster, prometheus }: Watched, name: string): Promise<void> {
  await prometheus.fires(name);
  const critical = (await prometheus.firing()).filter(
    ({ labels }) => labels['severity'] === 'critical' && labels['job'] === 'demo-peers',
  );
  assert.deepEqual(critical, []);
  assert.equal(await fill(cluster, 1), '+OK\r\n');
}

// These mostly wait for their alerts, so they run together.
suite('warnings before writes stop', { skip, concurrency: true }, () => {
  test('a data quota that fills', async (t) => {
    const { cluster, prometheus } = await watchedCluster(t, 1, { dataQuota: '4MiB' });
    const most = (4 * MIB) / VALUE_BYTES;
    await fill(cluster, Math.floor(most * 0.9));
    await prometheus.fires('PaxosKVQuotaNearlyReached');
    await consoleTells(t, cluster, 0, 'quota-nearly-used-up');
    assert.match((await fill(cluster, most)) ?? '', /^-OOM /);
    await prometheus.fires('PaxosKVQuotaReached');
    await consoleTells(t, cluster, 0, 'quota-used-up');
    await prometheus.resolves('PaxosKVQuotaNearlyReached');
    const connection = await RespConnection.open(cluster.address(0).redisPort);
    await connection.ask('FLUSHALL');
    connection.close();
    await prometheus.resolves('PaxosKVQuotaNearlyReached', 'PaxosKVQuotaReached');
  });

  test('data near the quota that the memory limit sets', async (t) => {
    const watched = await watchedCluster(t, 1, { memoryLimit: '256MiB' });
    await nearlyFillSafeQuota(watched.cluster);
    await warnsInTime(watched, 'PaxosKVQuotaNearlyReached');
  });

  test('data near the safe quota of an exempt cluster', async (t) => {
    const watched = await watchedCluster(t, 1, { memoryLimit: '256MiB' });
    const connection = await RespConnection.open(watched.cluster.address(0).redisPort);
    assert.equal(await connection.ask('CONFIG', 'SET', 'enforce-memory-budget', 'no'), '+OK\r\n');
    connection.close();
    await nearlyFillSafeQuota(watched.cluster);
    await warnsInTime(watched, 'PaxosKVSafeQuotaNearlyReached');
    await consoleTells(t, watched.cluster, 0, 'safe-quota-not-enforced');
  });

  test('data on a small volume that is still half empty', async (t) => {
    const disk = smallDisk(t, SMALLEST_DISK_MIB);
    if (disk === undefined) return t.skip('a file system can not be mounted here: only root may');
    const watched = await watchedCluster(t, 1, { parent: disk });
    assert.equal(
      await fill(watched.cluster, (SMALL_DATA_MIB * MIB) / LARGE_VALUE_BYTES, LARGE_VALUE_BYTES),
      '+OK\r\n',
    );
    await warnsInTime(watched, 'PaxosKVDiskNearlyFull');
    const { blocks, bavail } = statfsSync(disk);
    assert(bavail > blocks / 2);
  });
});

test('a disk that fills', { skip }, async (t) => {
  const disk = smallDisk(t);
  if (disk === undefined) return t.skip('a file system can not be mounted here: only root may');
  const { cluster, prometheus } = await watchedCluster(t, 3, { parent: disk });
  const ballast = path.join(disk, 'ballast');
  writeFileSync(ballast, Buffer.alloc(70 * MIB, 1));
  await prometheus.fires('PaxosKVDiskNearlyFull');
  // With room for a snapshot, the replicas would trim their logs and recover before the alert fires.
  assert.throws(() => appendFileSync(ballast, Buffer.alloc(DISK_MIB * MIB)), { code: 'ENOSPC' });
  let reply: string | undefined;
  for (let round = 0; round < 100 && reply?.startsWith('-MISCONF') !== true; round += 1) {
    reply = await fill(cluster, 100);
  }
  assert.match(reply ?? '', /^-MISCONF /);
  await prometheus.fires('PaxosKVWritesStoppedByDisk');
  await consoleTells(t, cluster, 0, 'disk-full');
  rmSync(ballast);
  await prometheus.resolves('PaxosKVWritesStoppedByDisk');
});

test('data that fills the memory', { skip }, async (t) => {
  const { cluster, prometheus } = await watchedCluster(t, 1);
  setFaults(cluster, 0, { memoryLimitMiB: MEMORY_MIB });
  await faultsNoticed(cluster, 0);
  const fillShare = (share: number) => fill(cluster, Math.floor((MEMORY_MIB * MIB * share) / VALUE_BYTES));
  await fillShare(MEMORY_SHARES[0]);
  await prometheus.fires('PaxosKVMemoryFills');
  await fillShare(MEMORY_SHARES[1]);
  await prometheus.fires('PaxosKVMemoryNearlyFull');
  await prometheus.resolves('PaxosKVMemoryFills');
  const connection = await RespConnection.open(cluster.address(0).redisPort);
  assert.equal(await connection.ask('FLUSHALL'), '+OK\r\n');
  connection.close();
  await prometheus.resolves('PaxosKVMemoryNearlyFull');
});

test('a container that has little memory', { skip }, async (t) => {
  const { cluster, prometheus } = await watchedCluster(t, 1);
  setFaults(cluster, 0, { memoryLimitMiB: LITTLE_MIB });
  const [full] = await prometheus.fires('PaxosKVContainerMemoryNearlyFull');
  assert.equal(full?.labels['pod'], 'demo-0');
  setFaults(cluster, 0);
  await prometheus.resolves('PaxosKVContainerMemoryNearlyFull');
});

test('a log that no snapshot lets go of', { skip }, async (t) => {
  const { cluster, prometheus } = await watchedCluster(t, 1);
  setFaults(cluster, 0, { noRoomForSnapshots: true });
  await faultsNoticed(cluster, 0);
  const connection = await RespConnection.open(cluster.address(0).redisPort);
  for (let written = 0; written < LOG_MIB; written += 1) {
    assert.equal(await connection.ask('SET', 'key', 'v'.repeat(MIB)), '+OK\r\n');
  }
  connection.close();
  await prometheus.fires('PaxosKVLogGrows');
  setFaults(cluster, 0);
  await prometheus.resolves('PaxosKVLogGrows');
});
