/**
 * Rows in one sequence, sorted by the bytes of their keys. Rows with a common key prefix are adjacent, so
 * they can be counted and removed without visiting them.
 *
 *     row    key, with its length in front · value
 */
import { EntryReader, lengthAt, lengthBytes, withLength } from '../pages/entry-text.ts';
import type { Sequence } from '../pages/sequence.ts';
import type { CompareEntry } from '../pages/sequence-cursor.ts';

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
    const { position, isFound } = this.sequence.find(comparison(key));
    return isFound ? rowOf(this.sequence.get(position), key).value : undefined;
  }

  /** Returns the value that it replaces. */
  set(key: string, value: string): string | undefined {
    const { position, isFound } = this.sequence.find(comparison(key));
    const row = withLength(key) + value;
    this.#bytes += bytesOf(row);
    if (!isFound) {
      this.sequence.insert(position, row);
      return undefined;
    }
    const before = this.sequence.get(position);
    this.#bytes -= bytesOf(before);
    this.sequence.replace(position, row);
    return rowOf(before, key).value;
  }

  /** Deletes a row and returns its value. */
  delete(key: string): string | undefined {
    const { position, isFound } = this.sequence.find(comparison(key));
    if (!isFound) return undefined;
    const row = this.sequence.get(position);
    this.#bytes -= bytesOf(row);
    this.sequence.remove(position, position + 1);
    return rowOf(row, key).value;
  }

  count(prefix: string): number {
    return this.#endOf(prefix) - this.#startOf(prefix);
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
    return this.sequence.find(comparison(prefix)).position;
  }

  #endOf(prefix: string): number {
    return this.sequence.find(comparison(prefix, 'behind all that begin so')).position;
  }
}

function bytesOf({ length }: string): number {
  return lengthBytes(length) + length + ROW_BYTES;
}

function rowOf(text: string, prefix: string): Row {
  const reader = new EntryReader(text);
  return { key: reader.next().slice(prefix.length), value: reader.rest() };
}

function comparison(key: string, place?: 'behind all that begin so'): CompareEntry {
  const wanted = Buffer.from(key, 'latin1');
  return (bytes, start) => {
    const length = lengthAt(bytes, start);
    const keyStart = start + lengthBytes(length);
    const common = Math.min(length, wanted.length);
    for (let index = 0; index < common; index += 1) {
      const order = (bytes[keyStart + index] as number) - (wanted[index] as number);
      if (order !== 0) return order;
    }
    return place === undefined ? length - wanted.length : -1;
  };
}
