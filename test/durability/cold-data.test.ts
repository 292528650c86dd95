/** Real replicas whose data exceeds their memory. */
import assert from 'node:assert/strict';
import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { THOROUGH_ONLY } from '../../node/lib/testing/thorough.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { addressesFor, paxosctl, paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { askOnce, RespConnection } from '../testing/resp-connection.ts';

const MIB = 1024 * 1024;
const JOB_BYTES = 100_000;
/** They take about four times the safe quota of 36 MiB, and more than the log retains. */
const JOBS = 1_500;
const VOLUME_QUOTA = `maxmemory:${512 * MIB}\r`;

const jobOf = (number: number): string => `${number}:`.padEnd(JOB_BYTES, 'j');

async function start(t: TestContext, replicas = 1, variables: Readonly<Record<string, string>> = {}) {
  const environment = { PAXOSKV_VOLUME_SIZE: '2GiB', ...variables };
  const cluster = await RealCluster.start(t, replicas, { memoryLimit: '256MiB', environment });
  return { cluster, port: cluster.address(0).redisPort };
}

/** Returns a cluster in which every replica has a local snapshot of all jobs. */
async function filled(t: TestContext, replicas = 1) {
  const { cluster, port } = await start(t, replicas);
  await quotaAgreed(port);
  assert.equal(await enqueue(port), `:${JOBS}\r\n`);
  for (const index of cluster.indexes)
    assert.equal(await askOnce(cluster.address(index).redisPort, 'SAVE'), '+OK\r\n');
  return { cluster, port, directory: cluster.directoryOf(0) };
}

async function quotaAgreed(port: number): Promise<void> {
  await eventually('the quota is agreed', async () =>
    (await askOnce(port, 'INFO', 'memory')).includes(VOLUME_QUOTA),
  );
}

/** Returns the last reply. */
async function enqueue(port: number): Promise<string | undefined> {
  const connection = await RespConnection.open(port);
  let reply: string | undefined;
  for (let number = 0; number < JOBS; number += 1)
    reply = await connection.ask('RPUSH', 'jobs', jobOf(number));
  connection.close();
  return reply;
}

async function assertJobs(port: number): Promise<void> {
  for (let number = 0; number < JOBS; number += 37)
    assert((await askOnce(port, 'LINDEX', 'jobs', String(number))).includes(jobOf(number)));
}

function filesIn(directory: string, prefix: 'cold' | 'snapshot'): string[] {
  const names = readdirSync(directory).filter((name) => name.startsWith(`${prefix}-`));
  return names.toSorted().map((name) => path.join(directory, name));
}

function bytesIn(directory: string, prefix: 'cold' | 'snapshot'): number {
  const sizes = filesIn(directory, prefix).map(
    (file) => statSync(file, { throwIfNoEntry: false })?.size ?? 0,
  );
  return sizes.reduce((sum, bytes) => sum + bytes, 0);
}

function damage(file = ''): void {
  const descriptor = openSync(file, 'r+');
  writeSync(descriptor, 'k', JOB_BYTES / 2);
  closeSync(descriptor);
}

test('a restart keeps the runs of its snapshot, and their space returns after a flush', async (t) => {
  const { cluster, port, directory } = await filled(t);
  // SAVE replies before the previous snapshot is removed.
  await eventually('one snapshot is left', () => filesIn(directory, 'snapshot').length === 1);
  assert(bytesIn(directory, 'snapshot') < 40 * MIB);
  await cluster.kill(0);
  const [oldest = ''] = filesIn(directory, 'cold');
  const leftover = path.join(directory, 'cold-000000999999');
  writeFileSync(leftover, 'from a process that was killed');
  cluster.restart(0);
  await cluster.allReady();
  assert.deepEqual([existsSync(oldest), existsSync(leftover)], [true, false]);
  assert.match(await askOnce(port, 'INFO', 'memory'), /^data_cold_reads:0\r/m);
  await assertJobs(port);
  await askOnce(port, 'FLUSHALL');
  await eventually(
    'the space has returned',
    () => bytesIn(directory, 'cold') + bytesIn(directory, 'snapshot') < MIB,
  );
});

test('a damaged run stops its replica before any reply, and its directory is refused', async (t) => {
  const { cluster, port, directory } = await filled(t);
  damage(filesIn(directory, 'cold')[0]);
  const { code, out } = await paxosctl(['verify', '--dir', directory]);
  assert.equal(code, 1);
  assert.match(out, /its file cold-0+1 is damaged: the block at byte 0 does not match its checksum/);
  // The background check may find the damage first.
  assert.equal(await askOnce(port, 'LINDEX', 'jobs', '0').catch(() => ''), '');
  await cluster.ended(0);
  assert.match(cluster.lines(0).join('\n'), /cold-0+1 is damaged.*does not match its checksum/);
  cluster.restart(0);
  assert.equal(await cluster.ended(0), 'exit code 3');
  assert.match(
    cluster.lines(0).join('\n'),
    /its file cold-0+1 is missing or damaged.*add the replica as a new member/,
  );
});

test('a damaged run that no client reads is found in the background', async (t) => {
  const { cluster, directory } = await filled(t);
  await cluster.kill(0);
  damage(filesIn(directory, 'cold')[0]);
  cluster.restart(0);
  await eventually(
    'the damage is found',
    () => /cold-0+1 is damaged/.test(cluster.lines(0).join('\n')),
    60_000,
  );
  await cluster.ended(0);
});

test('a recovery reads the runs of a directory, and leaves them as they are', async (t) => {
  const { cluster, port, directory } = await filled(t);
  const { cluster: id } = (await cluster.status(0)) ?? {};
  await cluster.kill(0);
  const runs = filesIn(directory, 'cold');
  const parent = temporaryDirectory(t, 'recovered');
  const into = ['--into', path.join(parent, 'replica-0'), ...addressesFor(port, 1)];
  succeeded(await paxosctl(['recover', '--dir', directory, ...into, `--force=${id}`]));
  assert.deepEqual(filesIn(directory, 'cold'), runs);
  await RealCluster.start(t, 1, { directory: parent, portBase: port });
  await assertJobs(port);
});

test('a replica that was away gets a portable snapshot, which both sides then replace by local ones', async (t) => {
  const { cluster } = await start(t, 3);
  await quotaAgreed(cluster.address(0).redisPort);
  await cluster.kill(2);
  await cluster.ready(0, 1);
  assert.equal(await enqueue(cluster.address(0).redisPort), `:${JOBS}\r\n`);
  for (const index of [0, 1]) await askOnce(cluster.address(index).redisPort, 'SAVE');
  cluster.restart(2);
  await cluster.allReady(120_000);
  assert.match(cluster.lines(2).join('\n'), /installed a snapshot/);
  await assertJobs(cluster.address(2).redisPort);
  const areSmall = () =>
    cluster.indexes.every((index) => bytesIn(cluster.directoryOf(index), 'snapshot') < 40 * MIB);
  await eventually('only local snapshots remain', areSmall, 60_000);
  succeeded(await paxosctlAt(cluster, cluster.indexes, ['verify']));
});

test('the data must fit in memory until the cluster has version 8', async (t) => {
  const { cluster, port } = await start(t, 1, { PAXOSKV_MAX_CLUSTER_VERSION: '7' });
  assert.equal(await enqueue(port), "-OOM command not allowed when used memory > 'maxmemory'.\r\n");
  assert.match(await askOnce(port, 'INFO', 'memory'), /^data_quota_volume:0\r/m);
  assert.deepEqual(filesIn(cluster.directoryOf(0), 'cold'), []);
});

test('a replica with a damaged run is replaced while the others serve all data', THOROUGH_ONLY, async (t) => {
  const { cluster, directory } = await filled(t, 3);
  damage(filesIn(directory, 'cold')[0]);
  assert.equal(await askOnce(cluster.address(0).redisPort, 'LINDEX', 'jobs', '0').catch(() => ''), '');
  await cluster.ended(0);
  cluster.restart(0);
  assert.equal(await cluster.ended(0), 'exit code 3');
  await cluster.ready(1, 2);
  await assertJobs(cluster.address(1).redisPort);
  rmSync(directory, { recursive: true });
  cluster.restart(0);
  const heal = async () => (await paxosctlAt(cluster, cluster.indexes, ['heal', '--wait=30s'])).code === 0;
  await eventually('the new replica votes', heal, 120_000);
  await cluster.allReady();
  await assertJobs(cluster.address(0).redisPort);
  succeeded(await paxosctlAt(cluster, cluster.indexes, ['verify']));
});
