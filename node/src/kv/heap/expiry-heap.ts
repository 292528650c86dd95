/**
 * A min-heap of the records that have an expiry time or fields with one, ordered by (expiry time,
 * key). The key breaks ties, so that all replicas expire keys in the same order. Each record stores its
 * position, so it is moved or removed as soon as its expiry time changes, and no stale entries accumulate.
 */
import { NumberList } from './number-list.ts';
import type { RecordHeap } from './record-heap.ts';

/** Limits the sampling of expiry times to a few microseconds, however many keys have one. */
const SAMPLES_MAX = 100;

/**
 * Each move of an entry writes to its record, which misses the CPU cache. With four children per entry, three
 * quarters of the entries have none, and need not move when their TTL is renewed.
 */
const CHILDREN = 4;

export class ExpiryHeap {
  readonly #heap: RecordHeap;
  /** Pairs of an id and its expiry time. Reading the time from the record would miss the CPU cache. */
  readonly #entries = new NumberList();

  constructor(heap: RecordHeap) {
    this.#heap = heap;
  }

  /** The ID of the record that expires first. */
  get first(): number | undefined {
    return this.size === 0 ? undefined : this.at(0);
  }

  /** The expiry time of the record that is due first. */
  get firstDueMs(): number | undefined {
    return this.size === 0 ? undefined : this.#expiryAt(0);
  }

  get size(): number {
    return this.#entries.length >>> 1;
  }

  /** Whether this heap has a record that is due before all of the other's. */
  isDueBefore(other: ExpiryHeap): boolean {
    if (this.size === 0) return false;
    return other.size === 0 || other.#isDueBefore(this.at(0), this.#expiryAt(0), 0);
  }

  /** The id at a position below `size`. Only position 0 is the same on all replicas. */
  at(position: number): number {
    return this.#entries.get(position * 2) | 0;
  }

  /** Returns 0 for a record that is in no heap. */
  dueMsOf(id: number): number {
    const position = this.#heap.duePositionOf(id);
    return position < 0 ? 0 : this.#expiryAt(position);
  }

  #expiryAt(position: number): number {
    return this.#entries.get(position * 2 + 1);
  }

  /** The mean of the records' own expiry times, from at most 100 samples, or 0 if there are none. */
  get meanExpiryMs(): number {
    const step = Math.ceil(this.size / SAMPLES_MAX);
    let sum = 0;
    let count = 0;
    for (let index = 0; index < this.size; index += step) {
      const expiry = this.#heap.expiresAtMsOf(this.at(index));
      if (expiry === 0) continue;
      sum += expiry;
      count += 1;
    }
    return count === 0 ? 0 : sum / count;
  }

  /** Inserts or repositions a record. A hash may be due before its own expiry time because of its fields. */
  place(id: number, expiry = this.#heap.expiresAtMsOf(id)): void {
    const position = this.#heap.duePositionOf(id);
    if (position < 0) {
      this.#entries.push(id);
      this.#entries.push(expiry);
      return this.#put(id, expiry, this.#rise(id, expiry, this.size - 1));
    }
    const before = this.#expiryAt(position);
    if (expiry > before) this.#sink(id, expiry, position);
    else if (expiry < before) this.#put(id, expiry, this.#rise(id, expiry, position));
  }

  /** Does nothing if the record is not in the heap. */
  remove(id: number): void {
    const hole = this.#heap.duePositionOf(id);
    if (hole < 0) return;
    this.#heap.setDuePosition(id, -1);
    const expiry = this.#entries.pop();
    const last = this.#entries.pop() | 0;
    if (last !== id) this.#sink(last, expiry, this.#rise(last, expiry, hole));
  }

  /** Sifts up from `from` to make room for the record, and returns the position of the hole. */
  #rise(id: number, expiry: number, from: number): number {
    let position = from;
    while (position > 0) {
      const parent = ((position - 1) / CHILDREN) | 0;
      if (!this.#isDueBefore(id, expiry, parent)) break;
      this.#put(this.at(parent), this.#expiryAt(parent), position);
      position = parent;
    }
    return position;
  }

  #sink(id: number, expiry: number, from: number): void {
    let position = from;
    for (;;) {
      let child = CHILDREN * position + 1;
      const end = Math.min(this.size, child + CHILDREN);
      if (child >= end) break;
      for (let other = child + 1; other < end; other += 1)
        if (this.#isDueBefore(this.at(other), this.#expiryAt(other), child)) child = other;
      if (this.#isDueBefore(id, expiry, child)) break;
      this.#put(this.at(child), this.#expiryAt(child), position);
      position = child;
    }
    this.#put(id, expiry, position);
  }

  #put(id: number, expiry: number, position: number): void {
    this.#entries.set(position * 2, id);
    this.#entries.set(position * 2 + 1, expiry);
    this.#heap.setDuePosition(id, position);
  }

  #isDueBefore(id: number, expiry: number, other: number): boolean {
    const otherExpiry = this.#expiryAt(other);
    if (expiry !== otherExpiry) return expiry < otherExpiry;
    return this.#heap.compareKeys(id, this.at(other)) < 0;
  }
}
