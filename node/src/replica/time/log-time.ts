/**
 * The time that stamps go by, in milliseconds since 1970. It never goes back, and goes on as fast as a monotonic clock, so that a key
 * lives as long as it was given whatever becomes of the clocks that people set. When those were ahead and have been set back, it
 * stays ahead of them, and comes back by going a little slower.
 */

/** By this share: two hours are made up for in eight days, and a key that was given an hour lives half a minute longer. */
const SLOWER = 0.01;

export class LogTime {
  #timeMs = 0;
  /** When it was that, by the monotonic clock. */
  #atMs = 0;

  /** 0 while no time is known. */
  at(nowMs: number): number {
    return this.#timeMs === 0 ? 0 : this.#timeMs + Math.max(0, nowMs - this.#atMs);
  }

  /** It is that late at least: a stamp says so, or a majority of the clocks. */
  reach(timeMs: number, nowMs: number): void {
    if (timeMs > this.at(nowMs)) this.set(timeMs, nowMs);
  }

  set(timeMs: number, nowMs: number): void {
    this.#timeMs = timeMs;
    this.#atMs = nowMs;
  }

  /** To be called with each tick: `clocksMs` is what the clocks say. */
  pass(clocksMs: number, nowMs: number): void {
    const timeMs = this.at(nowMs);
    if (timeMs === 0) return;
    const madeUpMs = Math.max(0, nowMs - this.#atMs) * SLOWER;
    this.set(timeMs > clocksMs ? Math.max(clocksMs, timeMs - madeUpMs) : timeMs, nowMs);
  }
}
