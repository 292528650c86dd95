/**
 * Decides how much of a follower's own pauses does not count as silence of its leader. What a leader sends to
 * a blocked follower waits in the sockets, and these are read between any two ticks. A pause is therefore
 * excused only until the second tick after it. The longest pause stays excused, because it may have stopped
 * the leader, too, as when a machine is suspended.
 */
export class ExcusedPauses {
  #sinceLastTickMs = 0;
  #beforeLastTickMs = 0;
  /** The pauses after which the sockets have been read. */
  #checkedMs = 0;
  #longestMs = 0;
  #withdrawnMs = 0;

  /** Called when the leader is heard. */
  reset(): void {
    this.#sinceLastTickMs = 0;
    this.#beforeLastTickMs = 0;
    this.#checkedMs = 0;
    this.#longestMs = 0;
    this.#withdrawnMs = 0;
  }

  notePause(pausedMs: number): void {
    this.#sinceLastTickMs += pausedMs;
    this.#longestMs = Math.max(this.#longestMs, pausedMs);
  }

  /** Returns the time that was excused before this tick, and now counts as silence. */
  onTick(): number {
    this.#checkedMs += this.#beforeLastTickMs;
    this.#beforeLastTickMs = this.#sinceLastTickMs;
    this.#sinceLastTickMs = 0;
    const silenceMs = Math.min(this.#checkedMs, this.#checkedMs + this.#beforeLastTickMs - this.#longestMs);
    const newMs = Math.max(0, silenceMs - this.#withdrawnMs);
    this.#withdrawnMs += newMs;
    return newMs;
  }
}
