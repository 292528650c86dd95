/** An event loop whose time passes only when a test says so. */
import type { EventLoop } from '../event-loop.ts';

export class VirtualLoop implements EventLoop {
  #nowMs = 0;
  /** In the order in which they are due. */
  #timers: { readonly atMs: number; readonly callback: () => void }[] = [];

  get timerCount(): number {
    return this.#timers.length;
  }

  nowMs(): number {
    return this.#nowMs;
  }

  after(delayMs: number, callback: () => void): () => void {
    const timer = { atMs: this.#nowMs + delayMs, callback };
    this.#timers.splice(this.#timers.findLastIndex(({ atMs }) => atMs <= timer.atMs) + 1, 0, timer);
    return () => void (this.#timers = this.#timers.filter((other) => other !== timer));
  }

  defer(callback: () => void): void {
    this.after(0, callback);
  }

  sliceEndMs(minimumMs: number): number {
    return this.#nowMs + minimumMs;
  }

  /** Lets time pass, and runs the timers that become due. */
  advance(durationMs: number): void {
    const endMs = this.#nowMs + durationMs;
    for (let [next] = this.#timers; next !== undefined && next.atMs <= endMs; [next] = this.#timers) {
      this.#timers.shift();
      this.#nowMs = Math.max(this.#nowMs, next.atMs);
      next.callback();
    }
    this.#nowMs = endMs;
  }

  /** Lets time pass without running anything, as a long command does. */
  stall(durationMs: number): void {
    this.#nowMs += durationMs;
  }
}
