/** The sort keys of records in key order and in creation order. See `IdOrder`. */
import type { Places } from './id-order.ts';
import type { RecordHeap } from './record-heap.ts';

/** Marks are compared as signed integers. */
const SIGN = 0x8000_0000;
const MARKS = 2 ** 32;

/** For keys, `common` is the length of the shared prefix, and the mark is the next four bytes. */
export class KeyPlaces implements Places<string> {
  readonly #heap: RecordHeap;

  constructor(heap: RecordHeap) {
    this.#heap = heap;
  }

  placeOf(id: number): string {
    return this.#heap.keyOf(id);
  }

  compare(id: number, key: string): number {
    return this.#heap.compareKey(id, key);
  }

  isBefore(one: string, other: string): boolean {
    return one < other;
  }

  common(one: string, other: string): number {
    const end = Math.min(one.length, other.length);
    let index = 0;
    while (index < end && one.charCodeAt(index) === other.charCodeAt(index)) index += 1;
    return index;
  }

  mark(key: string, common: number): number {
    let mark = 0;
    for (let index = common; index < common + 4; index += 1) {
      mark = (mark << 8) | (index < key.length ? key.charCodeAt(index) : 0);
    }
    return mark ^ SIGN;
  }

  markOf(id: number, common: number): number {
    return this.#heap.keyWordOf(id, common) ^ SIGN;
  }
}

/** The mark of a creation sequence is its lower 32 bits. The upper bits are the common prefix. */
export class CreationPlaces implements Places<number> {
  readonly #heap: RecordHeap;

  constructor(heap: RecordHeap) {
    this.#heap = heap;
  }

  placeOf(id: number): number {
    return this.#heap.createSequenceOf(id);
  }

  compare(id: number, sequence: number): number {
    return this.#heap.createSequenceOf(id) - sequence;
  }

  isBefore(one: number, other: number): boolean {
    return one < other;
  }

  common(one: number, other: number): number {
    return Math.floor(Math.min(one, other) / MARKS);
  }

  mark(sequence: number, common: number): number {
    return (Math.min(sequence - common * MARKS, MARKS - 1) | 0) ^ SIGN;
  }

  markOf(id: number, common: number): number {
    return this.mark(this.#heap.createSequenceOf(id), common);
  }
}
