/**
 * The places in slabs that records have left last, by size. Pages that grow go through the same sizes one after the other: one that takes the
 * place of another leaves no work against gaps, and finds it in the processor's cache.
 */

/** The longest pages of collections: 8 KiB. */
const UNITS_MAX = 1024;
/** Of each size. */
const GAPS_MAX = 32;

export interface Gap {
  readonly slab: number;
  /** The number of a slab is used again, this one is not. */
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

  /** The newest of just that size. Its slab may be gone. */
  take(units: number): Gap | undefined {
    return this.#byUnits.get(units)?.pop();
  }
}
