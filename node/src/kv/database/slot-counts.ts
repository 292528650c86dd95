/**
 * The number of keys in each hash slot, with which a shard excludes foreign keys from `DBSIZE`. Each replica
 * counts the existing keys at its own pace, from the newest to the oldest. No result depends on its progress.
 */
import { keySlot, SLOT_COUNT } from '../../../lib/redis/key-slot.ts';
import type { IdOrder } from '../heap/id-order.ts';
import type { RecordHeap } from '../heap/record-heap.ts';

/** One step counts at most this many keys, or names of this size, in about a millisecond. */
export const COUNTED_KEYS_MAX = 2_048;
const COUNTED_NAME_BYTES_MAX = 256 * 1024;

export class SlotCounts {
  readonly #heap: RecordHeap;
  readonly #byCreation: IdOrder<number>;
  readonly #counts = new Uint32Array(SLOT_COUNT);
  /** The counts include exactly the keys from this creation sequence number on. */
  #countedFrom = Infinity;

  constructor(heap: RecordHeap, byCreation: IdOrder<number>) {
    this.#heap = heap;
    this.#byCreation = byCreation;
  }

  /** Must be called for each key that is added or removed. */
  note(key: string, createSequence: number, change: 1 | -1): void {
    if (createSequence < this.#countedFrom) return;
    const slot = keySlot(key);
    this.#counts[slot] = (this.#counts[slot] as number) + change;
  }

  /** Counts some of the remaining keys, and returns whether there may be more. */
  step(): boolean {
    if (this.#countedFrom === 0) return false;
    const ids = this.#byCreation.before(this.#countedFrom, COUNTED_KEYS_MAX);
    let nameBytes = 0;
    for (const id of ids) {
      const key = this.#heap.keyOf(id);
      this.#countedFrom = this.#heap.createSequenceOf(id);
      this.note(key, this.#countedFrom, 1);
      nameBytes += key.length;
      if (nameBytes >= COUNTED_NAME_BYTES_MAX) return true;
    }
    if (ids.length < COUNTED_KEYS_MAX) this.#countedFrom = 0;
    return this.#countedFrom > 0;
  }

  /** Both ends are included. Counting is faster than a split, so normally no step is left to do here. */
  between(first: number, last: number): number {
    while (this.step());
    let keys = 0;
    for (let slot = first; slot <= last; slot += 1) keys += this.#counts[slot] as number;
    return keys;
  }
}
