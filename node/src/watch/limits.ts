/** The limits of watches, each with its reason. Sizes are in bytes. */

export interface WatchLimits {
  readonly historyEventsMax: number;
  readonly historyBytesMax: number;
  readonly revisionBytesMax: number;
  readonly queueEventsMax: number;
  readonly queueBytesMax: number;
  readonly queuesBytesMax: number;
  readonly watchesMax: number;
}

export const WATCH_LIMITS: WatchLimits = {
  /**
   * The number of changes from which a watch can resume, which is about four seconds at the highest write
   * rate. A client that loses its replica finds another one within a second or two.
   */
  historyEventsMax: 131_072,
  /** The same limit in bytes, for large values. A replica can spare this much memory beside its data. */
  historyBytesMax: 64 * 1024 * 1024,
  /**
   * The keys and the old and new values of one revision. A 16 MiB request that overwrites 16 MiB fits twice.
   * A larger revision is not delivered, and its watches end as compacted.
   */
  revisionBytesMax: 64 * 1024 * 1024,
  /**
   * The changes that may wait for one slow watcher, which is one second at a third of the highest write rate.
   */
  queueEventsMax: 10_000,
  /**
   * The queue holds one value of the maximum size, so that a watch survives if such a value arrives while
   * another is being sent.
   */
  queueBytesMax: 8 * 1024 * 1024,
  /**
   * The limit for all slow watchers together. An event counts once for each of them, although they share it.
   */
  queuesBytesMax: 128 * 1024 * 1024,
  /**
   * The watches of one replica. Each takes about a kilobyte, and an event that matches all of them takes a
   * tenth of a second, spread over several turns.
   */
  watchesMax: 20_000,
};

/**
 * Returns the limits for a replica that can spare `historyBytes` for the history. A revision exists only
 * until it is delivered, so it may take `commandBytes`, the memory of the command that made it.
 */
export function watchLimitsFor(historyBytes: number, commandBytes: number): WatchLimits {
  return {
    ...WATCH_LIMITS,
    historyBytesMax: Math.min(WATCH_LIMITS.historyBytesMax, historyBytes),
    revisionBytesMax: Math.min(WATCH_LIMITS.revisionBytesMax, commandBytes / 2),
    queuesBytesMax: Math.min(
      WATCH_LIMITS.queuesBytesMax,
      Math.max(2 * historyBytes, WATCH_LIMITS.queueBytesMax),
    ),
  };
}

/**
 * The watches of one connection. This is enough for a cache with many parts, and takes only a few
 * milliseconds to set up again on another replica.
 */
export const WATCHES_PER_CONNECTION_MAX = 1_024;

/** The changes delivered in one turn of the event loop, which take a few milliseconds. */
export const CHANGES_PER_TURN_MAX = 500;

/** Reading and encoding this many bytes of a long string counts as one more change of the turn. */
export const BYTES_PER_CHANGE = 4096;

/**
 * The history events scanned in one turn for watches that are catching up, which take about a millisecond.
 */
export const SCANNED_PER_TURN_MAX = 20_000;
