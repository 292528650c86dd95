/** The time and the timers of the code that serves clients. The simulator supplies virtual ones. */
import { performance } from 'node:perf_hooks';
import { sliceEndMs } from './time-slice.ts';

export interface EventLoop {
  /** Monotonic time. */
  nowMs(): number;
  /** The total time for which the loop has waited for events. Absent if work takes no time. */
  idleMs?(): number;
  /**
   * Runs `callback` after a delay, unless the returned function is called first. It keeps no process alive.
   */
  after(delayMs: number, callback: () => void): () => void;
  /** Runs `callback` when the input and output that are ready have had their turn. */
  defer(callback: () => void): void;
  /** Returns the time at which the caller must yield to others, at least `minimumMs` from now. */
  sliceEndMs(minimumMs: number): number;
}

export const REAL_LOOP: EventLoop = {
  nowMs: () => performance.now(),
  idleMs: () => performance.nodeTiming.idleTime,
  after(delayMs, callback) {
    const timer = setTimeout(callback, delayMs).unref();
    return () => clearTimeout(timer);
  },
  defer: (callback) => void setImmediate(callback),
  sliceEndMs,
};
