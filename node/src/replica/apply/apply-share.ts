/**
 * Decides how long a turn may spend applying. Every connection gets its own time in each pass of the event
 * loop. With many busy connections, a fixed time slice would be too small a share, and writes would miss
 * their deadline.
 */
import type { Slot } from '../../paxos/ballot.ts';
import { APPLY_LATE_MS, APPLY_MS_MAX, LATE_APPLY_MS_MAX } from '../limits.ts';

/**
 * Multiplier for the time that other work took beyond a normal turn. Every second turn only completes a slot,
 * so the effective factor is half of this.
 */
const LATE_FACTOR = 4;

export class ApplyShare {
  #targetSlot: Slot = 0;
  #targetSetAtMs = 0;
  #endedAtMs = 0;
  #otherWorkMs = 0;

  beginTurn(nowMs: number, applied: Slot, chosen: Slot): number {
    const previousOtherWorkMs = this.#otherWorkMs;
    this.#otherWorkMs = nowMs - this.#endedAtMs;
    if (applied >= this.#targetSlot) {
      this.#targetSlot = chosen;
      this.#targetSetAtMs = nowMs;
    }
    if (!this.isLate(nowMs, applied)) return APPLY_MS_MAX;
    // Use the shorter of the last two gaps, so that a single pause, such as a garbage collection, does not
    // cause a long turn.
    const excessMs = Math.min(previousOtherWorkMs, this.#otherWorkMs) - APPLY_MS_MAX;
    return Math.min(LATE_APPLY_MS_MAX, Math.max(APPLY_MS_MAX, LATE_FACTOR * excessMs));
  }

  isLate(nowMs: number, applied: Slot): boolean {
    return applied < this.#targetSlot && nowMs - this.#targetSetAtMs >= APPLY_LATE_MS;
  }

  endTurn(nowMs: number): void {
    this.#endedAtMs = nowMs;
  }
}
