/** When a replica without a leader becomes a candidate: a random time, so that few do at once. */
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
   * A leader was heard, or another replica has a good chance to become one. In a new cluster the wait is short:
   * there is no leader to disturb, and clients wait for the first one.
   */
  delay(nowMs: number, isNewCluster: boolean): void {
    const { electionMinMs, electionMaxMs, heartbeatMs } = this.#timing;
    this.#atMs = isNewCluster
      ? nowMs + heartbeatMs * (0.5 + this.#random())
      : nowMs + electionMinMs + this.#random() * (electionMaxMs - electionMinMs);
  }

  /** The link to the leader broke. That is a strong hint, and replicas that still hear the leader refuse. */
  hasten(nowMs: number): void {
    this.#atMs = nowMs + this.#timing.heartbeatMs * (0.2 + this.#random());
  }
}
