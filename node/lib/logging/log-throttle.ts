/**
 * Limits repeated log messages. For each key, it admits the first messages of an interval and counts the
 * rest. An interval begins with a message, so an idle throttle has no timer.
 */

/** Runs `action` once after the delay, without keeping the process alive. */
export type Schedule = (action: () => void, delayMs: number) => void;

export interface LogThrottleOptions {
  /** The default is one minute. */
  readonly intervalMs?: number;
  /** The number of messages that are admitted for each key in an interval. The default is 1. */
  readonly burst?: number;
  /** Gets the count of suppressed messages at the end of an interval, unless it is zero. */
  readonly onSuppressed?: (key: string, count: number) => void;
  readonly schedule?: Schedule;
}

/** Keys may come from other programs. While this many have an interval running, further keys are ignored. */
const KEYS_MAX = 1_024;
/** How long `count` waits before its first report, so that one report covers a whole burst. */
const GRACE_MS = 100;

interface Interval {
  admitted: number;
  suppressed: number;
}

export const scheduleInBackground: Schedule = (action, delayMs) => void setTimeout(action, delayMs).unref();

export class LogThrottle {
  readonly #intervalMs: number;
  readonly #burst: number;
  readonly #onSuppressed: LogThrottleOptions['onSuppressed'];
  readonly #schedule: Schedule;
  readonly #intervals = new Map<string, Interval>();

  constructor(options: LogThrottleOptions = {}) {
    this.#intervalMs = options.intervalMs ?? 60_000;
    this.#burst = options.burst ?? 1;
    this.#onSuppressed = options.onSuppressed;
    this.#schedule = options.schedule ?? scheduleInBackground;
  }

  /** Returns whether a message may be written now. If not, the message is counted as suppressed. */
  admits(key = ''): boolean {
    const interval = this.#intervals.get(key) ?? this.#begin(key, this.#intervalMs);
    if (interval === undefined) return false;
    const isAdmitted = interval.admitted < this.#burst;
    if (isAdmitted) interval.admitted += 1;
    else interval.suppressed += 1;
    return isAdmitted;
  }

  /**
   * Counts events that get no message of their own. `onSuppressed` gets their total after a short grace
   * period, and from then on at most once per interval.
   */
  count(key: string, events: number): void {
    const interval = this.#intervals.get(key) ?? this.#begin(key, GRACE_MS);
    if (interval !== undefined) interval.suppressed += events;
  }

  /** Reports all counts immediately, typically before the process exits. */
  flush(): void {
    for (const [key, interval] of this.#intervals) {
      const { suppressed } = interval;
      interval.suppressed = 0;
      if (suppressed > 0) this.#onSuppressed?.(key, suppressed);
    }
  }

  #begin(key: string, durationMs: number): Interval | undefined {
    if (this.#intervals.size >= KEYS_MAX) return undefined;
    const interval = { admitted: 0, suppressed: 0 };
    this.#intervals.set(key, interval);
    this.#schedule(() => this.#end(key, interval), durationMs);
    return interval;
  }

  #end(key: string, { suppressed }: Interval): void {
    this.#intervals.delete(key);
    if (suppressed === 0 || this.#onSuppressed === undefined) return;
    // The next interval begins at once, so that the next report is a whole interval away.
    this.#begin(key, this.#intervalMs);
    this.#onSuppressed(key, suppressed);
  }
}
