/**
 * Slows a leader down for followers that are behind. A follower outside of the quorum holds up no round, and
 * it applies no faster than the leader does. Under full load it would therefore never catch up by itself.
 *
 * Such a follower reports its applied slot while it advances (`LagReporter`). The leader lowers its rate of
 * writes until the follower gains on it, and raises the rate again when the reports end (`Pacer`). A follower
 * that is down or stuck reports nothing, and slows nobody.
 *
 * The replicator of a split sets the pace itself, as a share of the leader's time (`limitShare`). The
 * log that is retained for a peer limits the pace too (`storage/snapshot/catch-up-log.ts`).
 */
import type { ReplicaId, Slot } from '../paxos/ballot.ts';
import {
  LAG_MS_MAX,
  LAG_REPORT_MS_MAX,
  PACED_COST_PER_MS_MIN,
  PACING_INTERVAL_MS,
  PACING_PAUSE_MS_MAX,
  SPLIT_PAUSE_MS_MAX,
} from './limits.ts';

/** A follower is gaining when it applies at least this many slots for each new one. */
const GAIN_MIN = 1.25;
/** The factors by which the rate changes in one interval. */
const DECREASE = 0.8;
const INCREASE = 1.1;
/** The limit is lifted when it is this many times the actual rate. */
const UNUSED_FACTOR = 3;

export class LagReporter {
  /** A slot that the cluster was known to have reached at `#targetAtMs`. */
  #target: Slot = 0;
  #targetAtMs = 0;
  #reported: Slot = 0;
  #reportedAtMs = Number.NEGATIVE_INFINITY;

  /** Returns true if `applied` should be reported to the leader now. Called on every tick. */
  isDue(nowMs: number, applied: Slot, lastHeard: Slot): boolean {
    if (applied >= this.#target) {
      this.#target = lastHeard;
      this.#targetAtMs = nowMs;
      this.#reported = applied;
    }
    if (applied === this.#reported || nowMs - this.#targetAtMs < LAG_MS_MAX) return false;
    if (nowMs - this.#reportedAtMs < PACING_INTERVAL_MS) return false;
    this.#reported = applied;
    this.#reportedAtMs = nowMs;
    return true;
  }
}

interface LagReport {
  readonly atMs: number;
  /** The applied slots of the follower and of the leader at that time. */
  readonly theirs: Slot;
  readonly ours: Slot;
}

export class Pacer {
  readonly #reports = new Map<ReplicaId, LagReport>();
  #costPerMsMax = Number.POSITIVE_INFINITY;
  /** Whether a follower has failed to gain in the current interval. */
  #mustSlowDown = false;
  #intervalAtMs = 0;
  #intervalCost = 0;
  #pausedUntilMs = 0;
  #share = 1;
  #shareUntilMs = 0;

  /** The limit on the rate of writes. It is infinite unless a follower is behind. */
  get costPerMsMax(): number {
    return this.#costPerMsMax;
  }

  mayPropose(nowMs: number): boolean {
    return nowMs >= this.#pausedUntilMs;
  }

  noteReport(nowMs: number, peer: ReplicaId, theirs: Slot, ours: Slot): void {
    const last = this.#reports.get(peer);
    this.#reports.set(peer, { atMs: nowMs, theirs, ours });
    if (last !== undefined && theirs - last.theirs < GAIN_MIN * (ours - last.ours)) this.#mustSlowDown = true;
  }

  /** Lets the leader spend only this share of its time on applying entries, for about `durationMs`. */
  limitShare(share: number, durationMs: number): void {
    if (share === 1 && this.#share < 1) this.#pausedUntilMs = 0;
    this.#share = share;
    this.#shareUntilMs = this.#intervalAtMs + durationMs;
  }

  /**
   * Records the cost of entries that the leader has applied since `startMs`. They must take at least
   * `durationMsMin`, because the log has little space left.
   */
  noteApplied(startMs: number, nowMs: number, cost: number, durationMsMin = 0): void {
    this.#intervalCost += cost;
    if (this.#costPerMsMax === Number.POSITIVE_INFINITY && this.#share === 1 && durationMsMin === 0) return;
    const dueMs = Math.max(
      durationMsMin,
      cost / this.#costPerMsMax,
      this.#share < 1 ? (nowMs - startMs) / this.#share : 0,
    );
    // Unused time is kept for one interval, so that writers below the limit never wait.
    const fromMs = Math.max(this.#pausedUntilMs, startMs - PACING_INTERVAL_MS);
    const pauseMsMax = this.#share < 1 || durationMsMin > 0 ? SPLIT_PAUSE_MS_MAX : PACING_PAUSE_MS_MAX;
    this.#pausedUntilMs = Math.min(fromMs + dueMs, nowMs + pauseMsMax);
  }

  /** Adjusts the limit. Called on every tick. */
  tick(nowMs: number): void {
    const elapsedMs = nowMs - this.#intervalAtMs;
    if (elapsedMs < PACING_INTERVAL_MS) return;
    if (nowMs >= this.#shareUntilMs) this.#share = 1;
    for (const [peer, { atMs }] of this.#reports)
      if (nowMs - atMs > LAG_REPORT_MS_MAX) this.#reports.delete(peer);
    const rate = this.#intervalCost / elapsedMs;
    const limit = this.#costPerMsMax;
    if (this.#mustSlowDown) {
      // One interval may hold no batch at all, so the actual rate serves only as the starting point.
      const base = limit === Number.POSITIVE_INFINITY ? rate : limit;
      this.#costPerMsMax = Math.max(PACED_COST_PER_MS_MIN, DECREASE * base);
    } else if (this.#reports.size === 0) {
      const isUnused = limit > UNUSED_FACTOR * rate && this.mayPropose(nowMs - PACING_INTERVAL_MS / 2);
      this.#costPerMsMax = isUnused ? Number.POSITIVE_INFINITY : INCREASE * limit;
    }
    this.#mustSlowDown = false;
    this.#intervalAtMs = nowMs;
    this.#intervalCost = 0;
  }
}
