/**
 * Tells a slow quorum from a stalled one. If every round takes longer than the timeout of a request, as on
 * very slow disks, each write would fail and then take effect. A round therefore counts as progress for as
 * long as the previous round suggests that it needs.
 */
import type { Slot } from '../paxos/ballot.ts';

/** Faster rounds fit into the timeout, and a longer round was an outage. */
const SLOW_ROUND_MS_MIN = 500;
const SLOW_ROUND_MS_MAX = 10_000;
/** A round can take twice as long if it has to wait for an earlier sync. */
const ALLOWANCE_FACTOR = 2;

export class SlowRounds {
  #chosen: Slot = 0;
  /** When the round in flight began. Undefined if there is none. */
  #sinceMs: number | undefined;
  #allowedMs = 0;
  #isOnTime = false;

  /** True while a slow round is in flight and is not overdue. */
  get isOnTime(): boolean {
    return this.#isOnTime;
  }

  /** `isInFlight` is true if a leader is known and has proposed a slot above `chosen`. */
  tick(nowMs: number, chosen: Slot, isInFlight: boolean): void {
    if (chosen > this.#chosen) {
      const roundMs = nowMs - (this.#sinceMs ?? nowMs);
      const isSlow = roundMs >= SLOW_ROUND_MS_MIN && roundMs <= SLOW_ROUND_MS_MAX;
      this.#allowedMs = isSlow ? ALLOWANCE_FACTOR * roundMs : 0;
      this.#chosen = chosen;
      this.#sinceMs = undefined;
    }
    this.#sinceMs = isInFlight ? (this.#sinceMs ?? nowMs) : undefined;
    this.#isOnTime = this.#sinceMs !== undefined && nowMs - this.#sinceMs < this.#allowedMs;
  }
}
