/**
 * The time with which batches are stamped, in milliseconds since the Unix epoch. It advances with the
 * monotonic clock and does not follow a wall clock backward, so a key lives for its full TTL. If the wall
 * clocks were ahead and have been set back, log time stays ahead of them, and converges by running slightly
 * slower.
 */

/**
 * The fraction by which log time slows down. A lead of two hours is gone after eight days, and a TTL of one
 * hour lasts about half a minute longer.
 */
export const SLEW_RATE = 0.01;

export class LogTime {
  #timeMs = 0;
  /** The monotonic time at which log time was `#timeMs`. */
  #atMs = 0;

  /** Returns log time at the monotonic time `nowMs`, or 0 while it is unknown. */
  at(nowMs: number): number {
    return this.#timeMs === 0 ? 0 : this.#timeMs + Math.max(0, nowMs - this.#atMs);
  }

  /**
   * Advances to `timeMs` if that is later. The value comes from a batch, or from the clocks of a majority.
   */
  advanceTo(timeMs: number, nowMs: number): void {
    if (timeMs > this.at(nowMs)) this.set(timeMs, nowMs);
  }

  set(timeMs: number, nowMs: number): void {
    this.#timeMs = timeMs;
    this.#atMs = nowMs;
  }

  /** Slews toward the wall-clock time `clocksMs` if log time is ahead of it. Called on every tick. */
  slew(clocksMs: number, nowMs: number): void {
    const timeMs = this.at(nowMs);
    if (timeMs === 0) return;
    const correctionMs = Math.max(0, nowMs - this.#atMs) * SLEW_RATE;
    this.set(timeMs > clocksMs ? Math.max(clocksMs, timeMs - correctionMs) : timeMs, nowMs);
  }
}
