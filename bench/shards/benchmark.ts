/** Measures how the throughput grows with the number of shards, when each has the same CPU quota. */
import { setTimeout as pause } from 'node:timers/promises';
import type { BenchOptions } from '../options.ts';
import { QUEUE_PROGRAMS } from '../queues.ts';
import { format } from '../report.ts';
import { inTurn } from '../turns.ts';
import { SCALING_MIN, type ScalingFigures } from './figures.ts';
import { type Group, Groups } from './groups.ts';
import { type RunningLoad, SHARD_LOADS, type StartLoad } from './loads.ts';

/** V8 needs about this long for each group to compile its code. That happens without the quota. */
const WARM_UP_MS = 8_000;
/** The time for the queues to fill, and then for the batches to adapt to the quota. */
const SETTLE_MS = 1_500;
/** Otherwise the quota is not the limit, and more groups would merely get a larger share of the machine. */
const THROTTLED_SHARE_MIN = 0.5;

export class ShardsBenchmark {
  readonly #options: BenchOptions;
  readonly #progress: (text: string) => void;
  readonly #shards: Groups;
  readonly #independent: Groups;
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
        this.#runOnly(groups.all);
        await groups.growTo(count);
      }
      for (const [load, start] of Object.entries(SHARD_LOADS)) figures.push(await this.#compare(load, start));
    }
    return figures;
  }

  async stop(): Promise<void> {
    await this.#load?.stop();
    await Promise.all([this.#shards.stop(), this.#independent.stop()]);
  }

  async #compare(load: string, start: StartLoad): Promise<ScalingFigures> {
    const [shards, independent] = [this.#shards.all, this.#independent.all];
    const lineup = { one: independent.slice(0, 1), shards, independent };
    const figures: ScalingFigures = { load, count: shards.length, one: [], shards: [], independent: [] };
    for (const groups of [shards, independent])
      await this.#under(start, groups, () => pause(WARM_UP_MS * groups.length));
    for (let round = 1; round <= this.#options.rounds; round += 1) {
      for (const kind of inTurn(['one', 'shards', 'independent'] as const, round)) {
        const groups = lineup[kind];
        const { rate, throttledShare } = await this.#under(start, groups, (running) =>
          this.#run(running, groups),
        );
        figures[kind].push(throttledShare >= THROTTLED_SHARE_MIN ? rate : undefined);
        const throttling = `throttled in ${Math.round(100 * throttledShare)}% of the periods`;
        this.#progress(`${load}, ${kind}: round ${round}, ${format(rate)}/s, ${throttling}`);
      }
    }
    return figures;
  }

  async #under<Result>(
    start: StartLoad,
    groups: readonly Group[],
    work: (load: RunningLoad) => Promise<Result>,
  ): Promise<Result> {
    this.#runOnly(groups);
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
  #runOnly(groups: readonly Group[]): void {
    for (const group of [...this.#shards.all, ...this.#independent.all])
      group.cluster.setSuspended(!groups.includes(group));
  }

  async #run(load: RunningLoad, groups: readonly Group[]): Promise<{ rate: number; throttledShare: number }> {
    for (const { quota } of groups) quota.enforce(true);
    await pause(SETTLE_MS);
    const before = await load.completed();
    const beganMs = performance.now();
    const throttled = groups.map(({ quota }) => ({ quota, beforeMs: quota.throttledMs }));
    await pause(this.#options.scenarioSeconds * 1_000);
    const operations = (await load.completed()) - before;
    const elapsedMs = performance.now() - beganMs;
    const throttledMs = Math.min(...throttled.map(({ quota, beforeMs }) => quota.throttledMs - beforeMs));
    for (const { quota } of groups) quota.enforce(false);
    return { rate: (1_000 * operations) / elapsedMs, throttledShare: throttledMs / elapsedMs };
  }
}
