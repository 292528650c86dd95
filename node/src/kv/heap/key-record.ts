/** What the store holds for one key. */
import assert from 'node:assert/strict';
import type { StoredType, ValueType } from './value-type.ts';

/** An immutable copy of a record. Keys and values are latin1, with one byte per character. */
export interface RecordImage {
  readonly key: string;
  readonly type: StoredType;
  /** For a collection or a string in pieces, see `pages/collection-value.ts`. */
  readonly value: string;
  /** The store's revision when the key was created, and when anything about it last changed. */
  readonly createRevision: number;
  readonly modifyRevision: number;
  /** The number of changes to the key, counting its creation as the first. */
  readonly version: number;
  /**
   * The expiry time in Unix milliseconds, or 0 if there is none. As in Redis, it can approach 2^63, where a
   * double is precise to about a second. A codec must keep all 64 bits of the double.
   */
  readonly expiresAtMs: number;
  /** The position in creation order. It is unique, and stays the same while the key exists. */
  readonly createSequence: number;
}

export type RecordHead = Omit<RecordImage, 'value'>;

/** A record whose value is a range of a larger buffer, as in a snapshot. */
export interface LocatedRecord extends RecordHead {
  readonly valueStart: number;
  readonly valueEnd: number;
}

/** The part of `RecordHeap` from which a `KeyRecord` reads its value. */
interface ValueSource {
  valueOf(id: number): string;
  partOf(id: number, start: number, end: number): string;
  isSame(id: number, createSequence: number, modifyRevision: number): boolean;
}

/**
 * A record as of its lookup. The value is read lazily, and must be read before the record is changed or
 * deleted.
 */
export class KeyRecord<Type extends StoredType = ValueType> implements RecordImage {
  readonly #heap: ValueSource;
  readonly id: number;
  readonly key: string;
  readonly type: Type;
  readonly valueBytes: number;
  readonly createRevision: number;
  readonly modifyRevision: number;
  readonly version: number;
  readonly expiresAtMs: number;
  readonly createSequence: number;

  constructor(
    heap: ValueSource,
    id: number,
    key: string,
    type: Type,
    valueBytes: number,
    createRevision: number,
    modifyRevision: number,
    version: number,
    expiresAtMs: number,
    createSequence: number,
  ) {
    this.#heap = heap;
    this.id = id;
    this.key = key;
    this.type = type;
    this.valueBytes = valueBytes;
    this.createRevision = createRevision;
    this.modifyRevision = modifyRevision;
    this.version = version;
    this.expiresAtMs = expiresAtMs;
    this.createSequence = createSequence;
  }

  get value(): string {
    this.#assertCurrent();
    return this.#heap.valueOf(this.id);
  }

  /** Both positions must be within the value. */
  part(start: number, end: number): string {
    this.#assertCurrent();
    return this.#heap.partOf(this.id, start, end);
  }

  #assertCurrent(): void {
    assert(
      this.#heap.isSame(this.id, this.createSequence, this.modifyRevision),
      'record-is-current: a value is read before its record changes',
    );
  }
}

/** Whether an expiry time is at or before `atMs`. An expiry time of 0 means none. */
export function isPast(expiresAtMs: number, atMs: number): boolean {
  return expiresAtMs !== 0 && expiresAtMs <= atMs;
}

export function imageOf(record: RecordImage): RecordImage {
  return withValue(record, record.value);
}

export function withValue(record: RecordHead, value: string): RecordImage {
  return {
    key: record.key,
    type: record.type,
    value,
    createRevision: record.createRevision,
    modifyRevision: record.modifyRevision,
    version: record.version,
    expiresAtMs: record.expiresAtMs,
    createSequence: record.createSequence,
  };
}
