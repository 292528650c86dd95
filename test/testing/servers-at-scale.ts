/**
 * The servers for tests of large sizes and heavy load: three real replicas with default settings. With
 * `PAXOSKV_TEST_ON_REDIS=1` it is one redis-server instead, which shows whether a test itself is right.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { Redis } from 'ioredis';
import { clusterStatus } from '../../node/local/cluster-watch.ts';
import { startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import { poll } from './poll.ts';
import { type ClusterChoices, RealCluster } from './real-cluster.ts';

export const IS_ON_REDIS = process.env['PAXOSKV_TEST_ON_REDIS'] !== undefined;

export interface Servers {
  /** Their Redis ports. */
  readonly ports: readonly number[];
  /** The most memory that a replica has had so far, without mapped files. It is 0 with Redis. */
  peakBytes(): number;
  /** Empties the servers and runs the work. Fails if an election began or the replicas differ afterwards. */
  withoutElection(work: () => Promise<void>): Promise<void>;
}

export async function startServers(t: TestContext, choices?: ClusterChoices): Promise<Servers> {
  const cluster = IS_ON_REDIS ? undefined : await RealCluster.start(t, 3, choices);
  const ports = cluster?.addresses.map(({ redisPort }) => redisPort) ?? [await startRedis(t)];
  return {
    ports,
    peakBytes: () =>
      Math.max(0, ...(cluster?.addresses.map((_, index) => peakBytesOf(cluster.pid(index))) ?? [])),
    async withoutElection(work) {
      // An earlier test that failed may have left an election or a backlog behind.
      await cluster?.allReady();
      const client = connectOnce(ports[0] as number);
      await client.flushall().finally(() => client.disconnect());
      await (cluster === undefined ? work() : withoutElection(cluster, work));
    },
  };
}

function peakBytesOf(pid: number): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const kibibytes = (name: string): number =>
    Number(new RegExp(`^${name}:\\s*(\\d+)`, 'm').exec(status)?.[1]);
  return 1024 * (kibibytes('VmHWM') - kibibytes('RssFile'));
}

/** Runs the work, and fails if an election began meanwhile or if the replicas differ afterwards. */
export async function withoutElection(cluster: RealCluster, work: () => Promise<void>): Promise<void> {
  const before = await promisedBallots(cluster);
  await work();
  await cluster.assertSameState();
  assert.deepEqual(await promisedBallots(cluster), before, 'there was an election');
}

/** A client that never reconnects, so it sends no request twice and hides no broken connection. */
export function connectOnce(port: number): Redis {
  return new Redis({ host: '127.0.0.1', port, retryStrategy: null });
}

/** Every election raises the ballot that its candidate has promised, even one that the same leader wins. */
async function promisedBallots(cluster: RealCluster): Promise<string[]> {
  return await poll('all replicas have promised the same ballot', async () => {
    const ballots = (await clusterStatus(cluster.addresses)).flatMap((status) => status?.promised ?? []);
    return ballots.length === cluster.addresses.length && new Set(ballots).size === 1 && ballots;
  });
}
