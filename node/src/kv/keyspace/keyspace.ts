/**
 * Everything that a data command can see: the keys of one database, and a way to account for its work.
 * Sessions, users, scripts and the execution of other commands are deliberately out of reach.
 *
 * No lookup consults a clock. A key is absent once the log's time has reached its expiry time, even if its
 * record has not been deleted yet.
 */
import type { Contents } from '../pages/collection-value.ts';
import type { Sequence, SequenceRoot } from '../pages/sequence.ts';
import type { KeyRecord } from '../heap/key-record.ts';
import type { ValueType } from '../heap/value-type.ts';
import type { ElementMeter } from '../metering/element-meter.ts';
import type { ChannelMessage } from './channel-message.ts';
import type { Ceiling, DataRules } from './data-rules.ts';
import type { DocumentEdit, IndexStorage } from './index-storage.ts';
import type { KeyDeliveries } from './popped-elements.ts';

export type Rules = DataRules<Keyspace>;

export interface Keyspace {
  /** The rules that apply at the current slot. */
  readonly rules: Rules;
  /** The number of this database. */
  readonly database: number;
  /** The value of `maxmemory-policy` that applies to this database. */
  readonly evictionPolicy: string;
  readonly databases: DatabaseDirectory;
  readonly strings: StringStorage;
  readonly collections: CollectionStorage;
  readonly indexes: IndexStorage;
  readonly effects: EffectSink;
  readonly deliveries: KeyDeliveries;
  readonly atomicUnit: AtomicUnitLimits;

  /** Accounts for work that the keyspace cannot see. One unit is the cost of changing one key (2 to 4 µs). */
  chargeWork(units: number): void;
  /** Returns the cluster-wide value of a `CONFIG` parameter. */
  setting(name: string): string;

  // Lookups.

  find(key: string): KeyRecord | undefined;
  /** Like `find`, but ends the command with `WRONGTYPE` if the key has another type. */
  findOf(type: ValueType, key: string): KeyRecord | undefined;
  /** Returns null if the key is absent, and ends the command with `WRONGTYPE` if it is not a string. */
  getString(key: string): string | null;
  /** Like `getString`, but returns undefined if the key is not a string. */
  tryGetString(key: string): string | null | undefined;
  /** Like `getString`, but returns the record of a string in pieces or a collection without reading it. */
  peekString(key: string): string | null | KeyRecord;
  /** The revision of a key's last change, which may be a swap of its database. It is 0 for an absent key. */
  revisionOf(record: KeyRecord | undefined): number;
  /**
   * The seconds since the last use of a key under an LRU policy, and its counter under LFU. Replicas differ
   * in this, so it is undefined for a command that runs as part of a write.
   */
  usageOf(record: KeyRecord): number | undefined;
  /** Keeps the strings of these keys as they are now, for the steps of the current command. */
  pinStrings(keys: readonly string[]): PinnedStrings;

  // Iteration. These members include expired and foreign keys until they are deleted: callers skip them.

  readonly size: number;
  /** Like `size`, but without the keys of other shards. */
  countOwnKeys(): number;
  /** An expiry time at or before this time has passed. It is 0 unless the rules hide expired keys. */
  readonly expiryCutoffMs: number;
  /** Whether the expiry time of the key has passed, or those of all fields of a hash. */
  isExpired(record: KeyRecord, cutoffMs?: number): boolean;
  /** Returns a test for the keys that belong to other shards now. A later split does not affect it. */
  foreignKeyTest(): (key: string) => boolean;
  /** Iterates in key order from `key`, and may omit foreign keys. The keyspace must not change. */
  recordsFrom(key: string): Iterable<KeyRecord>;
  /** Like `recordsFrom`, but the set of keys is fixed when it is opened, so the keyspace may change. */
  openKeys(key: string): KeysReader;
  /** Returns up to `count` records whose creation sequence number is below `sequence`, newest first. */
  createdBelow(sequence: number, count: number): KeyRecord[];
  /** Returns the record at a position in creation order. */
  createdAt(position: number): KeyRecord | undefined;

  // Changes. The first change gives the current command its revision. An expiry time of 0 means none.

  /** Creates a string, or overwrites a key of any type. */
  put(key: string, value: string, expiresAtMs: number): void;
  /** Overwrites a string and keeps its expiry time. */
  setValue(record: KeyRecord, value: string): void;
  append(record: KeyRecord, tail: string): void;
  setExpiry(record: KeyRecord, expiresAtMs: number): void;
  /**
   * Overwrites `target` with the value and the expiry time of a record, which may be in another database. The
   * value must not have sequences.
   */
  copy(record: KeyRecord, target: string): void;
  /** Moves a value and its expiry time to `target`, which is overwritten. */
  rename(record: KeyRecord, target: string): void;
  remove(record: KeyRecord): void;
  /** Deletes a key if it exists, and returns whether it did. Its popped elements never return in either case. */
  delete(key: string): boolean;
  /** Deletes every key and every search index. This is not a change if there is none. */
  clear(): void;
}

/** All databases of the store, for the few commands that name one. An index must be below `count`. */
export interface DatabaseDirectory {
  readonly count: number;
  keyspaceOf(index: number): Keyspace;
  /** Exchanges the contents of two databases. This is not a change if both are empty. */
  swap(first: number, second: number): void;
  /** Deletes every key of every database. */
  clear(): void;
}

/** A long string that is read in ranges. */
export interface StringSource {
  readonly length: number;
  readonly read: (start: number, end: number) => string;
}

export interface PinnedStrings {
  /** Returns the string of the key at this position, or null if it has none. */
  at(index: number): string | StringSource | null;
  /** Must be called once, when the read ends. */
  release(): void;
}

/** Bytes that overwrite a part of a string. */
export interface StringPatch {
  readonly offset: number;
  readonly text: string;
}

/**
 * Reads and writes parts of strings, at a cost that does not depend on their length. A method ends the
 * command with an error, before it changes anything, if the result does not fit into the quota or the memory
 * budget.
 */
export interface StringStorage {
  /** Returns the range [start, end), which must lie within the string, and charges for it. */
  read(record: KeyRecord, start?: number, end?: number): string;
  /**
   * Returns a function that reads ranges of a string in pieces without charging for them, or undefined for
   * any other record. In the steps of a `LongWork` it sees the string as it was when the command began, even
   * if the key is changed or deleted meanwhile.
   */
  open(record: KeyRecord): ((start: number, end: number) => string) | undefined;
  /**
   * Pads the string with zeros to `length` and applies the patches, as one change that keeps the expiry time.
   * It creates the key if `record` is undefined. The patches are in ascending order and do not overlap, and
   * `length` covers both them and the present string.
   */
  patch(key: string, record: KeyRecord | undefined, patches: readonly StringPatch[], length: number): void;
  /** Like `Keyspace.put` for a value of `length` bytes. The key changes only after the last part. */
  putParts(key: string, length: number, parts: Iterable<string>, expiresAtMs: number): void;
}

/** The caller must close it, once. */
export interface KeysReader {
  next(): KeyRecord | undefined;
  close(): void;
}

/** How the classes in `kv/collections` load and save their elements. */
export interface CollectionStorage {
  readonly meter: ElementMeter;
  /** How much the database may grow under all quotas, if eviction makes room afterwards. */
  readonly roomBytes: number;
  /** Frees unused pages before a short command allocates many, which reclamation could not keep up with. */
  prepareGrowth(bytes: number): void;
  /** Counts pages that a rollback must copy, if a command changes more of them than its work implies. */
  countChangedPages(record: KeyRecord, before: Contents, bytes: number): void;
  /** Returns the contents of a collection that has just been found, typically without copying them. */
  read(record: KeyRecord): Contents;
  /** Opens the elements of a large collection. Without a root, it creates an empty sequence. */
  sequence(root?: SequenceRoot): Sequence;
  /** Copies a sequence of any database into this one. See `Sequence.copy`. */
  copyOf(sequence: Sequence): Generator<number, SequenceRoot>;
  /** Changes the value of a collection and keeps its expiry time. `before` is the result of `read`. */
  update(record: KeyRecord, contents: Contents, before: Contents, edit?: DocumentEdit): void;
  /** Creates the collection for the first elements that are added to an absent key. */
  create(key: string, type: ValueType, value: string): void;
  /** Creates a collection, or overwrites a key of any type and its expiry time. */
  replace(key: string, type: ValueType, value: string, expiresAtMs?: number): void;
  /** Deletes a collection whose last element is gone, and whose sequences are already released. */
  removeEmptied(record: KeyRecord, freedBytes: number): void;
}

/** What a command sends to other clients. It is delivered only if the command is not rolled back. */
export interface EffectSink {
  addMessage(message: ChannelMessage): void;
  /** Adds a keyspace notification that cannot be derived from the command and its reply. */
  addStreamEvent(name: string, key: string): void;
  /** The same for a hash. */
  addHashEvent(name: string, key: string): void;
}

/** The limits of the transaction or script in which the current command runs, if there is one. */
export interface AtomicUnitLimits {
  /** Whether a `limitError` rolls back what the current command has changed so far. */
  readonly rollsBackAtLimit: boolean;
  /** The agreed memory budget. Unlike `requestBytesMax`, it does not depend on the data. */
  readonly memoryBudgetBytes: number;
  /** The memory that the current request may use. It is the same on every replica. */
  readonly requestBytesMax: number;
  /** The part of it that the script and the earlier commands of the transaction hold. */
  readonly heldBytes: number;
  /** How many times a reply counts while it is built. It is then copied into Lua values, or serialized. */
  readonly replyCopies: number;
  /**
   * Announces that the command will build something of this size. Values may move to disk during the call, so the
   * caller must not hold a view of one.
   */
  expectBytes(bytes: number): void;
  /** What the script has left of the work budget. Outside of a script it is the whole budget. */
  readonly stepsLeft: number;
  /**
   * How much a command may add to the data. It is infinite in a transaction or a script, which is checked as
   * a whole when it ends.
   */
  roomBelow(ceiling: Ceiling): number;
}
