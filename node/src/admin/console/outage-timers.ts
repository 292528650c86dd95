/**
 * How long a cluster has had no leader, and how long its writes have been blocked. Both end within seconds in
 * a healthy cluster.
 */
import { leaderOf } from './cluster-view.ts';
import type { ConsoleStatus } from './console-status.ts';

export interface OutageDurations {
  readonly leaderlessMs: number;
  /** The leader has proposals on its disk, and no quorum has accepted one of them for so long. */
  readonly blockedMs: number;
}

export class OutageTimers {
  #ledAtMs: number;
  #chosenAtMs: number;
  #chosen = -1;

  /** Times are of `performance.now`, here and below. */
  constructor(nowMs: number) {
    this.#ledAtMs = nowMs;
    this.#chosenAtMs = nowMs;
  }

  /**
   * Takes the present status of the replicas. `hasLeader`: a leader is known, though its admin port may not
   * answer.
   */
  note(statuses: readonly ConsoleStatus[], hasLeader: boolean, nowMs: number): OutageDurations {
    const leader = leaderOf(statuses);
    if (hasLeader) this.#ledAtMs = nowMs;
    if (leader === undefined || leader.chosen !== this.#chosen || leader.durable <= leader.chosen) {
      this.#chosen = leader?.chosen ?? -1;
      this.#chosenAtMs = nowMs;
    }
    return { leaderlessMs: nowMs - this.#ledAtMs, blockedMs: nowMs - this.#chosenAtMs };
  }
}
