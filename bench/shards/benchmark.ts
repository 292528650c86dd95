/** Measures how the throughput grows with the number of shards, when each has the same CPU quota. */
import { setTimeout as pause } from 'node:timers/promises';
import type { BenchOptions } from '../options.ts';
import { QUEUE_PROGRAMS } from '../queues.ts';
import { format } from '../report.ts';
import { inTurn } from '../turns.ts';
import { CpuQuota } from './cpu-quota.ts';
import { SCALING_MIN, type ScalingFigures } from './figures.ts';
import { type Group, Groups } from './groups.ts';
import { type RunningLoad, SHARD_LOADS, type StartLoad } from './loads.ts';

/** The time for each group, without the quota. Compiling that is left over would count against the quota. */
const WARM_UP_MS = 20_000;
/** The time for the queues to fill, and then for the batches to adapt to the quota. */
const SETTLE_MS = 1_500;
/** Otherwise the quota is not the limit, and more groups would merely get a larger share of the machine. */
const THROTTLED_SHARE_MIN = 0.5;

interface Run {
  readonly rate: number;
  readonly throttledShare: number;
  readonly hadElection: boolean;
}

export class ShardsBenchmark {
  readonly #options: BenchOptions;
  readonly #progress: (text: string) => void;
  readonly #shards: Groups;
  readonly #independent: Groups;
  readonly #quotas = new Map<Group, CpuQuota>();
  #load: RunningLoad | undefined;

  constructor(options: BenchOptions, directory: string, progress: (text: string) => void) {
    this.#options = options;
    this.#progress = (text) => progress(`shards: ${text}`);
    this.#shards = new Groups('shards', directory);
    this.#independent = new Groups('independent', directory);
  }

  async measure(): Promise<ScalingFigures[]> {
    await QUEUE_PROGRAMS.bullmq.prepare(this.#progress);
    const figures: ScalingFigures[] = [];
    for (const count of SCALING_MIN.keys()) {
      this.#progress(`growing to ${count} shards, and to as many independent clusters`);
      for (const groups of [this.#shards, this.#independent]) {
        await this.#runOnly(groups.all);
        await groups.growTo(count);
        for (const group of groups.all) this.#quotaOf(group);
      }
      for (const [load, start] of Object.entries(SHARD_LOADS)) figures.push(await this.#compare(load, start));
    }
    return figures;
  }

  async stop(): Promise<void> {
    await this.#load?.stop();
    for (const quota of this.#quotas.values()) quota.enforce(false);
    await Promise.all([this.#shards.stop(), this.#independent.stop()]);
    for (const quota of this.#quotas.values()) quota.remove();
    this.#quotas.clear();
  }

  /** Creates the quota when it is first needed. */
  #quotaOf(group: Group): CpuQuota {
    const known = this.#quotas.get(group);
    if (known !== undefined) return known;
    const quota = new CpuQuota(`paxoskv-bench-${process.pid}-${this.#quotas.size}`);
    this.#quotas.set(group, quota);
    for (const pid of group.cluster.pids()) quota.add(pid);
    return quota;
  }

  async #compare(load: string, start: StartLoad): Promise<ScalingFigures> {
    const [shards, independent] = [this.#shards.all, this.#independent.all];
    const figures: ScalingFigures = { load, count: shards.length, one: [], shards: [], independent: [] };
    for (const groups of [shards, independent])
      await this.#under(start, groups, () => pause(WARM_UP_MS * groups.length));
    for (let round = 1; round <= this.#options.rounds; round += 1) {
      // A cluster that was always the baseline would be warmer than the others. The newest one begins.
      const one = [independent.at(-round % independent.length) as Group];
      const lineup = { one, shards, independent };
      for (const kind of inTurn(['one', 'shards', 'independent'] as const, round)) {
        const groups = lineup[kind];
        const { rate, throttledShare, hadElection } = await this.#under(start, groups, (running) =>
          this.#run(running, groups),
        );
        figures[kind].push(throttledShare >= THROTTLED_SHARE_MIN && !hadElection ? rate : undefined);
        const remark = hadElection
          ? 'discarded because of an election'
          : `throttled in ${Math.round(100 * throttledShare)}% of the periods`;
        this.#progress(`${load}, ${kind}: round ${round}, ${format(rate)}/s, ${remark}`);
      }
    }
    return figures;
  }

  async #under<Result>(
    start: StartLoad,
    groups: readonly Group[],
    work: (load: RunningLoad) => Promise<Result>,
  ): Promise<Result> {
    await this.#runOnly(groups);
    // The load connects to the current leaders, so only later elections matter.
    await hasNewLeader(groups);
    const load = (this.#load = await start(groups, this.#options.keys));
    try {
      await load.completed();
      await pause(SETTLE_MS);
      return await work(load);
    } finally {
      await load.stop();
    }
  }

  /** Even idle replicas would take a large part of the CPU time that the quotas leave for the clients. */
  async #runOnly(groups: readonly Group[]): Promise<void> {
    for (const group of [...this.#shards.all, ...this.#independent.all])
      if (!groups.includes(group)) group.cluster.suspend();
    await Promise.all(groups.map(({ cluster }) => cluster.resume()));
  }

  async #run(load: RunningLoad, groups: readonly Group[]): Promise<Run> {
    const quotas = groups.map((group) => this.#quotaOf(group));
    for (const quota of quotas) quota.enforce(true);
    await pause(SETTLE_MS);
    const before = await load.completed();
    const beganMs = performance.now();
    const throttled = quotas.map((quota) => ({ quota, beforeMs: quota.throttledMs }));
    await pause(this.#options.scenarioSeconds * 1_000);
    const operations = (await load.completed()) - before;
    const elapsedMs = performance.now() - beganMs;
    const throttledMs = Math.min(...throttled.map(({ quota, beforeMs }) => quota.throttledMs - beforeMs));
    for (const quota of quotas) quota.enforce(false);
    return {
      rate: (1_000 * operations) / elapsedMs,
      throttledShare: throttledMs / elapsedMs,
      hadElection: await hasNewLeader(groups),
    };
  }
}

/** Whether any of the groups has changed its leader since the previous call. */
async function hasNewLeader(groups: readonly Group[]): Promise<boolean> {
  const disturbances = await Promise.all(groups.map(({ cluster }) => cluster.disturbances()));
  return disturbances.some(({ leadersLost }) => leadersLost > 0);
}
