/**
 * Short-lived copies of values, outside of the JavaScript heap. Copies in the record heap would leave gaps
 * there, which are costly to close.
 */
import type { RecordHeap } from '../../heap/record-heap.ts';

/** Enough for most transactions. A longer value gets a buffer of its own. */
const BUFFER_BYTES = 256 * 1024;

export interface ValueCopy {
  readonly buffer: Buffer;
  readonly start: number;
  readonly end: number;
}

let first: Buffer | undefined;

/**
 * All instances share their first buffer, so the copies of one are valid only until the next one makes a
 * copy.
 */
export class ValueCopies {
  #buffer = (first ??= Buffer.allocUnsafeSlow(BUFFER_BYTES));
  #used = 0;

  /** Copies the value of a record or page. */
  add(heap: RecordHeap, id: number): ValueCopy {
    const length = heap.valueBytesOf(id);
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
}

export function textOf({ buffer, start, end }: ValueCopy): string {
  return buffer.latin1Slice(start, end);
}
