/**
 * The parameters of a simulated cluster. Its limits are far smaller than real ones, so that a run of a few
 * seconds reaches all of them.
 */
import { SESSION_BYTES, SESSION_LIMITS, type SessionLimits } from '../../src/kv/state/session-limits.ts';
import { type Timing, TIMING } from '../../src/paxos/timing.ts';
import { VERSION, VERSION_OLDEST } from '../../src/paxos/cluster-version.ts';
import type { SnapshotSizes } from '../../src/storage/snapshot/keeper.ts';
import type { SnapshotIntervals } from '../../src/storage/snapshot/taker.ts';
import { WATCH_LIMITS, type WatchLimits } from '../../src/watch/limits.ts';
import type { Random } from '../random.ts';

/**
 * A cluster may start at any earlier version. It must then rise to that of the previous release before it serves.
 * The number of choices stays at ten, so that a new version changes the runs of few seeds.
 */
const VERSION_CHOICES = [
  ...Array.from({ length: VERSION - VERSION_OLDEST }, (_, index) => VERSION_OLDEST + index),
  ...Array.from({ length: 3 }, () => VERSION),
];
/** Small, so that a run occasionally reaches the end of the window. */
const ALPHA_CHOICES = [2, 4, 16, 256];
/**
 * From "always send immediately" to the production value. The workload never reaches that value, so only one
 * batch is then in flight.
 */
const BATCH_EAGER_BYTES_CHOICES = [1, 1, 200, 128 * 1024];
/**
 * The number of changes in a hub's history and queues: from so few that watchers constantly fall behind, up
 * to the production value.
 */
const HISTORY_EVENTS_CHOICES = [10, 50, WATCH_LIMITS.historyEventsMax];
const HISTORY_BYTES = 1024 * 1024;
/**
 * The bytes of one revision that the watch history keeps: either so few that some transactions exceed them,
 * or the production value.
 */
const REVISION_BYTES_CHOICES = [50, WATCH_LIMITS.revisionBytesMax, WATCH_LIMITS.revisionBytesMax];
const QUEUE_EVENTS_CHOICES = [3, 20, WATCH_LIMITS.queueEventsMax];
/**
 * From one key per batch, so that expired keys stay stored for a long time, to more than the workload ever
 * needs.
 */
const EXPIRE_KEYS_CHOICES = [1, 2, 2_500];
/** From one command per turn to more than the workload ever needs. */
const APPLY_WORK_CHOICES = [1, 2, 2_500];
/** From a slot or two to more than the workload ever needs. */
const UNWRITTEN_BYTES_CHOICES = [300, 5_000, 64 * 1024 * 1024];
/** No quota, or one so small that a handful of keys use it up. */
const DATA_QUOTA_CHOICES = [undefined, undefined, undefined, 2_000, 3_000];
/** Small, so that a short run crosses many segment boundaries, and some batches are larger than a segment. */
const SEGMENT_BYTES_CHOICES = [4 * 1024, 4 * 1024, 8 * 1024, 32 * 1024];
/** From zero, so that a lagging replica must fetch entries, to the production value. */
const WINDOW_BYTES_CHOICES = [0, 0, 2_000, 16 * 1024 * 1024];
/** A few commands make a snapshot due, which often begins only after the log has stopped growing. */
export const SHORT_REPLAYS = { replayMsMin: 0.05, restMsMin: 400 };
/** From a snapshot every few slots, which keeps all replicas busy, to a handful per run. */
const SNAPSHOT_INTERVAL_CHOICES: readonly SnapshotIntervals[] = [
  { everyBytes: 500 },
  { everyBytes: 2_000 },
  { everyBytes: 8_000, ...SHORT_REPLAYS },
  { everyBytes: 32_000 },
];
/** The choices range from nothing, so that a lagging replica needs a snapshot, to more than a run writes. */
const LOG_RETAINED_CHOICES = [0, 0, 0, 8_000, 1_000_000];
/** A simulated snapshot is a few kilobytes long, so it takes either one piece or many. */
const SNAPSHOT_PIECE_CHOICES = [200, 1_000, 100_000];
/** Small, so that active sessions are evicted by count or by size, and some replies are too long to store. */
const SESSION_LIMITS_CHOICES: readonly SessionLimits[] = [
  SESSION_LIMITS,
  { ...SESSION_LIMITS, sessionsMax: 3 },
  { ...SESSION_LIMITS, sessionsMax: 4, replyBytesMax: 24 },
  { sessionsMax: 100, bytesMax: 4 * SESSION_BYTES, replyBytesMax: 2 * SESSION_BYTES },
];

/** The fraction of runs in which leaders serve reads under a lease. */
const LEASE_SHARE = 0.35;
/**
 * A lease that outlasts all other timeouts. Other replicas would campaign immediately and the old leader
 * would not step down for a long time, so only the lease prevents a stale read.
 */
const LONG_LEASE: Timing = {
  ...TIMING,
  heartbeatMs: 50,
  electionMinMs: 300,
  electionMaxMs: 3_500,
  repeatMs: 200,
  leaseMs: 2_000,
  quickRoundsMin: 0,
};
const LEASE_TIMINGS: readonly Timing[] = [TIMING, LONG_LEASE, LONG_LEASE];
/** Simulated rounds are seldom fast, so some leaders defer proposals regardless of the round time. */
const TIMINGS: readonly Timing[] = [TIMING, TIMING, { ...TIMING, quickRoundsMin: 0 }];

export interface ClusterOptions {
  /** The version of the first configuration. */
  readonly version: number;
  readonly alpha: number;
  readonly segmentBytes: number;
  readonly timing: Timing;
  /** Whether leaders serve reads under a lease. */
  readonly lease: boolean;
  /** The size at which a batch is sent while another one is in flight. */
  readonly batchEagerBytes: number;
  /** Whether the links report their round trips, from which a leader decides to pipeline small batches. */
  readonly measuresRoundTrips?: boolean;
  readonly watchLimits: WatchLimits;
  /** The sizes that most machines use. See `drawSnapshotSizes`. */
  readonly snapshotSizes: SnapshotSizes;
  /** How much of the applied log a replica keeps in memory. */
  readonly windowBytes: number;
  /** The limits of the session table, which are typically small. */
  readonly sessionLimits: SessionLimits;
  /** The maximum number of expired keys that a batch deletes. */
  readonly expireKeysMax: number;
  /** The maximum work that is applied in one turn. */
  readonly applyWorkMax: number;
  /** The bytes that may wait for the disk. This is typically small, because the workload writes little. */
  readonly unwrittenBytesMax: number;
  readonly dataQuotaBytes: number | undefined;
  /** See `RestartGuardOptions`. */
  readonly standbyNewsMs?: number;
}

export function drawClusterOptions(random: Random): ClusterOptions {
  const lease = random.chance(LEASE_SHARE);
  return {
    version: random.pick(VERSION_CHOICES),
    alpha: random.pick(ALPHA_CHOICES),
    segmentBytes: random.pick(SEGMENT_BYTES_CHOICES),
    timing: random.pick(lease ? LEASE_TIMINGS : TIMINGS),
    lease,
    batchEagerBytes: random.pick(BATCH_EAGER_BYTES_CHOICES),
    watchLimits: {
      ...WATCH_LIMITS,
      historyEventsMax: random.pick(HISTORY_EVENTS_CHOICES),
      // The history is small, because a run creates hundreds of hubs: one for each process of each replica.
      historyBytesMax: HISTORY_BYTES,
      queueEventsMax: random.pick(QUEUE_EVENTS_CHOICES),
      revisionBytesMax: random.pick(REVISION_BYTES_CHOICES),
    },
    snapshotSizes: {
      ...random.pick(SNAPSHOT_INTERVAL_CHOICES),
      logRetainedBytes: random.pick(LOG_RETAINED_CHOICES),
      pieceBytes: random.pick(SNAPSHOT_PIECE_CHOICES),
    },
    windowBytes: random.pick(WINDOW_BYTES_CHOICES),
    sessionLimits: random.pick(SESSION_LIMITS_CHOICES),
    expireKeysMax: random.pick(EXPIRE_KEYS_CHOICES),
    applyWorkMax: random.pick(APPLY_WORK_CHOICES),
    dataQuotaBytes: random.pick(DATA_QUOTA_CHOICES),
    unwrittenBytesMax: random.pick(UNWRITTEN_BYTES_CHOICES),
  };
}

/**
 * Draws the sizes for one machine. Some machines differ from the rest, because a replica that retains much of
 * its log and has lagged behind replicas that retain nothing holds entries that were never chosen.
 */
export function drawSnapshotSizes(random: Random, { snapshotSizes }: ClusterOptions): SnapshotSizes {
  if (random.chance(0.5)) return snapshotSizes;
  return { ...snapshotSizes, logRetainedBytes: random.pick(LOG_RETAINED_CHOICES) };
}
