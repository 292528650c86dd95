/**
 * The records of the newest applied slots, in a ring buffer. Copying their bytes is cheaper than keeping the
 * entries alive, which would move them into the old generation of the heap.
 */
import type { Slot } from '../../paxos/ballot.ts';

/** This covers about a second at the highest slot rate. */
const SLOTS_MAX = 4_096;

export class RecentEntries {
  readonly #ring: Buffer;
  /** Where each slot's record begins, counted in all bytes that were ever added. */
  readonly #starts = new Float64Array(SLOTS_MAX);
  #end = 0;
  #first: Slot;
  #last: Slot;

  /** The first record to be added is that of the slot after `last`. */
  constructor(bytesMax: number, last: Slot) {
    this.#ring = Buffer.allocUnsafeSlow(bytesMax);
    this.#first = last + 1;
    this.#last = last;
  }

  get last(): Slot {
    return this.#last;
  }

  /** Adds the record of the slot after `last`. */
  add(record: Uint8Array): void {
    const ring = this.#ring;
    if (record.length > ring.length) return this.skipThrough(this.#last + 1);
    this.#last += 1;
    this.#starts[this.#last % SLOTS_MAX] = this.#end;
    const offset = this.#end % ring.length;
    this.#end += record.length;
    const room = ring.length - offset;
    if (record.length <= room) return ring.set(record, offset);
    ring.set(record.subarray(0, room), offset);
    ring.set(record.subarray(room));
  }

  /** Forgets all records, and continues after `slot`. */
  skipThrough(slot: Slot): void {
    this.#first = slot + 1;
    this.#last = slot;
  }

  /** Returns the size of the records from `from` to `last`, or undefined if some are no longer held. */
  bytesFrom(from: Slot): number | undefined {
    if (from > this.#last) return 0;
    if (from < this.#first || from <= this.#last - SLOTS_MAX) return undefined;
    const bytes = this.#end - (this.#starts[from % SLOTS_MAX] as number);
    return bytes > this.#ring.length ? undefined : bytes;
  }

  /** Returns a copy of the records that `bytesFrom` measures. */
  read(from: Slot): Buffer | undefined {
    const bytes = this.bytesFrom(from);
    if (bytes === undefined) return undefined;
    const records = Buffer.allocUnsafe(bytes);
    const copied = this.#ring.copy(records, 0, (this.#end - bytes) % this.#ring.length);
    this.#ring.copy(records, copied);
    return records;
  }
}
