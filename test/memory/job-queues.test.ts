/**
 * Real Sidekiq and BullMQ pass a backlog of several times the memory through a gateway, while leaders are
 * killed and a replica is replaced. README.md has the commands for the full size.
 */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { Redis } from 'ioredis';
import { allReady, clusterStatus, leaderOf } from '../../node/local/cluster-watch.ts';
import { installAll } from '../programs/testing/languages.ts';
import { paxosctl } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { reasonToSkip } from './testing/cgroup.ts';
import { JobQueue, type QueueLibrary } from './testing/job-queue.ts';
import { buildProgram, LimitedCluster } from './testing/limited-cluster.ts';

const MIB = 1024 * 1024;
const LIMIT_MIB = Number(process.env['PAXOSKV_TEST_BACKLOG_LIMIT_MIB'] ?? 256);
const VOLUME_MIB = Number(process.env['PAXOSKV_TEST_VOLUME_MIB'] ?? 2_048);
const SIDEKIQ_MIB = Number(process.env['PAXOSKV_TEST_SIDEKIQ_MIB'] ?? 400);
const BULLMQ_JOBS = Number(process.env['PAXOSKV_TEST_BULLMQ_JOBS'] ?? 40_000);
/** Only a failing run reaches this timeout. */
const WAIT_MS_MAX = 1_800_000;
const SPACE_RETURN_MS_MAX = 60_000;
/** The keys that a library leaves behind, such as BullMQ's events, may stay on disk. */
const REMAINING_SHARE_MAX = 1 / 20;
/** Besides those keys, a volume keeps a snapshot, the log since then, and spare segments. */
const REMAINING_VOLUME_BYTES_MAX = 512 * MIB;

interface Backlog extends QueueLibrary {
  readonly name: string;
  readonly jobs: number;
  readonly jobBytes: number;
  /** The keys that hold waiting, running and failed jobs. */
  readonly queueKeys: readonly string[];
}

const BACKLOGS: readonly Backlog[] = [
  {
    name: 'Sidekiq',
    language: 'ruby',
    client: ['ruby', 'sidekiq_long_queue.rb'],
    worker: ['sidekiq', '--require', './sidekiq_long_queue.rb'],
    jobs: SIDEKIQ_MIB * 64,
    jobBytes: 16 * 1024,
    queueKeys: ['queue:default', 'retry', 'dead'],
  },
  {
    name: 'BullMQ',
    language: 'node',
    client: [process.execPath, 'bullmq-long-queue.mjs', 'client'],
    worker: [process.execPath, 'bullmq-long-queue.mjs', 'worker'],
    jobs: BULLMQ_JOBS,
    jobBytes: 2 * 1024,
    queueKeys: ['bull:jobs:wait', 'bull:jobs:active', 'bull:jobs:failed'],
  },
];

const uninstalled = await installAll(BACKLOGS.map(({ language }) => language));

/** Prints the duration at once, so that a long run shows its progress. */
async function timed(cluster: LimitedCluster, phase: string, work: () => Promise<unknown>): Promise<void> {
  const startMs = performance.now();
  await work();
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  const peaks = cluster.replicas.map(({ peakBytes }) => Math.round(peakBytes / MIB)).join(', ');
  console.log(`${phase}: ${seconds} s, with peaks of ${peaks} MiB so far`);
}

function until<Answer>(cluster: LimitedCluster, what: string, ask: () => Promise<Answer>, ms = WAIT_MS_MAX) {
  return poll(what, () => (cluster.assertAlive(), ask()), ms);
}

const statusOf = ({ replicas }: LimitedCluster) => clusterStatus(replicas.map(({ addresses }) => addresses));
const leaderIn = (cluster: LimitedCluster) =>
  until(cluster, 'somebody leads', async () => leaderOf(await statusOf(cluster)));
const untilReady = (cluster: LimitedCluster) =>
  until(cluster, 'all replicas are ready', async () => allReady(await statusOf(cluster)));

/** Returns a field of `INFO memory` for each replica. */
async function figures({ replicas }: LimitedCluster, name: string): Promise<number[]> {
  return await Promise.all(
    replicas.map(async ({ addresses }) => {
      const client = new Redis(addresses.redisPort);
      const info = await client.info('memory').finally(() => client.disconnect());
      return Number(new RegExp(`^${name}:(\\d+)`, 'm').exec(info)?.[1]);
    }),
  );
}

async function killLeader(cluster: LimitedCluster): Promise<void> {
  const leader = await leaderIn(cluster);
  await cluster.replicas[leader]?.child.kill();
  cluster.restart(leader);
  await timed(cluster, `  the killed replica ${leader} restarts until it is ready`, () =>
    untilReady(cluster),
  );
}

async function replaceFollower(cluster: LimitedCluster): Promise<void> {
  const follower = ((await leaderIn(cluster)) + 1) % cluster.replicas.length;
  await cluster.replaceDisk(follower);
  const endpoints = cluster.replicas.map(({ addresses }) => `127.0.0.1:${addresses.adminPort}`).join(',');
  const heal = () => paxosctl(['heal', '--wait=30s', `--endpoints=${endpoints}`]);
  await until(cluster, 'the new replica votes', async () => (await heal()).code === 0);
  await untilReady(cluster);
}

async function passBacklog(t: TestContext, cluster: LimitedCluster, backlog: Backlog): Promise<void> {
  const { jobs, jobBytes, queueKeys } = backlog;
  const bytes = jobs * jobBytes;
  await untilReady(cluster);
  await until(cluster, 'the volume quota is agreed', async () =>
    (await figures(cluster, 'data_quota_volume')).every((quota) => quota > 0),
  );
  const ports = cluster.replicas.map(({ addresses }) => addresses.redisPort);
  const gateway = await RealGateway.start(ports, { t });
  const queue = new JobQueue(backlog, gateway.port);
  t.after(() => queue.stop());

  await timed(cluster, `fill with ${jobs} jobs, through a kill of the leader`, async () => {
    await queue.fillTo(jobs / 2);
    await Promise.all([queue.fillTo(jobs), killLeader(cluster)]);
  });
  queue.startWorker();
  await timed(cluster, 'kill of the leader with a full backlog', () => queue.holdDuring(killLeader(cluster)));
  await timed(cluster, 'replacement of a replica', () => queue.holdDuring(replaceFollower(cluster)));
  const coldBytes = await figures(cluster, 'data_cold');
  console.log(
    `${queue.added} jobs were added; on disk: ${coldBytes.map((each) => Math.round(each / MIB)).join(', ')} MiB`,
  );
  assert(Math.min(...coldBytes) > bytes / 2, 'most of the backlog is on the disk of every replica');

  await timed(cluster, `drain of ${queue.backlog} jobs`, () => queue.drain());
  const hasReturned = async () =>
    Math.max(...(await figures(cluster, 'data_cold_files'))) < bytes * REMAINING_SHARE_MAX &&
    cluster.volumes.every(
      ({ usedBytes }) => usedBytes < REMAINING_VOLUME_BYTES_MAX + bytes * REMAINING_SHARE_MAX,
    );
  await timed(cluster, 'return of the space', () =>
    until(cluster, 'the space has returned', hasReturned, SPACE_RETURN_MS_MAX),
  );

  const client = new Redis(gateway.port);
  t.after(() => client.disconnect());
  await poll('no job is left that could run again', async () => (await client.exists(...queueKeys)) === 0);
  queue.assertSound();
  for (const { child, group } of cluster.replicas) {
    assert.equal(group.kills, 0);
    assert.deepEqual(
      child.lines.filter((line) => /memory-low|diverged/.test(line)),
      [],
    );
  }
}

for (const backlog of BACKLOGS) {
  const skip = reasonToSkip() || (uninstalled.get(backlog.language) ?? false);
  test(`${backlog.name} runs every job of a backlog larger than memory once`, { skip }, async (t) => {
    const program = buildProgram();
    const cluster = new LimitedCluster();
    t.after(() => cluster.end().finally(() => rmSync(program, { recursive: true })));
    await cluster.start(program, LIMIT_MIB * MIB, { volumeBytes: VOLUME_MIB * MIB, hasVolumes: true });
    // The exit of a replica explains any other failure.
    await passBacklog(t, cluster, backlog).finally(() => cluster.assertAlive());
  });
}
