/**
 * How long a cluster has had no leader, and how long its writes have been blocked. Both end within seconds in
 * a healthy cluster.
 */
import { newestLeader } from '../../../../lib/admin-api/leader.ts';
import type { OutageDurations } from './cluster-view.ts';
import type { ConsoleStatus } from './console-status.ts';

export class OutageTimers {
  #ledAtMs: number;
  #chosenAtMs: number;
  #chosen = -1;

  /** All times in this class come from `performance.now`. */
  constructor(nowMs: number) {
    this.#ledAtMs = nowMs;
    this.#chosenAtMs = nowMs;
  }

  /**
   * Records the current statuses. `hasLeader` is true if a leader is known, even if its admin port does not
   * respond.
   */
  note(statuses: readonly ConsoleStatus[], hasLeader: boolean, nowMs: number): OutageDurations {
    const leader = newestLeader(statuses, (status) => status);
    if (hasLeader) this.#ledAtMs = nowMs;
    if (leader === undefined || leader.chosen !== this.#chosen || leader.durable <= leader.chosen) {
      this.#chosen = leader?.chosen ?? -1;
      this.#chosenAtMs = nowMs;
    }
    return { leaderlessMs: nowMs - this.#ledAtMs, blockedMs: nowMs - this.#chosenAtMs };
  }
}
