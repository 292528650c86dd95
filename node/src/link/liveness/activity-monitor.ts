/**
 * Decides what the main thread is doing, from two counters that it advances. Time is measured in checks, so
 * a pause of the whole process counts as neither work nor a hang. The simulator uses this class, too.
 */

/** The interval of the checks, and so of the pulses. Twelve fit into the shortest election timeout. */
export const CHECK_INTERVAL_MS = 50;

/**
 * The interval while the replica is idle. It spans two of its ticks, and delays a first pulse only a little.
 */
export const IDLE_CHECK_INTERVAL_MS = 150;

/**
 * A main thread that makes no progress for this long is considered hung. Garbage collection and large copies
 * do not advance the step counter, and can take seconds on a throttled processor.
 */
export const HANG_MS = 10_000;

/** `busy` means that the event loop is blocked, by work that has made progress within `HANG_MS`. */
export type Activity = 'responsive' | 'busy' | 'hung';

export class ActivityMonitor {
  #ticks = 0;
  #steps = 0;
  #blockedMs = 0;
  #stuckMs = 0;

  /** For how long the event loop of the main thread has been blocked. */
  get blockedMs(): number {
    return this.#blockedMs;
  }

  /** Call this every `CHECK_INTERVAL_MS`, with the main thread's counts of timer ticks and of steps. */
  check(ticks: number, steps: number): Activity {
    const hasTicked = ticks !== this.#ticks;
    this.#blockedMs = hasTicked ? 0 : this.#blockedMs + CHECK_INTERVAL_MS;
    this.#stuckMs = hasTicked || steps !== this.#steps ? 0 : this.#stuckMs + CHECK_INTERVAL_MS;
    this.#ticks = ticks;
    this.#steps = steps;
    if (hasTicked) return 'responsive';
    return this.#stuckMs < HANG_MS ? 'busy' : 'hung';
  }
}
