/** The parameters of a run with standby clusters, and what its parts share. */
import { SESSION_LIMITS } from '../../src/kv/state/session-limits.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { type Timing, TIMING } from '../../src/paxos/timing.ts';
import { type ClusterOptions, drawClusterOptions } from '../cluster/cluster-options.ts';
import type { Time } from '../cluster/time.ts';
import type { Random } from '../random.ts';
import type { Trace } from '../trace.ts';
import type { WallClocks } from './wall-clocks.ts';

/** A run lasts less than a second, and must have room for several elections. */
const QUICK_TIMING: Timing = {
  ...TIMING,
  heartbeatMs: 25,
  electionMinMs: 60,
  electionMaxMs: 120,
  repeatMs: 30,
  leaseMs: 30,
};

/** The oldest cluster version that a standby can follow. */
const FOLLOWED_VERSION_OLDEST = 4;

export interface StandbyRunOptions {
  readonly standbys: number;
  /** The probability that a group has three replicas instead of one. */
  readonly largeGroupShare: number;
  /** The cluster version with which the first primary starts. */
  readonly firstVersion: number;
  readonly moversPerGroup: number;
  /** The mean delay between a mover and a replica. */
  readonly delayMeanMs: number;
  /** The fraction of the movers' messages that are late or lost. */
  readonly messageFaultShare: number;
  readonly faultGapMeanMs: number;
  /** The maximum difference between the initial clocks of two groups. */
  readonly skewMs: number;
  readonly stepsClocks: boolean;
  readonly forcesPromotion: boolean;
  /** The probability that a change of the replication state is followed by a step that no plan asks for. */
  readonly strayStepShare: number;
  /** It affects how entries apply, so all groups share it. */
  readonly expireKeysMax: number;
}

export function drawStandbyRunOptions(random: Random): StandbyRunOptions {
  return {
    standbys: random.chance(0.15) ? 2 : 1,
    largeGroupShare: random.chance(0.27) ? 0.6 : 0,
    firstVersion: random.chance(0.1) ? FOLLOWED_VERSION_OLDEST : VERSION,
    moversPerGroup: random.pick([1, 1, 2]),
    delayMeanMs: random.pick([0.3, 1, 2]),
    messageFaultShare: random.pick([0, 0.02, 0.08]),
    faultGapMeanMs: random.pick([100, 250, 1_000]),
    skewMs: random.pick([0, 0, 0, 30, 95, 95, 95, 3_000]),
    stepsClocks: random.chance(0.2),
    forcesPromotion: random.chance(0.25),
    strayStepShare: random.pick([0, 0.3, 0.7]),
    expireKeysMax: random.pick([1, 2_500]),
  };
}

export function drawGroupOptions(
  random: Random,
  { expireKeysMax }: StandbyRunOptions,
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
      everyBytes: trims ? 3_000 : random.pick([8_000, 30_000]),
      logRetainedBytes: trims ? 0 : 1_000_000,
      pieceBytes: random.pick([1_000, 8_000]),
    },
    windowBytes: trims ? 0 : options.windowBytes,
    sessionLimits: SESSION_LIMITS,
    expireKeysMax,
    unwrittenBytesMax: 2 ** 26,
    dataQuotaBytes: undefined,
  };
}

export interface StandbyWorld {
  readonly time: Time;
  readonly trace: Trace;
  readonly options: StandbyRunOptions;
  readonly clocks: WallClocks;
  /** Counts an event for the totals. */
  readonly count: (kind: string) => void;
  /** True once the faults have ended. */
  isCalm: boolean;
  /** The longest time that a mover took to compare the clocks before a `give`. */
  uncertaintyMs: number;
}
