/**
 * Reports each change of the store as it is made, which is what watches need. No object is made for a change.
 */
import type { ValueType } from '../heap/value-type.ts';

/** Called in the middle of a command: a listener keeps what it needs, and does not touch the store. */
export interface ChangeSink {
  /**
   * A key was created, or its value or deadline has changed. `previous` is its value before, undefined when it was absent or held a
   * collection. The value of a collection is empty.
   */
  put(
    key: string,
    value: string,
    previous: string | undefined,
    revision: number,
    createRevision: number,
    version: number,
    expiresAtMs: number,
    type: ValueType,
  ): void;
  /** A key was deleted, or has expired; `previous` is the value that it had. */
  removed(key: string, previous: string, revision: number, expired: boolean, type: ValueType): void;
  /** Every key was deleted at once. One call, however many they were: a flush must not stall the replica. */
  cleared(revision: number): void;
}

export interface ChangeListener extends ChangeSink {
  /** The most that the listener keeps of the keys and values of one revision. */
  readonly revisionBytesMax: number;
  /** Reports a revision that exceeds that size, in the place of its changes. Undefined among the keys stands for a flush. */
  skipped(revision: number, keys: readonly (string | undefined)[]): void;
}
