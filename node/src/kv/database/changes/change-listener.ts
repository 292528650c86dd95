/** The interface through which watches learn of each change as it is made. No object is allocated for it. */
import type { ValueType } from '../../heap/value-type.ts';

/** A listener learns only the length of a longer string. */
export const REPORTED_BYTES_MAX = 8 * 1024 * 1024;

/** A version of a string in pieces. It is copied only if the listener reads it. */
export interface LongValue {
  readonly length: number;
  /** The memory that is kept only for this version, now that a change has replaced it. */
  readonly heldBytes: number;
  /** The memory of a copy that the store makes if the pieces are freed while they may still be read. */
  readonly reservedBytes?: number;
  /**
   * Returns the string, which must not exceed `REPORTED_BYTES_MAX`. It can be read from the call that reports
   * it until `forgottenThrough` reaches that revision. Returns undefined if its pieces are gone earlier, as
   * after a flush.
   */
  read(): string | undefined;
}

export type ReportedValue = string | LongValue;

/** An overwritten string may be reported as a view of its record, which is valid only during the call. */
export type PreviousValue = ReportedValue | Uint8Array | undefined;

/** Returns a previous value in a form that may be kept after the call. */
export function lasting<Value>(previous: Value | Uint8Array): Value | string {
  return previous instanceof Uint8Array ? latin1Slice.call(previous) : previous;
}

// oxlint-disable-next-line typescript/unbound-method -- It accepts any view of bytes as its receiver.
const { latin1Slice } = Buffer.prototype as Buffer;

export type RemovalReason = 'deleted' | 'expired' | 'evicted';

/** The memory that a listener needs to keep the values of one change. */
export function reportedBytes(value: ReportedValue, previous: ReportedValue | undefined): number {
  const valueBytes = typeof value === 'string' ? value.length : (value.reservedBytes ?? 0);
  if (typeof previous !== 'object') return valueBytes + (previous?.length ?? 0);
  return previous === value ? 0 : valueBytes + previous.heldBytes;
}

/** A key that was created, or whose value or expiry time has changed. The store reuses one such object. */
export interface PutChange {
  key: string;
  /** It is empty for a collection. */
  value: ReportedValue;
  /** Undefined if the key was absent or held a collection. */
  previous: PreviousValue;
  revision: number;
  createRevision: number;
  version: number;
  expiresAtMs: number;
  type: ValueType;
  database: number;
}

export function emptyPut(): PutChange {
  return {
    key: '',
    value: '',
    previous: undefined,
    revision: 0,
    createRevision: 0,
    version: 0,
    expiresAtMs: 0,
    type: 'string',
    database: 0,
  };
}

/** It is called in the middle of a command, so it must copy what it needs and must not touch the store. */
export interface ChangeSink {
  put(change: Readonly<PutChange>): void;
  /** A key was deleted or evicted, or has expired; `previous` is the value that it had. */
  removed(
    key: string,
    previous: ReportedValue,
    revision: number,
    reason: RemovalReason,
    type: ValueType,
    database: number,
  ): void;
  /** A database was flushed. There is one call for all keys, because a flush must not stall the replica. */
  cleared(revision: number, database: number): void;
  /** A database has the keys of another one now. There is one call for each of the two. */
  swapped(revision: number, database: number): void;
}

export interface ChangeListener extends ChangeSink {
  /** The maximum size of the keys and values of one revision that the listener keeps. */
  readonly revisionBytesMax: number;
  /** The listener no longer reads the long values of this revision and earlier ones. */
  readonly forgottenThrough: number;
  /** Called before a flush takes effect. It is the last chance to read the long values of that database. */
  beforeFlush(database: number): void;
  /** A forced promotion has raised the revision. Clients may have seen changes before it that are lost. */
  reset?(revision: number): void;
  /** A shard has reached this revision without a change to any of its own keys. */
  advance?(revision: number): void;
  /**
   * Replaces the changes of a revision that exceeds that size, with one call for each database. An undefined
   * key stands for all keys.
   */
  skipped(revision: number, keys: readonly (string | undefined)[], database: number): void;
}
