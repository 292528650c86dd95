/**
 * Rows in one sequence, sorted by the bytes of their keys. Rows with a common key prefix are adjacent, so
 * they can be counted and removed without visiting them.
 *
 *     row    key, with its length in front · value
 */
import { EntryReader, lengthAt, lengthBytes, lengthText } from '../../pages/entry-text.ts';
import { compareBytes, entryLength, newEntry, type StoredEntry, textOf } from '../../pages/long-entry.ts';
import type { Sequence } from '../../pages/sequence.ts';
import type { SequenceCursor } from '../../pages/sequence-cursor.ts';

/** The overhead of a row beyond its bytes and its length prefix: its share of the page. */
const ROW_BYTES = 4;

export interface Row {
  /** The key without the prefix that was searched for. */
  readonly key: string;
  readonly value: string;
}

export class SortedRows {
  readonly sequence: Sequence;
  #bytes: number;

  constructor(sequence: Sequence, bytes = 0) {
    this.sequence = sequence;
    this.#bytes = bytes;
  }

  /** The size of the rows, as counted in the data size. */
  get bytes(): number {
    return this.#bytes;
  }

  get(key: string): string | undefined {
    const cursor = this.#find(key);
    return cursor.isFound ? this.#valueAt(cursor, key) : undefined;
  }

  /** Returns the previous value. */
  set(key: string, value: string): string | undefined {
    const cursor = this.#find(key);
    const row = newEntry(lengthText(key.length), key, value);
    this.#bytes += bytesOf(entryLength(row));
    if (!cursor.isFound) {
      this.sequence.insertAt(cursor, row);
      return undefined;
    }
    const before = this.#valueAt(cursor, key);
    this.#bytes -= bytesOf(cursor.entryBytes);
    this.sequence.replaceAt(cursor, row);
    return before;
  }

  /** Deletes a row and returns its value. */
  delete(key: string): string | undefined {
    const cursor = this.#find(key);
    if (!cursor.isFound) return undefined;
    const value = this.#valueAt(cursor, key);
    this.#bytes -= bytesOf(cursor.entryBytes);
    this.sequence.removeAt(cursor);
    return value;
  }

  count(prefix: string): number {
    return this.#endOf(prefix) - this.#startOf(prefix);
  }

  /** Counts the rows from the key `first` through the last key that begins with `last`. */
  countBetween(first: string, last: string): number {
    return this.#endOf(last) - this.#startOf(first);
  }

  /** Yields the rows with a prefix, starting at `prefix + first`. The rows must not change meanwhile. */
  *within(prefix: string, first = ''): Generator<Row, undefined> {
    const start = this.#startOf(prefix + first);
    for (const row of this.sequence.from(start).take(this.#endOf(prefix) - start)) yield rowOf(row, prefix);
  }

  last(prefix: string): Row | undefined {
    const end = this.#endOf(prefix);
    return end === this.#startOf(prefix) ? undefined : rowOf(this.sequence.get(end - 1), prefix);
  }

  deleteAll(prefix: string): void {
    const [start, end] = [this.#startOf(prefix), this.#endOf(prefix)];
    this.#bytes -= this.sequence.bytesBetween(start, end) + (end - start) * ROW_BYTES;
    this.sequence.remove(start, end);
  }

  #startOf(prefix: string): number {
    return this.#find(prefix).position;
  }

  #endOf(prefix: string): number {
    return this.#find(prefix, 'behind all that begin so').position;
  }

  #find(key: string, place?: 'behind all that begin so'): SequenceCursor {
    this.sequence.meter.scanned(key.length);
    return this.sequence.find((bytes, start) => {
      const length = lengthAt(bytes, start);
      const keyStart = start + lengthBytes(length);
      if (place === undefined) return compareBytes(bytes, keyStart, keyStart + length, key);
      return compareBytes(bytes, keyStart, keyStart + Math.min(length, key.length), key) || -1;
    });
  }

  #valueAt(cursor: SequenceCursor, key: string): string {
    return textOf(this.sequence.entryAt(cursor, lengthBytes(key.length) + key.length));
  }
}

function bytesOf(length: number): number {
  return lengthBytes(length) + length + ROW_BYTES;
}

function rowOf(row: StoredEntry, prefix: string): Row {
  const reader = new EntryReader(textOf(row));
  return { key: reader.next().slice(prefix.length), value: reader.rest() };
}
