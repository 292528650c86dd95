/**
 * Decides when a replica without a leader becomes a candidate. The timeout is random, so that candidates
 * rarely compete.
 *
 * An *attempt* begins when this replica promises the ballot of a candidate, which may be itself. It needs two
 * syncs in a row, the candidate's and an acceptor's, and the next attempt makes both worthless. The timeout
 * of an attempt therefore grows with the duration of the local sync, and with each attempt that has timed
 * out. The first attempt on a fast disk has the normal timeout.
 */
import type { Timing } from './timing.ts';

/** The limit on each extension, in election timeouts. It is enough for syncs of about four seconds. */
const EXTRA_TIMEOUTS_MAX = 7;

export class ElectionTimer {
  readonly #timing: Timing;
  readonly #random: () => number;
  #atMs = 0;
  /** When the latest attempt began. Undefined if a leader has been known since. */
  #attemptAtMs: number | undefined;
  #failedAttempts = 0;
  #awaitsDisk = false;
  /** The time that the current attempt may take beyond the normal timeout. */
  #extraMs = 0;

  constructor(timing: Timing, random: () => number) {
    this.#timing = timing;
    this.#random = random;
  }

  isDue(nowMs: number): boolean {
    return !this.#awaitsDisk && nowMs >= this.#atMs + this.#extraMs;
  }

  beginAttempt(nowMs: number): void {
    const { electionMinMs, electionMaxMs } = this.#timing;
    // Ballots that follow each other quickly come from competing candidates, not from a timeout.
    if (nowMs - (this.#attemptAtMs ?? nowMs) >= electionMinMs) this.#failedAttempts += 1;
    this.#attemptAtMs = nowMs;
    this.#awaitsDisk = true;
    this.#extraMs = Math.min(2 ** this.#failedAttempts - 1, EXTRA_TIMEOUTS_MAX) * electionMaxMs;
  }

  /** Called when the promise is on disk. A peer may be as slow, and may have to finish another sync first. */
  notePromiseDurable(nowMs: number): void {
    if (!this.#awaitsDisk) return;
    this.#awaitsDisk = false;
    const { heartbeatMs, electionMinMs, electionMaxMs } = this.#timing;
    const syncMs = nowMs - (this.#attemptAtMs ?? nowMs);
    if (syncMs <= heartbeatMs) return;
    this.#atMs = Math.max(this.#atMs, nowMs + electionMinMs);
    this.#extraMs = Math.max(this.#extraMs, Math.min(2 * syncMs, EXTRA_TIMEOUTS_MAX * electionMaxMs));
  }

  /** Returns to the normal timeout, because more time would not help the current attempt. */
  endAttempt(): void {
    this.#extraMs = 0;
  }

  /** Called when this replica leads or hears a leader. */
  noteLeader(): void {
    this.#attemptAtMs = undefined;
    this.#failedAttempts = 0;
    this.#awaitsDisk = false;
    this.#extraMs = 0;
  }

  /**
   * Restarts the timeout, because a leader was heard or another replica is likely to become one. In a new
   * cluster the timeout is short, since there is no leader to disturb and clients are waiting for the first
   * one.
   */
  delay(nowMs: number, isNewCluster: boolean): void {
    const { electionMinMs, electionMaxMs, heartbeatMs } = this.#timing;
    this.#atMs = isNewCluster
      ? nowMs + heartbeatMs * (0.5 + this.#random())
      : nowMs + electionMinMs + this.#random() * (electionMaxMs - electionMinMs);
  }

  /**
   * Extends the timeout by a period in which this replica did not run, and so could not hear a leader. A
   * negative value undoes an earlier extension.
   */
  notePause(pausedMs: number): void {
    this.#atMs += pausedMs;
    if (this.#attemptAtMs !== undefined) this.#attemptAtMs += pausedMs;
  }

  /** Ends the timeout now. */
  expire(nowMs: number): void {
    this.#atMs = nowMs;
  }

  /**
   * Shortens the timeout when there probably is no leader, as after the link to it has broken. If there is
   * one, the replicas that still hear it refuse the pre-vote.
   */
  shorten(nowMs: number): void {
    this.#atMs = nowMs + this.#timing.heartbeatMs * (0.2 + this.#random());
  }
}
