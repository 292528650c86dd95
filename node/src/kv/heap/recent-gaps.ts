/**
 * The most recently freed gaps in slabs, by size. Growing pages pass through the same sizes, so one page can
 * reuse the gap of another. That avoids compaction work, and the memory is still in the CPU cache.
 */

/** The longest pages of collections: 8 KiB. */
const UNITS_MAX = 1024;
/** The number of gaps remembered for each size. */
const GAPS_MAX = 32;

export interface Gap {
  readonly slab: number;
  /** Identifies the slab uniquely, whereas slab numbers are reused. */
  readonly serial: number;
  readonly unit: number;
}

export class RecentGaps {
  readonly #byUnits = new Map<number, Gap[]>();

  add(units: number, gap: Gap): void {
    if (units > UNITS_MAX) return;
    const gaps = this.#byUnits.get(units);
    if (gaps === undefined) this.#byUnits.set(units, [gap]);
    else if (gaps.push(gap) > GAPS_MAX) gaps.shift();
  }

  /** Takes the newest gap of exactly this size. Its slab may have been released since. */
  take(units: number): Gap | undefined {
    return this.#byUnits.get(units)?.pop();
  }
}
