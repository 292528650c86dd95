/**
 * Short-lived copies of values, outside of the JavaScript heap. The first ones go to buffers, because copies in
 * the record heap leave gaps there, which are costly to close. Later ones are records, which can move to disk.
 */
import type { RecordHeap } from '../../heap/record-heap.ts';

/** Enough for most transactions. A longer value gets a buffer of its own. */
const BUFFER_BYTES = 256 * 1024;

/** A journal may keep this much in the JavaScript heap instead, which is faster. */
const HEAP_BYTES_MAX = 16 * 1024;
const HEAP_ITEM_BYTES = 128;

/** Beyond this total, only values of up to `SHORT_BYTES_MAX` go to buffers. */
const BUFFERED_BYTES_MAX = 2 * 1024 * 1024;
const SHORT_BYTES_MAX = 64;

interface BufferedCopy {
  readonly buffer: Buffer;
  readonly start: number;
  readonly end: number;
}

interface RecordCopy {
  readonly buffer: undefined;
  readonly heap: RecordHeap;
  readonly id: number;
}

export type ValueCopy = BufferedCopy | RecordCopy;

let first: Buffer | undefined;

/**
 * All instances share their first buffer, so the copies of one are valid only until the next one makes a
 * copy.
 */
export class ValueCopies {
  #buffer = (first ??= Buffer.allocUnsafeSlow(BUFFER_BYTES));
  #used = 0;
  #heapBytes = 0;
  #bufferedBytes = 0;
  #records: RecordCopy[] | undefined;

  /**
   * Returns whether the caller may keep this many more bytes in the JavaScript heap, and counts them if so.
   */
  reserveInHeap(bytes: number): boolean {
    const heapBytes = this.#heapBytes + HEAP_ITEM_BYTES + bytes;
    if (heapBytes > HEAP_BYTES_MAX) return false;
    this.#heapBytes = heapBytes;
    return true;
  }

  /** Copies the value of a record or page. */
  add(heap: RecordHeap, id: number): ValueCopy {
    const length = heap.valueBytesOf(id);
    if (length > SHORT_BYTES_MAX && this.#bufferedBytes + length > BUFFERED_BYTES_MAX) {
      const copy = { buffer: undefined, heap, id: heap.copy(id) };
      (this.#records ??= []).push(copy);
      return copy;
    }
    this.#bufferedBytes += length;
    const isLong = length > BUFFER_BYTES / 8;
    if (!isLong && this.#used + length > BUFFER_BYTES) {
      this.#buffer = Buffer.allocUnsafeSlow(BUFFER_BYTES);
      this.#used = 0;
    }
    const buffer = isLong ? Buffer.allocUnsafeSlow(length) : this.#buffer;
    const start = isLong ? 0 : this.#used;
    heap.copyValue(id, buffer, start);
    if (!isLong) this.#used += length;
    return { buffer, start, end: start + length };
  }

  release(): void {
    if (this.#records !== undefined) for (const { heap, id } of this.#records.splice(0)) heap.remove(id);
  }
}

export function textOf(copy: ValueCopy): string {
  return copy.buffer === undefined
    ? copy.heap.valueOf(copy.id)
    : copy.buffer.latin1Slice(copy.start, copy.end);
}
