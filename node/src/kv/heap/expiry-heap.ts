/**
 * A binary min-heap of the records that have an expiry time or fields with one, ordered by (expiry time,
 * key). The key breaks ties, so that all replicas expire keys in the same order. Each record stores its
 * position, so it is moved or removed as soon as its expiry time changes, and no stale entries accumulate.
 */
import { NumberList } from './number-list.ts';
import type { RecordHeap } from './record-heap.ts';

/** Limits the sampling of expiry times to a few microseconds, however many keys have one. */
const SAMPLES_MAX = 100;

export class ExpiryHeap {
  readonly #heap: RecordHeap;
  readonly #ids = new NumberList();
  /**
   * Parallel to the ids, because reading an expiry time from its record would miss the CPU cache each time.
   */
  readonly #deadlines = new NumberList();

  constructor(heap: RecordHeap) {
    this.#heap = heap;
  }

  /** The ID of the record that expires first. */
  get first(): number | undefined {
    return this.#ids.length === 0 ? undefined : this.#ids.get(0);
  }

  /** The expiry time of the record that is due first. */
  get firstDueMs(): number | undefined {
    return this.#ids.length === 0 ? undefined : this.#deadlines.get(0);
  }

  get size(): number {
    return this.#ids.length;
  }

  /** Whether this heap has a record that is due before all of the other's. */
  isDueBefore(other: ExpiryHeap): boolean {
    if (this.size === 0) return false;
    return other.size === 0 || other.#isDueBefore(this.#ids.get(0), this.#deadlines.get(0), 0);
  }

  /** The id at a position below `size`. Only position 0 is the same on all replicas. */
  at(position: number): number {
    return this.#ids.get(position);
  }

  /** The mean of the records' own expiry times, from at most 100 samples, or 0 if there are none. */
  get meanDeadlineMs(): number {
    const step = Math.ceil(this.#ids.length / SAMPLES_MAX);
    let sum = 0;
    let count = 0;
    for (let index = 0; index < this.#ids.length; index += step) {
      const deadline = this.#heap.expiresAtMsOf(this.#ids.get(index));
      if (deadline === 0) continue;
      sum += deadline;
      count += 1;
    }
    return count === 0 ? 0 : sum / count;
  }

  /** Inserts or repositions a record. A hash may be due before its own expiry time because of its fields. */
  place(id: number, deadline = this.#heap.expiresAtMsOf(id)): void {
    let position = this.#heap.duePositionOf(id);
    if (position < 0) {
      position = this.#ids.length;
      this.#ids.push(id);
      this.#deadlines.push(deadline);
    } else if (this.#deadlines.get(position) === deadline) return;
    this.#sink(id, deadline, this.#rise(id, deadline, position));
  }

  /** Does nothing if the record is not in the heap. */
  remove(id: number): void {
    const hole = this.#heap.duePositionOf(id);
    if (hole < 0) return;
    this.#heap.setDuePosition(id, -1);
    const last = this.#ids.pop();
    const deadline = this.#deadlines.pop();
    if (last !== id) this.#sink(last, deadline, this.#rise(last, deadline, hole));
  }

  /** Sifts up from `from` to make room for the record, and returns the position of the hole. */
  #rise(id: number, deadline: number, from: number): number {
    let position = from;
    while (position > 0) {
      const parent = (position - 1) >>> 1;
      if (!this.#isDueBefore(id, deadline, parent)) break;
      this.#put(this.#ids.get(parent), this.#deadlines.get(parent), position);
      position = parent;
    }
    return position;
  }

  #sink(id: number, deadline: number, from: number): void {
    let position = from;
    for (;;) {
      let child = 2 * position + 1;
      if (child >= this.#ids.length) break;
      const right = child + 1;
      if (
        right < this.#ids.length &&
        this.#isDueBefore(this.#ids.get(right), this.#deadlines.get(right), child)
      ) {
        child = right;
      }
      if (this.#isDueBefore(id, deadline, child)) break;
      this.#put(this.#ids.get(child), this.#deadlines.get(child), position);
      position = child;
    }
    this.#put(id, deadline, position);
  }

  #put(id: number, deadline: number, position: number): void {
    this.#ids.set(position, id);
    this.#deadlines.set(position, deadline);
    this.#heap.setDuePosition(id, position);
  }

  #isDueBefore(id: number, deadline: number, other: number): boolean {
    const otherDeadline = this.#deadlines.get(other);
    if (deadline !== otherDeadline) return deadline < otherDeadline;
    return this.#heap.compareKeys(id, this.#ids.get(other)) < 0;
  }
}
