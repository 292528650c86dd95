/** Watches the target of a split catch up, and decides by how much its source has to slow down for it. */
import type { FollowingStatus } from '../../lib/admin-api/replication.ts';
import { PACE_PERCENT_MIN, UNPACED_PERCENT } from '../../lib/admin-api/split-pace.ts';

/** The target replays in runs, so shorter intervals show no trend. */
const INTERVAL_MS = 1_000;
/** One run of expensive commands can take this long. After that, the target counts as stuck. */
const RUN_MS_MAX = 20_000;
/** The lag of a target that is current stays below this, even if its source is idle. */
const CURRENT_LAG_MS = 400;
/** A target is gaining when it replays at least this many slots for each new one. */
const GAIN_MIN = 1.25;
/** The factors by which the pace changes in one interval. */
const DECREASE = { gentlest: 0.8, steepest: 0.25 };
const INCREASE = 1.2;
/** Only a distance below this share of the best one so far is progress. Anything else may be noise. */
const PROGRESS_SHARE = 0.98;

type Position = Pick<FollowingStatus, 'slot' | 'primarySlot' | 'lagMs'>;

export class Convergence {
  #percent = UNPACED_PERCENT;
  #percentMin = UNPACED_PERCENT;
  #last: (Position & { readonly atMs: number }) | undefined;
  #slotsBehindMin = Infinity;
  #progressAtMs: number | undefined;

  /** The share of its time that the source may spend on executing writes. */
  get percent(): number {
    return this.#percent;
  }

  stalledMs(nowMs: number): number {
    return nowMs - (this.#progressAtMs ?? nowMs);
  }

  /** Records progress of another kind, or a delay for which the target is not to blame. */
  excuse(nowMs: number): void {
    this.#progressAtMs = nowMs;
  }

  note(nowMs: number, position: Position): void {
    const { slot, primarySlot, lagMs } = position;
    const last = this.#last;
    this.#progressAtMs ??= nowMs;
    if (last !== undefined && nowMs - last.atMs < INTERVAL_MS) return;
    if (slot === last?.slot && nowMs - last.atMs < RUN_MS_MAX && lagMs >= CURRENT_LAG_MS) return;
    this.#last = { slot, primarySlot, lagMs, atMs: nowMs };
    if (last === undefined) return;
    const replayed = slot - last.slot;
    // A target that is down or stuck would gain nothing from a slower source.
    if (replayed <= 0 && lagMs >= CURRENT_LAG_MS) this.#percent = UNPACED_PERCENT;
    if (replayed <= 0 || lagMs < CURRENT_LAG_MS) {
      this.#percent = Math.min(UNPACED_PERCENT, Math.ceil(INCREASE * this.#percent));
      return;
    }
    const needed = GAIN_MIN * (primarySlot - last.primarySlot);
    if (replayed < needed) {
      const factor = Math.min(DECREASE.gentlest, Math.max(DECREASE.steepest, replayed / needed));
      this.#percent = Math.max(PACE_PERCENT_MIN, Math.floor(factor * this.#percent));
      // The backlog has grown until now, so progress is measured from here.
      if (this.#percent < this.#percentMin) this.#slotsBehindMin = Infinity;
      this.#percentMin = Math.min(this.#percentMin, this.#percent);
    }
    if (primarySlot - slot < PROGRESS_SHARE * this.#slotsBehindMin) {
      this.#slotsBehindMin = primarySlot - slot;
      this.#progressAtMs = nowMs;
    }
  }
}
