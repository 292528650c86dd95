/** Loads without an end, which keep each group equally busy through its cluster port. */
import { clusterStatus } from '../../node/local/cluster-watch.ts';
import { keySlot } from '../../node/lib/redis/key-slot.ts';
import { SteadyJobs } from '../../test/testing/standby-jobs.ts';
import { VALUE_BYTES } from '../load.ts';
import { ServerProcess, until } from '../processes.ts';
import { REDIS_BENCHMARK } from '../redis-benchmark.ts';
import type { Group } from './groups.ts';

const QUEUES = 32;

export interface RunningLoad {
  /** A counter of the completed operations. Throws if the load has failed. */
  completed(): Promise<number>;
  stop(): Promise<unknown>;
}

export type StartLoad = (groups: readonly Group[], keys: number) => Promise<RunningLoad>;

export const SHARD_LOADS: Readonly<Record<string, StartLoad>> = { writes: startWrites, bullmq: startQueues };

async function startWrites(groups: readonly Group[], keys: number): Promise<RunningLoad> {
  const generators = (await Promise.all(groups.map(targetOf))).map(({ port, tag }) => {
    const options = ['-l', '-p', port, '-c', 50, '-P', 16, '-r', keys, '-n', 10_000_000].map(String);
    return new ServerProcess(REDIS_BENCHMARK, [
      ...options,
      'SET',
      `${tag}:__rand_int__`,
      'x'.repeat(VALUE_BYTES),
    ]);
  });
  return {
    async completed() {
      const revisions = await Promise.all(groups.map(revisionOf));
      for (const generator of generators) generator.assertRunning();
      return revisions.reduce((sum, revision) => sum + revision);
    },
    stop: () => Promise.all(generators.map((generator) => generator.kill())),
  };
}

async function startQueues(groups: readonly Group[]): Promise<RunningLoad> {
  const targets = await Promise.all(groups.map(targetOf));
  const jobs = new SteadyJobs(
    ...targets.flatMap(({ port, tag }) => Array<string>(QUEUES / groups.length).fill(`${port}:${tag}`)),
  );
  return { completed: () => jobs.setRate(Infinity), stop: () => jobs.stop() };
}

async function targetOf({ cluster, firstSlot }: Group): Promise<{ port: number; tag: string }> {
  let number = 0;
  while (keySlot(String(number)) !== firstSlot) number += 1;
  return { port: cluster.addresses[await cluster.leader()]?.clusterPort ?? 0, tag: `{${number}}` };
}

/** Each write raises the revision by one. */
async function revisionOf({ cluster }: Group): Promise<number> {
  return await until('the leader reports its revision', async () => {
    const statuses = await clusterStatus(cluster.addresses);
    return statuses.find((status) => status?.role === 'leader')?.revision;
  });
}
