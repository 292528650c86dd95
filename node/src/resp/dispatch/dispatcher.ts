/**
 * Decides what handles a request: the connection itself, its transaction, or the replica. It reserves an
 * entry in the reply queue for each request, and fills it when the reply is known. `command-table.ts` defines
 * how each command is handled.
 */
import type { ClientLogin } from '../../auth/passwords.ts';
import { COST_BYTES } from '../../flow/limits.ts';
import type { Command } from '../../kv/declaration/command.ts';
import { messageOf } from '../../kv/commands/pubsub/publish.ts';
import type { ChannelMessage } from '../../kv/keyspace/channel-message.ts';
import { inDatabase } from '../../kv/wrappers/in-database.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import type { QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import { encodedBytes, mayBeUploaded } from '../../kv/wrappers/uploaded-request.ts';
import { ErrorReply, NULL_ARRAY, OK, Status } from '../../redis/reply.ts';
import type { Failure, Outcome, ReplySink } from '../../replica/replica-api.ts';
import type { Backpressure } from '../connection/backpressure.ts';
import type { Client, ClientHandle, DispatcherOwner } from '../client/client.ts';
import { ClientAccess } from '../client/client-access.ts';
import {
  type ClientReply,
  type CommandResult,
  Confirmations,
  LaterReply,
  NO_REPLY,
} from '../wire/client-reply.ts';
import { subscriberOf } from '../client/client-subscriber.ts';
import type { CommandEntry, Submit } from './command-entry.ts';
import {
  isHttp,
  refusalOf,
  refusalOfTooLarge,
  refuseLargeRequest,
  unknownCommand,
} from './command-refusal.ts';
import { commandEntry } from './command-table.ts';
import { withHashes } from '../commands/acl-command.ts';
import { asSetUser, requirepassReply } from '../commands/requirepass.ts';
import { withoutShownPolicy } from '../commands/config-command.ts';
import { type Caller, fullName, type Run } from '../commands/connection-command.ts';
import type { RequestParser } from '../wire/parser.ts';
import { admissionKind } from './admission-kind.ts';
import { isPausedBy } from './paused-requests.ts';
import { mustWaitForEarlier } from './program-order.ts';
import type { PendingReply, ReplyQueue, Route } from '../connection/reply-queue.ts';
import type { ServerContext } from '../server-context.ts';
import { queuedSelect, refuseInClusterMode, selectAtOnce } from './select-command.ts';
import { Transaction } from './transaction.ts';
import { ReplyStream } from '../wire/reply-stream.ts';
import type { PausedRead } from '../../kv/execution/paused-command.ts';
import { keysOfCommand } from '../../kv/acl/catalog.ts';
import { SUBSCRIBE_COMMANDS } from '../../kv/acl/other-commands.ts';

const QUEUED = new Status('QUEUED');

export class Dispatcher implements ReplySink, Caller {
  readonly client: Client;
  readonly server: ServerContext;
  readonly access: ClientAccess;
  /** The monotonic time at which the current request arrived. */
  arrivedMs = 0;
  readonly #connection: DispatcherOwner;
  /** Holds the current request. */
  readonly #parser: RequestParser;
  readonly #replies: ReplyQueue;
  readonly #backpressure: Backpressure;
  readonly #transaction: Transaction;
  /** Local commands in an EXEC run only once its outcome is known, so later requests must wait. */
  #awaitsOutcome = false;
  /** Set while the client is blocked on a key. See `ReplySink.beginWait`. */
  #wait: { token: number; leave: () => void; isTaking: (() => boolean) | undefined } | undefined;
  /** When the client was last unblocked. Time spent blocked does not count towards a command's duration. */
  #waitEndedMs = Number.NEGATIVE_INFINITY;
  #hasLeft = false;
  /** Set while the current request, a message, waits for the subscription of another client. */
  #awaitsSubscription = false;
  /** Set while CLIENT PAUSE holds the current request. It withdraws the client from the pause. */
  #leavePause: (() => void) | undefined;
  /** Set while the replica holds the arguments of a large write. A connection has at most one. */
  #largeWrite: { readonly token: number; released?: () => void } | undefined;

  constructor(
    connection: DispatcherOwner,
    server: ServerContext,
    parser: RequestParser,
    replies: ReplyQueue,
    backpressure: Backpressure,
  ) {
    this.client = connection.client;
    this.server = server;
    this.#connection = connection;
    this.#parser = parser;
    this.#replies = replies;
    this.#backpressure = backpressure;
    this.#transaction = new Transaction(server.replica);
    this.client.transaction = this.#transaction;
    this.access = new ClientAccess(connection, server, parser, replies, this.#transaction);
  }

  get connection(): ClientHandle {
    return this.#connection;
  }

  /** The memory that the transaction and the subscriptions use. */
  get heldBytes(): number {
    return this.#transaction.bytes + (this.client.subscriber?.bytes ?? 0);
  }

  get transactionBytes(): number {
    return this.#transaction.bytes;
  }

  /** Whether the current request takes an element and may block for it, like `BRPOP`. */
  get isBlockingPop(): boolean {
    return !this.#transaction.open && commandEntry(this.#parser.name)?.data?.waiting !== undefined;
  }

  /** Whether any request may be dispatched now. */
  mayDispatch(): boolean {
    if (!this.#awaitsOutcome) return !this.access.isCatchingUp && this.#leavePause === undefined;
    this.#awaitsOutcome = this.#replies.unsettled > 0;
    return !this.#awaitsOutcome;
  }

  /** Whether the current request must still wait, usually for earlier ones. */
  mustWait(): boolean {
    if (this.client.subscriber?.isCatchingUp === true || this.#awaitsSubscription) return true;
    const entry = commandEntry(this.#parser.name);
    return entry !== undefined && this.#isHeld(entry);
  }

  /** A replica that is starting answers only the commands that need no data, such as `PING` and `INFO`. */
  #isHeld(entry: CommandEntry): boolean {
    if (this.server.isStarting && (entry.run === undefined || entry.delegate !== undefined || entry.isPubSub))
      return true;
    return mustWaitForEarlier(entry, this.#parser.bytes, this.#replies, this.#transaction);
  }

  /**
   * Handles the parser's request. False when the request must wait for earlier ones: dispatch it again later.
   */
  dispatch(): boolean {
    const { name, args } = this.#parser;
    const entry = commandEntry(name);
    if (entry === undefined) return this.#refuseUnknown(name, args);
    const refusal =
      refusalOf(entry, args, this.client.authenticated, this.server.replica) ??
      refuseLargeRequest(entry, args, this.#parser.bytes) ??
      this.client.subscriber?.refusalOf(entry.name);
    if (refusal !== undefined) return this.#refuseCommand(entry, refusal);
    if (this.#isHeld(entry)) return false;
    if (this.server.pause.mode !== undefined && this.#waitsForPause(entry, args)) return false;
    if (entry.isPubSub && this.#mustCatchUp(entry)) return false;
    const kind = admissionKind(entry, this.#replies, this.#transaction, this.client.readOnly);
    const isRead = entry.data?.access === 'read' && !entry.isPubSub && !this.#transaction.open;
    if ((isRead || kind === 'write') && !this.#replies.hasRoomFor(entry.name, args, isRead)) return false;
    if (kind !== undefined && !this.#backpressure.isAdmitted(kind, this.#expectedCost)) return false;
    this.client.lastCommand = fullName(entry, args);
    if (this.access.needsChecks || entry.guarded) {
      const verdict = this.access.check(entry, args, this.arrivedMs);
      if (verdict !== undefined) return verdict !== 'later' && this.#refuseAccess(entry, verdict);
    }
    this.server.statistics.commandsProcessed += 1;
    if (this.server.mode === 'cluster') {
      const error = refuseInClusterMode(entry, args) ?? this.#redirectionOf(entry, args);
      if (error !== undefined) return this.#refuse(entry.name, error);
    }
    if (entry.submit !== undefined) return this.#submit(entry.name, entry.submit, args);
    const { data } = entry;
    if (entry.delegate !== undefined && this.#delegate(entry, args)) return true;
    if (entry.transaction === 'select') return this.#select(entry, args);
    if (this.#transaction.open && !entry.unqueued) return this.#queue(entry, args);
    if (entry.isPubSub && data !== undefined) this.#publish(entry.name, data, args);
    else if (data !== undefined) this.#execute(entry.name, data, args, this.client.database);
    else if (entry.run === undefined) this.#transact(entry, args);
    else this.#run(entry.name, entry.run, args);
    return true;
  }

  /**
   * The cost of the current request and of the rest of its pipeline, which is assumed to be similar. That of
   * `EXEC` is estimated from the size of the transaction.
   */
  readonly #expectedCost = (): number => {
    const { name, args, bytes, heldBytes } = this.#parser;
    const data = commandEntry(name)?.data;
    if (data === undefined) return this.#transaction.bytes / COST_BYTES;
    return this.server.replica.admission.expectedCost(data.code, args) * (1 + heldBytes / bytes);
  };

  /** The parser has skipped a request that is over a limit. */
  refuseTooLarge(): void {
    const entry = commandEntry(this.#parser.name);
    const error = refusalOfTooLarge(entry, this.#parser.excess, this.client, this.server.observer);
    if (entry === undefined) this.#refuse('unknown', error);
    else this.#refuseCommand(entry, error);
  }

  /** Replies with a protocol error when the parser cannot parse the client's input. */
  refuseStream(): void {
    this.#replyUnexecuted('', new ErrorReply(`ERR Protocol error: ${this.#parser.error}`));
  }

  /** Called when the replica blocks the client until an element arrives. */
  beginWait(token: number, leave: () => void, isTaking?: () => boolean): void {
    this.#wait = { token, leave, isTaking };
    // No outcome follows if the client leaves.
    this.#endLargeWrite(token);
    this.server.statistics.blockedClients += 1;
    this.#replies.endReservation(this.#replies.at(token));
    this.server.diagnostics.monitors.showWaiting(this.client, this.#replies.at(token));
    if (this.#hasLeft) this.leave();
  }

  /** Stops waiting because the client has closed or half-closed the connection. */
  leave(): void {
    this.#hasLeft = true;
    // A blocking command that is held until the replica has started must not take an element later.
    if (this.server.isStarting && this.isBlockingPop) return this.#connection.kill();
    const leave = this.#wait?.leave ?? this.#leavePause;
    if (leave === undefined) return;
    this.#endWait();
    this.#endPause();
    leave();
    this.#connection.kill();
  }

  /** Calls back when the replica holds no large write of this client, which outlives a closed connection. */
  whenReleased(released: () => void): void {
    if (this.#largeWrite === undefined) released();
    else this.#largeWrite.released = released;
  }

  #endLargeWrite(token: number): void {
    if (this.#largeWrite?.token !== token) return;
    const { released } = this.#largeWrite;
    this.#largeWrite = undefined;
    released?.();
  }

  /** See `ClientHandle`. */
  unblock(reply: Outcome): boolean {
    const wait = this.#wait;
    if (wait === undefined || wait.isTaking?.() === true) return false;
    wait.leave();
    this.settle(wait.token, reply);
    return true;
  }

  /**
   * Drops the request of a blocked or paused client without a reply. If it returns true, the caller must end
   * the connection. It returns false while an element may be on its way to the client.
   */
  cancelWait(): boolean {
    if (this.#leavePause !== undefined) {
      this.#leavePause();
      this.#endPause();
      return true;
    }
    if (this.#wait === undefined || this.#wait.isTaking?.() === true) return false;
    this.#replies.at(this.#wait.token).silent = true;
    return this.unblock(NULL_ARRAY);
  }

  get isWaiting(): boolean {
    return this.#wait !== undefined || this.#leavePause !== undefined;
  }

  /** A paused client counts as blocked. As in Redis, its request is dropped if it disconnects. */
  #waitsForPause(entry: CommandEntry, args: readonly string[]): boolean {
    const { pause, statistics } = this.server;
    if (pause.mode === undefined || !isPausedBy(pause.mode, entry, args, this.#transaction)) return false;
    statistics.blockedClients += 1;
    this.#leavePause = pause.hold(() => {
      this.#endPause();
      // The pause does not count towards the duration of the command.
      this.arrivedMs = performance.now();
      this.#connection.replied();
    });
    if (this.#hasLeft) this.leave();
    return true;
  }

  #endPause(): void {
    if (this.#leavePause === undefined) return;
    this.#leavePause = undefined;
    this.server.statistics.blockedClients -= 1;
  }

  #endWait(): void {
    if (this.#wait === undefined) return;
    this.#wait = undefined;
    this.#waitEndedMs = performance.now();
    this.server.statistics.blockedClients -= 1;
  }

  /** The replica calls this with the outcome of a request. */
  settle(token: number, outcome: Outcome): void {
    if (this.#wait?.token === token) this.#endWait();
    const reply = this.#replies.at(token);
    this.#backpressure.replied();
    this.#backpressure.executed(reply.route);
    this.#endLargeWrite(token);
    if (reply.route === 'read' || reply.route === 'readInLog') this.server.diagnostics.countRead(outcome);
    this.#settleExecuted(reply, reply.finish === undefined ? outcome : reply.finish(outcome));
    if (this.client.tracking !== undefined) {
      this.#replies.keepAheadOfPushes(reply);
      this.client.tracking.answered(reply, outcome);
    }
    this.#connection.replied();
  }

  takeSteps(token: number, read: PausedRead): true {
    const reply = this.#replies.at(token);
    reply.stream = new ReplyStream(read, reply.protocol);
    if (this.#replies.isClosed) reply.stream.close();
    return true;
  }

  lacksRoom(token: number): boolean {
    return this.#replies.mustWait(token);
  }

  sinceMs(): number {
    return this.#backpressure.waitingSinceMs;
  }

  originMs(token: number): number {
    return this.#replies.at(token).arrivedMs;
  }

  endAfterReplies(): void {
    this.#connection.endAfterReplies();
  }

  reset(): void {
    this.#transaction.reset();
    this.client.reset();
    this.access.logOut();
  }

  admit(login: ClientLogin): void {
    this.access.logIn(login);
  }

  /** Passes a data command to the replica. */
  #execute(name: string, command: Command, args: readonly string[], database: number): void {
    const { access, walk, waiting, watching } = command;
    const { replica } = this.access;
    const sent = inDatabase(database, access, command.code, args);
    // As in Redis, no further request is executed while the client is blocked.
    this.#awaitsOutcome = waiting !== undefined || watching?.(args) !== undefined;
    const asRead = access === 'read' && this.#replies.writes === 0;
    // A stale read is answered immediately, which rules out long reads: they take many turns.
    if (asRead && this.client.readOnly && walk === undefined && !this.#awaitsOutcome) {
      const reply = this.#open(name, 'server');
      const outcome = replica.readStale(sent.code, sent.args, this, reply.token);
      this.#settleExecuted(reply, outcome);
      this.#replies.keepAheadOfPushes(reply);
      this.client.tracking?.answeredAtOnce(name, args, outcome);
      this.#backpressure.repliedLocally();
    } else if (asRead && this.server.replica.handovers.involves(args[0] ?? '')) {
      this.#readAfterHandover(name, args[0] ?? '', sent);
    } else if (asRead) {
      replica.read(sent.code, sent.args, this, this.#open(name, 'read').token);
    } else {
      const route = access === 'read' ? 'readInLog' : 'write';
      this.#write(sent.code, sent.args, this.#open(name, route).token);
    }
  }

  /** A large write is sent in pieces. Later writes would overtake it, so they wait for its outcome. */
  #write(code: number, args: readonly string[], token: number): void {
    if (mayBeUploaded(encodedBytes(args))) {
      this.#awaitsOutcome = true;
      this.#largeWrite = { token };
    }
    this.access.replica.write(code, args, this, token);
  }

  #readAfterHandover(name: string, key: string, { code, args }: QueuedCommand): void {
    const { replica } = this.access;
    const { token } = this.#open(name, 'read');
    this.#awaitsOutcome = true;
    this.server.replica.handovers.after(key, () => replica.read(code, args, this, token));
  }

  #publish(name: string, { code }: Command, args: readonly string[]): void {
    const { replica } = this.server;
    // Only the log carries a large message in pieces.
    if (this.#replies.writes > 0 || mayBeUploaded(this.#parser.bytes))
      this.#write(code, args, this.#openCounted(name, messageOf(code, args)));
    else replica.publish(messageOf(code, args), this, this.#open(name, 'message').token);
  }

  /** Opens the reply for a message sent through the log. Receivers are counted here, outside the log. */
  #openCounted(name: string, message: ChannelMessage): number {
    const reply = this.#open(name, 'messageInLog');
    reply.finish = (outcome) =>
      outcome === 0 ? this.server.replica.broker.subscriptions.receivers(message) : outcome;
    return reply.token;
  }

  #mustAwaitSubscription(): boolean {
    this.#awaitsSubscription ||= this.server.startingSubscriptions.holds(this.arrivedMs, this.#resumeMessage);
    return this.#awaitsSubscription;
  }

  readonly #resumeMessage = (): void => {
    this.#awaitsSubscription = false;
    this.#connection.replied();
  };

  #mustCatchUp({ name, data }: CommandEntry): boolean {
    if (this.#transaction.open) return false;
    if (!SUBSCRIBE_COMMANDS.has(name)) return data !== undefined && this.#mustAwaitSubscription();
    return !subscriberOf(this).hasCaughtUp(this.arrivedMs, () => this.#connection.replied());
  }

  /** Confirms a subscription change once all replicas know of it, even after `CLIENT REPLY OFF`. */
  #confirm(name: string, confirmations: Confirmations): void {
    const reply = this.#open(name, 'server');
    reply.silent = false;
    this.#replies.keepAheadOfPushes(reply);
    this.server.replica.broker.exchange.whenKnown(() => {
      this.#settleExecuted(reply, confirmations);
      this.#connection.replied();
    });
  }

  /**
   * Passes a cluster-wide command, which uses no database, to the replica. Returns false if the connection
   * must answer it.
   */
  #delegate(entry: CommandEntry, given: readonly string[]): boolean {
    const data = entry.delegate?.(this, given);
    if (data === undefined) return false;
    const isConfig = entry.name === 'config';
    let args = given;
    if (data.code === INTERNAL.setUser) args = withHashes(isConfig ? asSetUser(given) : given);
    else if (isConfig) args = withoutShownPolicy(this, given);
    if (this.#transaction.open) return this.#queue({ ...entry, data }, args);
    if (data.code === INTERNAL.setUser) {
      const reply = this.#open(entry.name, 'write');
      const finish = this.access.beginChange(args[1] as string);
      reply.finish = isConfig ? (outcome) => requirepassReply(this.server, given, finish(outcome)) : finish;
      this.#write(data.code, args, reply.token);
    } else this.#execute(entry.name, data, args, 0);
    // Later requests that the connection answers itself may depend on this command.
    this.#awaitsOutcome = true;
    return true;
  }

  /** The connection answers the command itself. */
  #run(name: string, run: Run, args: readonly string[]): void {
    // Run first: the replies to HELLO and CLIENT REPLY are sent in the mode that these commands switch to.
    const reply = run(this, args);
    if (reply instanceof Confirmations) this.#confirm(name, reply);
    else if (reply !== NO_REPLY) this.#reply(name, reply);
    this.#backpressure.repliedLocally();
  }

  /** Converts a session command into a log command and passes that to the replica. */
  #submit(name: string, submit: Submit, args: readonly string[]): true {
    const submission = submit(args, { caller: this, transaction: this.#transaction, find: commandEntry });
    if (submission instanceof ErrorReply) return this.#refuse(name, submission);
    if (Array.isArray(submission)) this.#reply(name, submission);
    else {
      this.#awaitsOutcome = submission.local;
      const reply = this.#open(name, 'write');
      reply.finish = submission.finish;
      this.#write(submission.code, submission.args, reply.token);
    }
    return true;
  }

  /** Queues the command until EXEC. */
  #queue(entry: CommandEntry, args: readonly string[]): true {
    const refusal = entry.refuse?.(args) ?? this.#transaction.queue(entry, args, this.#parser.bytes);
    if (refusal !== undefined) return this.#refuse(entry.name, refusal);
    this.#backpressure.repliedLocally();
    this.#replyUnexecuted(entry.name, QUEUED);
    return true;
  }

  #transact(entry: CommandEntry, args: readonly string[]): void {
    switch (entry.transaction) {
      case 'multi':
        return this.#reply(entry.name, this.#transaction.begin());
      case 'discard':
        return this.#reply(entry.name, this.#transaction.discard());
      case 'watch':
        return this.#watch(args);
      case 'exec':
        return this.#exec();
      default:
        this.#transaction.unwatch();
        this.#reply(entry.name, OK);
    }
  }

  #watch(keys: readonly string[]): void {
    const { bytes } = this.#parser;
    const refusal = this.#transaction.refuseWatch(keys.length, bytes);
    if (refusal !== undefined) return this.#reply('watch', refusal);
    const { database } = this.client;
    this.#ask(
      'watch',
      inDatabase(database, 'read', INTERNAL.watch, keys),
      this.#transaction.watch(database, keys, bytes),
    );
  }

  #select(entry: CommandEntry, args: readonly string[]): true {
    const text = args[0] as string;
    if (this.#transaction.open) return this.#queue(queuedSelect(this, this.#transaction, entry, text), args);
    const reply = selectAtOnce(this, text);
    if (reply !== undefined) {
      this.#run(entry.name, () => reply, args);
      return true;
    }
    this.#awaitsOutcome = true;
    this.#ask(entry.name, { code: INTERNAL.select, args }, (outcome) => {
      if (outcome === OK) this.client.database = Number(text);
      return outcome;
    });
    return true;
  }

  /** Sends a read whose outcome the connection needs. It follows earlier writes through the log. */
  #ask(name: string, { code, args }: QueuedCommand, finish: (outcome: ClientReply) => ClientReply): void {
    const reply = this.#open(name, this.#replies.writes > 0 ? 'write' : 'read');
    reply.finish = finish;
    if (reply.route === 'read') this.access.replica.read(code, args, this, reply.token);
    else this.#write(code, args, reply.token);
  }

  #exec(): void {
    const execution = this.#transaction.take(this);
    if (execution instanceof ErrorReply) return this.#reply('exec', execution);
    if (execution.args === undefined) {
      // Open the reply first, because a queued command may change how replies are sent.
      const reply = this.#open('exec', 'server');
      return this.#settleExecuted(reply, execution.finish([]));
    }
    this.#awaitsOutcome = execution.local;
    const reply = this.#open('exec', 'write');
    reply.finish = execution.finish;
    const { code, args } = inDatabase(this.client.database, 'write', INTERNAL.exec, execution.args);
    this.#write(code, args, reply.token);
  }

  /** Returns the redirection to the leader on the cluster port, or undefined to serve the request here. */
  #redirectionOf(entry: CommandEntry, args: readonly string[]): ErrorReply | undefined {
    const key =
      entry.keys.first > 0
        ? args[entry.keys.first - 1]
        : entry.data && keysOfCommand(entry.name, args)[0]?.key;
    if (key === undefined || (this.client.readOnly && entry.data?.access === 'read')) return undefined;
    return this.server.topology.redirectionOf(key, this.arrivedMs);
  }

  /** The error also makes EXEC fail if a transaction is open. */
  #refuse(name: string, error: ErrorReply): true {
    this.#transaction.spoil();
    this.server.diagnostics.rejected(name === 'unknown' ? undefined : name, error);
    this.#replyUnexecuted(name, error);
    return true;
  }

  /** A refused EXEC ends its transaction. */
  #refuseCommand(entry: CommandEntry, error: ErrorReply): true {
    return this.#refuse(entry.name, entry.transaction === 'exec' ? this.#transaction.abort(error) : error);
  }

  #refuseAccess(entry: CommandEntry, verdict: ErrorReply | Failure): true {
    if (verdict instanceof ErrorReply) return this.#refuseCommand(entry, verdict);
    this.#transaction.spoil();
    this.#replyUnexecuted(entry.name, verdict);
    return true;
  }

  #refuseUnknown(name: string, args: readonly string[]): true {
    if (!isHttp(name)) return this.#refuse('unknown', unknownCommand(name, args));
    this.#connection.kill();
    return true;
  }

  /** Replies to the current request. */
  #reply(name: string, value: CommandResult): void {
    this.#settleExecuted(this.#open(name, 'server'), value);
  }

  /** Replies to a request that was refused or queued instead of executed. */
  #replyUnexecuted(name: string, value: ClientReply): void {
    this.#replies.settle(this.#open(name, 'server'), value);
  }

  #settleWhenKnown(reply: PendingReply, later: LaterReply): void {
    this.#awaitsOutcome = true;
    later.whenKnown((value) => {
      this.#settleExecuted(reply, value);
      this.#connection.replied();
    });
  }

  #settleExecuted(reply: PendingReply, value: CommandResult): void {
    if (value instanceof LaterReply) return this.#settleWhenKnown(reply, value);
    const durationMs = performance.now() - Math.max(reply.arrivedMs, this.#waitEndedMs);
    this.server.diagnostics.executed(this.client, reply, value, durationMs);
    this.#replies.settle(reply, value);
  }

  /** Reserves the current request's slot in the reply queue. */
  #open(name: string, route: Route): PendingReply {
    const { client } = this;
    const { bytes, args } = this.#parser;
    const reply = this.#replies.open(name, route, client.protocol, this.arrivedMs, bytes, args);
    reply.command = client.lastCommand;
    reply.database = client.database;
    reply.spelling = this.#parser.name;
    reply.silent = client.replyMode !== 'on';
    if (client.replyMode === 'skipNext') client.replyMode = 'on';
    client.tracking?.opened(reply, this.#parser.args, this.#transaction.open);
    if (route === 'server') this.#backpressure.replied();
    return reply;
  }
}
