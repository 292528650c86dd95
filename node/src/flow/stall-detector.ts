/**
 * Decides when requests time out. Waiting behind other work is not a failure, so a request times out only
 * when it has waited for `STALL_MS_MAX` and the cluster has made no progress during that time.
 */
import { STALL_MS_MAX, TICK_GAP_MS_MAX } from './limits.ts';

export class StallDetector {
  #progressAtMs = Number.NEGATIVE_INFINITY;
  #reviewedAtMs: number | undefined;

  /**
   * Called in every turn. `hasProgressed` is true if the log has advanced here since the last call, or if the
   * replicas that this one waits for are busy.
   */
  review(nowMs: number, hasProgressed: boolean): void {
    // After a pause, the replies of peers are still unread in the sockets.
    const wasPaused = nowMs - (this.#reviewedAtMs ?? nowMs) > TICK_GAP_MS_MAX;
    this.#reviewedAtMs = nowMs;
    if (hasProgressed || wasPaused) this.#progressAtMs = nowMs;
  }

  /** Requests that have waited since this time or longer must fail. It is −∞ while there is progress. */
  get lateBeforeMs(): number {
    const beforeMs = (this.#reviewedAtMs ?? Number.NEGATIVE_INFINITY) - STALL_MS_MAX;
    return this.#progressAtMs <= beforeMs ? beforeMs : Number.NEGATIVE_INFINITY;
  }
}
