/** The parameters of a run with several Paxos groups, and what its parts share. */
import { SESSION_LIMITS } from '../../src/kv/state/session-limits.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { type Timing, TIMING } from '../../src/paxos/timing.ts';
import { type ClusterOptions, drawClusterOptions, SHORT_REPLAYS } from '../machine/cluster-options.ts';
import type { Random } from '../random.ts';
import { beginRun, type CountedResult, type RunContext, within } from '../run-context.ts';
import { WallClocks } from './wall-clocks.ts';

/** A run lasts less than a second, and must have room for several elections. */
const QUICK_TIMING: Timing = {
  ...TIMING,
  heartbeatMs: 25,
  electionMinMs: 60,
  electionMaxMs: 120,
  repeatMs: 30,
  leaseMs: 30,
};

/** Covers the longest timeout that recovery may wait for, which is that of a stalled snapshot transfer. */
const RECOVERY_MS_MAX = 12_000;

/** How long a restarted primary holds writes for news of its standbys. A replicator needs a few rounds for that. */
export const STANDBY_NEWS_MS = 150;

export interface RunOptions {
  /** The probability that a group has three replicas instead of one. */
  readonly largeGroupShare: number;
  readonly replicatorsPerGroup: number;
  /** The mean delay between a replicator and a replica. */
  readonly delayMeanMs: number;
  /** The fraction of the replicators' messages that are late or lost. */
  readonly messageFaultShare: number;
  readonly faultGapMeanMs: number;
  /** The maximum difference between the initial clocks of two groups. */
  readonly skewMs: number;
  readonly stepsClocks: boolean;
  /** The probability that a change of the replication state is followed by a step that no plan asks for. */
  readonly strayStepShare: number;
  /** It affects how entries apply, so all groups share it. */
  readonly expireKeysMax: number;
}

export function drawGroupOptions(
  random: Random,
  { expireKeysMax }: RunOptions,
  size: number,
): ClusterOptions {
  // A trimmed log makes a lagging replica fetch a snapshot, but often leaves a standby with a gap.
  const trims = random.chance(size > 1 ? 0.5 : 0.1);
  const options = drawClusterOptions(random);
  return {
    ...options,
    version: VERSION,
    alpha: random.pick([4, 16]),
    timing: QUICK_TIMING,
    segmentBytes: (trims ? 4 : 16) * 1024,
    watchLimits: { ...options.watchLimits, historyEventsMax: 10, historyBytesMax: 4_096 },
    snapshotSizes: {
      ...(trims
        ? { everyBytes: 3_000 }
        : random.pick([{ everyBytes: 8_000, ...SHORT_REPLAYS }, { everyBytes: 30_000 }])),
      logRetainedBytes: trims ? 0 : 1_000_000,
      pieceBytes: random.pick([1_000, 8_000]),
    },
    windowBytes: trims ? 0 : options.windowBytes,
    sessionLimits: SESSION_LIMITS,
    expireKeysMax,
    unwrittenBytesMax: 2 ** 26,
    dataQuotaBytes: undefined,
    standbyNewsMs: STANDBY_NEWS_MS,
  };
}

export interface World<Options extends RunOptions = RunOptions> extends RunContext {
  readonly options: Options;
  readonly clocks: WallClocks;
  /** True once the faults have ended. */
  isCalm: boolean;
  /** The longest time that a replicator took to compare the clocks before a `give`. */
  uncertaintyMs: number;
}

/** Calls `run` in a new world. `readable` receives the trace, line by line. */
export function runInWorld<Options extends RunOptions>(
  options: Options,
  readable: ((line: string) => void) | undefined,
  run: (world: World<Options>) => void,
): Omit<CountedResult, 'seed'> {
  const { time, trace, count, counts } = beginRun(readable);
  trace.event(JSON.stringify(options));
  run({ time, trace, options, clocks: new WallClocks(time), count, isCalm: false, uncertaintyMs: 0 });
  return { hash: trace.hash, counts: { ...counts, 'virtual millisecond': Math.floor(time.now) } };
}

/** Runs until `fault` returns undefined, and throws its text as a violation if that takes too long. */
export function eventually({ time }: World, fault: () => string | undefined, furtherMs = 0): void {
  within(time, RECOVERY_MS_MAX + furtherMs, 5, fault);
}
