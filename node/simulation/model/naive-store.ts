/**
 * A model of the store that is as simple as possible and independent of the real one, with plain maps and no
 * indexes. The checker replays the chosen commands on it in slot order, and every reply that a client saw
 * must match.
 *
 * It supports only the commands that the workload sends, and assumes that they have the right number of
 * arguments. Any other command is a bug in the simulator. Strings hold bytes, one per character, and an error
 * is an `ErrorReply` with Redis's text.
 */
import assert from 'node:assert/strict';
import type { SessionTag } from '../../src/kv/wrappers/session-tag.ts';
import { DISK_FULL, OUT_OF_MEMORY, OVER_CEILING } from '../../src/kv/error-replies.ts';
import { knownCommand } from '../../src/kv/execution/registry.ts';
import { ErrorReply, OK, type Reply } from '../../lib/redis/reply.ts';
import { SESSION_LIMITS, type SessionLimits } from '../../src/kv/state/session-limits.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { BIT_COMMANDS, combineBits, digestOf, executeOnBits } from './naive-bits.ts';
import { FIRST_GATEWAY_CODE, LAST_GATEWAY_CODE, NaiveGateways } from './naive-gateways.ts';
import { executeOnGroup, GROUP_COMMANDS, keyOfGroupCommand } from './naive-groups.ts';
import { SET_PAYLOADS, STRING_PAYLOADS } from './naive-payloads.ts';
import {
  executeOnHash,
  HASH_COMMANDS,
  hashBytes,
  type NaiveHash,
  afterActiveExpiry,
} from './naive-hashes.ts';
import { NaiveEviction } from './naive-eviction.ts';
import { executeOnFilter, FILTER_COMMANDS, filterBytes, type NaiveFilter } from './naive-filters.ts';
import { covers, executeOnIndexes, INDEX_COMMANDS, type NaiveIndex, NO_SEARCHES } from './naive-indexes.ts';
import { executeOnJson, JSON_COMMANDS } from './naive-json.ts';
import { CALLING_SCRIPT, NaiveScripts } from './naive-scripts.ts';
import { BEGIN_UPLOAD_CODE, DROP_UPLOAD_CODE, NaiveUploads } from './naive-uploads.ts';
import { NaiveSessions } from './naive-sessions.ts';
import { isCausedByLimit } from './limit-errors.ts';
import {
  COLLECTION_COMMANDS,
  executeOnCollection,
  inFullPages,
  type NaiveCollection,
  newSet,
} from './naive-collections.ts';

interface Entry {
  /** Empty for a collection. */
  value: string;
  /** The elements of a list. */
  elements?: readonly string[];
  /**
   * True if the list has ever exceeded the size of a small list, after which it keeps the large
   * representation.
   */
  isLarge?: boolean;
  hash?: NaiveHash;
  /** The text of a JSON document. */
  json?: string;
  filter?: NaiveFilter;
  /** The contents of a set, a sorted set or a stream. */
  collection?: NaiveCollection;
  /** The expiry time in milliseconds since 1970. Undefined for a key without a TTL. */
  expiryMs: number | undefined;
}

class NaiveDatabase {
  entries = new Map<string, Entry>();
  /** The revision of each key's last change, its deletion included. */
  changedAt = new Map<string, number>();
  /** The revision at which each key was last created. */
  cameAt = new Map<string, number>();
  /** The revision of the last flush or swap. */
  replacedAt = 0;
  indexes = new Map<string, NaiveIndex>();
  /** See `NaiveStore.adopt`. */
  observedBytes: number | undefined;

  get isEmpty(): boolean {
    return this.entries.size + this.indexes.size === 0;
  }

  isIndexed(key: string): boolean {
    const entry = this.entries.get(key);
    return entry !== undefined && this.indexes.values().some((index) => covers(index, key, entry));
  }

  copy(): NaiveDatabase {
    const { entries, changedAt, cameAt, replacedAt, indexes, observedBytes } = this;
    const maps = { entries: new Map(entries), changedAt: new Map(changedAt), cameAt: new Map(cameAt) };
    return Object.assign(new NaiveDatabase(), maps, { replacedAt, indexes: new Map(indexes), observedBytes });
  }
}

export interface ObservedDatabase {
  readonly database: number;
  /** The names of the search indexes that are still being built. */
  readonly unfinished: readonly string[];
  /** The names of those that have entries of deleted documents. */
  readonly purging: readonly string[];
  readonly bytes: number;
}

export interface NaiveCommand {
  /** Upper case for Redis commands. Internal commands such as `kv.watch` and `kv.nop` are lower case. */
  readonly name: string;
  readonly args: readonly string[];
}

/**
 * One change of one key, as watchers receive it. A flush or a swap is a single change that affects all keys.
 */
export interface NaiveChange {
  readonly revision: number;
  readonly kind: 'put' | 'delete' | 'expire' | 'evict' | 'clear' | 'swap';
  readonly database: number;
  /** The other database of a swap. Each of the two has a change, and that of the lower one comes first. */
  readonly other?: number;
  readonly key: string;
  readonly value: string;
  readonly previous: string | undefined;
  readonly expiryMs: number | undefined;
}

const INT64_MAX = 2n ** 63n - 1n;
const INT64_MIN = -(2n ** 63n);

const NOT_AN_INTEGER = 'ERR value is not an integer or out of range';
const OVERFLOW = 'ERR increment or decrement would overflow';
const SYNTAX = 'ERR syntax error';

/**
 * The command codes. They are duplicated here on purpose, because they are stored in data directories and
 * must never change.
 */
const NAMES = new Map([
  [1, 'GET'],
  [2, 'SET'],
  [9, 'MGET'],
  [12, 'APPEND'],
  [21, 'INCRBY'],
  [30, 'DEL'],
  [32, 'EXISTS'],
  [41, 'DBSIZE'],
  [42, 'FLUSHALL'],
  [43, 'FLUSHDB'],
  [36, 'COPY'],
  [482, 'MOVE'],
  [484, 'SWAPDB'],
  [242, 'kv.select'],
  [51, 'PEXPIRE'],
  [55, 'PTTL'],
  [205, 'kv.nop'],
  [206, 'kv.watch'],
  [220, 'kv.growth'],
  [486, 'DELIFEQ'],
  [488, 'DELEX'],
  [489, 'MSETEX'],
  [490, 'DIGEST'],
  [434, 'BITOP'],
  [481, 'RESTORE'],
  [221, 'kv.scriptmemory'],
  [226, 'kv.safequota'],
  [227, 'kv.evict'],
  [512, 'kv.config.set'],
  [250, 'kv.subscribers'],
  [576, 'EVAL'],
  [577, 'EVALSHA'],
  [584, 'kv.script.flush'],
  [289, 'RPUSH'],
  [608, 'PUBLISH'],
  [292, 'LPOP'],
  [302, 'LMOVE'],
  [514, 'kv.settings'],
  [295, 'LRANGE'],
  [34, 'RENAME'],
  [58, 'PERSIST'],
  [256, 'HSET'],
  ...JSON_COMMANDS,
  ...FILTER_COMMANDS,
  ...INDEX_COMMANDS,
  ...BIT_COMMANDS,
  ...HASH_COMMANDS,
  ...COLLECTION_COMMANDS,
  ...GROUP_COMMANDS,
]);
const TRANSACTION_CODE = 200;
const OPEN_SESSION_CODE = 210;
const END_SESSION_CODE = 211;
const ONCE_CODE = 212;
const IN_DATABASE_CODES = [240, 241];
const DATABASES = 16;
const DATABASE_COMMANDS = ['kv.select', 'FLUSHDB', 'SWAPDB', 'MOVE', 'COPY'];

/** The commands that can increase the data size, and are rejected while the data may not grow. */
const GROWING = new Set(
  'SET MSETEX APPEND INCRBY HINCRBY HPEXPIRE HSETEX HGETEX RPUSH SADD ZADD XADD GEOADD SETRANGE SETBIT BITFIELD PFADD BITOP RESTORE COPY HSET JSON.SET JSON.MERGE BF.INSERT FT.CREATE kv.buildindex'.split(
    ' ',
  ),
);
/** A transaction with one of these commands has the ceiling of workers. */
const TAKING_JOBS = new Set(['LPOP', 'LMOVE', 'ZPOPMIN', 'ZPOPMAX', 'XREADGROUP', 'XNACK']);
/** The overhead of each key in addition to its name and value. */
const KEY_BYTES = 112;
/** The maximum total size of the elements of a small list. */
const SMALL_LIST_BYTES_MAX = 1024;
/** The overhead of a large list and of each of its elements. */
const LARGE_LIST_BYTES = 17;
const LARGE_ELEMENT_BYTES = 8;

const NO_KEY = { key: '', value: '', previous: undefined, expiryMs: undefined };

export class NaiveStore {
  #databases = several(DATABASES, () => new NaiveDatabase());
  #selected = 0;
  readonly scripts = new NaiveScripts(() => ({
    version: this.agreedVersion,
    safeQuotaBytes: this.#safeQuotaBytes,
    dataBytes: this.bytes,
    argumentsBytes: this.uploads.runningBytes,
  }));
  readonly uploads = new NaiveUploads();
  readonly eviction = new NaiveEviction();
  readonly searches = { ...NO_SEARCHES };
  readonly #gateways: NaiveGateways;
  readonly #sessions: NaiveSessions;
  /** All changes, in order. */
  readonly changes: NaiveChange[] = [];
  /** Commands run only at versions 7 and 8, which the model distinguishes only by the memory of scripts. */
  agreedVersion = VERSION;
  #revision = 0;
  /** The log time. */
  nowMs = 0;
  #quotaBytes = 0;
  #safeQuotaBytes = Infinity;
  #diskFull = false;
  /** True if the current transaction began while there was free space. */
  #mayGrow = false;
  /** The databases that were full when the present transaction began. */
  #fullAtStart: readonly number[] | undefined;
  /** Whether the current command has changed anything, and has therefore taken a revision. */
  #changed = false;

  constructor(sessionLimits: SessionLimits = SESSION_LIMITS) {
    this.#sessions = new NaiveSessions(sessionLimits);
    this.#gateways = new NaiveGateways(sessionLimits.gatewayBytesMax);
  }

  get revision(): number {
    return this.#revision;
  }

  get #database(): NaiveDatabase {
    return this.#databases[this.#selected] ?? assert.fail(`no database ${this.#selected}`);
  }

  #within<Result>(database: number, work: () => Result): Result {
    const previous = this.#selected;
    this.#selected = database;
    const result = work();
    this.#selected = previous;
    return result;
  }

  /**
   * Every key of database 0 with its value, expiry time (undefined for none) and the revision of its last
   * change, in key order.
   */
  contents(): { key: string; value: string; expiryMs: number | undefined; revision: number }[] {
    const keys = [...this.#database.entries.keys()].toSorted(compareBytes);
    return keys.map((key) => ({
      key,
      ...this.#entry(key),
      revision: this.#database.changedAt.get(key) ?? 0,
    }));
  }

  /** Executes a command as it appears in the log, including session commands and transactions. */
  execute(code: number, args: readonly string[], nowMs: number, tag?: SessionTag): Reply {
    if (code >= BEGIN_UPLOAD_CODE && code <= DROP_UPLOAD_CODE)
      return this.uploads.execute(code, args, this.scripts.memoryBytes, (...whole) =>
        this.execute(...whole, nowMs, tag),
      );
    if (tag !== undefined)
      return this.#gateways.request(tag, this.scripts.budgetBytes, {
        isRead: knownCommand(code).access === 'read',
        argumentCount: args.length,
        execute: () => this.execute(code, args, nowMs),
        putBack: this.#saveState(),
      });
    if (code >= FIRST_GATEWAY_CODE && code <= LAST_GATEWAY_CODE) return this.#gateways.execute(code, args);
    const [session = '', sequence, fingerprint = '', inner, ...own] = args;
    if (IN_DATABASE_CODES.includes(code))
      return this.#within(Number(args[0]), () => this.execute(Number(args[1]), args.slice(2), nowMs));
    if (code === OPEN_SESSION_CODE) return this.#sessions.open(session) ? OK : assert.fail('ids are unique');
    if (code === END_SESSION_CODE) return this.#sessions.end(session);
    if (code === ONCE_CODE) {
      const execute = (): Reply => this.execute(Number(inner), own, nowMs);
      return this.#sessions.once(session, Number(sequence), fingerprint, execute);
    }
    if (code !== TRANSACTION_CODE) {
      const command = named(code, args);
      return this.#refuseGrowth([command]) ?? this.perform(command, nowMs);
    }
    const words = [...args];
    const next = (): string => words.shift() ?? assert.fail('a transaction ends too early');
    const storeRevision = Number(next());
    const watches = several(Number(next()), () => {
      const key = next();
      const [revision = 0, database = 0] = next().split('@').map(Number);
      return { key, revision, database };
    });
    const commands: NaiveCommand[] = [];
    while (words.length > 0) {
      const queued = Number(next());
      commands.push(named(queued, several(Number(next()), next)));
    }
    return this.#refuseGrowth(commands) ?? this.transaction(watches, storeRevision, commands, nowMs);
  }

  #refuseGrowth(commands: readonly NaiveCommand[]): Reply | undefined {
    // `LMOVE` is allowed in a full store so that workers can take jobs from a queue,
    // unless the data size is far above the safe quota.
    const movesBytesMax = this.#safeQuotaBytes * (9 / 8);
    const refusesMoves = this.bytes > movesBytesMax;
    const grows = (name: string): boolean => GROWING.has(name) || (name === 'LMOVE' && refusesMoves);
    const refusal = commands.some(({ name }) => grows(name)) ? this.#lackOfSpace() : undefined;
    if (refusal !== undefined) return refusal;
    const full = this.#fullAtStart ?? this.#fullDatabases();
    let selected = this.#selected;
    for (const { name, args } of commands) {
      if (name === 'kv.select') selected = Number(args[0]);
      const target = name === 'MOVE' ? Number(args[1]) : name === 'COPY' ? Number(args[3]) : selected;
      if ((name === 'MOVE' || GROWING.has(name)) && full.includes(target)) return OUT_OF_MEMORY;
    }
    return undefined;
  }

  /** The error for any write that enlarges the selected database. */
  get #growthRefusal(): Reply | undefined {
    return this.#refuseGrowth([{ name: 'INCRBY', args: [] }]);
  }

  /** Returns the error for a lack of space that affects all databases, if there is one. */
  #lackOfSpace(): Reply | undefined {
    if (this.#mayGrow) return undefined;
    if (this.#diskFull) return DISK_FULL;
    const isOver = this.bytes > Math.min(this.#quotaBytes || Infinity, this.#safeQuotaBytes);
    return isOver && !this.#databases.some((_, index) => this.#canEvict(index)) ? OUT_OF_MEMORY : undefined;
  }

  #fullDatabases(): number[] {
    return [...this.#databases.keys()].filter(
      (index) => this.#isOverOwnQuota(index) && !this.#canEvict(index),
    );
  }

  #isOverOwnQuota(database: number, headroomShare = 0): boolean {
    const quotaBytes = this.eviction.quotaOf(database);
    return (
      quotaBytes < Infinity &&
      this.#bytesOf(this.#databases[database] as NaiveDatabase) > Math.ceil(quotaBytes * (1 - headroomShare))
    );
  }

  #canEvict(database: number): boolean {
    const { entries } = this.#databases[database] as NaiveDatabase;
    return entries.values().some(({ expiryMs }) => this.eviction.allows(database, expiryMs !== undefined));
  }

  /** The databases that are affected by an exceeded limit and have keys that can be evicted. */
  crowdedDatabases(headroomShare = 0): number[] {
    const limitBytes = Math.min(this.#quotaBytes || Infinity, Math.floor(this.#safeQuotaBytes * 0.95));
    const isOver =
      this.bytes + this.uploads.bytesFitting(limitBytes - this.#keptBytes()) >
      Math.ceil(limitBytes * (1 - headroomShare));
    return [...this.#databases.keys()].filter(
      (index) => (isOver || this.#isOverOwnQuota(index, headroomShare)) && this.#canEvict(index),
    );
  }

  /** The size of the data after all possible evictions. */
  #keptBytes(): number {
    let bytes = this.bytes;
    for (const [index, { entries }] of this.#databases.entries()) {
      for (const [key, entry] of entries)
        if (this.eviction.allows(index, entry.expiryMs !== undefined))
          bytes -= key.length + valueBytes(entry) + KEY_BYTES;
    }
    return bytes;
  }

  /** Takes the revision of a purge that precedes evictions. Returns false if there is nothing to purge. */
  purge(): boolean {
    const isDue = this.#databases.some(({ indexes }) => indexes.values().some(({ isPurging }) => isPurging));
    this.#changed = false;
    if (isDue) this.#takeRevision();
    return isDue;
  }

  /** Returns whether the key had a TTL. It must exist, and the eviction takes a revision of its own. */
  evict(database: number, key: string): boolean {
    this.#changed = false;
    return this.#within(database, () => {
      const { expiryMs } = this.#entry(key);
      this.searches['indexed key evicted'] += Number(this.#database.isIndexed(key));
      this.#drop(key, 'evict');
      return expiryMs !== undefined;
    });
  }

  /**
   * Takes over what the model cannot predict. The size is used only while the database has a search index, or
   * a key with `documentMark` in its name.
   */
  adopt({ database, unfinished, purging, bytes }: ObservedDatabase, documentMark: string): void {
    const own = this.#databases[database] as NaiveDatabase;
    for (const [name, index] of own.indexes)
      own.indexes.set(name, {
        ...index,
        isBuilding: unfinished.includes(name),
        isPurging: purging.includes(name),
      });
    const hasDocuments = own.indexes.size > 0 || own.entries.keys().some((key) => key.includes(documentMark));
    own.observedBytes = hasDocuments ? bytes : undefined;
  }

  /** The databases that have a search index to purge, or an unfinished one and the space to finish it. */
  get buildingDatabases(): number[] {
    return [...this.#databases.keys()].filter((database) =>
      this.#within(database, () =>
        this.#database.indexes
          .values()
          .some(({ isBuilding, isPurging }) => isPurging === true || (isBuilding && !this.#growthRefusal)),
      ),
    );
  }

  /** The data size that is compared with the quota. */
  get bytes(): number {
    return this.scripts.bytes + this.eviction.bytes + this.#keysBytes();
  }

  #keysBytes(): number {
    return this.#databases.reduce((sum, database) => sum + this.#bytesOf(database), 0);
  }

  #bytesOf({ entries, observedBytes }: NaiveDatabase): number {
    if (observedBytes !== undefined) return observedBytes;
    let bytes = 0;
    for (const [key, entry] of entries) bytes += key.length + valueBytes(entry) + KEY_BYTES;
    return bytes;
  }

  /**
   * Executes a read, or a logged command with the timestamp of its batch. All its changes share one revision.
   */
  perform(command: NaiveCommand, nowMs: number): Reply {
    this.#changed = false;
    if (!command.name.startsWith('EVAL')) return this.#execute(command, nowMs);
    const putBack = this.#saveState();
    const bytesBefore = this.#keysBytes();
    const reply = this.#execute(command, nowMs);
    if (!this.#exceedsCeiling(bytesBefore, [])) return reply;
    putBack();
    // A script is stored before it runs.
    this.scripts.isStored = true;
    return OVER_CEILING;
  }

  /** GrowthHasCeiling: whether a script or a transaction has added data for which there is no memory. */
  #exceedsCeiling(keysBytesBefore: number, commands: readonly NaiveCommand[]): boolean {
    const addedBytes = this.#keysBytes() - keysBytesBefore;
    const isWorker = commands.some(({ name }) => TAKING_JOBS.has(name));
    const bytesMax = this.#safeQuotaBytes * (isWorker ? 9 / 8 : 17 / 16);
    return addedBytes > 0 && Math.max(this.bytes - addedBytes, this.#keptBytes()) > bytesMax;
  }

  /**
   * Executes a transaction. Returns nil if a watched key has been changed or deleted, and otherwise the
   * replies in order. `storeRevision` is the store's revision when the first key was watched. The `revision`
   * of a watch is the key's revision when it was watched, or 0 if it was absent.
   */
  transaction(
    watches: readonly { readonly key: string; readonly revision: number; readonly database?: number }[],
    storeRevision: number,
    commands: readonly NaiveCommand[],
    nowMs: number,
  ): Reply {
    this.#changed = false;
    for (const { key, revision, database = 0 } of watches)
      if (!this.#within(database, () => this.#isUnchanged(key, revision, storeRevision))) return null;
    return this.#within(this.#selected, () => this.#wholeOrNothing(commands, nowMs));
  }

  #isUnchanged(key: string, revision: number, storeRevision: number): boolean {
    if (this.#revisionOf(key) !== revision) return false;
    // A flush clears the deletion history, so it is no longer known which absent keys existed.
    const { cameAt, replacedAt } = this.#database;
    return this.#find(key) !== undefined || Math.max(cameAt.get(key) ?? 0, replacedAt) <= storeRevision;
  }

  #wholeOrNothing(commands: readonly NaiveCommand[], nowMs: number): Reply {
    const putBack = this.#saveState();
    const bytesBefore = this.#keysBytes();
    this.#mayGrow = this.#lackOfSpace() === undefined;
    this.#fullAtStart = this.#fullDatabases();
    const replies: Reply[] = [];
    for (const command of commands) {
      replies.push(this.#execute(command, nowMs));
      if (isCausedByLimit(replies.at(-1))) break;
    }
    const last = replies.at(-1);
    const lacksSpace = last instanceof ErrorReply && /^(OOM|MISCONF) /.test(last.message);
    const refusal = lacksSpace ? (this.#lackOfSpace() ?? OUT_OF_MEMORY) : undefined;
    this.#mayGrow = false;
    this.#fullAtStart = undefined;
    if (!isCausedByLimit(last) && !this.#exceedsCeiling(bytesBefore, commands)) return replies;
    putBack();
    if (!isCausedByLimit(last)) return OVER_CEILING;
    const rule = last.message.includes('bit offset') ? ` (a value has at most ${2 ** 29} bytes)` : '';
    return (
      refusal ??
      new ErrorReply(
        `ERR the transaction was rolled back and has changed nothing, because one of its commands exceeded a limit: ${last.message}${rule}`,
      )
    );
  }

  /** Returns a function that puts everything back as it is now. */
  #saveState(): () => void {
    const before = {
      databases: this.#databases.map((each) => each.copy()),
      revision: this.#revision,
      changes: this.changes.length,
      isStored: this.scripts.isStored,
    };
    return () => {
      this.searches['indexed write rolled back'] += this.changes
        .slice(before.changes)
        .filter(({ database, key }) => this.#databases[database]?.isIndexed(key)).length;
      this.#databases = before.databases;
      this.#revision = before.revision;
      this.changes.length = before.changes;
      this.scripts.isStored = before.isStored;
    };
  }

  /**
   * Deletes the keys that have expired by the timestamp, ordered by expiry time, then by database and key;
   * each takes a revision. Returns how many.
   */
  expireDue(stampMs: number, keysMax = Infinity, afterEach?: () => void): number {
    const due = this.#databases.flatMap(({ entries }, database) =>
      [...entries].filter(([, entry]) => dueMs(entry) <= stampMs).map((pair) => [...pair, database] as const),
    );
    due.sort((a, b) => dueMs(a[1]) - dueMs(b[1]) || a[2] - b[2] || compareBytes(a[0], b[0]));
    let keys = 0;
    let fields = 0;
    for (const [key, entry, database] of due) {
      if (keys + 3 * fields >= keysMax) break;
      this.#selected = database;
      this.#changed = false;
      if (entry.hash === undefined || endMs(entry) <= stampMs) keys += Number(this.#drop(key, 'expire'));
      else {
        const hash = afterActiveExpiry(entry.hash, stampMs, Math.ceil((keysMax - keys) / 3) - fields);
        fields += entry.hash.fields.length - hash.fields.length;
        this.#putCollection(key, { hash });
      }
      this.#selected = 0;
      afterEach?.();
    }
    return keys + fields;
  }

  #execute({ name, args }: NaiveCommand, nowMs: number): Reply {
    const [key = '', second = ''] = args;
    switch (name) {
      case 'GET':
        return this.#value(key);
      case 'MGET':
        return args.map((each) => this.#value(each));
      case 'EXISTS':
        return args.filter((each) => this.#find(each) !== undefined).length;
      case 'DBSIZE':
        return this.#database.entries.size;
      case 'PTTL':
        return this.#timeLeft(key, nowMs);
      case 'SET':
        return this.#set(key, second, args.slice(2), nowMs);
      case 'DEL':
        return args.filter((each) => this.#delete(each)).length;
      case 'INCRBY':
        return this.#increase(key, second);
      case 'APPEND':
        this.#put(key, (this.#value(key) ?? '') + second, this.#find(key)?.expiryMs);
        return this.#entry(key).value.length;
      case 'PEXPIRE':
        assert.equal(args.length, 2, 'conditions of PEXPIRE are not modelled');
        return this.#expireIn(key, second, nowMs);
      case 'DELIFEQ':
        return Number(this.#value(key) === second && this.#delete(key));
      case 'DELEX':
        return Number(this.#meets(key, second, args[2]) && this.#delete(key));
      case 'MSETEX':
        return this.#setTwo(args, nowMs);
      case 'FLUSHALL':
        for (const database of this.#databases.keys()) this.#within(database, () => this.#flush());
        return OK;
      case 'PUBLISH':
      case 'kv.nop':
        return 0;
      case 'RPUSH':
        return this.#push(key, args.slice(1));
      case 'LPOP':
        return this.#pop(key);
      case 'LRANGE':
        assert.deepEqual(args.slice(1), ['0', '-1'], 'other ranges are not modelled');
        return [...(this.#find(key)?.elements ?? [])];
      case 'kv.watch':
        return [this.#revision, ...args.map((each) => this.#revisionOf(each))];
      case 'EVAL':
      case 'EVALSHA':
        return this.#runScript(args, nowMs);
      case 'kv.script.flush':
        return this.scripts.flush();
      case 'kv.scriptmemory':
        return this.scripts.setBudget(Number(key));
      case 'kv.safequota':
        this.#safeQuotaBytes = second === '1' ? Number(key) : Infinity;
        return OK;
      case 'kv.growth':
        this.#quotaBytes = Number(key);
        this.#diskFull = second === '1';
        return OK;
      default:
        return this.#executeNewer({ name, args }, nowMs);
    }
  }

  #runScript(args: readonly string[], nowMs: number): Reply {
    const call = (name: string, ...own: string[]): Reply => {
      this.searches['search in a script'] += Number(name === 'FT.SEARCH');
      return this.#execute({ name, args: own }, nowMs);
    };
    if (args[0] !== CALLING_SCRIPT) return this.scripts.run(args, nowMs, () => this.#growthRefusal, call);
    // This script is never part of a transaction.
    this.#fullAtStart = this.#fullDatabases();
    const reply = this.scripts.runCalls(args, this.#growthRefusal, call);
    this.#fullAtStart = undefined;
    return reply;
  }

  #executeOnIndexes(name: string, args: readonly string[]): Reply {
    return executeOnIndexes(name, args, {
      indexes: this.#database.indexes,
      entries: this.#database.entries,
      nowMs: this.nowMs,
      growthRefusal: this.#growthRefusal,
      counts: this.searches,
      isLive: (key) => this.#find(key) !== undefined,
      delete: (key) => this.#delete(key),
      takeRevision: () => this.#takeRevision(),
    });
  }

  #executeNewer({ name, args }: NaiveCommand, nowMs: number): Reply {
    const [key = '', second = '', third = ''] = args;
    if (name === 'kv.evict') return OK;
    if (name === 'kv.subscribers') return this.scripts.subscribers.update(args);
    if (name === 'kv.config.set' || name === 'kv.settings') return this.eviction.configure(args);
    if (name === 'LMOVE') return this.#moveElement(key, second);
    if (name === 'RENAME') return this.#rename(key, second);
    if (name === 'PERSIST') return this.#persist(key);
    if ([...INDEX_COMMANDS.values()].includes(name)) return this.#executeOnIndexes(name, args);
    if (DATABASE_COMMANDS.includes(name)) return this.#executeOnDatabases(name, args);
    const entry = this.#find(key);
    if (name === 'DIGEST') return entry === undefined ? null : digestOf(entry.value);
    if (name === 'MEMORY USAGE')
      return entry === undefined ? null : KEY_BYTES + key.length + valueBytes(entry);
    if (name === 'RESTORE') return this.#restore(key, third);
    if (name === 'BITOP') return this.#combine(key, second, args.slice(2));
    const streamKey = keyOfGroupCommand(name, args);
    if (streamKey === undefined) return this.#executeOnType(name, key, args.slice(1), nowMs);
    const [reply, collection] = executeOnGroup(name, args, this.#find(streamKey)?.collection, nowMs);
    if (collection !== undefined) this.#putCollection(streamKey, { collection });
    return reply;
  }

  /** `COPY` is modelled only as `COPY key key DB n REPLACE`. */
  #executeOnDatabases(name: string, args: readonly string[]): Reply {
    const [key = '', second = ''] = args;
    if (name === 'FLUSHDB') return this.#flush();
    if (name === 'kv.select') {
      this.#selected = Number(key);
      return OK;
    }
    if (name === 'SWAPDB') return this.#swap(Number(key), Number(second));
    const target = Number(args[name === 'MOVE' ? 1 : 3]);
    if (target === this.#selected) return new ErrorReply('ERR source and destination objects are the same');
    const entry = this.#find(key);
    if (entry === undefined || (name === 'MOVE' && this.#within(target, () => this.#find(key)) !== undefined))
      return 0;
    this.#within(target, () => this.#putEntry(key, entry));
    if (name === 'MOVE') this.#delete(key);
    return 1;
  }

  #swap(first: number, second: number): Reply {
    const [one, other] = [first, second].map((index) => this.#databases[index]) as [
      NaiveDatabase,
      NaiveDatabase,
    ];
    if (one === other || (one.isEmpty && other.isEmpty)) return OK;
    this.#takeRevision();
    this.#databases = this.#databases.with(first, other).with(second, one);
    one.replacedAt = other.replacedAt = this.#revision;
    const pair = [first, second].toSorted((a, b) => a - b);
    for (const [at, database] of pair.entries())
      this.changes.push({
        revision: this.#revision,
        kind: 'swap',
        database,
        other: pair[1 - at] as number,
        ...NO_KEY,
      });
    return OK;
  }

  #executeOnType(name: string, key: string, args: readonly string[], nowMs: number): Reply {
    const present = this.#find(key);
    if ([...BIT_COMMANDS.values()].includes(name)) {
      const before = present?.value ?? '';
      const [reply, value] = executeOnBits(name, args, before);
      if (value !== before || name === 'SETRANGE') this.#put(key, value, present?.expiryMs);
      return reply;
    }
    if (name.startsWith('JSON.')) {
      const [reply, json] = executeOnJson(name, args, present?.json);
      if (json !== undefined) this.#putCollection(key, { json });
      return reply;
    }
    if (name.startsWith('BF.')) {
      const [reply, filter] = executeOnFilter(name, args, present?.filter);
      if (filter !== undefined) this.#putCollection(key, { filter });
      return reply;
    }
    if (['HSET', ...HASH_COMMANDS.values()].includes(name)) {
      const [reply, hash] = executeOnHash(name, args, nowMs, present?.hash);
      if (hash?.fields.length === 0) this.#delete(key);
      else if (hash !== undefined) this.#putCollection(key, { hash });
      return reply;
    }
    const [reply, collection] = executeOnCollection(name, args, nowMs, present?.collection);
    if (collection?.elements.length === 0) this.#delete(key);
    else if (collection !== undefined) this.#putCollection(key, { collection });
    return reply;
  }

  // Reading.

  /** An expired key is absent, whether or not it has been deleted yet. */
  #find(key: string): Entry | undefined {
    const entry = this.#database.entries.get(key);
    return entry !== undefined && endMs(entry) <= this.nowMs ? undefined : entry;
  }

  #value(key: string): string | null {
    return this.#find(key)?.value ?? null;
  }

  /** `condition` is `IFEQ`, `IFNE`, `IFDEQ` or `IFDNE`. */
  #meets(key: string, condition: string, operand: string | undefined): boolean {
    const value = this.#value(key);
    const compared = value !== null && condition.startsWith('IFD') ? digestOf(value) : value;
    return (compared === operand) === condition.endsWith('EQ');
  }

  #entry(key: string): Entry {
    const entry = this.#database.entries.get(key);
    assert.ok(entry, `no key ${key}`);
    return entry;
  }

  /** 0 for a key that is absent. */
  #revisionOf(key: string): number {
    const { changedAt, replacedAt } = this.#database;
    return this.#find(key) === undefined ? 0 : Math.max(changedAt.get(key) ?? 0, replacedAt);
  }

  #timeLeft(key: string, nowMs: number): Reply {
    if (this.#find(key) === undefined) return -2;
    const { expiryMs } = this.#entry(key);
    return expiryMs === undefined ? -1 : Math.max(0, expiryMs - nowMs);
  }

  // Writing.

  #takeRevision(): void {
    if (!this.#changed) this.#revision += 1;
    this.#changed = true;
  }

  #mark(key: string): void {
    this.#takeRevision();
    this.#database.changedAt.set(key, this.#revision);
  }

  #put(key: string, value: string, expiryMs: number | undefined): void {
    this.#putEntry(key, { value, expiryMs });
  }

  /** Watchers do not receive the value of a collection. */
  #putEntry(key: string, entry: Entry): void {
    const present = this.#find(key);
    if (present === undefined) this.#drop(key, 'expire');
    this.#mark(key);
    if (present === undefined) this.#database.cameAt.set(key, this.#revision);
    this.#database.entries.set(key, entry);
    const { value, expiryMs } = entry;
    const previous = present === undefined || isCollection(present) ? undefined : present.value;
    this.changes.push({
      revision: this.#revision,
      kind: 'put',
      database: this.#selected,
      key,
      value,
      previous,
      expiryMs,
    });
  }

  #push(key: string, added: readonly string[]): Reply {
    const present = this.#find(key);
    const elements = [...(present?.elements ?? []), ...added];
    let isLarge = present?.isLarge ?? false;
    for (let length = elements.length - added.length + 1; length <= elements.length; length += 1) {
      const before = packedBytes(elements.slice(0, length - 1));
      isLarge ||= before + (elements[length - 1]?.length ?? 0) > SMALL_LIST_BYTES_MAX;
    }
    this.#putCollection(key, { elements, isLarge });
    return elements.length;
  }

  #pop(key: string): Reply {
    const { elements = [], isLarge } = this.#find(key) ?? {};
    const [first, ...rest] = elements;
    if (first === undefined) return null;
    if (rest.length === 0) this.#delete(key);
    else this.#putCollection(key, { elements: rest, isLarge: isLarge === true });
    return first;
  }

  /** `LMOVE source destination LEFT RIGHT`, with different keys. */
  #moveElement(source: string, destination: string): Reply {
    const element = this.#pop(source);
    if (typeof element === 'string') this.#push(destination, [element]);
    return element;
  }

  #putCollection(key: string, content: Omit<Entry, 'value' | 'expiryMs'>): void {
    this.#putEntry(key, { value: '', expiryMs: this.#find(key)?.expiryMs, ...content });
  }

  #rename(source: string, destination: string): Reply {
    const entry = this.#find(source);
    if (entry === undefined) return new ErrorReply('ERR no such key');
    if (source === destination) return OK;
    this.#putEntry(destination, entry);
    this.#delete(source);
    return OK;
  }

  #persist(key: string): Reply {
    const entry = this.#find(key);
    if (entry?.expiryMs === undefined) return 0;
    this.#putEntry(key, { ...entry, expiryMs: undefined });
    return 1;
  }

  #delete(key: string): boolean {
    return this.#find(key) !== undefined && this.#drop(key, 'delete');
  }

  /** Removes a key, whether it is live or expired. */
  #drop(key: string, kind: 'delete' | 'expire' | 'evict'): boolean {
    const entry = this.#database.entries.get(key);
    const previous = entry === undefined || isCollection(entry) ? undefined : entry.value;
    if (!this.#database.entries.delete(key)) return false;
    this.#mark(key);
    this.changes.push({
      revision: this.#revision,
      kind,
      database: this.#selected,
      key,
      value: '',
      previous,
      expiryMs: undefined,
    });
    return true;
  }

  #flush(): Reply {
    if (this.#database.isEmpty) return OK;
    this.#takeRevision();
    this.#database.indexes.clear();
    for (const key of this.#database.entries.keys()) this.#mark(key);
    this.#database.entries.clear();
    this.#database.replacedAt = this.#revision;
    this.changes.push({ revision: this.#revision, kind: 'clear', database: this.#selected, ...NO_KEY });
    return OK;
  }

  #set(key: string, value: string, words: readonly string[], nowMs: number): Reply {
    if (words[0]?.startsWith('IF') === true) {
      assert.deepEqual(words.slice(2), ['GET'], 'other options with a condition are not modelled');
      const previous = this.#value(key);
      if (this.#meets(key, words[0], words[1])) this.#put(key, value, undefined);
      return previous;
    }
    const options = setOptions(words);
    if (options === undefined) return new ErrorReply(SYNTAX);
    let expiryMs = options.keepsExpiry ? this.#find(key)?.expiryMs : undefined;
    if (options.lifetime !== undefined) {
      const amount = integer(options.lifetime);
      if (amount === undefined) return new ErrorReply(NOT_AN_INTEGER);
      const lifetimeMs = amount * options.unitMs;
      if (amount <= 0n || lifetimeMs + BigInt(nowMs) > INT64_MAX) return invalidExpireTime('set');
      expiryMs = Number(lifetimeMs + BigInt(nowMs));
    }
    const before = this.#value(key);
    const refused = (options.onlyAbsent && before !== null) || (options.onlyPresent && before === null);
    if (!refused) this.#put(key, value, expiryMs);
    if (options.returnsOld) return before;
    return refused ? null : OK;
  }

  #setTwo(args: readonly string[], nowMs: number): Reply {
    assert.deepEqual([args[0], args[5]], ['2', 'PX'], 'other forms of MSETEX are not modelled');
    for (const at of [1, 3]) this.#set(args[at] as string, args[at + 1] as string, args.slice(5), nowMs);
    return 1;
  }

  #combine(operator: string, destination: string, sources: readonly string[]): Reply {
    const value = combineBits(
      operator,
      sources.map((key) => this.#value(key) ?? ''),
    );
    if (value === '') this.#delete(destination);
    else this.#put(destination, value, undefined);
    return value.length;
  }

  /** `RESTORE key 0 payload REPLACE` */
  #restore(key: string, payload: string): Reply {
    const members = SET_PAYLOADS.get(payload);
    if (members !== undefined) this.#putCollection(key, { collection: newSet(members) });
    else this.#put(key, STRING_PAYLOADS.get(payload) ?? assert.fail('an unknown payload'), undefined);
    return OK;
  }

  #increase(key: string, by: string): Reply {
    const amount = integer(by);
    const present = integer(this.#value(key) ?? '0');
    if (amount === undefined || present === undefined) return new ErrorReply(NOT_AN_INTEGER);
    const sum = present + amount;
    if (sum > INT64_MAX || sum < INT64_MIN) return new ErrorReply(OVERFLOW);
    this.#put(key, String(sum), this.#find(key)?.expiryMs);
    return Number.isSafeInteger(Number(sum)) ? Number(sum) : sum;
  }

  #expireIn(key: string, lifetime: string, nowMs: number): Reply {
    const amount = integer(lifetime);
    if (amount === undefined) return new ErrorReply(NOT_AN_INTEGER);
    const expiryMs = amount + BigInt(nowMs);
    if (expiryMs > INT64_MAX) return invalidExpireTime('pexpire');
    if (this.#find(key) === undefined) return 0;
    if (amount <= 0n) this.#delete(key);
    else this.#putEntry(key, { ...this.#entry(key), expiryMs: Number(expiryMs) });
    return 1;
  }
}

/** When the key or the first of its fields expires. */
function dueMs({ expiryMs = Infinity, hash }: Entry): number {
  return Math.min(expiryMs, hash?.fields[0]?.expiryMs ?? Infinity);
}

/** When the key or the last of its fields expires. */
function endMs({ expiryMs = Infinity, hash }: Entry): number {
  return Math.min(expiryMs, hash?.fields.at(-1)?.expiryMs ?? Infinity);
}

function isCollection({ elements, hash, collection, json, filter }: Entry): boolean {
  return (elements ?? hash ?? collection ?? json ?? filter) !== undefined;
}

/** The size of the value for the quota. */
function valueBytes(entry: Entry): number {
  const { value, elements, isLarge = false, hash } = entry;
  if (hash !== undefined) return hashBytes(hash);
  if (entry.filter !== undefined) return filterBytes(entry.filter);
  if (elements === undefined) return entry.collection?.bytes ?? value.length;
  if (!isLarge) return 1 + packedBytes(elements);
  return (
    LARGE_LIST_BYTES +
    inFullPages(packedBytes(elements) + LARGE_ELEMENT_BYTES * elements.length, elements.length)
  );
}

/**
 * The size of the concatenated texts, each with a length prefix of one byte up to 127 and two bytes up to
 * 16,383.
 */
function packedBytes(texts: readonly string[]): number {
  return texts.reduce((sum, { length }) => sum + length + (length < 128 ? 1 : 2), 0);
}

function several<T>(count: number, make: () => T): T[] {
  return Array.from({ length: count }, make);
}

function named(code: number, args: readonly string[]): NaiveCommand {
  return { name: NAMES.get(code) ?? assert.fail(`the naive store does not know code ${code}`), args };
}

interface SetOptions {
  onlyAbsent: boolean;
  onlyPresent: boolean;
  keepsExpiry: boolean;
  returnsOld: boolean;
  lifetime: string | undefined;
  unitMs: bigint;
}

/** Undefined for options that Redis does not know or does not allow together. */
function setOptions(words: readonly string[]): SetOptions | undefined {
  const upper = words.map((word) => word.toUpperCase());
  const lifetimeAt = upper.findIndex((word) => word === 'PX' || word === 'EX');
  const flags = lifetimeAt === -1 ? upper : upper.toSpliced(lifetimeAt, 2);
  const options: SetOptions = {
    onlyAbsent: flags.includes('NX'),
    onlyPresent: flags.includes('XX'),
    keepsExpiry: flags.includes('KEEPTTL'),
    returnsOld: flags.includes('GET'),
    lifetime: lifetimeAt === -1 ? undefined : words[lifetimeAt + 1],
    unitMs: upper[lifetimeAt] === 'EX' ? 1000n : 1n,
  };
  if (flags.some((word) => !['NX', 'XX', 'KEEPTTL', 'GET'].includes(word))) return undefined;
  if (options.onlyAbsent && options.onlyPresent) return undefined;
  if (lifetimeAt !== -1 && (options.lifetime === undefined || options.keepsExpiry)) return undefined;
  return options;
}

/** Parses a signed 64-bit integer with Redis's strict syntax. Undefined if it is invalid. */
function integer(text: string): bigint | undefined {
  if (!/^(?:0|-?[1-9][0-9]{0,18})$/.test(text)) return undefined;
  const value = BigInt(text);
  return value > INT64_MAX || value < INT64_MIN ? undefined : value;
}

function invalidExpireTime(name: string): ErrorReply {
  return new ErrorReply(`ERR invalid expire time in '${name}' command`);
}

function compareBytes(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
