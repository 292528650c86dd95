/**
 * The state machine: keys with their values, changed only by commands, in the order of the log. It is a pure function of
 * what it is handed: the same commands with the same stamps give the same state, replies and digest everywhere.
 *
 *     key ──► KeyIndex ──────┐
 *     IdOrder by key ────────┼──► id ──► RecordHeap: the bytes of one record per key, changed in place
 *     IdOrder by creation ───┤            (open views get a copy first)
 *     ExpiryHeap ────────────┘
 *
 * Each command that changes something takes the next revision, a transaction as a whole too, and each
 * expired key. No read looks at a clock to judge whether a key is there: a key whose deadline the log's time has reached is
 * absent, and is deleted a little later, when many end at once (`expireDue`), or by the command that makes it anew.
 */
import assert from 'node:assert/strict';
import { decodeAsUser } from './wrappers/as-user-command.ts';
import { refuseLogged } from './acl/logged-requests.ts';
import { usersOf } from './acl/users.ts';
import type { ChangeListener, ChangeSink } from './database/change-listener.ts';
import { keysNamed, refuseArguments } from './declaration/command.ts';
import type { Command, Context, Walk } from './declaration/command.ts';
import { elementMemory, elementPlaces, placesValue } from './collections/collection-value.ts';
import { openHash } from './collections/hash.ts';
import { hashDeadlines, VALUE_HEAD_BYTES, type HashDeadlines } from './collections/named/hash-deadlines.ts';
import { Pages } from './collections/pages/pages.ts';
import { Sequence, type SequenceRoot } from './collections/pages/sequence.ts';
import { commandByName, growsData, knownCommand } from './execution/registry.ts';
import { Definitions } from './state/definitions.ts';
import { DeletionHistory } from './database/deletion-history.ts';
import { Digest } from './state/digest.ts';
import type { DigestHistory } from './state/digest-history.ts';
import { Effects } from './database/effects.ts';
import type { AtomicUnitLimits, CollectionStorage, KeysReader, Keyspace } from './keyspace/keyspace.ts';
import { NO_BOUNDS } from './state/space-limits.ts';
import type { GrowthBounds } from './state/space-limits.ts';
import { INTERNAL, runsScript } from './wrappers/internal-codes.ts';
import { keyHash } from './heap/key-hash.ts';
import { isPast } from './heap/key-record.ts';
import type { KeyRecord, LocatedRecord, RecordImage } from './heap/key-record.ts';
import {
  COPIED_BYTES,
  COST_AT_ONCE_MAX,
  FORGOTTEN_PER_TURN,
  OLDER_RECORD_BYTES,
  RECORD_BYTES,
  READ_COST_MAX,
  STEP_COST,
  VIEWS_OPEN_MAX,
  WRITE_COST_MAX,
} from './limits.ts';
import { LongWork, refuseCost, runAtOnce } from './work/long-work.ts';
import { MemoryReturn } from './database/memory-return.ts';
import { PausedRead, PausedWrite } from './execution/paused-command.ts';
import { Records } from './database/records.ts';
import { REFUSED_TYPE, RefusedCommand } from './refused-command.ts';
import { DISK_FULL, OLDER_DISK_FULL, OUT_OF_MEMORY } from './error-replies.ts';
import { ErrorReply, type Reply } from '../redis/reply.ts';
import { agreedScriptMemory, LARGE_HOST, type ScriptHost } from './scripts/memory-budget.ts';
import { SESSION_LIMITS, type SessionLimits } from './state/session-limits.ts';
import { Sessions } from './state/sessions.ts';
import { settingOf } from './state/settings.ts';
import { StoreView } from './database/store-view.ts';
import type { StoreHeader } from './database/store-view.ts';
import { SINCE, VERSION } from '../paxos/cluster-version.ts';
import { type RecordChange, UndoJournal } from './database/undo-journal.ts';
import type { ValueType } from './heap/value-type.ts';
import { type WaitImage, Waits } from './state/waits.ts';
import type { WaitPlan } from './keyspace/wait-plan.ts';

/** To delete a field of a large hash with its deadline takes as long as to delete so many keys. */
const KEYS_PER_FIELD = 3;
/** Fewer keys stay in the processor's cache. */
const PREFETCH_KEYS_MIN = 20_000;
/** `bytes` is to be within a tenth of the memory. Above this ratio records give up their room to grow, which takes a while. */
const MEMORY_TO_SIZE_MAX = 1.07;

export class Store implements Keyspace {
  readonly collections: CollectionStorage = {
    read: (record) => this.collectionValueOf(record),
    sequence: (root) => this.sequence(root),
    update: (record, value, grownBytes) => this.changeCollection(record, value, grownBytes),
    replace: (key, type, value, expiresAtMs) => this.replaceCollection(key, type, value, expiresAtMs),
    removeEmptied: (record, grownBytes) => this.removeEmptied(record, grownBytes),
  };
  readonly atomicUnit: AtomicUnitLimits = this;
  /** For statistics; no part of the state. */
  expiredKeys = 0;
  readonly effects = new Effects();
  readonly sessions: Sessions;
  readonly waits = new Waits();
  readonly #hashSeed: number;
  #records: Records;
  #pages: Pages;
  #deletions = new DeletionHistory();
  #digest = new Digest();
  readonly #digestBeforeBatch = new Digest();
  readonly definitions = new Definitions(this.#digest);
  #views: StoreView[] = [];
  /** What they have kept is given back in parts. */
  readonly #closedViews: StoreView[] = [];
  readonly #memoryReturn = new MemoryReturn();
  #revision = 0;
  /** The revision that the present command takes if it changes something. */
  #revisionOfChange = 0;
  #createSequence = 0;
  #growth: GrowthBounds = NO_BOUNDS;
  /** The cluster version at the current slot. Below the newest version, commands apply exactly as in the release that had it. */
  agreedVersion = VERSION;
  /** The log's time: the stamp of the newest batch that is applied, or is being applied. */
  timeMs = 0;
  #work = 0;
  /** What was done before `countWork`, or by this replica alone. */
  #workBefore = 0;
  #listener: ChangeListener | undefined;
  /** Gets each change when it is made: the listener, or the journal that defers changes for it. */
  #changes: ChangeSink | undefined;
  #journal: UndoJournal | undefined;
  /** Set during `transact`. */
  #transaction: { readonly mayGrow: boolean; hasFailedScript: boolean; bytes: number } | undefined;
  #isInScript = false;
  /** That of the outermost command: a read is executed by one replica alone. */
  #access: Command['access'] = 'read';
  #runawayScripts = 0;
  /** Gets what scripts pass to `redis.log`. */
  onScriptLog: ((text: string) => void) | undefined;
  scriptHost: ScriptHost = LARGE_HOST;
  /** While a snapshot is restored: elements of collections that are still to come. */
  #elementsMissing = 0;

  /**
   * The limits are part of how commands apply: every replica of a cluster has the same. The seed is random and
   * differs on each replica: see `KeyIndex`.
   */
  constructor(sessionLimits: SessionLimits = SESSION_LIMITS, hashSeed = 0) {
    this.#hashSeed = hashSeed;
    this.#records = new Records(hashSeed);
    this.#pages = this.#pagesOf(this.#records);
    // The digest shows at once when replicas evict different sessions; a reply would show it only when the
    // client returns.
    this.sessions = new Sessions(sessionLimits, (id) => this.#digest.mixString(id));
  }

  /** A new store under the same limits, for a snapshot to be restored into. */
  emptyOne(): Store {
    return new Store(this.sessions.limits, this.#hashSeed);
  }

  /** The number of changes so far. */
  get revision(): number {
    return this.#revision;
  }

  /** Number of keys, those included that have ended and are not deleted yet. */
  get size(): number {
    return this.#records.size;
  }

  /** How many of them have a deadline. */
  get expiring(): number {
    return this.#records.expiring;
  }

  get keysByType(): Record<ValueType, number> {
    return this.#records.sizeByType;
  }

  get meanDeadlineMs(): number {
    return this.#records.meanDeadlineMs;
  }

  /** A key whose deadline is not above it is absent. 0 while a key is there until it is deleted, as in an older release. */
  get expiryCutoffMs(): number {
    return this.agreedVersion < SINCE.absentWhenExpired ? 0 : this.timeMs;
  }

  /** About how much memory the data takes; the same on every replica. */
  get bytes(): number {
    const recordBytes = this.agreedVersion < SINCE.smallRecords ? OLDER_RECORD_BYTES : RECORD_BYTES;
    return this.#records.contentBytes + this.#records.size * recordBytes + this.definitions.bytes;
  }

  /** What the cluster has agreed on about growth. */
  get growth(): GrowthBounds {
    return this.#growth;
  }

  /** The memory that one script may use: the same on every replica, and 256 MiB in version 3. */
  get scriptMemoryBytes(): number {
    return agreedScriptMemory(this);
  }

  /** Whether the current command is a read, which only this replica executes. */
  get isReading(): boolean {
    return this.#access === 'read';
  }

  /** Why nothing that makes the data larger is executed now; undefined while it is. */
  get growthRefusal(): ErrorReply | undefined {
    if (this.#transaction?.mayGrow === true) return undefined;
    const { diskFull, quotaBytes } = this.#growth;
    if (diskFull) return this.agreedVersion < SINCE.errorsAboutThisRequest ? OLDER_DISK_FULL : DISK_FULL;
    return quotaBytes !== 0 && this.bytes > quotaBytes ? OUT_OF_MEMORY : undefined;
  }

  /**
   * All the work done so far, in units of what changing one key costs (2 to 4 µs). Long tasks compare it before
   * and after, to know when others should run.
   */
  get work(): number {
    return this.#workBefore + this.#work;
  }

  /** Begins to count anew: sums of fractions depend on what they are added to, and replicas must agree on this one. */
  countWork(): void {
    this.#workBefore += this.#work;
    this.#work = 0;
  }

  /** Work since `countWork`: the same on every replica for the same commands of the log. */
  get workCounted(): number {
    return this.#work;
  }

  /** Sixteen hexadecimal digits that stand for everything applied so far. */
  get digest(): string {
    return this.#digest.text;
  }

  /** The same before the newest batch. */
  get digestBeforeBatch(): string {
    return this.#digestBeforeBatch.text;
  }

  /** Notes the digest as that of `slot`, which has been applied. */
  noteDigest(slot: number, history: DigestHistory): void {
    history.note(slot, this.#digest);
  }

  /** The next deadline; undefined when no key has one. */
  earliestDeadlineMs(): number | undefined {
    return this.#records.firstDueMs;
  }

  /** The listener for all changes from now on. */
  tell(listener: ChangeListener): void {
    this.#changes = this.#listener = listener;
  }

  /** Executes a command, of the log or a read. Wrong arguments are answered with an error; an unknown code is our bug. */
  execute(code: number, args: readonly string[], context: Context): Reply {
    const begun = this.begin(code, args, context);
    if (begun instanceof PausedRead) return begun.atOnce();
    if (!(begun instanceof PausedWrite)) return begun;
    let reply = begun.step();
    while (reply === undefined) reply = begun.step();
    return reply;
  }

  /** The same, but a command that takes long is returned before its first step. */
  begin(code: number, args: readonly string[], context: Context): Reply | PausedRead | PausedWrite {
    const command = knownCommand(code);
    this.#work += 1;
    if (this.effects.recordsKeys) this.effects.dropReads();
    const refusal = refuseArguments(command, args.length, this.agreedVersion);
    if (refusal !== undefined) return refusal;
    this.#access = command.access;
    if (command.access === 'read') return this.#perform(command, args, context, true);
    this.#revisionOfChange = this.#revision + 1;
    // In a session the command inside is judged, once it is known that it was not done before.
    const refused = code === INTERNAL.once ? undefined : this.refuseGrowth(code, args);
    const reply =
      this.refuseAccess(code, args) ??
      refused ??
      (code === INTERNAL.asUser
        ? this.#performAsUser(command, args, context)
        : this.#perform(command, args, context, true));
    return reply instanceof PausedWrite ? reply : this.#endWrite(reply as Reply);
  }

  /** The same for a command that is known to be a read. */
  beginRead(code: number, args: readonly string[], context: Context): Reply | PausedRead {
    return this.begin(code, args, context) as Reply | PausedRead;
  }

  #endWrite(reply: Reply): Reply {
    this.effects.keep();
    this.waits.offer(this);
    this.#digest.mixReply(reply);
    this.#digest.mix(this.#revision);
    return reply;
  }

  get gainsByPrefetch(): boolean {
    return this.size >= PREFETCH_KEYS_MIN;
  }

  /** Commands about these keys are next: see `KeyIndex.prefetch`. */
  prefetch(keys: readonly string[]): void {
    this.#records.prefetch(keys);
  }

  /** Gives back some of what was kept for views and readers that are closed; false when there is none. */
  forgetSome(): boolean {
    const view = this.#closedViews[0];
    if (view !== undefined && !view.forgetSome(FORGOTTEN_PER_TURN)) this.#closedViews.shift();
    this.#records.byKey.forgetSome(FORGOTTEN_PER_TURN);
    const mayRemove = this.#views.length === 0;
    if (mayRemove) this.#records.removeAbandoned(FORGOTTEN_PER_TURN);
    const hasCopies = this.#records.pageHistory.forgetSome(FORGOTTEN_PER_TURN);
    const hasToForget =
      hasCopies ||
      (mayRemove && this.#records.hasAbandoned) ||
      this.#closedViews.length > 0 ||
      this.#records.byKey.hasToForget;
    const holdsOnlyData = mayRemove && !hasToForget;
    const { heap } = this.#records;
    heap.budgetBytes = holdsOnlyData
      ? this.bytes * MEMORY_TO_SIZE_MAX - this.#records.indexBytes
      : Number.POSITIVE_INFINITY;
    const isUntidy = this.#records.tidy();
    this.#memoryReturn.note(heap.capacityBytes, holdsOnlyData && !isUntidy);
    return hasToForget || isUntidy;
  }

  /** Executes a command as part of the present one: its changes share the revision. */
  executeWithin(code: number, args: readonly string[], context: Context, costMax = COST_AT_ONCE_MAX): Reply {
    const command = knownCommand(code);
    this.#work += 1;
    return (
      refuseArguments(command, args.length, this.agreedVersion) ??
      (this.#perform(command, args, context, false, costMax) as Reply)
    );
  }

  /**
   * Runs the commands of a transaction. If they end with an error instead of a list of replies, all their changes are rolled back. The quota and
   * the disk are checked now: a transaction that may grow the data at its start may do so until its end.
   */
  transact(commands: () => Reply[] | ErrorReply): Reply[] | ErrorReply {
    const transaction = { mayGrow: this.growthRefusal === undefined, hasFailedScript: false, bytes: 0 };
    this.#transaction = transaction;
    this.definitions.beginTransaction();
    const result = this.#withJournal(commands, isFailure);
    this.#transaction = undefined;
    assert(
      isFailure(result) || !transaction.hasFailedScript,
      'WholeOrNothing: a script that reaches a limit rolls back its transaction',
    );
    if (isFailure(result)) this.definitions.rollBack();
    else this.definitions.commit();
    return result;
  }

  get isInTransaction(): boolean {
    return this.#transaction !== undefined;
  }

  /** How much of the memory budget the earlier commands of the present transaction hold. */
  get transactionBytes(): number {
    return this.#transaction?.bytes ?? 0;
  }

  get heldBytes(): number {
    return this.transactionBytes;
  }

  get memoryBudgetBytes(): number {
    return this.scriptMemoryBytes;
  }

  holdInTransaction(bytes: number): void {
    if (this.#transaction !== undefined) this.#transaction.bytes = bytes;
  }

  /** Whether a `limitError` undoes what the present command has changed so far. */
  get rollsBackAtLimit(): boolean {
    return this.#journal !== undefined && this.agreedVersion >= SINCE.wholeUnits;
  }

  /** The size of the data together with the old values that a rollback needs. */
  get bytesWithCopies(): number {
    return this.bytes + (this.#journal?.keptBytes ?? 0);
  }

  /**
   * Runs a script. If it returns undefined, its changes are rolled back: at once, or together with its transaction, which must fail then.
   * Meanwhile `workCounted` is the work of the script alone.
   */
  attempt<Result>(script: () => Result | undefined): Result | undefined {
    const work = this.#work;
    this.#work = 0;
    this.#isInScript = true;
    try {
      if (this.#transaction === undefined) return this.#withJournal(script, isUndefined);
      const result = script();
      if (result === undefined) this.#transaction.hasFailedScript = true;
      return result;
    } finally {
      this.#isInScript = false;
      this.#work += work;
    }
  }

  #withJournal<Result>(part: () => Result, mustUndo: (result: Result) => boolean): Result {
    assert(this.#journal === undefined, 'undo-is-whole: one journal holds all changes of a command');
    const records = this.#records;
    const { contentBytes } = records;
    const { expiredKeys } = this;
    const revision = this.#revision;
    const createSequence = this.#createSequence;
    const effects = this.effects.mark();
    const journal = new UndoJournal(records, revision, this.#listener);
    this.#journal = this.#pages.journal = journal;
    this.#changes = journal.changes;
    let result: Result;
    try {
      result = part();
    } finally {
      // A replica continues after an exception in a read-only script.
      this.#changes = this.#listener;
      this.#journal = this.#pages.journal = undefined;
    }
    if (mustUndo(result)) {
      journal.undo();
      this.effects.dropFrom(effects);
      records.addElementBytes(contentBytes - records.contentBytes);
      this.#records = records;
      this.#pages = this.#pagesOf(records);
      this.#revision = revision;
      this.#createSequence = createSequence;
      this.expiredKeys = expiredKeys;
    } else journal.commit();
    return result;
  }

  /** What scripts are charged for the copies that a rollback needs. */
  get undoBytes(): number {
    return this.#journal?.bytes ?? 0;
  }

  /** How many scripts of the present batch have run out of their budget. Reads are no part of it. */
  get runawayScripts(): number {
    return this.#access === 'write' ? this.#runawayScripts : 0;
  }

  countRunawayScript(): void {
    if (this.#access === 'write') this.#runawayScripts += 1;
  }

  /** The command as the agreed version knows it. Scripts and ACL rules cannot import the table of commands, which contains them. */
  commandByName(name: string): Command | undefined {
    return commandByName(name, this.agreedVersion);
  }

  /** Whether the name belongs to a command of a later version than the agreed one. */
  isLaterCommand(name: string): boolean {
    return this.commandByName(name) !== commandByName(name);
  }

  /** For what can't be undone: done now, or when the present transaction or script commits. */
  afterCommit(action: () => void): void {
    if (this.#journal === undefined) action();
    else this.#journal.afterCommit(action);
  }

  #perform(
    command: Command,
    args: readonly string[],
    context: Context,
    mayPause: boolean,
    costMax = COST_AT_ONCE_MAX,
  ): Reply | PausedRead | PausedWrite {
    try {
      let reply = command.execute(this, args, context);
      if (reply instanceof LongWork) {
        if (mayPause && reply.cost > STEP_COST) return this.#pause(command, args, reply);
        reply = refuseCost(this, reply.cost, costMax) ?? runAtOnce(reply.steps);
      }
      if (this.effects.recordsKeys) this.effects.add({ kind: 'command', command, args, reply });
      return reply;
    } catch (error) {
      if (error instanceof RefusedCommand) return error.reply;
      throw error;
    }
  }

  /** Only scripts need their user any further. Other commands are executed as they are, so that long ones can pause. */
  #performAsUser(
    outer: Command,
    outerArgs: readonly string[],
    context: Context,
  ): Reply | PausedRead | PausedWrite {
    const { code, args } = decodeAsUser(outerArgs);
    if (runsScript(code) || code === INTERNAL.exec || code === INTERNAL.once)
      return this.#perform(outer, outerArgs, context, false);
    const command = knownCommand(code);
    return (
      refuseArguments(command, args.length, this.agreedVersion) ?? this.#perform(command, args, context, true)
    );
  }

  #pause(command: Command, args: readonly string[], work: LongWork): Reply | PausedRead | PausedWrite {
    const isRead = command.access === 'read';
    const refusal = refuseCost(this, work.cost, isRead ? READ_COST_MAX : WRITE_COST_MAX);
    if (refusal !== undefined) return refusal;
    const { pageHistory } = this.#records;
    const noted = (reply: Reply): Reply => {
      if (this.effects.recordsKeys) this.effects.add({ kind: 'command', command, args, reply });
      return reply;
    };
    if (!isRead)
      return new PausedWrite(work, pageHistory, this.#revision, (reply) => this.#endWrite(noted(reply)));
    // Its keys count as read now, though its elements follow later.
    noted([]);
    return new PausedRead(work, pageHistory, this.#revision);
  }

  /** Why the sender of this write may not do it; undefined when it may. */
  refuseAccess(code: number, args: readonly string[]): ErrorReply | undefined {
    return this.definitions.hasUsers ? refuseLogged(usersOf(this), knownCommand, code, args) : undefined;
  }

  /** Why this command is not executed now, since it may make the data larger; undefined when it may be. */
  refuseGrowth(code: number, args: readonly string[]): ErrorReply | undefined {
    const refusal = this.growthRefusal;
    return refusal !== undefined && growsData(knownCommand(code), args) ? refusal : undefined;
  }

  /** Begins a read that takes many steps: the command has a `walk`. */
  walk(code: number, args: readonly string[]): Walk {
    const { walk } = knownCommand(code);
    assert(walk !== undefined, 'command-is-known: only some commands are executed in steps');
    return walk(this, args);
  }

  /** See `keysNamed` of commands. */
  keysNamed(code: number, argumentCount: number): number {
    return keysNamed(knownCommand(code), argumentCount);
  }

  /** Folds an applied batch into the digest: its slot and a checksum of its bytes. */
  mixBatch(slot: number, checksum: number): void {
    this.#runawayScripts = 0;
    this.#digestBeforeBatch.restore(this.#digest.state);
    this.#digest.mixInteger(slot);
    this.#digest.mix(checksum);
  }

  /**
   * Deletes keys whose deadline is at the stamp or before it, in order of deadline and key, and fields of hashes; at most `keysMax`, where a field
   * counts as three keys. Each key takes a revision, and the fields of a hash together. Returns how many went.
   */
  expireDue(stampMs: number, keysMax: number): number {
    const steps = this.expireInSteps(stampMs, keysMax);
    let step = steps.next();
    while (step.done !== true) step = steps.next();
    return step.value;
  }

  /** The same, one key in each step. Reads may run in between, once the effects are released. */
  *expireInSteps(stampMs: number, keysMax: number): Generator<undefined, number> {
    let count = 0;
    let left = keysMax;
    while (left > 0) {
      const dueMs = this.#records.firstDueMs;
      if (dueMs === undefined || dueMs > stampMs) break;
      const record = this.#records.heap.read(this.#records.firstDue as number);
      this.#revisionOfChange = this.#revision + 1;
      this.#work += 1;
      if (this.isExpired(record, stampMs)) {
        this.#remove(record, true);
        count += 1;
        left -= 1;
      } else {
        const fields = this.#removeEndedFields(record.key, stampMs, Math.ceil(left / KEYS_PER_FIELD));
        count += fields;
        left -= fields * KEYS_PER_FIELD;
      }
      this.#digest.mix(keyHash(record.key));
      this.#digest.mix(this.#revision);
      yield;
    }
    this.waits.offer(this);
    return count;
  }

  #removeEndedFields(key: string, atMs: number, fieldsMax: number): number {
    const hash = openHash(this, key, atMs);
    const count = hash.removeEnded(fieldsMax);
    assert(count > 0, 'due-is-done: what is due can be deleted');
    this.#work += count;
    hash.save();
    return count;
  }

  /** The store as it is now, to be read over many turns. The caller must close it. */
  openView(): StoreView {
    assert(this.#views.length < VIEWS_OPEN_MAX, 'views-are-closed: each view is closed by its opener');
    const header: StoreHeader = {
      revision: this.#revision,
      createSequence: this.#createSequence,
      digest: this.#digest.state,
      deletedAllAt: this.#deletions.allAt,
      growth: this.#growth,
      keys: this.#records.size,
    };
    const { sessions } = this;
    const shared = {
      deletions: this.#deletions.image(),
      sessions: sessions.image(),
      waits: this.waits.image(),
      definitions: this.definitions.image(),
    };
    const view = new StoreView(header, shared, this.#records, (closed) => {
      this.#views.splice(this.#views.indexOf(closed), 1);
      this.#closedViews.push(closed);
    });
    this.#views.push(view);
    return view;
  }

  // For commands: reading.

  setting(name: string): string {
    return settingOf(this.definitions, name);
  }

  /** A string alone, for commands that read nothing else: null when the key is absent. */
  getString(key: string): string | null {
    const value = this.tryGetString(key);
    if (value === undefined) throw REFUSED_TYPE;
    return value;
  }

  /** The same; undefined for a value of another type. */
  tryGetString(key: string): string | null | undefined {
    const id = this.#records.idOf(key);
    if (id < 0) return null;
    const { heap } = this.#records;
    if (isPast(heap.expiresAtMsOf(id), this.expiryCutoffMs)) return null;
    if (heap.typeOf(id) === 'string') return heap.valueOf(id);
    return this.find(key) === undefined ? null : undefined;
  }

  /** As `find`, for a value of that type alone: a command about another one ends with Redis's error. */
  findOf(type: ValueType, key: string): KeyRecord | undefined {
    const record = this.find(key);
    if (record !== undefined && record.type !== type) throw REFUSED_TYPE;
    return record;
  }

  /** The `value` of a collection that has just been found, often without copying it. */
  collectionValueOf(record: KeyRecord): string {
    return this.#records.collectionValueOf(record.id);
  }

  /** Elements of a large collection; without a root a new sequence. */
  sequence(root?: SequenceRoot): Sequence {
    return new Sequence(this.#pages, this.#abandon, root);
  }

  find(key: string): KeyRecord | undefined {
    const record = this.#records.get(key);
    return record === undefined || this.#isAbsent(record) ? undefined : record;
  }

  /** Whether a key is absent though it may not be deleted yet: its deadline has come, or those of all fields of a hash. */
  isExpired(record: KeyRecord, atMs = this.expiryCutoffMs): boolean {
    return isPast(record.expiresAtMs, atMs) || isPast(deadlinesIn(record)?.lastMs ?? 0, atMs);
  }

  /** The same of a present record, without a look into the hash while nothing is due. */
  #isAbsent(record: KeyRecord): boolean {
    const atMs = this.expiryCutoffMs;
    if (isPast(record.expiresAtMs, atMs)) return true;
    return record.type === 'hash' && isPast(this.#records.firstDueMs ?? 0, atMs) && this.isExpired(record);
  }

  // Expired records are among the results of the next four methods: callers skip them, and count them as work.

  /** Records in key order from `key` on. The store must not change while it is being read. */
  *recordsFrom(key: string): Generator<KeyRecord> {
    for (const id of this.#records.byKey.from(key)) yield this.#records.heap.read(id);
  }

  /** The same, from the store as it is now, whatever becomes of it: the keys stay, what their records hold does not. */
  openKeys(key: string): KeysReader {
    const { heap } = this.#records;
    const reader = this.#records.byKey.open(key);
    return {
      next: () => {
        const id = reader.next();
        return id === undefined ? undefined : heap.read(id);
      },
      close: () => reader.close(),
    };
  }

  /** What a command waits for when it finds nothing. */
  planWait(code: number, args: readonly string[]): WaitPlan | ErrorReply {
    const plan = knownCommand(code).waiting?.(args);
    assert(plan !== undefined, 'command-is-known: only some commands wait');
    return plan;
  }

  /** A command that waits has taken elements: see `ExecutedCommand`. */
  noteServed(code: number, args: readonly string[], reply: Reply): void {
    if (!this.effects.recordsKeys) return;
    const served = code === INTERNAL.asUser ? decodeAsUser(args) : { code, args };
    this.effects.add({ kind: 'command', command: knownCommand(served.code), args: served.args, reply });
  }

  /** A place in the order of all who wait: behind those who do already. */
  takeTicket(): number {
    this.#createSequence += 1;
    return this.#createSequence;
  }

  /** Accounts for work that the store does not see. */
  chargeWork(units: number): void {
    this.#work += units;
  }

  /** For work that other replicas may not have, as after a miss in a cache: it is no part of `workCounted`. */
  spendLocally(units: number): void {
    this.#workBefore += units;
  }

  /** See `Records.byCreation`. */
  createdBelow(sequence: number, count: number): KeyRecord[] {
    this.#work += Math.min(count, this.size) / 16;
    return this.#records.byCreation.before(sequence, count).map((id) => this.#records.heap.read(id));
  }

  /** The record at a position in the order of creation. */
  createdAt(position: number): KeyRecord | undefined {
    // Blocks of hundreds of records are counted off.
    this.#work += position / 50_000;
    const id = this.#records.byCreation.at(position);
    return id === undefined ? undefined : this.#records.heap.read(id);
  }

  /**
   * Whether an absent key may have been there since a revision, and have been deleted or have expired: never wrong when it says no.
   */
  mayHaveBeenThereSince(key: string, revision: number): boolean {
    // One that has expired may still have to be deleted.
    const expired = this.#records.get(key);
    if (expired !== undefined && expired.createRevision > revision) return true;
    return this.#deletions.mayFollow(keyHash(key), revision);
  }

  // For commands: changing. Each call is a change, and gives the present command its revision.

  /** Creates or overwrites a key; `expiresAtMs` 0 is no deadline. The key has the revision of the store then. */
  put(key: string, value: string, expiresAtMs: number): void {
    this.#work += 1 + value.length / COPIED_BYTES;
    this.#put(key, 'string', value, expiresAtMs);
  }

  #put(key: string, type: ValueType, value: string, expiresAtMs: number): void {
    if (type !== 'string') this.waits.noteChange(key);
    const present = this.#records.get(key);
    if (present !== undefined && this.#isAbsent(present)) this.#remove(present, true);
    else if (present !== undefined) {
      this.#work += present.valueBytes / COPIED_BYTES;
      this.#releaseElements(present);
      this.#overwrite(present, type, value, expiresAtMs);
      return;
    }
    const revision = this.#takeRevision();
    this.#createSequence += 1;
    this.#journal?.keyCreated(this.#records, key);
    this.#records.add({
      key,
      type,
      value,
      createRevision: revision,
      modifyRevision: revision,
      version: 1,
      expiresAtMs,
      createSequence: this.#createSequence,
    });
    if (this.effects.recordsKeys) this.effects.add({ kind: 'created', key, type });
    if (this.#changes !== undefined)
      this.#changes.put(key, textFor(type, value), undefined, revision, revision, 1, expiresAtMs, type);
  }

  /** Gives a collection another value, and leaves its deadline. `grownBytes`: what its elements in sequences take more or less than before. */
  changeCollection(found: KeyRecord, value: string, grownBytes: number): void {
    const { heap } = this.#records;
    const record = heap.versionOf(found.id) === found.version ? found : heap.read(found.id, found.key);
    this.#work += 1 + value.length / COPIED_BYTES;
    this.#records.addElementBytes(grownBytes);
    this.waits.noteChange(record.key);
    this.#overwrite(record, record.type, value, record.expiresAtMs);
  }

  /** Gives a key a new collection in the place of what is there, a deadline included. */
  replaceCollection(key: string, type: ValueType, value: string, expiresAtMs = 0): void {
    this.#work += 1 + value.length / COPIED_BYTES;
    this.#records.addElementBytes(elementMemory(type, value));
    this.#put(key, type, value, expiresAtMs);
  }

  /** Deletes a collection whose last element went. Nothing is left of its sequences; `grownBytes` as in `changeCollection`. */
  removeEmptied(record: KeyRecord, grownBytes: number): void {
    this.#work += 1;
    this.#records.addElementBytes(grownBytes);
    this.#remove(record, false, 'keeps elements');
  }

  /** Gives another key an equal value, with the same deadline, in the place of what is there. Not for a collection with sequences. */
  copy(record: KeyRecord, target: string): void {
    this.#work += 1 + record.valueBytes / COPIED_BYTES;
    this.#put(target, record.type, record.value, record.expiresAtMs);
  }

  /** Gives a value another key, in the place of what is there. Its deadline goes along. */
  rename(record: KeyRecord, target: string): void {
    this.#work += 1 + record.valueBytes / COPIED_BYTES;
    this.#put(target, record.type, record.value, record.expiresAtMs);
    this.#remove(record, false, 'keeps elements');
  }

  /** Overwrites a value and leaves the deadline as it is. */
  setValue(record: KeyRecord, value: string): void {
    this.#work += (value.length + record.valueBytes) / COPIED_BYTES;
    this.#overwrite(record, 'string', value, record.expiresAtMs);
  }

  append(record: KeyRecord, tail: string): void {
    this.#work += (record.valueBytes + tail.length + record.valueBytes) / COPIED_BYTES;
    const previous = this.#changes === undefined ? undefined : record.value;
    this.#touch(record);
    this.#records.append(record.id, tail);
    this.#tellPut(record, 'string', `${previous}${tail}`, previous, record.expiresAtMs);
  }

  /** 0 takes the deadline away. */
  setDeadline(record: KeyRecord, expiresAtMs: number): void {
    const value = this.#changes === undefined || record.type !== 'string' ? '' : record.value;
    const fieldsFromMs =
      record.type === 'hash' ? (hashDeadlines('hash', this.collectionValueOf(record))?.firstMs ?? 0) : 0;
    this.#touch(record, 'deadline');
    this.#records.setDeadline(record.id, expiresAtMs, fieldsFromMs);
    this.#tellPut(record, record.type, value, value, expiresAtMs);
  }

  remove(record: KeyRecord): void {
    this.#work += 1;
    this.#remove(record, false);
  }

  /** Deletes every key; no change when there is none. */
  clear(): void {
    if (this.effects.recordsKeys) this.effects.add({ kind: 'cleared' });
    if (this.size === 0) return;
    this.#work += 20;
    this.waits.noteClear();
    const revision = this.#takeRevision();
    this.afterCommit(() => this.#deletions.addAll(revision));
    // Open views go on reading the others.
    this.#records = new Records(this.#hashSeed);
    this.#pages = this.#pagesOf(this.#records);
    if (this.#changes !== undefined) this.#changes.cleared(this.#revision);
  }

  /** What the cluster agrees on about growth; no change of the data. */
  setGrowth(bounds: GrowthBounds): void {
    this.#growth = bounds;
  }

  // For restoring from a snapshot, in small steps: the beginning, each record and each deletion, the end.

  /** The store must be new. It is not to be used for anything else before `endRestore`. */
  beginRestore(header: StoreHeader): void {
    assert(this.#revision === 0 && this.size === 0, 'restore-into-new: only a new store is restored');
    this.#records.reserve(header.keys);
    this.#revision = header.revision;
    this.#createSequence = header.createSequence;
    // Pages that are made now are no newer than the snapshot: the next view may come to them.
    this.#revisionOfChange = header.revision;
    this.#digest.restore(header.digest);
    this.#deletions.restoreAllAt(header.deletedAllAt);
    this.#growth = header.growth;
  }

  /** In any order, though a view's order, by keys, is the fastest. The elements of a large collection follow with `restoreElements`. */
  restoreRecord(image: RecordImage): void {
    const places = image.type === 'string' ? undefined : elementPlaces(image.value);
    if (places === undefined) return this.#records.add(image);
    for (const { length } of places.roots) this.#elementsMissing += length;
    this.#records.addElementBytes(elementMemory(image.type, image.value));
    const value = placesValue({ ...places, roots: places.roots.map(() => this.sequence().root) });
    this.#records.add({ ...image, value });
  }

  /** The same for many strings whose values lie in `source`. */
  restoreStrings(records: readonly LocatedRecord[], source: Buffer): void {
    this.#records.addStrings(records, source);
  }

  /** The next elements of one of the sequences of a collection, in their order, each with its length in front. */
  restoreElements(key: string, sequence: number, entries: string): void {
    const record = this.#records.get(key);
    const places = record === undefined ? undefined : elementPlaces(record.value);
    const root = places?.roots[sequence];
    assert(
      record !== undefined && places !== undefined && root !== undefined,
      'snapshot-is-whole: elements belong to a collection of the snapshot',
    );
    const restored = this.sequence(root);
    restored.append(entries);
    this.#elementsMissing -= restored.length - root.length;
    const roots = places.roots.with(sequence, restored.root);
    this.#records.setValue(record.id, placesValue({ ...places, roots }));
  }

  restoreWaits(images: readonly WaitImage[]): void {
    this.waits.restore(images, (code, args) => this.planWait(code, args) as WaitPlan);
  }

  /** A bucket of `DeletionsImage`. */
  restoreDeletion(hash: number, newest: number, others: number): void {
    this.#deletions.restore(hash, newest, others);
  }

  /** `keys` is how many the header promised. */
  endRestore(keys: number): void {
    assert.equal(this.size, keys, 'snapshot-is-whole: a snapshot holds as many records as it says');
    assert.equal(
      this.#elementsMissing,
      0,
      'snapshot-is-whole: a snapshot holds the elements of each collection',
    );
  }

  #takeRevision(): number {
    this.#revision = this.#revisionOfChange;
    return this.#revision;
  }

  #pagesOf(records: Records): Pages {
    return new Pages(
      records.heap,
      () => this.#revisionOfChange,
      (page) => {
        for (const view of this.#views) view.keepPage(records, page);
        this.#pages.journal?.keepPage(records.heap, page);
      },
      records.pageHistory,
    );
  }

  /** What the elements of a collection take outside of its value is free. */
  #releaseElements(record: KeyRecord): void {
    const places = record.type === 'string' ? undefined : elementPlaces(record.value);
    if (places === undefined) return;
    this.#records.addElementBytes(-elementMemory(record.type, record.value));
    for (const { page, height } of places.roots) this.#abandon(page, height);
  }

  readonly #abandon = (page: number, height: number): void => {
    const records = this.#records;
    this.afterCommit(() => records.abandon(page, height));
  };

  /** Before a record changes or goes. */
  #keepForUndo(record: KeyRecord, change: RecordChange): void {
    const copiedBytes = this.#journal?.keepRecord(this.#records, record, change) ?? 0;
    // Other commands count the same work inside a transaction as outside.
    if (this.#isInScript) this.#work += copiedBytes / COPIED_BYTES;
  }

  #remove(record: KeyRecord, expired: boolean, elements?: 'keeps elements'): void {
    if (elements === undefined) this.#releaseElements(record);
    const revision = this.#takeRevision();
    // Who watched an absent key wants to know whether it has been there since: from its creation on, and not when it had ended already.
    const isOlder = this.agreedVersion < SINCE.watchSeesCreation;
    this.afterCommit(() =>
      this.#deletions.add(keyHash(record.key), isOlder ? revision : record.createRevision),
    );
    this.#keepForUndo(record, 'removal');
    if (expired) this.expiredKeys += 1;
    const { key, type } = record;
    if (this.effects.recordsKeys) {
      const ending = isPast(record.expiresAtMs, this.timeMs) ? 'expired' : 'fieldsExpired';
      this.effects.add({ kind: expired ? ending : 'removed', key, type });
    }
    if (type === 'stream') this.waits.noteChange(key);
    if (this.#changes !== undefined) {
      const text = textFor(type, record.value);
      this.#changes.removed(key, text, this.#revision, expired, type);
    }
    this.#records.remove(record.id, record.key);
  }

  #overwrite(record: KeyRecord, type: ValueType, value: string, expiresAtMs: number): void {
    const previous = this.#changes === undefined || record.type !== 'string' ? undefined : record.value;
    this.#touch(record);
    this.#records.setValue(record.id, value);
    if (record.type !== type) {
      this.#records.setType(record.id, type);
      this.waits.noteChange(record.key);
    }
    if (record.expiresAtMs !== expiresAtMs || record.type === 'hash' || type === 'hash') {
      this.#records.setDeadline(record.id, expiresAtMs, hashDeadlines(type, value)?.firstMs ?? 0);
    }
    this.#tellPut(record, type, value, previous, expiresAtMs);
  }

  /** `record` is as it was before. */
  #tellPut(
    record: KeyRecord,
    type: ValueType,
    value: string,
    previous: string | undefined,
    expiresAtMs: number,
  ): void {
    const { key, createRevision, version } = record;
    if (this.effects.recordsKeys) this.effects.add({ kind: 'changed', key, type });
    if (this.#changes === undefined) return;
    const before = record.type === 'string' ? previous : undefined;
    const now = textFor(type, value);
    this.#changes.put(key, now, before, this.#revision, createRevision, version + 1, expiresAtMs, type);
  }

  #touch(record: KeyRecord, change: RecordChange = 'value'): void {
    const { id } = record;
    this.#keepForUndo(record, change);
    for (let index = 0; index < this.#views.length; index += 1) {
      (this.#views[index] as StoreView).keep(this.#records, id);
    }
    this.#records.heap.touch(id, this.#takeRevision());
  }
}

function isFailure(result: Reply): boolean {
  return result instanceof ErrorReply;
}

function isUndefined(result: unknown): boolean {
  return result === undefined;
}

/** Of the fields of a hash; undefined when none has one. */
function deadlinesIn(record: KeyRecord): HashDeadlines | undefined {
  if (record.type !== 'hash') return undefined;
  return hashDeadlines(record.type, record.part(0, Math.min(VALUE_HEAD_BYTES, record.valueBytes)));
}

/** The value as listeners get it: that of a collection says nothing outside of the store. */
function textFor(type: ValueType, value: string): string {
  return type === 'string' ? value : '';
}
