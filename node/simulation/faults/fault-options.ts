/** The kinds, frequency and duration of a run's faults, which are drawn once from its seed. */
import type { Random } from '../random.ts';

/** The maximum duration of a fault, so that the run can also observe the recovery. */
export const DURATION_MAX_MS = 6_000;

/** How long the old leader of a relay waits for a new one: three election timeouts. */
export const RELAY_MAX_MS = 3_600;

/**
 * The phases of an isolated leader: for a few heartbeats, the replies to it may be held back. The held
 * replies then arrive, and the leader is cut off. Each phase may outlast a lease, and the other replicas may
 * restart meanwhile.
 */
export const SOME_HEARTBEATS_MS = 150;
export const HELD_ANSWERS_MS_MAX = 1_800;
export const ARRIVAL_MS = 50;
export const DEPOSAL_MS = [1_500, 4_000] as const;
export const RESTARTS_MS_MAX = 500;

/** Higher than any other weight, because a lease bug shows only when the leader is deposed. */
const ISOLATED_LEADER_WEIGHT = 15;

/**
 * The range of a long downtime. By its end, the other replicas may have trimmed their logs past this
 * replica's last slot.
 */
export const ABSENCE_MS = [3_000, 9_000] as const;

/** How long a main thread hangs: some hangs end before the liveness thread gives up, and some after. */
export const HANG_DURATION_MS = [7_000, 14_000] as const;

export interface FaultOptions {
  /** When the calm phase begins, in virtual time. The guaranteed faults need 10,000 ms before it. */
  readonly calmMs: number;
  readonly gapMeanMs: number;
  /** The mean duration of temporary faults: downtime, pauses, partitions, clogs and slowness. */
  readonly durationMeanMs: number;
  readonly crashesMin: number;
  readonly partitionsMin: number;
  /** The fraction of faults that target the leader. */
  readonly leaderShare: number;
  /** The fraction of restarts that are followed by another crash between the parts of a step. */
  readonly crashAgainShare: number;
  /**
   * The maximum number of lost or rolled-back disks in a run. At most a minority of the voters is affected at
   * a time.
   */
  readonly wipesMax: number;
  /** Relative frequency of each kind; 0 for those that this run does not have. */
  readonly weights: Readonly<Record<FaultKind, number>>;
}

export const FAULT_KINDS = [
  'crash',
  'longDowntime',
  'stop',
  'crashMidStep',
  'crashOfAll',
  'pause',
  'partition',
  'relay',
  'clog',
  'reset',
  'slowDisk',
  'fullDisk',
  'diskError',
  'clockJump',
  'isolatedLeader',
  'slowApply',
  'hang',
] as const;
export type FaultKind = (typeof FAULT_KINDS)[number];

export type FaultCounts = Record<FaultKind | 'restart' | 'wipe' | 'rollBack', number>;

/**
 * `replicaCount` is the number of machines, including spares. `lease` is true if leaders serve reads under a
 * lease.
 */
export function drawFaultOptions(
  random: Random,
  calmMs: number,
  replicaCount: number,
  lease: boolean,
): FaultOptions {
  const isolatedLeader = lease && replicaCount > 1 ? ISOLATED_LEADER_WEIGHT : 0;
  const draw = (kind: FaultKind): number =>
    kind === 'isolatedLeader' ? isolatedLeader : random.chance(0.6) ? random.integer(1, 6) : 0;
  const weights = Object.fromEntries(FAULT_KINDS.map((kind) => [kind, draw(kind)])) as Record<
    FaultKind,
    number
  >;
  // Crashes of all replicas and fatal errors are kept rare, because most of a run should make progress.
  weights.crashOfAll = Math.min(weights.crashOfAll, 1);
  weights.relay = Math.min(weights.relay, 2);
  weights.longDowntime = Math.min(weights.longDowntime, 2);
  weights.diskError = Math.min(weights.diskError, 1);
  weights.slowApply = Math.min(weights.slowApply, 3);
  weights.hang = weights.hang > 4 ? 1 : 0;
  if (replicaCount === 1)
    Object.assign(weights, { longDowntime: 0, partition: 0, relay: 0, clog: 0, reset: 0 });
  return {
    calmMs,
    gapMeanMs: random.pick([400, 1_000, 2_500]),
    durationMeanMs: random.pick([200, 800, 2_000]),
    crashesMin: Math.max(3, Math.floor(calmMs / 10_000)),
    partitionsMin: replicaCount === 1 ? 0 : Math.max(2, Math.floor(calmMs / 15_000)),
    leaderShare: random.pick([0, 0.3, 0.7]),
    crashAgainShare: random.pick([0, 0.1, 0.4]),
    // A lost replica is replaced, so the total may exceed the number that can be lost at once.
    wipesMax: random.chance(0.5) ? Math.max(0, replicaCount - 2) : 0,
    weights,
  };
}

/** Draws a fault kind according to the weights. Undefined if all weights are 0. */
export function drawKind(random: Random, weights: FaultOptions['weights']): FaultKind | undefined {
  let left = random.next() * FAULT_KINDS.reduce((sum, kind) => sum + weights[kind], 0);
  for (const kind of FAULT_KINDS) {
    left -= weights[kind];
    if (left < 0) return kind;
  }
  return undefined;
}
