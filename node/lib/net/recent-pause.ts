/**
 * Remembers when a process last failed to poll its sockets for a while, because it was stopped, throttled or
 * busy. What it reads directly afterwards may have arrived at any time during that pause.
 */

/** A longer gap between two calls of `note` is a pause. */
const PAUSE_MS_MIN = 200;
/** Everything that has arrived during a pause is read within this time after it. */
const AFTERMATH_MS = 100;

export class RecentPause {
  #notedMs = Number.POSITIVE_INFINITY;
  #startMs = Number.NEGATIVE_INFINITY;
  #endMs = Number.NEGATIVE_INFINITY;

  /** Call this at least every 100 ms. Returns true if a pause has ended now. */
  note(nowMs: number): boolean {
    const hasPaused = this.isPaused(nowMs);
    if (hasPaused) {
      this.#startMs = this.#notedMs;
      this.#endMs = nowMs;
    }
    this.#notedMs = nowMs;
    return hasPaused;
  }

  /** Whether the next call of `note` will end a pause. */
  isPaused(nowMs: number): boolean {
    return nowMs - this.#notedMs > PAUSE_MS_MIN;
  }

  hasJustEnded(nowMs: number): boolean {
    return nowMs < this.#endMs + AFTERMATH_MS;
  }

  /** Returns how long input that is read now can have waited for a pause. */
  unreadMs(nowMs: number): number {
    return nowMs - (this.isPaused(nowMs) ? this.#notedMs : this.earliestArrivalMs(nowMs));
  }

  /** Returns the earliest time at which input can have arrived that was read at `readMs`. */
  earliestArrivalMs(readMs: number): number {
    return this.hasJustEnded(readMs) ? Math.min(readMs, this.#startMs) : readMs;
  }
}
