/**
 * MULTI, EXEC and WATCH of one connection. Commands are queued here. EXEC sends them as one command, with the
 * revisions of the watched keys: it has the same result on any leader.
 */
import type { Request } from '../../../../kv/acl/selector.ts';
import { keysOfRequest } from '../../../../kv/declaration/command-keys.ts';
import { isRerouted, isShardRefusal } from '../../../../kv/sharding/refusals.ts';
import { INTERNAL, runsScript } from '../../../../kv/wrappers/internal-codes.ts';
import { encodeTransaction } from '../../../../kv/wrappers/multi-exec.ts';
import { isWholeNumber } from '../../../../../lib/whole-number.ts';
import { keySlot } from '../../../../../lib/redis/key-slot.ts';
import { eachMember, ErrorReply, isArrayReply, NULL_ARRAY, OK } from '../../../../../lib/redis/reply.ts';
import type { ReplicaApi } from '../../../../replica/replica-api.ts';
import type { ClientReply, CommandResult } from '../../wire/client-reply.ts';
import type { Caller } from '../../client/caller.ts';
import { CommandQueue, type QueuedCommand } from './command-queue.ts';
import { keysCounted } from '../../../../kv/declaration/command.ts';
import {
  BASIC_COUNT_MAX,
  BASIC_REQUEST_BYTES_MAX,
  refuseKeyCount,
  requestLimitsOf,
} from '../../../../replica/request-limits.ts';
import { execReply } from './exec-reply.ts';
import { WatchedKeys } from './watched-keys.ts';

const EXEC_ABORT = new ErrorReply('EXECABORT Transaction discarded because of previous errors.');

/** What EXEC executes. */
export interface Execution {
  /** Arguments of the internal command; undefined when the replica has nothing to do. */
  readonly args: string[] | undefined;
  /**
   * Whether the connection runs some commands itself, or changes its database. If so, later requests wait for
   * the outcome.
   */
  readonly local: boolean;
  /** See `WatchedKeys.areLost`. */
  readonly hasLostWatches: boolean;
  /** Makes the client's reply from the outcome. */
  readonly finish: (outcome: ClientReply) => CommandResult;
}

export class Transaction {
  /** True between MULTI and EXEC. */
  open = false;
  readonly #replica: ReplicaApi;
  #watches: WatchedKeys | undefined;
  #failed = false;
  #queue = new CommandQueue();
  #queueKeys = 0;
  #unansweredWatches = 0;
  /** A WATCH has failed: the next EXEC must fail, too. */
  #watchFailed = false;
  /** The key of a WATCH that was redirected, and has not been repeated here. See `missWatch`. */
  #missedKey: string | undefined;

  constructor(replica: ReplicaApi) {
    this.#replica = replica;
  }

  get watches(): WatchedKeys {
    return (this.#watches ??= new WatchedKeys());
  }

  get queuedCommands(): number {
    return this.open ? this.#queue.length : -1;
  }

  /**
   * The approximate memory that the queue and the watched keys use. Every request reads this, so it avoids the
   * cache misses of the parts that a connection does not use.
   */
  get bytes(): number {
    const queueBytes = this.open ? this.#queue.memoryBytes : 0;
    return queueBytes + (this.#watches?.memoryBytes ?? 0) + (this.#missedKey?.length ?? 0);
  }

  /** Yields `first`, and then the queued commands that need a permission. They begin in `firstDatabase`. */
  *requestsAfter(first: readonly Request[], firstDatabase = 0): Generator<Request> {
    yield* first;
    let database = firstDatabase;
    for (const { entry, args } of this.#queue) {
      if (!entry.open) yield { name: entry.name, args, database };
      if (entry.data?.code === INTERNAL.select) database = Number(args[0]);
    }
  }

  /** The database that the last queued `SELECT` names, unless that is the one of the connection anyway. */
  get selected(): number | undefined {
    return this.#queue.selected;
  }

  /** Whether a transaction is open, and none of its commands needs the log. */
  get onlyReads(): boolean {
    return this.open && !this.#queue.hasWrite;
  }

  /** Returns the watched keys, and the keys of queued commands, for which `test` holds. */
  findKeys(test: (key: string) => boolean): string[] {
    const found = new Set<string>();
    for (const key of this.watches.keys()) if (test(key)) found.add(key);
    for (const { entry, args } of this.#queue) {
      if (entry.data === undefined) continue;
      for (const { key } of keysOfRequest(entry.data, args)) if (test(key)) found.add(key);
    }
    return [...found];
  }

  get watchedKeys(): number {
    return this.watches.size;
  }

  /** The replica has not answered a WATCH yet. */
  get awaitsWatch(): boolean {
    return this.#unansweredWatches > 0;
  }

  /** Whether a WATCH affects the next EXEC. */
  get isWatching(): boolean {
    return this.watches.size > 0 || this.awaitsWatch || this.#watchFailed || this.watches.areLost;
  }

  get isFailed(): boolean {
    return this.#failed;
  }

  begin(): ClientReply {
    if (this.open) return new ErrorReply('ERR MULTI calls can not be nested');
    this.open = true;
    return OK;
  }

  /** Makes EXEC fail because a command was refused. Has no effect outside a transaction. */
  markFailed(): void {
    if (this.open) this.#failed = true;
  }

  /** Queues the command, or returns an error if a limit would be exceeded. */
  queue(entry: QueuedCommand, args: readonly string[], bytes: number): ErrorReply | undefined {
    const keys = entry.data === undefined ? 0 : keysCounted(entry.data, args);
    const refusal =
      this.#refuseCommand() ??
      refuseKeyCount('the transaction names', this.#queueKeys + keys, this.#replica) ??
      this.#refuseBytes(bytes);
    if (refusal !== undefined) return refusal;
    this.#queue.add(entry, args, bytes);
    this.#queueKeys += keys;
    if (this.#missedKey !== undefined && mayUseSlot(entry, args, keySlot(this.#missedKey))) this.markFailed();
    return undefined;
  }

  #refuseCommand(): ErrorReply | undefined {
    if (this.#queue.length < BASIC_COUNT_MAX) return undefined;
    const { max, text } = requestLimitsOf(this.#replica).transactionCommands;
    if (this.#queue.length < max) return undefined;
    return new ErrorReply(
      `ERR the transaction has too many commands: the limit is ${text}, use several transactions`,
    );
  }

  #refuseBytes(furtherBytes: number): ErrorReply | undefined {
    const bytes = this.#queue.bytes + this.watches.requestBytes + furtherBytes;
    if (bytes <= BASIC_REQUEST_BYTES_MAX) return undefined;
    const { max, text } = requestLimitsOf(this.#replica).requestBytes;
    if (bytes <= max) return undefined;
    return new ErrorReply(
      `ERR the transaction is too large: the limit is ${text} bytes with its watched keys, use several transactions`,
    );
  }

  /** Returns an error if the keys may not be watched. */
  refuseWatch(keys: number, bytes: number): ErrorReply | undefined {
    if (this.open) return new ErrorReply('ERR WATCH inside MULTI is not allowed');
    const refusal = refuseKeyCount('the connection watches', this.watches.size + keys, this.#replica);
    if (refusal !== undefined) return refusal;
    return this.#refuseBytes(bytes);
  }

  /**
   * Starts watching keys. The returned function takes the outcome of the internal watch command: the store's
   * revision, followed by one revision per key.
   */
  watch(database: number, keys: readonly string[], bytes: number): (outcome: ClientReply) => ClientReply {
    this.#unansweredWatches += 1;
    const noteRevisions = this.watches.begin(database, keys, bytes);
    return (outcome) => {
      this.#unansweredWatches -= 1;
      if (!isArrayReply(outcome)) {
        if (isRerouted(outcome)) this.missWatch(keys);
        else this.#watchFailed = true;
        return outcome;
      }
      // After a move, this is a kept reply, and nothing proves that it belongs to this request.
      const revisions = [...eachMember(outcome)];
      if (revisions.length === keys.length + 1 && revisions.every(isWholeNumber)) noteRevisions(revisions);
      else this.#watchFailed = true;
      if (this.#missedKey !== undefined && keys.includes(this.#missedKey)) this.#missedKey = undefined;
      return OK;
    };
  }

  /**
   * Records a WATCH that was redirected. Its hash slot may be served here by the time of a pipelined EXEC,
   * which must not run unwatched. Usually, the client takes its transaction elsewhere and reuses the
   * connection, so a transaction in another hash slot is not affected.
   */
  missWatch([key = '']: readonly string[]): void {
    if (this.#missedKey === undefined || keySlot(this.#missedKey) !== keySlot(key)) this.#missedKey = key;
  }

  unwatch(): void {
    this.watches.clear();
    this.#watchFailed = false;
    this.#missedKey = undefined;
  }

  discard(): ClientReply {
    if (!this.open) return new ErrorReply('ERR DISCARD without MULTI');
    this.reset();
    return OK;
  }

  /** Ends the transaction because EXEC itself is refused. */
  abort(error: ErrorReply): ErrorReply {
    this.reset();
    return aborted(error);
  }

  reset(): void {
    this.open = false;
    this.#failed = false;
    this.#queue = new CommandQueue();
    this.#queueKeys = 0;
    this.unwatch();
  }

  /** Ends the transaction and returns what to execute, or why EXEC fails. */
  take(caller: Caller): Execution | ErrorReply {
    if (!this.open) return new ErrorReply('ERR EXEC without MULTI');
    const queue = this.#queue;
    const refused = this.#failed || this.#watchFailed;
    const { watches, storeRevision } = this.watches.forExec();
    const hasLostWatches = this.watches.areLost;
    this.reset();
    if (refused) return EXEC_ABORT;
    const commands = queue.logEntries();
    const { database } = caller.client;
    const nothing = commands.length === 0 && watches.length === 0 && !hasLostWatches;
    return {
      args: nothing ? undefined : encodeTransaction(watches, storeRevision, commands),
      local: queue.hasLocal || queue.selected !== undefined,
      hasLostWatches,
      finish: (outcome) => replyOfOutcome(queue, outcome, caller, database),
    };
  }
}

/** A script that declares no keys may use any hash slot. */
function mayUseSlot({ data }: QueuedCommand, args: readonly string[], slot: number): boolean {
  if (data === undefined) return false;
  const keys = keysOfRequest(data, args);
  return keys.length === 0 ? runsScript(data.code) : keys.some(({ key }) => keySlot(key) === slot);
}

function aborted(error: ErrorReply): ErrorReply {
  const reason = error.message.replace(/^ERR /, '');
  return new ErrorReply(`EXECABORT Transaction discarded because of: ${reason}`);
}

function replyOfOutcome(
  queue: CommandQueue,
  outcome: ClientReply,
  caller: Caller,
  firstDatabase: number,
): CommandResult {
  if (outcome === null) return NULL_ARRAY;
  // As in Redis, the errors that concern hash slots keep their codes, by which clients recognize them.
  if (outcome instanceof ErrorReply) return isShardRefusal(outcome) ? outcome : aborted(outcome);
  return isArrayReply(outcome) ? execReply(queue, outcome, caller, firstDatabase) : outcome;
}
