/** Executes commands: it checks them, gives each the scope that it has declared, and pauses long ones. */
import type { SessionTag } from '../wrappers/session-tag.ts';
import { ErrorReply, type Reply } from '../../../lib/redis/reply.ts';
import { deliverPop } from '../commands/internal/deliveries.ts';
import { UPLOAD_LOST } from '../commands/internal/uploads.ts';
import type { Effects } from '../database/changes/effects.ts';
import type { DatabaseStorage } from '../database/storage.ts';
import { argumentWork, type Command, type Context, refuseArguments } from '../declaration/command.ts';
import type { UsageTracker } from '../eviction/usage-tracker.ts';
import { STEP_COST } from '../limits.ts';
import { refuseMemory } from '../work/budgets.ts';
import { RefusedCommand } from '../refused-command.ts';
import type { NestedExecutor, Recipient, StoreScope } from '../scope/store-scope.ts';
import type { OwnedSlots } from '../sharding/owned-slots.ts';
import { RequestReach } from './request-slot.ts';
import type { ScriptRehearsal } from './script-rehearsal.ts';
import { databaseCountOf } from '../state/settings.ts';
import { LongWork, refuseCost, runAtOnce } from '../work/long-work.ts';
import { decodeAsUser } from '../wrappers/as-user-command.ts';
import { NO_SUCH_DATABASE } from '../error-replies.ts';
import { codeInDatabase, decodeInDatabase, namesDatabase } from '../wrappers/in-database.ts';
import { INTERNAL, isTransaction, runsScript } from '../wrappers/internal-codes.ts';
import { decodeUploaded } from '../wrappers/uploaded-request.ts';
import { leadingNumber } from '../wrappers/wrapped-arguments.ts';
import {
  clientCommand,
  deliveredCommand,
  isWrapper,
  leadingArguments,
} from '../wrappers/wrapped-commands.ts';
import { PausedRead, PausedWrite } from './paused-command.ts';
import { PausedMemory } from './paused-memory.ts';
import { knownCommand } from './registry.ts';
import { sessionFor, SessionRequest, UNKEPT_READ } from './session-request.ts';
import { ScriptPermissions } from '../acl/script-permissions.ts';
import { writesIndexedKey } from './indexed-writes.ts';
import { heapBytes } from '../replies/reply-bytes.ts';
import { unpacked } from '../replies/reply-packer.ts';

interface ExecutorScope extends StoreScope {
  readonly storage: DatabaseStorage;
  readonly effects: Effects;
  readonly usage: UsageTracker;
  readonly rehearsal: ScriptRehearsal;
}

type Begun = Reply | PausedRead | PausedWrite;

export class Executor implements NestedExecutor {
  isRequestLocal = true;
  isOnce = false;
  readonly #store: ExecutorScope;
  readonly #pausedMemory: PausedMemory;
  /** Set until the end of a request of a resumable connection. */
  #request: SessionRequest | undefined;
  /** Set until the end of `kv.delivery.pop`. */
  #process: Recipient | undefined;
  /** In a shard, what the current request has used so far. */
  #reach: RequestReach | undefined;

  constructor(store: ExecutorScope) {
    this.#store = store;
    this.#pausedMemory = new PausedMemory(store);
  }

  get recipient(): Recipient | undefined {
    return this.#request ?? this.#process;
  }

  get neededReplyBytes(): number {
    // A resumable session rolls back a request with a longer reply.
    if (this.#request !== undefined && this.#request.kind !== 'final' && !this.#store.scripts.isReading)
      return Math.max(this.#request.replyBytesMax, this.#store.state.sessions.limits.replyBytesMax);
    return this.isRequestLocal || this.isOnce ? Infinity : 0;
  }

  /** Must be called before the commands of a batch. `checksum` is that of its bytes. */
  beginBatch(slot: number, checksum: number): void {
    this.#store.scripts.beginBatch();
    this.#store.admission.beginBatch(this.#store.rules.guardsImports);
    this.#store.state.mixBatch(slot, checksum);
    this.#store.state.evictionCandidates = undefined;
    this.#store.state.uploads.age(this.#store.state.timeMs);
  }

  /**
   * Executes a command of the log or a read. Wrong arguments get an error reply, but an unknown code throws.
   * The reply is unpacked, which a server cannot afford.
   */
  execute(code: number, args: readonly string[], context: Context): Reply {
    const begun = this.begin(code, args, context);
    return unpacked(begun instanceof PausedRead || begun instanceof PausedWrite ? begun.atOnce() : begun);
  }

  /**
   * Like `execute`, but returns a long command before its first step. A request of a resumable connection has
   * a tag. Every replica executes such a request, even if it is a read.
   */
  begin(code: number, args: readonly string[], context: Context, tag?: SessionTag): Begun {
    const { rules, work, effects, scripts } = this.#store;
    const command = knownCommand(code);
    this.#reach = undefined;
    this.isOnce = false;
    this.#store.rehearsal.beginRequest(this.isRequestLocal);
    work.charge(1);
    if (effects.recordsKeys) effects.dropReads();
    const refusal = refuseArguments(command, args, rules);
    if (refusal !== undefined && tag === undefined) return refusal;
    const isRead = command.access === 'read' && tag === undefined;
    scripts.isReading = isRead;
    if (isRead && code === INTERNAL.readAsUser) return this.#performAsUser(command, args, context, true);
    if (isRead) return this.#perform(command, args, context, true);
    if (code === INTERNAL.runUpload) {
      const begun = this.#beginUploaded(args, context, tag);
      if (begun !== undefined) return begun;
      if (tag !== undefined) return this.#endWrite(UPLOAD_LOST);
    }
    if (code === INTERNAL.deliverPop) return this.#popForProcess(args, context);
    if (tag !== undefined) return this.#beginRequest(tag, command, args, context, refusal);
    const reply = this.#performWrite(command, args, context, true);
    return reply instanceof PausedWrite ? reply : this.#endWrite(reply as Reply);
  }

  /** Like `begin`, for a request that is known to have a tag. Its reads never pause. */
  beginInSession(
    tag: SessionTag,
    code: number,
    args: readonly string[],
    context: Context,
  ): Reply | PausedWrite {
    return this.begin(code, args, context, tag) as Reply | PausedWrite;
  }

  /** Returns undefined if a piece is missing. */
  #beginUploaded([id = '', code]: readonly string[], context: Context, tag?: SessionTag): Begun | undefined {
    const { state, units } = this.#store;
    const bytes = state.uploads.decodedBytesOf(id);
    units.expectBytes(bytes);
    const args = state.uploads.take(id, decodeUploaded);
    return args && units.withArguments(bytes, () => this.begin(Number(code), args, context, tag));
  }

  /** A pop never pauses. */
  #popForProcess(outerArgs: readonly string[], context: Context): Begun {
    const { code, args } = deliveredCommand(outerArgs);
    this.#process = { holder: outerArgs[0] as string, position: leadingNumber(outerArgs[1]) };
    const reply = this.begin(code, args, context);
    this.#process = undefined;
    return reply;
  }

  /** The session keeps a `refusal` of the arguments like any other reply. */
  #beginRequest(
    tag: SessionTag,
    command: Command,
    args: readonly string[],
    context: Context,
    refusal: ErrorReply | undefined,
  ): Reply | PausedWrite {
    const store = this.#store;
    const session = sessionFor(store, tag);
    if (session instanceof ErrorReply) return this.#endWrite(session);
    const request = new SessionRequest(store, session, tag, command, args);
    this.#request = request;
    const reply = request.begin() ?? refusal ?? this.#performRequest(command, request, context);
    if (!(reply instanceof PausedWrite)) return this.#endWrite(reply as Reply);
    // A paused write has no journal, and those of the read-only scripts between its steps must not be held.
    store.units.commit();
    return reply;
  }

  #performRequest(command: Command, { kind, args }: SessionRequest, context: Context): Begun {
    if (kind === 'taking')
      return this.#store.units.runReversibly(
        () => this.#performWrite(command, args, context, false) as Reply,
      );
    if (kind !== 'read') return this.#performWrite(command, args, context, true);
    this.#beginChange();
    // The server checks the permissions for a read when it has the reply.
    return this.#perform(command, args, context, true);
  }

  #beginChange(): void {
    this.#store.state.beginChange();
    this.#store.scripts.patternReceivers = undefined;
  }

  #performWrite(command: Command, args: readonly string[], context: Context, mayPause: boolean): Begun {
    const { admission } = this.#store;
    const { code } = command;
    this.#beginChange();
    // A session checks the growth of its command itself, once it knows that the request is not a repetition.
    const growthRefusal = code === INTERNAL.once ? undefined : admission.refuseGrowth(code, args);
    return (
      admission.refuseAccess(code, args) ??
      admission.refusePaused(code, args) ??
      growthRefusal ??
      (code === INTERNAL.asUser
        ? this.#performAsUser(command, args, context, mayPause)
        : this.#perform(command, args, context, mayPause))
    );
  }

  /** Like `begin`, for a command that is known to be a read. */
  beginRead(code: number, args: readonly string[], context: Context): Reply | PausedRead {
    return this.begin(code, args, context) as Reply | PausedRead;
  }

  executeWithin(code: number, args: readonly string[], context: Context): Reply {
    const { rules, work, admission } = this.#store;
    const command = knownCommand(code);
    work.charge(1);
    if (command.takesJobs) this.#store.units.noteWorker();
    return (
      refuseArguments(command, args, rules) ??
      admission.refuseCall(code, args) ??
      (this.#perform(command, args, context, false) as Reply)
    );
  }

  noteServed(code: number, args: readonly string[], reply: Reply): void {
    if (!this.#store.effects.recordsKeys) return;
    const served = clientCommand(code, args);
    this.#noteExecuted(knownCommand(served.code), served.args, reply, served.database);
  }

  #perform(command: Command, args: readonly string[], context: Context, mayPause: boolean): Begun {
    if (namesDatabase(command.code)) return this.#performInDatabase(args, context, mayPause);
    const store = this.#store;
    const { databases } = store;
    if (command.code === INTERNAL.once) this.isOnce = true;
    if (databases.hasIndexes && databases.journal === undefined && writesIndexedKey(databases, command, args))
      return this.#performReversibly(command, args, context);
    // `command` and `storeCommand` guarantee that the function accepts the scope that they name.
    const scope = (command.scope === 'keyspace' ? store.keyspace : store) as never;
    if (store.rules.chargesBytes && !isWrapper(command.code)) store.work.charge(argumentWork(args));
    if (store.state.shard !== undefined) {
      const refusal = this.#refuseAtShard(store.state.shard, command.code, args);
      if (refusal !== undefined) return refusal;
    }
    if (store.usage.isActive) store.usage.noteCommand(command, args, context.nowMs, store.scripts.isReading);
    try {
      let reply =
        mayPause && command.walk !== undefined
          ? command.walk(store.keyspace, args)
          : command.popCount === undefined
            ? command.execute(scope, args, context)
            : this.#pop(command, args, context);
      if (reply instanceof LongWork) {
        const isLongRead = mayPause && this.#request?.kind === 'read' && reply.cost > STEP_COST;
        const refusal = isLongRead ? UNKEPT_READ : this.#refuseMemory(reply);
        if (refusal === undefined && mayPause && this.#shouldPause(command, reply))
          return this.#pause(command, args, reply);
        reply = this.#finish(reply, refusal);
      }
      this.#noteExecuted(command, args, reply, undefined, context.spelling);
      return reply;
    } catch (error) {
      if (!(error instanceof RefusedCommand)) throw error;
      this.#noteExecuted(command, args, error.reply, undefined, context.spelling);
      return error.reply;
    }
  }

  /** A transaction or a script may have acted on an element, and `kv.once` keeps its reply for the retry. */
  #pop(command: Command, args: readonly string[], context: Context): Reply {
    const { keyspace, units, rules } = this.#store;
    const { recipient } = this;
    const pop = (): Reply => command.execute(keyspace as never, args, context) as Reply;
    const isNested = units.isInScript || units.isInTransaction || this.isOnce;
    if (recipient === undefined || isNested || !rules.protectsAllPops) return pop();
    return deliverPop(this.#store, recipient, pop);
  }

  #performReversibly(command: Command, args: readonly string[], context: Context): Reply {
    return this.#store.units.runReversibly(() => this.#perform(command, args, context, false) as Reply);
  }

  /** A transaction is checked as a whole before it starts, and a script also at each of its calls. */
  #refuseAtShard(shard: OwnedSlots, code: number, args: readonly string[]): ErrorReply | undefined {
    // The command inside comes here too, unless its session already has the reply.
    if (leadingArguments(code) > 0) return undefined;
    this.#reach ??= new RequestReach();
    this.#reach.isInScript = this.#store.units.isInScript;
    const { conflict, isInScript } = this.#reach.add(code, args, this.#store.storage.index);
    if (conflict !== undefined && isInScript) this.#store.rehearsal.noteRefusal(knownCommand(code), conflict);
    return this.#reach.refusalAt(shard);
  }

  #performInDatabase(outerArgs: readonly string[], context: Context, mayPause: boolean): Begun {
    const { databases, state, rules } = this.#store;
    const { database, code, args } = decodeInDatabase(outerArgs);
    // A read may name a database beyond `Rules.databasesMax`, and then finds it empty.
    if (database >= databaseCountOf(state.definitions)) return NO_SUCH_DATABASE;
    const command = knownCommand(code);
    const refusal = refuseArguments(command, args, rules);
    if (refusal !== undefined) return refusal;
    // This is `Databases.within` without a closure.
    const previous = databases.selected.storage.index;
    databases.select(database);
    try {
      return this.#perform(command, args, context, mayPause);
    } finally {
      databases.select(previous);
    }
  }

  /**
   * Only scripts and search commands need their user after admission. A command that runs no script is
   * unwrapped, so that a long one can pause.
   */
  #performAsUser(outer: Command, outerArgs: readonly string[], context: Context, mayPause: boolean): Begun {
    const request = decodeAsUser(outerArgs);
    const { code, args } = request;
    const innerCode = codeInDatabase(code, args);
    if (runsScript(innerCode) || isTransaction(innerCode) || innerCode === INTERNAL.once)
      return this.#perform(outer, outerArgs, context, false);
    const command = knownCommand(code);
    const { rules, state } = this.#store;
    const inner = knownCommand(innerCode).usesIndexes
      ? { ...context, permissions: new ScriptPermissions(state, request) }
      : context;
    return refuseArguments(command, args, rules) ?? this.#perform(command, args, inner, mayPause);
  }

  /** A new collection counts against the memory budget only as far as there is no room for it. */
  #refuseMemory({ declaredBytes, storedBytes }: LongWork): ErrorReply | undefined {
    const { keyspace, quota, units } = this.#store;
    const roomBytes = storedBytes === 0 ? 0 : quota.memoryRoomBytes(units.freeBytes);
    return refuseMemory(keyspace, declaredBytes + Math.max(0, storedBytes - (roomBytes ?? Infinity)));
  }

  #shouldPause(command: Command, { cost, heldBytes }: LongWork): boolean {
    return cost > STEP_COST && (command.access !== 'read' || this.#pausedMemory.fits(heldBytes));
  }

  #finish(work: LongWork, refusal: ErrorReply | undefined): Reply {
    const { keyspace } = this.#store;
    try {
      return refusal ?? refuseCost(keyspace, work.cost) ?? runAtOnce(keyspace, work.steps);
    } finally {
      work.release?.();
    }
  }

  #pause(command: Command, args: readonly string[], work: LongWork): Begun {
    const { keyspace, storage, state } = this.#store;
    const isRead = command.access === 'read';
    const { pausedReadCost, pausedWriteCost } = keyspace.rules.fixedLimits;
    const refusal = refuseCost(keyspace, work.cost, isRead ? pausedReadCost : pausedWriteCost);
    if (refusal !== undefined) return this.#finish(work, refusal);
    const { pageHistory } = storage.records;
    if (isRead) {
      // The keys count as read now, although the elements follow later.
      this.#noteExecuted(command, args, null);
      return new PausedRead(this.#pausedMemory.admit(work), keyspace, pageHistory, state.revision);
    }
    return new PausedWrite(work, pageHistory, state.revision, (reply) => {
      this.#noteExecuted(command, args, reply, storage.index);
      return this.#endWrite(reply);
    });
  }

  /** `index` is the database of the command, unless that is still selected. */
  #noteExecuted(
    command: Command,
    args: readonly string[],
    reply: Reply,
    index?: number,
    spelling?: string,
  ): void {
    const { effects, units } = this.#store;
    if (!effects.recordsKeys) return;
    // Notifications need only the replies of writes. Those of a script's reads may point into large values.
    const kept = command.access === 'read' || runsScript(command.code) ? null : reply;
    // The arguments of a request, and the reply to it, are in memory anyway.
    const replyBytes = units.isInScript || units.isInTransaction ? heapBytes(kept) : 0;
    const bytes = replyBytes + (units.isInScript ? heapBytes(args) : 0);
    const database = index ?? this.#store.storage.index;
    effects.add({ kind: 'command', database, code: command.code, spelling, args, reply: kept }, bytes);
  }

  #endWrite(result: Reply): Reply {
    const { databases, state, effects } = this.#store;
    const request = this.#request;
    this.#request = undefined;
    const reply = request === undefined ? result : request.finish(result);
    effects.keep();
    state.waits.offer(databases);
    state.digest.mixReply(reply);
    state.digest.mix(state.revision);
    return reply;
  }
}
