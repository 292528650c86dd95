/**
 * The behavior of data commands and databases that differs between cluster versions. `rules/current.ts` has
 * the current rules, and `scope/execution-rules.ts` declares those that need more than a keyspace.
 */
import type { Integer } from '../../../lib/redis/integer.ts';
import type { RdbTarget } from '../../../lib/redis/rdb/versions.ts';
import type { ErrorReply, Reply } from '../../../lib/redis/reply.ts';
import type { KeyRecord } from '../heap/key-record.ts';
import type { LazyReply, ReplyPart } from './lazy-reply.ts';

/** `Keyspace` is a parameter because that interface contains this one. Other files use the alias `Rules`. */
export interface DataRules<Keyspace> {
  readonly supports: Supports;

  // Keys and space.

  readonly databasesMax: number;
  readonly createdKeyBytesMax: number;
  /** What a key counts towards the data size, in addition to its name and its value. */
  readonly recordBytes: number;
  /** A command with more keys processes them in key order. */
  readonly unsortedKeysMax: number;
  /** Whether an expired key is absent for commands even before it has been deleted. */
  readonly hidesExpiredKeys: boolean;
  /** The expired keys that one batch deletes. */
  readonly expireKeysMax: number;
  /** Returns the revision that is remembered for a deleted key. */
  readonly revisionForWatch: (record: KeyRecord, deletedAt: number) => number;
  /** Whether deletions enter `RecentDeletions` instead of `DeletionHistory`. */
  readonly listsDeletions: boolean;
  /** Whether keyspace notifications have positions, from which subscribers behind gateways can resume. */
  readonly logsNotifications: boolean;
  readonly diskFull: ErrorReply;
  /** Whether a lack of space stops a command with `onlyMoves`. `refusesMoves` is that of `Quota`. */
  readonly isMoveGrowth: (move: { readonly grows: boolean }, refusesMoves: boolean) => boolean;
  /** The share by which the data may exceed the safe quota until `Quota.refusesMoves` holds. */
  readonly movesMarginShare: number;
  /** See `state/data-ceilings.ts`. */
  readonly ceilingMargins: Readonly<Record<Ceiling, number>>;
  /** The shares of the memory budget that all blocked clients, and all sessions, may take. */
  readonly waitsBudgetShare: number;
  readonly sessionsBudgetShare: number;
  /** The share that all deliveries may take without `protectsAllPops`. With 0, pops leave none. */
  readonly deliveriesBudgetShare: number;
  /**
   * Otherwise only blocking pops of lists leave deliveries. Those in doubt are then dropped by default, only a
   * flush discards them, and a handover does not wait for them.
   */
  readonly protectsAllPops: boolean;
  /** Whether cursors are limited by a share of the memory budget. Otherwise they count as data. */
  readonly hasCursorShare: boolean;
  /** Whether runs have names. A release to which the cluster can be rolled back would never remove them. */
  readonly namesRuns: boolean;
  /** See `GATEWAY_FAIR_SHARE`. */
  readonly gatewayFairShare: number;
  /** Whether a write whose reply can never be kept may run as a final request. Otherwise it gets an error. */
  readonly passesLongReplies: boolean;
  /** Whether a gateway's session counts a command such as `MGET` as executed after `CROSSSLOT`. */
  readonly keepsUndividedRefusals: boolean;

  // Work and memory.

  /** Whether work includes the bytes of arguments, and the bytes and elements that a command touches. */
  readonly chargesBytes: boolean;
  /** Whether a transaction or a script is rolled back if one of its commands reaches a limit. */
  readonly rollsBackAtLimit: boolean;
  readonly fitsWorkBudget: (keyspace: Keyspace, cost: number) => boolean;
  readonly fitsMemoryBudget: (keyspace: Keyspace, bytes: number) => boolean;
  /** See `MemoryAccount`. Without it, a request may use one memory budget, however much memory is free. */
  readonly hasMemoryAccount: boolean;
  /** The memory budget, unless it follows from the memory of the members. */
  readonly fixedMemoryBudgetBytes: number | undefined;
  /** The temporary memory that all paused reads may hold together. */
  readonly pausedReadsBytesMax: (keyspace: Keyspace) => number;
  readonly fixedLimits: FixedLimits;
  readonly patternBytesMax: number;
  /** The limits of `KEYS` in a transaction or a script. */
  readonly keysMatching: MatchLimits;
  readonly scanMatching: Omit<MatchLimits, 'walkStepsMax'>;

  // Replies.

  readonly streamsReplies: boolean;
  /** Checks the size of a reply that is built as a whole. Commands call `refuseBuilt`. */
  readonly refuseLargeReply: (
    keyspace: Keyspace,
    bytes: number,
    content: ReplyContent,
  ) => ErrorReply | undefined;
  /** Returns the size that is checked for a reply with `count` popped elements of `bytes` in all. */
  readonly poppedReplyBytes: (count: number, bytes: number) => number;
  /** The memory that a page of elements in the HTTP API may take, if that is more than its minimum. */
  readonly elementPageBudgetBytes: (keyspace: Keyspace) => number;
  /** Converts an expiry time or a TTL, which may not fit into 64 bits. */
  readonly expiryReply: (amount: number) => Integer;
  /** Converts the estimate of a HyperLogLog, which may not fit into 64 bits. */
  readonly estimateReply: (estimate: Integer) => Integer;
  /** Returns the error that takes precedence over an ACL denial, if there is one. */
  readonly errorInsteadOf: (denial: DeniedCommand) => ErrorReply | undefined;

  // Strings and bitmaps.

  readonly stringBytesMax: number;
  readonly stringTooLong: ErrorReply;
  /** The length to which commands such as `APPEND` and `SETBIT` may extend a string. */
  readonly extendedStringBytesMax: number;
  readonly extendedStringTooLong: ErrorReply;
  readonly bitOffsetTooHigh: ErrorReply;
  /** A longer string is stored in pieces when it is written as a whole. */
  readonly wholeStringBytesMax: number;
  /** A longer string is stored in pieces when its expiry time or its name changes. */
  readonly relabeledStringBytesMax: number;
  /** A longer string is stored in pieces when a part of it changes. */
  readonly patchedStringBytesMax: number;
  /** Returns the work of accessing a string of this length, beyond what the keyspace charges. */
  readonly extraStringWork: (length: number) => number;
  /** Returns the work of `APPEND`, beyond what the keyspace charges. */
  readonly extraAppendWork: (previousLength: number, length: number) => number;
  /** `args` are all arguments of `SET`. */
  readonly readSetOptions: (args: readonly string[]) => SetOptions;
  /** Builds the reply of `MGET` as a whole. */
  readonly readStrings: (keyspace: Keyspace, keys: readonly string[]) => Reply;
  readonly bitOperations: readonly BitOperation[];
  /** Returns the work of `BITOP` for sources of these lengths, or an error if they are too long. */
  readonly bitOperationWork: (lengths: readonly number[], longest: number) => number | ErrorReply;

  // Collections and streams.

  /** A hash of up to this size stays packed even with a long value, such as the data of a job. */
  readonly shortHashBytesMax: number;
  /** Whether the pop of one list element reads it only once, and so is charged less. */
  readonly popsWithOneSeek: boolean;
  /** The most bytes that are charged for an element that a command skips. */
  readonly skippedBytesMax: number;
  /** Returns how many bytes of a value count if `HRANDFIELD` returns only its field. */
  readonly omittedValueBytes: (valueBytes: number) => number;
  /** Returns the steps that reply with the elements at `count` random positions. */
  readonly readChoice: <Element>(
    source: Choosable<Element>,
    positions: IteratorObject<number>,
    count: number,
  ) => Generator<undefined, Reply | LazyReply, undefined>;
  readonly streamEntryBytesMax: number;
  /** A block of approximate trimming ends before the entry with which it would exceed this size. */
  readonly streamBlockBytesMax: number;
  /** Whether `XADD` and `XTRIM` accept this deletion policy. */
  readonly isTrimPolicy: (keyword: string) => boolean;
  /** Whether `+` means the last entry to `XREAD`, and has an error of its own in `XREADGROUP`. */
  readonly knowsLastEntryId: boolean;
  /** Whether `XREADGROUP` accepts `CLAIM`, `XADD` accepts `IDMP`, and `RESTORE` keeps producers and releases. */
  readonly hasNewerStreams: boolean;
  /** The entries that one command delivers to a consumer. The next command gets the rest. */
  readonly deliveredEntriesMax: (keyspace: Keyspace) => number;
  readonly deliveredBytesMax: (keyspace: Keyspace) => number;

  // JSON.

  /** What an index before the start of an array stands for in a command's path. With -1, it has no match. */
  readonly lowestArrayIndex: number;

  // Search.

  /** Whether a write to a part of a document indexes only the fields that it has changed. */
  readonly indexesOnlyChanges: boolean;
  /** Whether a search for neighbours without a filter reads only the rows of the vectors that are near. */
  readonly scansVectors: boolean;
  /**
   * Whether search has positions, shapes, narrow vectors, further options and patterns, and dialects 3 and 4.
   * A condition that the schema cannot test is then an error in dialect 2, and a typed word outranks its stem.
   */
  readonly extendsSearch: boolean;
  /** Whether the negation of a condition that the index cannot test is an error. Otherwise it matches all. */
  readonly checksNegations: boolean;
  /** Whether a condition on polygons compares only the edges that are near. Otherwise it pays for all pairs. */
  readonly comparesNearEdges: boolean;

  // DUMP and RESTORE.

  /** Returns the server for which payloads are written, or undefined for PaxosKV's own format. */
  readonly dumpTarget: (keyspace: Keyspace) => RdbTarget | undefined;
  /** Returns the memory that an element of an RDB payload counts in the new value, beyond its bytes. */
  readonly restoredElementBytes: (type: KeyRecord['type']) => number;
  /** Whether an RDB payload is refused if only the search for duplicates exceeds the memory budget. */
  readonly requiresDuplicateSearch: boolean;
  /** The types that `RESTORE` accepts. */
  readonly restoredTypes: readonly KeyRecord['type'][];
  readonly dumpRowsMax: number;
  readonly dumpTooLarge: ErrorReply;
  /** Whether `RESTORE` reads this as a payload of Redis or Valkey. */
  readonly isRedisPayload: (payload: string) => boolean;
}

/** The kinds of writes that may exceed the quota, each up to a different data size. */
export type Ceiling = 'general' | 'pendingEntries' | 'workers';

/** Something that a cluster version has added. `kv/rules/additions.ts` says which one. */
export type Addition = { readonly code: number } | NamedAddition;

export interface NamedAddition {
  readonly kind: 'setting' | 'standIn' | 'aclRule';
  readonly name: string;
}

/** Whether a command, a setting or an ACL rule exists yet. Only the code that looks them up may call it. */
export type Supports = (addition: Addition) => boolean;

/** The part of a `Denial` that names the command. */
export interface DeniedCommand {
  readonly object: string;
  readonly unknownSubcommand?: string | undefined;
}

export interface FixedLimit {
  readonly max: number;
  readonly error: (count: number) => ErrorReply;
}

/** Limits of one command that do not follow from a budget. A limit that is absent does not apply. */
export interface FixedLimits {
  /** The cost of a command that does not pause. */
  readonly costAtOnce?: FixedLimit;
  readonly pausedReadCost?: FixedLimit;
  readonly pausedWriteCost?: FixedLimit;
  readonly listElements?: FixedLimit;
  readonly sortedElements?: FixedLimit;
  readonly sortResults?: FixedLimit;
  readonly randomElements?: FixedLimit;
  /** The results of a geo search. */
  readonly places?: FixedLimit;
  /** The HyperLogLogs that are merged. */
  readonly mergedCounters?: FixedLimit;
  readonly streamEntries?: FixedLimit;
  /** The entries that `XPENDING` visits in a whole group. */
  readonly pendingOfGroup?: FixedLimit;
  readonly pendingOfConsumer?: FixedLimit;
  /** The keys that `KEYS` visits in a transaction or a script. */
  readonly visitedKeys?: FixedLimit;
  /** The size of all arguments of a command that a script calls. */
  readonly scriptCallBytes?: FixedLimit;
}

/** The steps of matching keys against a pattern. */
export interface MatchLimits {
  /** The command fails if one key takes more. */
  readonly keyStepsMax: number;
  /** A slice of keys ends early after this many. */
  readonly sliceStepsMax: number;
  /** The command fails if all keys together take more. */
  readonly walkStepsMax: number;
}

/** A reply consists of values, elements of a collection, entries of a stream or names of keys. */
export type ReplyContent = 'values' | 'elements' | 'entries' | 'names';

export type SetOptions = Partial<
  Record<'NX' | 'XX' | 'KEEPTTL' | 'GET', true> &
    Record<'EX' | 'PX' | 'EXAT' | 'PXAT' | 'IFEQ' | 'IFNE' | 'IFDEQ' | 'IFDNE', string>
>;

export type BitOperation = 'AND' | 'OR' | 'XOR' | 'NOT' | 'DIFF' | 'DIFF1' | 'ANDOR' | 'ONE';

/** The collection to choose random elements from, and the form of the reply. */
export interface Choosable<Element> {
  readonly length: number;
  readonly at: (position: number) => Element;
  readonly bytesOf: (element: Element) => number;
  readonly reply: (elements: Element[]) => ReplyPart;
}
