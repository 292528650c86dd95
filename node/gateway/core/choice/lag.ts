/** Measures how long after the leader a follower reports that it has applied a slot. */
export class Lag {
  /** The leader's slot that the follower has yet to reach, and the time since it was noted. */
  #target = 0;
  #waitedMs = 0;
  #lastWaitMs = 0;

  get lagMs(): number {
    return Math.max(this.#waitedMs, this.#lastWaitMs);
  }

  tick(elapsedMs: number, applied: number, leaderApplied: number): void {
    if (applied < this.#target) {
      this.#waitedMs += elapsedMs;
      return;
    }
    this.#lastWaitMs = this.#waitedMs;
    this.#waitedMs = 0;
    this.#target = leaderApplied;
  }

  /** An election delays all replicas, so it does not count against any. */
  reset(): void {
    this.#target = this.#waitedMs = this.#lastWaitMs = 0;
  }
}
