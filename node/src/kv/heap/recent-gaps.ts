/**
 * The most recently freed gaps in slabs, by size. Growing pages pass through the same sizes, so one page can
 * reuse the gap of another, and a new key of a cache can reuse that of an evicted one. That avoids compaction
 * work, and the memory is often still in the CPU cache.
 */

/** The longest pages of collections: 8 KiB. */
const UNITS_MAX = 1024;
/** One step of eviction frees up to 500 keys. When there are this many gaps, all are forgotten. */
const GAPS_MAX = 4096;

export interface Gap {
  readonly slab: number;
  /** Identifies the slab uniquely, whereas slab numbers are reused. */
  readonly serial: number;
  readonly unit: number;
}

export class RecentGaps {
  readonly #byUnits = new Map<number, Gap[]>();
  #count = 0;

  add(units: number, gap: Gap): void {
    if (units > UNITS_MAX) return;
    if (this.#count === GAPS_MAX) {
      this.#byUnits.clear();
      this.#count = 0;
    }
    this.#count += 1;
    const gaps = this.#byUnits.get(units);
    if (gaps === undefined) this.#byUnits.set(units, [gap]);
    else gaps.push(gap);
  }

  /** Takes the newest gap of exactly this size. Its slab may have been released since. */
  take(units: number): Gap | undefined {
    const gap = this.#count === 0 ? undefined : this.#byUnits.get(units)?.pop();
    if (gap !== undefined) this.#count -= 1;
    return gap;
  }
}
