/** The interface through which watches learn of each change as it is made. No object is allocated for it. */
import type { ValueType } from '../../heap/value-type.ts';

/** It is called in the middle of a command, so it must copy what it needs and must not touch the store. */
export interface ChangeSink {
  /**
   * A key was created, or its value or deadline has changed. `previous` is undefined if the key was absent or
   * held a collection. The value of a collection is empty.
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
  /** All keys were deleted. There is one call for all of them, because a flush must not stall the replica. */
  cleared(revision: number): void;
}

export interface ChangeListener extends ChangeSink {
  /** The maximum size of the keys and values of one revision that the listener keeps. */
  readonly revisionBytesMax: number;
  /** Replaces the changes of a revision that exceeds that size. An undefined key stands for a flush. */
  skipped(revision: number, keys: readonly (string | undefined)[]): void;
}
