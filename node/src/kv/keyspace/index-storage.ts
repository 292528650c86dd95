/** What a database offers to search indexes. It stores their sequences, and only `kv/search` reads them. */
import type { ErrorReply } from '../../../lib/redis/reply.ts';
import type { ValueType } from '../heap/value-type.ts';
import type { ElementMeter } from '../metering/element-meter.ts';
import type { Contents } from '../pages/collection-value.ts';
import type { Sequence, SequenceRoot } from '../pages/sequence.ts';

/** The number of sequences of an index. */
export const INDEX_SEQUENCES = 6;

/** An index gets this additional sequence with its first cursor. */
export const CURSOR_SEQUENCE = INDEX_SEQUENCES;

/** An index at one moment. A change replaces this object, so views and rollbacks need only keep it. */
export interface StoredIndex {
  readonly name: string;
  /** All versions of one index share this object, so it can be the key of a cache. */
  readonly identity: object;
  readonly roots: readonly SequenceRoot[];
  /** The size of all entries with their length prefixes. */
  readonly bytes: number;
  /** The part of `bytes` that is in the sequence of the cursors. */
  readonly cursorBytes: number;
}

export interface IndexStorage {
  /** The indexes of the database, ordered by name. */
  readonly all: readonly StoredIndex[];
  /** Whether the keys of the database may be spread over shards. */
  readonly isSharded: boolean;
  /** Whether the current request is a read that only this replica executes. */
  readonly isOutsideLog: boolean;
  /** The error for writes that enlarge the database, or undefined if it has space. */
  readonly growthRefusal: ErrorReply | undefined;
  /** How many bytes the cursors of all indexes may store together, and how many of them are free. */
  readonly cursorShare: { readonly bytes: number; readonly freeBytes: number };
  /** Whether an `IndexingRefusal` rolls back the current command. */
  readonly isReversible: boolean;
  /** The number of entries that the current request has changed in all indexes. */
  readonly changedEntries: number;
  /** Opens a sequence whose use is not charged. Without a root, it creates an empty one. */
  sequence(root?: SequenceRoot): Sequence;
  /** Adds or replaces an index, of which `changedEntries` have changed. */
  save(index: StoredIndex, changedEntries: number): void;
  drop(index: StoredIndex): void;
  /** Ends a reversible command if its changes exceed the work budget, the memory budget or the quota. */
  checkBudgets(): void;
  openView(): DocumentView;
}

export interface StoredDocument {
  readonly type: ValueType;
  readonly contents: Contents;
  readonly expiresAtMs: number;
}

/** The pages and keys of a database. A later flush or swap does not affect it. */
export interface DocumentView {
  readonly meter: ElementMeter;
  /** Opens a sequence whose use is not charged. */
  readonly sequence: (root?: SequenceRoot) => Sequence;
  /** Finds a hash or a JSON document by its key and creation sequence number, even if it has expired. */
  find(key: string, createSequence: number): StoredDocument | undefined;
  /** Keeps the documents as they are now for the steps of a `LongWork`, which must call the result once. */
  pin(): () => void;
}

/** `expiry` means that only the expiry time of the key has changed. */
export type KeyChange = 'value' | 'expiry' | 'removal';

/** Tells an index which fields a write may have changed. */
export type DocumentEdit =
  /** The fields of a large hash that were added, removed or given another value. */
  | { readonly kind: 'fields'; readonly names: readonly string[] }
  /** The contents that a packed hash had before the write. */
  | { readonly kind: 'packed'; readonly before: string }
  /** The text of a JSON document before and after the write. */
  | { readonly kind: 'text'; readonly before: string; readonly after: string };

/** The hook of the write path. It is called after each change of a key in a database that has indexes. */
export type IndexUpdater = (
  indexes: IndexStorage,
  key: string,
  createSequence: number,
  change: KeyChange | 'eviction',
  edit: DocumentEdit | undefined,
) => void;
