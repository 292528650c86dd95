/**
 * Decides when requests time out. Waiting behind other work is not a failure, so a request times out only
 * when it has waited for `STALL_MS_MAX` and the cluster has made no progress during that time.
 */
import { STALL_MS_MAX, TICK_GAP_MS_MAX } from './limits.ts';

/** The part of a long gap between two reviews that does not count. */
interface Pause {
  readonly endMs: number;
  readonly durationMs: number;
}

export class StallDetector {
  #progressAtMs = Number.NEGATIVE_INFINITY;
  #reviewedAtMs: number | undefined;
  /** The pauses that still postpone a timeout, the newest first. */
  readonly #pauses: Pause[] = [];
  #lateBeforeMs = Number.NEGATIVE_INFINITY;

  /** Requests that have waited since this time or longer must fail. It is −∞ while there is progress. */
  get lateBeforeMs(): number {
    return this.#lateBeforeMs;
  }

  /**
   * Called in every turn. `hasProgressed` is true if the log has advanced here since the last call, or if the
   * replicas that this one waits for are busy.
   */
  review(nowMs: number, hasProgressed: boolean): void {
    // During a pause of this replica, the replies of its peers lie unread in the sockets.
    const durationMs = nowMs - (this.#reviewedAtMs ?? nowMs) - TICK_GAP_MS_MAX;
    if (durationMs > 0) this.#pauses.unshift({ endMs: nowMs, durationMs });
    this.#reviewedAtMs = nowMs;
    if (hasProgressed) this.#progressAtMs = nowMs;
    let beforeMs = nowMs - STALL_MS_MAX;
    for (const [index, pause] of this.#pauses.entries()) {
      if (pause.endMs > beforeMs) beforeMs -= pause.durationMs;
      else this.#pauses.length = index;
    }
    this.#lateBeforeMs = this.#progressAtMs <= beforeMs ? beforeMs : Number.NEGATIVE_INFINITY;
  }
}
