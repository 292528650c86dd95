/** Measures how long a connection has been waiting, since its last reply. */
export class WaitTimes {
  /** The time since the last reply. */
  quietMs = 0;
  /** The part of that time in which no replica has served the connection, although it needed one. */
  unservedMs = 0;
  /** The real time for which the first unanswered request has been blocked. */
  blockedMs = 0;
  #blockedAtMs: number | undefined;

  /** `elapsedMs` leaves out the pauses of the gateway, and `nowMs` does not. */
  tick(elapsedMs: number, nowMs: number, isBlocked: boolean): void {
    this.quietMs += elapsedMs;
    if (isBlocked) this.#blockedAtMs ??= nowMs;
    this.blockedMs = Math.floor(nowMs - (this.#blockedAtMs ?? nowMs));
  }

  answered(): void {
    this.quietMs = this.unservedMs = this.blockedMs = 0;
    this.#blockedAtMs = undefined;
  }
}
