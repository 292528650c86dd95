/**
 * Measures how closely a standby follows a primary that runs BullMQ jobs, and what that costs the primary.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { SteadyJobs } from '../../test/testing/standby-jobs.ts';
import type { DistantLink } from '../../test/testing/standby-link.ts';
import { cpuSeconds } from '../cpu.ts';
import type { BenchOptions } from '../options.ts';
import { QUEUE_PROGRAMS } from '../queues.ts';
import { format } from '../report.ts';
import { followerOf } from '../systems/paxoskv.ts';
import { inTurn } from '../turns.ts';
import {
  type CpuFigures,
  type Distance,
  LAG_MS_MAX,
  type LagFigures,
  type Pace,
  type StandbyFigures,
  type Times,
  timesOf,
} from './figures.ts';
import { lagsDuring, longestPauseDuring } from './markers.ts';
import { Pair } from './pair.ts';

/**
 * Two cores can run six replicas and the clients at the steady rate. At full speed they compete for the
 * cores, which clusters in two regions would not do.
 */
const JOBS_PER_SECOND: Readonly<Record<Pace, number>> = { steady: 300, 'full speed': Infinity };
const PACES: readonly Pace[] = ['steady', 'full speed'];
const ROUND_TRIP_MS = 80;
const OUTAGE_MS = 5_000;
/** V8 needs about this long under load to compile the code that runs scripts. */
const WARM_UP_MS = 8_000;
/** The jobs that were added at the previous rate are completed within this time. */
const SETTLE_MS = 500;

export class StandbyBenchmark {
  readonly #options: BenchOptions;
  readonly #progress: (text: string) => void;
  readonly #pair: Pair;
  #jobs: SteadyJobs | undefined;

  constructor(options: BenchOptions, directory: string, progress: (text: string) => void) {
    this.#options = options;
    this.#progress = (text) => progress(`standby: ${text}`);
    this.#pair = new Pair(directory);
  }

  async measure(): Promise<StandbyFigures> {
    const pair = this.#pair;
    await QUEUE_PROGRAMS.bullmq.prepare(this.#progress);
    this.#progress(`starting a primary with ${this.#options.keys} keys`);
    const link = await pair.startPrimary(this.#options.keys, ROUND_TRIP_MS);
    await this.#startJobs(pair.primary.redisPort(await pair.primary.leader()));
    const seedMs = await this.#seed(link);
    await this.#run('full speed', WARM_UP_MS);
    const distant = await this.#lags('distant');
    const catchUp = await this.#outages(link);
    const leaderCpu = await this.#leaderCpu(link);
    await pair.follow();
    // The replicators are new processes.
    await this.#run('steady', WARM_UP_MS / 2);
    const lags = [...(await this.#lags('nearby')), ...distant];
    return { seedMs, lags, catchUp, leaderCpu, switchoverPause: await this.#switchovers() };
  }

  async stop(): Promise<void> {
    await this.#jobs?.stop();
    await this.#pair.stop();
  }

  async #seed(link: DistantLink): Promise<number> {
    const startedMs = performance.now();
    const report = (what: string): void =>
      this.#progress(`${what} after ${format(performance.now() - startedMs)} ms`);
    this.#progress(`seeding under load, with a round-trip time of ${ROUND_TRIP_MS} ms`);
    await this.#pair.startStandby(link, () => report('the data is copied'));
    report('the replicas are ready');
    await this.#pair.follow(link);
    report('the standby has caught up');
    return performance.now() - startedMs;
  }

  async #lags(distance: Distance): Promise<LagFigures[]> {
    const durationMs = this.#options.rounds * this.#options.standbySeconds * 1_000;
    const figures: LagFigures[] = [];
    for (const pace of PACES) {
      await this.#pair.caughtUp();
      await pause(SETTLE_MS);
      let jobs = 0;
      const lags = await this.#lagsDuring(async () => {
        jobs = await this.#run(pace, durationMs);
      });
      const times = timesOf(lags.map(({ lagMs }) => lagMs));
      this.#progress(
        `lag, ${distance}, ${pace}: median ${format(times.p50Ms)} ms, p99 ${format(times.p99Ms)} ms`,
      );
      figures.push({ distance, pace, jobsPerSecond: (1_000 * jobs) / durationMs, ...times });
    }
    return figures;
  }

  async #outages(link: DistantLink): Promise<Times> {
    const times: number[] = [];
    for (let round = 1; round <= this.#options.rounds; round += 1) {
      const outage = round % 2 === 1 ? 'silent' : 'reset';
      await this.#pair.caughtUp();
      let restoredMs = 0;
      const lags = await this.#lagsDuring(async () => {
        link.cut(outage);
        await pause(OUTAGE_MS);
        link.restore();
        restoredMs = performance.now();
        await this.#pair.caughtUp();
      });
      const late = lags.filter(({ lagMs }) => lagMs > LAG_MS_MAX.distant);
      times.push(Math.max(0, ...late.map(({ atMs, lagMs }) => atMs + lagMs - restoredMs)));
      this.#progress(`outage ${round} (${outage}): caught up after ${format(times.at(-1))} ms`);
    }
    return timesOf(times);
  }

  /** The rounds alternate their order, so that the replicators stop or start only once in each. */
  async #leaderCpu(link: DistantLink): Promise<CpuFigures[]> {
    const { rounds, standbySeconds } = this.#options;
    const { primary } = this.#pair;
    const figures = PACES.map((pace): CpuFigures => ({ pace, alone: [], followed: [] }));
    let previous = 'followed';
    for (let round = 1; round <= rounds; round += 1) {
      for (const kind of inTurn(['followed', 'alone'] as const, round)) {
        if (kind === 'alone') await this.#pair.stopFollowing();
        else await (previous === kind ? this.#pair.caughtUp() : this.#pair.follow(link));
        previous = kind;
        for (const each of figures) {
          await pause(SETTLE_MS);
          const leader = [primary.pids()[await primary.leader()] as number];
          const before = cpuSeconds(leader) ?? Number.NaN;
          const jobs = await this.#run(each.pace, standbySeconds * 1_000);
          const costUs = (1e6 * ((cpuSeconds(leader) ?? Number.NaN) - before)) / jobs;
          each[kind].push(costUs);
          this.#progress(
            `leader, ${kind}, ${each.pace}: round ${round} of ${rounds}, ${format(costUs)} µs/job`,
          );
        }
      }
    }
    return figures;
  }

  /** Each round switches over and back. The clients connect through a gateway, and must see no error. */
  async #switchovers(): Promise<Times> {
    const port = await this.#pair.startGateway();
    await this.#startJobs(port);
    const pauses: number[] = [];
    while (pauses.length < 2 * this.#options.rounds) {
      await this.#run('steady', SETTLE_MS);
      pauses.push(await longestPauseDuring(port, () => this.#pair.switchOver()));
      this.#progress(`switchover ${pauses.length}: writes paused for ${format(pauses.at(-1))} ms`);
      await this.#pair.caughtUp();
    }
    await this.#run('steady', SETTLE_MS);
    return timesOf(pauses);
  }

  /** Reads from a follower of the standby, which applies an entry later than its leader. */
  async #lagsDuring(work: () => Promise<unknown>): ReturnType<typeof lagsDuring> {
    const { primary, standby } = this.#pair;
    const standbyPort = standby.redisPort(followerOf(await standby.leader()));
    return await lagsDuring(primary.redisPort(await primary.leader()), standbyPort, work);
  }

  async #startJobs(port: number): Promise<void> {
    await this.#jobs?.stop();
    this.#jobs = new SteadyJobs(port);
    await this.#jobs.setRate(JOBS_PER_SECOND.steady);
  }

  /** Returns the number of completed jobs. Afterwards, the load continues at the steady rate. */
  async #run(pace: Pace, durationMs: number): Promise<number> {
    const jobs = this.#jobs as SteadyJobs;
    const before = await jobs.setRate(JOBS_PER_SECOND[pace]);
    await pause(durationMs);
    return (await jobs.setRate(JOBS_PER_SECOND.steady)) - before;
  }
}
