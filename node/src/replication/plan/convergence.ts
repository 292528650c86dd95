/** Watches the target of a split catch up, and decides by how much its source has to slow down for it. */
import type { FollowingStatus } from '../../../lib/admin-api/replication.ts';
import { PACE_PERCENT_MIN, UNPACED_PERCENT } from '../../../lib/admin-api/split-pace.ts';

/** The target replays in runs, so shorter intervals show no trend. */
const INTERVAL_MS = 1_000;
/** One run of expensive commands can take this long. After that, the target counts as stuck. */
const RUN_MS_MAX = 20_000;
/** The target should replay this many slots for each new one. A smaller gain only prolongs the slowdown. */
const GAIN_WANTED = 2;
/** The bounds of the factor by which the pace changes in one interval. */
const FACTOR_MIN = 0.25;
const FACTOR_MAX = 1.25;
/** Only a distance below this share of the best one so far is progress. Anything else may be noise. */
const PROGRESS_SHARE = 0.98;

/** It has no lag in milliseconds, because that would depend on the clocks of the two clusters. */
type Position = Pick<FollowingStatus, 'slot' | 'primarySlot'>;

export class Convergence {
  #percent = UNPACED_PERCENT;
  #percentMin = UNPACED_PERCENT;
  #last: (Position & { readonly atMs: number }) | undefined;
  #slotsBehindMin = Infinity;
  #progressAtMs: number | undefined;

  /** The share of its time that the source may spend on executing writes. */
  get percent(): number {
    return Math.round(this.#percent);
  }

  stalledMs(nowMs: number): number {
    return nowMs - (this.#progressAtMs ?? nowMs);
  }

  /** Records progress of another kind, or a delay for which the target is not to blame. */
  excuse(nowMs: number): void {
    this.#progressAtMs = nowMs;
  }

  /** A target that keeps up slows its source only while the handover `waitsOnlyForLag`. */
  note(nowMs: number, { slot, primarySlot }: Position, waitsOnlyForLag: boolean): void {
    const sample = { slot, primarySlot, atMs: nowMs };
    const last = (this.#last ??= sample);
    this.#progressAtMs ??= nowMs;
    const keepsUp = slot >= last.primarySlot;
    const isStill = slot <= last.slot && !keepsUp;
    if (nowMs - last.atMs < (isStill ? RUN_MS_MAX : INTERVAL_MS)) return;
    this.#last = sample;
    // A target that is down or stuck would gain nothing from a slower source.
    if (isStill) this.#percent = UNPACED_PERCENT;
    else if (primarySlot <= last.primarySlot || (keepsUp && !waitsOnlyForLag)) this.#scale(FACTOR_MAX);
    else this.#scale((slot - last.slot) / (GAIN_WANTED * (primarySlot - last.primarySlot)));
    if (primarySlot - slot < PROGRESS_SHARE * this.#slotsBehindMin) {
      this.#slotsBehindMin = primarySlot - slot;
      this.#progressAtMs = nowMs;
    }
  }

  #scale(factor: number): void {
    const scaled = this.#percent * Math.min(FACTOR_MAX, Math.max(FACTOR_MIN, factor));
    this.#percent = Math.min(UNPACED_PERCENT, Math.max(PACE_PERCENT_MIN, scaled));
    // The backlog may have grown until now, so progress is measured from here.
    if (this.percent < this.#percentMin) this.#slotsBehindMin = Infinity;
    this.#percentMin = Math.min(this.#percentMin, this.percent);
  }
}
