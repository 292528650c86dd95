/**
 * Decides when a replica without a leader becomes a candidate. The timeout is random, so that candidates
 * rarely compete.
 */
import type { Timing } from './timing.ts';

export class ElectionTimer {
  readonly #timing: Timing;
  readonly #random: () => number;
  #atMs = 0;

  constructor(timing: Timing, random: () => number) {
    this.#timing = timing;
    this.#random = random;
  }

  isDue(nowMs: number): boolean {
    return nowMs >= this.#atMs;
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
