/**
 * One change of one key. All watches that receive it share the object, which is immutable once the hub has
 * built it.
 */

import type { ValueType } from '../kv/heap/value-type.ts';

/** `clear` means that a database was flushed. It has no key, and matches every watch of that database. */
export type ChangeKind = 'put' | 'delete' | 'expire' | 'evict' | 'clear';

/** The memory overhead of an event: the object, its slot in the history, and the headers of its strings. */
const EVENT_BYTES = 160;

export class ChangeEvent {
  readonly kind: ChangeKind;
  /** Latin1, one byte per character, as in the store. */
  readonly key: string;
  /** The new value after a put. It is empty for other changes and for collections. */
  readonly value: string;
  /** What the key held before; undefined when it was absent or held a collection, and for a clear. */
  readonly previous: string | undefined;
  /** Shared by all changes of one transaction. */
  readonly revision: number;
  /** The revision at which the key was created. It is 0 unless the change is a put. */
  readonly createRevision: number;
  /**
   * The number of changes to the key, counting its creation as the first. It is 0 unless the change is a put.
   */
  readonly version: number;
  /** Milliseconds since 1970, 0 for none. */
  readonly expiresAtMs: number;
  /** The type of the new value after a put, and of the old value otherwise. */
  readonly valueType: ValueType;
  /** The length of a new value that is too long for an event, or 0. `value` is empty then. */
  omittedValueBytes = 0;
  /** The same for `previous`, which is undefined then. */
  omittedPreviousBytes = 0;
  /** True if several watches receive the event, so that a server may cache its encoding. */
  isShared = false;

  constructor(
    kind: ChangeKind,
    key: string,
    value: string,
    previous: string | undefined,
    revision: number,
    createRevision: number,
    version: number,
    expiresAtMs: number,
    valueType: ValueType = 'string',
  ) {
    this.kind = kind;
    this.key = key;
    this.value = value;
    this.previous = previous;
    this.revision = revision;
    this.createRevision = createRevision;
    this.version = version;
    this.expiresAtMs = expiresAtMs;
    this.valueType = valueType;
  }

  /** The approximate memory that the event retains. */
  get bytes(): number {
    return EVENT_BYTES + this.key.length + this.value.length + (this.previous?.length ?? 0);
  }
}
