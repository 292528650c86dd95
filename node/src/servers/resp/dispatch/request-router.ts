/** Passes a request that may run now to what handles it: the connection, its transaction, or the replica. */
import { messageOf } from '../../../kv/commands/pubsub/publish.ts';
import type { Command } from '../../../kv/declaration/command.ts';
import { inDatabase } from '../../../kv/wrappers/in-database.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import type { QueuedCommand } from '../../../kv/wrappers/multi-exec.ts';
import { SESSION_PATTERN } from '../../../kv/wrappers/session-command.ts';
import { encodedBytes, mayBeUploaded } from '../../../kv/wrappers/uploaded-request.ts';
import { ErrorReply, NULL_ARRAY, OK } from '../../../../lib/redis/reply.ts';
import { Failure } from '../../../replica/replica-api.ts';
import type { ClientAccess } from './client-access.ts';
import { withHashes } from '../commands/acl-command.ts';
import { withoutShownPolicy } from '../commands/config-command.ts';
import type { Caller } from '../client/caller.ts';
import type { Run } from '../commands/connection-command.ts';
import { publishReply } from '../commands/publish-reply.ts';
import { asSetUser, requirepassReply } from '../commands/requirepass.ts';
import { asConfigSet } from '../commands/search-config-command.ts';
import { isInPrimary } from '../replication-roles.ts';
import type { PendingRequest } from '../output/reply-queue.ts';
import { type ClientReply, Confirmations, NO_REPLY } from '../wire/client-reply.ts';
import type { CommandEntry, QueuedEntry, Submit, TransactionEntry } from '../commands/command-entry.ts';
import { commandEntry } from '../commands/command-table.ts';
import type { ConnectionCaller } from './connection-caller.ts';
import type { ConnectionParts } from './connection-parts.ts';
import { OUTCOME_FOLLOWS, type RequestHooks, type Resumption, type SlotCheck } from './request-hooks.ts';
import type { Responder } from './responder.ts';
import { queuedSelect, selectAtOnce } from '../commands/select-command.ts';

/** What these commands send to the log changes users or settings. */
const CHANGE_DEFINITIONS: ReadonlySet<string> = new Set(['acl', 'config', 'ft.config']);

export class RequestRouter {
  readonly #caller: Caller;
  readonly #parts: ConnectionParts;
  readonly #access: ClientAccess;
  readonly #responder: Responder;
  readonly #slots: SlotCheck;
  readonly #resumption: Resumption;

  constructor(caller: ConnectionCaller, parts: ConnectionParts, hooks: RequestHooks, responder: Responder) {
    this.#caller = caller;
    this.#parts = parts;
    this.#access = caller.access;
    this.#responder = responder;
    this.#slots = hooks.slots;
    this.#resumption = hooks.resumption;
  }

  route(entry: CommandEntry, args: readonly string[]): void {
    const isQueued = this.#parts.transaction.open && !entry.unqueued;
    switch (entry.kind) {
      case 'data':
        if (isQueued) return this.#queue(entry, args);
        if (entry.isPubSub) return this.#publish(entry.name, entry.data, args);
        if (entry.data.code === INTERNAL.aggregateInLog && this.#resumption.mayWriteLater)
          return this.#openCursor(entry.name, args);
        return this.#execute(entry.name, entry.data, args, this.#caller.client.database);
      case 'local': {
        const data = entry.delegate?.(this.#caller, args);
        if (data !== undefined) return this.#delegate(entry, data, args);
        return isQueued ? this.#queue(entry, args) : this.#run(entry.name, entry.run, args);
      }
      case 'transaction':
        return this.#transact(entry, args);
      case 'session':
        return this.#submit(entry.name, entry.submit, args);
    }
  }

  /** A read follows pending writes through the log. So does a resent read if its first attempt did. */
  #readsInLog(): boolean {
    return this.#parts.replies.writes > 0 || this.#resumption.isKept;
  }

  /** Holds later requests back. It must be called before the current one can be answered. */
  #awaitOutcome(): void {
    this.#parts.wait.begin('outcome');
  }

  /** Passes a data command to the replica. */
  #execute(name: string, command: Command, args: readonly string[], database: number): void {
    const { access, blockingWrite, blockingRead } = command;
    const plan = blockingRead?.(args);
    const resolved = plan === undefined ? args : this.#withChosenIds(args, plan.keys.length);
    const sent = inDatabase(database, access, command.code, resolved);
    // As in Redis, no further request is executed while the client is blocked.
    const mayBlock = blockingWrite !== undefined || plan !== undefined;
    if (mayBlock) this.#awaitOutcome();
    if (access === 'write' || this.#readsInLog())
      this.#write(
        sent.code,
        sent.args,
        this.#responder.open(name, access === 'read' ? 'readInLog' : 'write'),
      );
    else if (this.#caller.client.readOnly && !mayBlock && this.#mayBeStale(command))
      this.#readStale(name, args, sent.code, sent.args);
    else if (this.#parts.server.replica.pendingPops.involves(args[0] ?? ''))
      this.#readAfterPops([args[0] ?? ''], sent.code, sent.args, this.#responder.open(name, 'read'));
    else this.#read(sent.code, sent.args, this.#responder.open(name, 'read'));
  }

  /**
   * An `XREAD` that is dispatched again must wait after the same ids, which are its last `count` arguments.
   */
  #withChosenIds(args: readonly string[], count: number): readonly string[] {
    const ids = this.#resumption.choice?.slice(-count) ?? [];
    return [...args.slice(0, args.length - ids.length), ...ids];
  }

  /** A read of the whole keyspace takes many turns anyway, so it is stale only if it would be refused. */
  #mayBeStale({ walk }: Command): boolean {
    return walk === undefined || !isInPrimary(this.#parts.server.topology.status());
  }

  #readStale(name: string, given: readonly string[], code: number, args: readonly string[]): void {
    const request = this.#responder.open(name, 'server');
    const outcome = this.#access.replica.readStale(code, args, this.#responder, request.token);
    const shown = this.#slots.review(request, outcome, this.#responder);
    if (shown === undefined || shown === OUTCOME_FOLLOWS) return;
    this.#responder.settleExecuted(request, shown);
    this.#parts.replies.keepAheadOfPushes(request);
    this.#caller.client.tracking?.answeredAtOnce(name, given, outcome);
    this.#parts.backpressure.repliedLocally();
  }

  #readAfterPops(
    keys: readonly string[],
    code: number,
    args: readonly string[],
    request: PendingRequest,
  ): void {
    this.#awaitOutcome();
    let awaited = keys.length;
    for (const key of keys) {
      this.#parts.server.replica.pendingPops.after(key, () => {
        awaited -= 1;
        if (awaited === 0) this.#read(code, args, request);
      });
    }
  }

  #read(code: number, args: readonly string[], request: PendingRequest): void {
    if (this.#slots.mayResend) this.#allowResend('read', code, args, request);
    this.#responder.quorumWait.sending(code, args, request);
    this.#access.replica.read(code, args, this.#responder, request.token);
  }

  /** A large write is sent in pieces. Later writes would overtake it, so they wait for its outcome. */
  #write(code: number, args: readonly string[], request: PendingRequest): void {
    if (mayBeUploaded(encodedBytes(args))) {
      this.#awaitOutcome();
      this.#responder.beginLargeWrite(request.token);
    }
    if (this.#slots.mayResend) this.#allowResend('write', code, args, request);
    this.#responder.quorumWait.sending(code, args, request);
    this.#access.replica.write(code, args, this.#responder, request.token);
  }

  /** Later requests would overtake the second attempt, so they wait for the outcome. */
  #allowResend(way: 'read' | 'write', code: number, args: readonly string[], request: PendingRequest): void {
    request.resend = () => this.#access.replica[way](code, args, this.#responder, request.token);
    this.#awaitOutcome();
  }

  #openCursor(name: string, args: readonly string[]): void {
    const { server, replies } = this.#parts;
    const { database } = this.#caller.client;
    this.#awaitOutcome();
    const request = this.#responder.open(name, 'write');
    const open = (): void =>
      server.cursorOpener.open({
        database,
        args,
        replica: this.#access.replica,
        isAbandoned: () => replies.isClosed,
        settle: (outcome) => this.#responder.settle(request.token, outcome),
      });
    if (this.#slots.mayResend) request.resend = open;
    open();
  }

  #publish(name: string, { code }: Command, args: readonly string[]): void {
    const { broker } = this.#parts.server.replica;
    const request = this.#responder.open(name, 'write');
    request.finish = (outcome) => {
      if (outcome instanceof Failure && outcome.kind === 'unknown') broker.counts.unconfirmed += 1;
      return outcome === 0 ? publishReply(broker, messageOf(code, args)) : outcome;
    };
    this.#write(code, args, request);
  }

  /** Confirms a subscription change once all replicas know of it, even after `CLIENT REPLY OFF`. */
  #confirm(name: string, confirmations: Confirmations): void {
    const request = this.#responder.open(name, 'server');
    request.silent = false;
    this.#parts.replies.keepAheadOfPushes(request);
    this.#parts.server.replica.broker.exchange.whenKnown(() => {
      this.#responder.settleExecuted(request, confirmations);
      this.#parts.connection.replied();
    });
  }

  /** Passes a cluster-wide command, which uses no database, to the replica. */
  #delegate(entry: CommandEntry, data: Command, given: readonly string[]): void {
    const isConfig = entry.name === 'config';
    let args = given;
    if (data.code === INTERNAL.setUser) args = withHashes(isConfig ? asSetUser(given) : given);
    else if (isConfig) args = withoutShownPolicy(this.#caller, given);
    else if (entry.name === 'ft.config') args = asConfigSet(given);
    if (this.#parts.transaction.open) return this.#queue({ ...entry, data }, args);
    // Later requests that the connection answers itself may depend on this command.
    this.#awaitOutcome();
    if (!CHANGE_DEFINITIONS.has(entry.name)) return this.#execute(entry.name, data, args, 0);
    const request = this.#responder.open(entry.name, 'write');
    const setsUser = data.code === INTERNAL.setUser;
    const endChange = setsUser ? this.#access.beginChange(isConfig ? asSetUser(given) : given) : undefined;
    request.finish = (outcome) => {
      endChange?.(outcome);
      if (!(outcome instanceof ErrorReply || outcome instanceof Failure))
        return this.#slots.completeChange(args, outcome);
      return isConfig && setsUser ? requirepassReply(this.#parts.server, given, outcome) : outcome;
    };
    this.#write(data.code, args, request);
  }

  /** The connection answers the command itself. */
  #run(name: string, run: Run, args: readonly string[]): void {
    // Run first: the replies to HELLO and CLIENT REPLY are sent in the mode that these commands switch to.
    const reply = run(this.#caller, args);
    if (reply instanceof Confirmations) this.#confirm(name, reply);
    else if (reply === NO_REPLY) this.#responder.skip();
    else this.#responder.reply(name, reply);
    this.#parts.backpressure.repliedLocally();
  }

  /** Converts a session command into a log command and passes that to the replica. */
  #submit(name: string, submit: Submit, args: readonly string[]): void {
    const submission = submit(args, {
      caller: this.#caller,
      sessionId: this.#resumption.choice?.find((id) => SESSION_PATTERN.test(id)),
      transaction: this.#parts.transaction,
      find: commandEntry,
    });
    if (submission instanceof ErrorReply) return this.#responder.refuse(name, submission);
    if (Array.isArray(submission)) this.#responder.reply(name, submission);
    else {
      if (submission.local) this.#awaitOutcome();
      const request = this.#responder.open(name, 'write');
      request.finish = submission.finish;
      this.#write(submission.code, submission.args, request);
    }
  }

  /** Queues the command until EXEC. */
  #queue(entry: QueuedEntry, args: readonly string[]): void {
    const refusal =
      entry.refuse?.(args) ?? this.#parts.transaction.queue(entry, args, this.#parts.parser.bytes);
    if (refusal !== undefined) return this.#responder.refuse(entry.name, refusal);
    this.#parts.backpressure.repliedLocally();
    this.#responder.replyQueued(entry.name);
  }

  #transact(entry: TransactionEntry, args: readonly string[]): void {
    switch (entry.transaction) {
      case 'multi':
        return this.#responder.reply(entry.name, this.#parts.transaction.begin());
      case 'discard':
        return this.#responder.reply(entry.name, this.#parts.transaction.discard());
      case 'watch':
        return this.#watch(args);
      case 'exec':
        return this.#exec();
      case 'select':
        return this.#select(entry, args);
      case 'unwatch':
        if (this.#parts.transaction.open) return this.#queue(entry, args);
        this.#parts.transaction.unwatch();
        this.#responder.reply(entry.name, OK);
    }
  }

  #watch(keys: readonly string[]): void {
    const { bytes } = this.#parts.parser;
    const refusal = this.#parts.transaction.refuseWatch(keys.length, bytes);
    if (refusal !== undefined) return this.#responder.reply('watch', refusal);
    const { database } = this.#caller.client;
    this.#ask(
      'watch',
      inDatabase(database, 'read', INTERNAL.watch, keys),
      this.#parts.transaction.watch(database, keys, bytes),
    );
  }

  #select(entry: CommandEntry, args: readonly string[]): void {
    const text = args[0] as string;
    if (this.#parts.transaction.open)
      return this.#queue(queuedSelect(this.#caller, this.#parts.transaction, entry, text), args);
    const reply = this.#resumption.isKept ? undefined : selectAtOnce(this.#caller, text);
    if (reply !== undefined) return this.#run(entry.name, () => reply, args);
    this.#awaitOutcome();
    this.#ask(entry.name, { code: INTERNAL.select, args }, (outcome) => {
      if (outcome === OK) this.#caller.client.database = Number(text);
      return outcome;
    });
  }

  /** Sends a read whose outcome the connection needs. It follows earlier writes through the log. */
  #ask(name: string, { code, args }: QueuedCommand, finish: (outcome: ClientReply) => ClientReply): void {
    const request = this.#responder.open(name, this.#readsInLog() ? 'write' : 'read');
    request.finish = finish;
    if (request.route === 'read') this.#read(code, args, request);
    else this.#write(code, args, request);
  }

  #exec(): void {
    const { transaction, server } = this.#parts;
    const { pendingPops } = server.replica;
    const isRead = transaction.onlyReads && !this.#readsInLog();
    const poppedKeys =
      isRead && !pendingPops.isEmpty ? transaction.findKeys((key) => pendingPops.involves(key)) : [];
    const execution = transaction.take(this.#caller);
    if (execution instanceof ErrorReply) return this.#responder.reply('exec', execution);
    if (execution.hasLostWatches && !this.#resumption.isKept)
      return this.#responder.reply('exec', NULL_ARRAY);
    if (execution.args === undefined) {
      // Open the reply first, because a queued command may change how replies are sent.
      const request = this.#responder.open('exec', 'server');
      return this.#responder.settleExecuted(request, execution.finish([]));
    }
    if (execution.local) this.#awaitOutcome();
    const access = isRead ? 'read' : 'write';
    const request = this.#responder.open('exec', access);
    request.finish = execution.finish;
    const execCode = isRead ? INTERNAL.readExec : INTERNAL.exec;
    const { code, args } = inDatabase(this.#caller.client.database, access, execCode, execution.args);
    if (!isRead) this.#write(code, args, request);
    else if (poppedKeys.length === 0) this.#read(code, args, request);
    else this.#readAfterPops(poppedKeys, code, args, request);
  }
}
