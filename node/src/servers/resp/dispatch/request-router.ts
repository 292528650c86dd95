/** Passes a request that may run now to what handles it: the connection, its transaction, or the replica. */
import { messageOf } from '../../../kv/commands/pubsub/publish.ts';
import type { Command } from '../../../kv/declaration/command.ts';
import type { ChannelMessage } from '../../../kv/keyspace/channel-message.ts';
import { inDatabase } from '../../../kv/wrappers/in-database.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import type { QueuedCommand } from '../../../kv/wrappers/multi-exec.ts';
import { encodedBytes, mayBeUploaded } from '../../../kv/wrappers/uploaded-request.ts';
import { ErrorReply, NULL_ARRAY, OK } from '../../../../lib/redis/reply.ts';
import type { ClientAccess } from './client-access.ts';
import { withHashes } from '../commands/acl-command.ts';
import { withoutShownPolicy } from '../commands/config-command.ts';
import type { Caller } from '../client/caller.ts';
import type { Run } from '../commands/connection-command.ts';
import { asSetUser, requirepassReply } from '../commands/requirepass.ts';
import { isInPrimary } from '../replication-roles.ts';
import type { ResumableConnection } from '../../gateway/resumable/resumable-connection.ts';
import { type ClientReply, Confirmations, NO_REPLY } from '../wire/client-reply.ts';
import type { CommandEntry, QueuedEntry, Submit, TransactionEntry } from '../commands/command-entry.ts';
import { commandEntry } from '../commands/command-table.ts';
import type { ConnectionParts } from './connection-parts.ts';
import type { Responder } from './responder.ts';
import { queuedSelect, selectAtOnce } from '../commands/select-command.ts';

interface RouterOwner extends Caller {
  readonly access: ClientAccess;
  readonly responder: Responder;
  readonly resumable: ResumableConnection | undefined;
}

export class RequestRouter {
  readonly #caller: Caller;
  readonly #parts: ConnectionParts;
  readonly #access: ClientAccess;
  readonly #responder: Responder;
  readonly #resumable: ResumableConnection | undefined;

  constructor(owner: RouterOwner, parts: ConnectionParts) {
    this.#caller = owner;
    this.#parts = parts;
    this.#access = owner.access;
    this.#responder = owner.responder;
    this.#resumable = owner.resumable;
  }

  /** A repeatable request is sent to the replica again if a pending split refuses it. */
  route(entry: CommandEntry, args: readonly string[], isRepeatable: boolean): void {
    const isQueued = this.#parts.transaction.open && !entry.unqueued;
    switch (entry.kind) {
      case 'data':
        if (isQueued) return this.#queue(entry, args);
        if (entry.isPubSub) return this.#publish(entry.name, entry.data, args);
        return this.#execute(entry.name, entry.data, args, this.#caller.client.database, isRepeatable);
      case 'local': {
        const data = entry.delegate?.(this.#caller, args);
        if (data !== undefined) return this.#delegate(entry, data, args);
        return isQueued ? this.#queue(entry, args) : this.#run(entry.name, entry.run, args);
      }
      case 'transaction':
        return this.#transact(entry, args, isRepeatable);
      case 'session':
        return this.#submit(entry.name, entry.submit, args, isRepeatable);
    }
  }

  /** A read follows pending writes through the log. A repeated one takes the way that it took before. */
  #readsInLog(): boolean {
    return this.#parts.replies.writes > 0 || this.#resumable?.isKept === true;
  }

  /** Holds later requests back. It must be called before the current one can be answered. */
  #awaitOutcome(): void {
    this.#parts.wait.begin('outcome');
  }

  /** Passes a data command to the replica. */
  #execute(
    name: string,
    command: Command,
    args: readonly string[],
    database: number,
    isRepeatable = false,
  ): void {
    const { access, blockingWrite, blockingRead } = command;
    const plan = blockingRead?.(args);
    const resolved = plan && this.#resumable?.withResolvedIds(args, plan.keys.length);
    const sent = inDatabase(database, access, command.code, resolved ?? args);
    // As in Redis, no further request is executed while the client is blocked.
    const mayBlock = blockingWrite !== undefined || plan !== undefined;
    if (mayBlock) this.#awaitOutcome();
    const asRead = access === 'read' && !this.#readsInLog();
    if (asRead && this.#caller.client.readOnly && !mayBlock && this.#mayBeStale(command)) {
      this.#readStale(name, args, sent.code, sent.args);
    } else if (asRead && isRepeatable) {
      this.#sendRepeatable('read', sent.code, sent.args, this.#responder.open(name, 'read').token);
    } else if (asRead && this.#parts.server.replica.pendingPops.involves(args[0] ?? '')) {
      this.#readAfterPop(name, args[0] ?? '', sent.code, sent.args);
    } else if (asRead) {
      this.#access.replica.read(
        sent.code,
        sent.args,
        this.#responder,
        this.#responder.open(name, 'read').token,
      );
    } else {
      const route = access === 'read' ? 'readInLog' : 'write';
      this.#write(sent.code, sent.args, this.#responder.open(name, route).token, isRepeatable);
    }
  }

  /** A read of the whole keyspace takes many turns anyway, so it is stale only if it would be refused. */
  #mayBeStale({ walk }: Command): boolean {
    return walk === undefined || !isInPrimary(this.#parts.server.topology.status());
  }

  #readStale(name: string, given: readonly string[], code: number, args: readonly string[]): void {
    const reply = this.#responder.open(name, 'server');
    const outcome = this.#access.replica.readStale(code, args, this.#responder, reply.token);
    const shown = this.#resumable === undefined ? outcome : this.#resumable.review(reply, outcome);
    if (shown === undefined) return;
    this.#responder.settleExecuted(reply, shown);
    this.#parts.replies.keepAheadOfPushes(reply);
    this.#caller.client.tracking?.answeredAtOnce(name, given, outcome);
    this.#parts.backpressure.repliedLocally();
  }

  /** A large write is sent in pieces. Later writes would overtake it, so they wait for its outcome. */
  #write(code: number, args: readonly string[], token: number, isRepeatable = false): void {
    if (mayBeUploaded(encodedBytes(args))) {
      this.#awaitOutcome();
      this.#responder.beginLargeWrite(token);
    }
    if (isRepeatable) this.#sendRepeatable('write', code, args, token);
    else this.#access.replica.write(code, args, this.#responder, token);
  }

  #sendRepeatable(way: 'read' | 'write', code: number, args: readonly string[], token: number): void {
    const send = (): void => this.#access.replica[way](code, args, this.#responder, token);
    this.#responder.overtaken().sendRepeatable(token, send);
  }

  #readAfterPop(name: string, key: string, code: number, args: readonly string[]): void {
    const { replica } = this.#access;
    const { token } = this.#responder.open(name, 'read');
    this.#awaitOutcome();
    this.#parts.server.replica.pendingPops.after(key, () => replica.read(code, args, this.#responder, token));
  }

  #publish(name: string, { code }: Command, args: readonly string[]): void {
    const { replica } = this.#parts.server;
    // Only the log carries a large message in pieces, and only the log can tell whether one was sent.
    if (
      this.#resumable !== undefined ||
      this.#parts.replies.writes > 0 ||
      mayBeUploaded(this.#parts.parser.bytes)
    )
      this.#write(code, args, this.#openCounted(name, messageOf(code, args)));
    else replica.publish(messageOf(code, args), this.#responder, this.#responder.open(name, 'message').token);
  }

  /** Opens the reply for a message sent through the log. Receivers are counted here, outside the log. */
  #openCounted(name: string, message: ChannelMessage): number {
    const reply = this.#responder.open(name, 'messageInLog');
    reply.finish = (outcome) =>
      outcome === 0 ? this.#parts.server.replica.broker.subscriptions.receivers(message) : outcome;
    return reply.token;
  }

  /** Confirms a subscription change once all replicas know of it, even after `CLIENT REPLY OFF`. */
  #confirm(name: string, confirmations: Confirmations): void {
    const reply = this.#responder.open(name, 'server');
    reply.silent = false;
    this.#parts.replies.keepAheadOfPushes(reply);
    this.#parts.server.replica.broker.exchange.whenKnown(() => {
      this.#responder.settleExecuted(reply, confirmations);
      this.#parts.connection.replied();
    });
  }

  /** Passes a cluster-wide command, which uses no database, to the replica. */
  #delegate(entry: CommandEntry, data: Command, given: readonly string[]): void {
    const isConfig = entry.name === 'config';
    let args = given;
    if (data.code === INTERNAL.setUser) args = withHashes(isConfig ? asSetUser(given) : given);
    else if (isConfig) args = withoutShownPolicy(this.#caller, given);
    if (this.#parts.transaction.open) return this.#queue({ ...entry, data }, args);
    // Later requests that the connection answers itself may depend on this command.
    this.#awaitOutcome();
    if (data.code === INTERNAL.setUser) {
      const reply = this.#responder.open(entry.name, 'write');
      const finish = this.#access.beginChange(isConfig ? asSetUser(given) : given);
      reply.finish = isConfig
        ? (outcome) => requirepassReply(this.#parts.server, given, finish(outcome))
        : finish;
      this.#write(data.code, args, reply.token);
    } else this.#execute(entry.name, data, args, 0);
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
  #submit(name: string, submit: Submit, args: readonly string[], isRepeatable: boolean): void {
    const submission = submit(args, {
      caller: this.#caller,
      sessionId: this.#resumable?.drawnSessionId,
      transaction: this.#parts.transaction,
      find: commandEntry,
    });
    if (submission instanceof ErrorReply) return this.#responder.refuse(name, submission);
    if (Array.isArray(submission)) this.#responder.reply(name, submission);
    else {
      if (submission.local) this.#awaitOutcome();
      const reply = this.#responder.open(name, 'write');
      reply.finish = submission.finish;
      this.#write(submission.code, submission.args, reply.token, isRepeatable);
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

  #transact(entry: TransactionEntry, args: readonly string[], isRepeatable: boolean): void {
    switch (entry.transaction) {
      case 'multi':
        return this.#responder.reply(entry.name, this.#parts.transaction.begin());
      case 'discard':
        return this.#responder.reply(entry.name, this.#parts.transaction.discard());
      case 'watch':
        return this.#watch(args);
      case 'exec':
        return this.#exec(isRepeatable);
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
      this.#resumable?.isKept === true
        ? this.#parts.transaction.repeatWatch()
        : this.#parts.transaction.watch(database, keys, bytes),
    );
  }

  #select(entry: CommandEntry, args: readonly string[]): void {
    const text = args[0] as string;
    if (this.#parts.transaction.open)
      return this.#queue(queuedSelect(this.#caller, this.#parts.transaction, entry, text), args);
    const reply = this.#resumable?.isKept === true ? undefined : selectAtOnce(this.#caller, text);
    if (reply !== undefined) return this.#run(entry.name, () => reply, args);
    this.#awaitOutcome();
    this.#ask(entry.name, { code: INTERNAL.select, args }, (outcome) => {
      if (outcome === OK) this.#caller.client.database = Number(text);
      return outcome;
    });
  }

  /** Sends a read whose outcome the connection needs. It follows earlier writes through the log. */
  #ask(name: string, { code, args }: QueuedCommand, finish: (outcome: ClientReply) => ClientReply): void {
    const reply = this.#responder.open(name, this.#readsInLog() ? 'write' : 'read');
    reply.finish = finish;
    if (reply.route === 'read') this.#access.replica.read(code, args, this.#responder, reply.token);
    else this.#write(code, args, reply.token);
  }

  #exec(isRepeatable: boolean): void {
    const execution = this.#parts.transaction.take(this.#caller);
    if (execution instanceof ErrorReply) return this.#responder.reply('exec', execution);
    if (execution.hasLostWatches && this.#resumable?.isKept !== true)
      return this.#responder.reply('exec', NULL_ARRAY);
    if (execution.args === undefined) {
      // Open the reply first, because a queued command may change how replies are sent.
      const reply = this.#responder.open('exec', 'server');
      return this.#responder.settleExecuted(reply, execution.finish([]));
    }
    if (execution.local) this.#awaitOutcome();
    const reply = this.#responder.open('exec', 'write');
    reply.finish = execution.finish;
    const { code, args } = inDatabase(this.#caller.client.database, 'write', INTERNAL.exec, execution.args);
    this.#write(code, args, reply.token, isRepeatable);
  }
}
