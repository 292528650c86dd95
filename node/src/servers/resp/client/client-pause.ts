/** The state of CLIENT PAUSE, which all Redis ports of one replica share. */
import { type EventLoop, REAL_LOOP } from '../../../flow/event-loop.ts';

export type PauseMode = 'write' | 'all';

/** The longest delay that a timer of Node.js accepts. */
const TIMER_MS_MAX = 2 ** 31 - 1;

export class ClientPause {
  /** Undefined while clients are not paused. */
  mode: PauseMode | undefined;
  /** The end of the pause, on the monotonic clock. */
  #endMs = 0;
  #cancelTimer: (() => void) | undefined;
  readonly #loop: EventLoop;
  readonly #held = new Set<() => void>();

  constructor(loop = REAL_LOOP) {
    this.#loop = loop;
  }

  get remainingMs(): number {
    return Math.max(0, Math.ceil(this.#endMs - this.#loop.nowMs()));
  }

  /** As in Redis, overlapping pauses have the later end and the stricter mode. */
  begin(mode: PauseMode, durationMs: number): void {
    if (this.mode !== 'all') this.mode = mode;
    this.#endMs = Math.max(this.#endMs, this.#loop.nowMs() + durationMs);
    this.#endWhenDue();
  }

  end(): void {
    this.#cancelTimer?.();
    this.mode = undefined;
    this.#endMs = 0;
    for (const resume of this.#held) resume();
    this.#held.clear();
  }

  /** Calls `resume` when the pause ends, unless the returned function is called first. */
  hold(resume: () => void): () => void {
    this.#held.add(resume);
    return () => this.#held.delete(resume);
  }

  #endWhenDue(): void {
    this.#cancelTimer?.();
    const { remainingMs } = this;
    if (remainingMs === 0) this.end();
    else this.#cancelTimer = this.#loop.after(Math.min(remainingMs, TIMER_MS_MAX), () => this.#endWhenDue());
  }
}
