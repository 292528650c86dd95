/**
 * Decides how often the replica ticks. Most of an idle replica's CPU time goes into waking up, so it ticks
 * slowly while nothing but heartbeats happens. Anything else restores the normal pace at once.
 */
import { IDLE_TICK_MS, TICK_MS } from './limits.ts';

/** The normal pace lasts for this many ticks after the last activity, for whatever that has left to a tick. */
const LINGERING_TICKS = 5;

/** After this much silence of its leader, a follower ticks normally, so that its election is not late. */
const SILENCE_MS_MAX = 300;

export class TickPace {
  /** Called when `intervalMs` has changed. The next tick is then due after the new interval. */
  onChange: (() => void) | undefined;
  #ticksLeft = LINGERING_TICKS;
  #silentMs = 0;

  get isIdle(): boolean {
    return this.#ticksLeft === 0;
  }

  get intervalMs(): number {
    return this.isIdle ? IDLE_TICK_MS : TICK_MS;
  }

  noteActivity(): void {
    const wasIdle = this.isIdle;
    this.#ticksLeft = LINGERING_TICKS;
    if (wasIdle) this.onChange?.();
  }

  noteHeartbeat(): void {
    this.#silentMs = 0;
  }

  /** `isWaiting` is true while a request or a timer needs precise ticks. */
  noteTick(isFollower: boolean, isWaiting: boolean): void {
    this.#silentMs = isFollower ? this.#silentMs + this.intervalMs : 0;
    if (isWaiting || this.#silentMs >= SILENCE_MS_MAX) return this.noteActivity();
    if (this.isIdle) return;
    this.#ticksLeft -= 1;
    if (this.isIdle) this.onChange?.();
  }
}
