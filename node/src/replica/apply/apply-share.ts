/**
 * How long a turn may apply. Each connection has its own time in a pass of the event loop, so beside many busy ones a fixed time would be
 * too small a share, and writes would miss their deadline.
 */
import type { Slot } from '../../paxos/ballot.ts';
import { APPLY_LATE_MS, APPLY_MS_MAX, LATE_APPLY_MS_MAX } from '../limits.ts';

/** Times what others take beyond a usual turn. Every other turn only completes a slot, so half of it is used. */
const LATE_FACTOR = 4;

export class ApplyShare {
  #awaited: Slot = 0;
  #awaitedSinceMs = 0;
  #endedAtMs = 0;
  #othersMs = 0;

  beginTurn(nowMs: number, applied: Slot, chosen: Slot): number {
    const beforeMs = this.#othersMs;
    this.#othersMs = nowMs - this.#endedAtMs;
    if (applied >= this.#awaited) {
      this.#awaited = chosen;
      this.#awaitedSinceMs = nowMs;
    }
    if (!this.isLate(nowMs, applied)) return APPLY_MS_MAX;
    // A single pause, as for garbage, is no reason for a second one.
    const excessMs = Math.min(beforeMs, this.#othersMs) - APPLY_MS_MAX;
    return Math.min(LATE_APPLY_MS_MAX, Math.max(APPLY_MS_MAX, LATE_FACTOR * excessMs));
  }

  isLate(nowMs: number, applied: Slot): boolean {
    return applied < this.#awaited && nowMs - this.#awaitedSinceMs >= APPLY_LATE_MS;
  }

  endTurn(nowMs: number): void {
    this.#endedAtMs = nowMs;
  }
}
