/**
 * Charges the work that collections do on their elements, at the place where they do it. Callers pass only
 * the lengths and the numbers of elements, never those of pages, which differ between replicas.
 */
import { COPIED_BYTES, SCANNED_BYTES } from '../limits.ts';
import type { WorkMeter } from './work-meter.ts';

/** Decoding this many elements, or finding this many pages, is one unit of work. */
const VISITS_PER_WORK = 32;
/** So is stepping over this many packed elements. */
const SKIPS_PER_WORK = 128;
/**
 * Comparing this many bytes of a name costs as much as stepping over one element. A name that is too long to
 * be packed is rejected by its length, without a comparison.
 */
const SKIPPED_BYTES = 32;
const PACKED_NAME_BYTES_MAX = 64;

/** The part of `ClusterState` that decides whether this work is charged. */
export interface ChargingState {
  readonly rules: { readonly chargesBytes: boolean };
}

export class ElementMeter {
  readonly #work: Pick<WorkMeter, 'charge'>;
  readonly #state: ChargingState;

  constructor(work: Pick<WorkMeter, 'charge'>, state: ChargingState) {
    this.#work = work;
    this.#state = state;
  }

  /** Charges for bytes that are copied or compared as a block. */
  copied(bytes: number): void {
    this.#charge(bytes / COPIED_BYTES);
  }

  /** Charges for bytes or words that a loop processes one at a time, as in hashing. */
  scanned(bytes: number): void {
    this.#charge(bytes / SCANNED_BYTES);
  }

  visited(count: number): void {
    this.#charge(count / VISITS_PER_WORK);
  }

  /** Charges for packed elements that are stepped over, and compared with a name of `nameBytes`. */
  skipped(count: number, nameBytes = 0): void {
    const compared = Math.min(nameBytes, PACKED_NAME_BYTES_MAX) / SKIPPED_BYTES;
    this.#charge((count * (1 + compared)) / SKIPS_PER_WORK);
  }

  /** Charges for elements that are inserted or removed one by one. */
  changed(count: number): void {
    this.#charge(count);
  }

  #charge(units: number): void {
    if (this.#state.rules.chargesBytes) this.#work.charge(units);
  }
}

/** The meter for work that no command causes, such as loading a snapshot. */
export const UNMETERED = new ElementMeter({ charge: () => undefined }, { rules: { chargesBytes: false } });
