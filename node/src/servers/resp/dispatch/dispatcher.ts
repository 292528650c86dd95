/**
 * Decides whether a request is refused, must wait, or may run now. `RequestRouter` then runs it, and
 * `Responder` collects its reply. `command-table.ts` defines how each command is handled.
 */
import type { ClientLogin } from '../../../auth/passwords.ts';
import { COST_BYTES } from '../../../flow/limits.ts';
import { keysOfCommand } from '../../../kv/acl/catalog.ts';
import { SUBSCRIBE_COMMANDS } from '../../../kv/acl/other-commands.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import type { Failure } from '../../../replica/replica-api.ts';
import type { Client, ClientHandle } from '../client/client.ts';
import { ClientAccess } from './client-access.ts';
import { subscriberOf } from '../client/client-subscriber.ts';
import type { Caller } from '../client/caller.ts';
import { fullName } from '../commands/connection-command.ts';
import type { StreamSetup } from '../../gateway/resumable/session-holder.ts';
import { ResumableConnection } from '../../gateway/resumable/resumable-connection.ts';
import type { ServerContext } from '../server-context.ts';
import type { PortShards } from '../cluster/port-shards.ts';
import { ShardReadinessCounter } from '../../sharding/shard-readiness-counter.ts';
import { DirectSlotCheck } from '../../sharding/direct-slot-check.ts';
import { admissionKind, mayUseLog } from './admission-kind.ts';
import type { CommandEntry } from '../commands/command-entry.ts';
import {
  isHttp,
  refusalOf,
  refusalOfTooLarge,
  refuseLargeRequest,
  unknownCommand,
} from '../commands/command-refusal.ts';
import { commandEntry } from '../commands/command-table.ts';
import type { ConnectionParts } from './connection-parts.ts';
import { DispatchWait } from './dispatch-wait.ts';
import { isPausedBy } from './paused-requests.ts';
import { mustWaitForEarlier } from './program-order.ts';
import { RequestRouter } from './request-router.ts';
import { Responder } from './responder.ts';
import { refuseInClusterMode } from '../commands/select-command.ts';
import { Transaction } from '../commands/transaction/transaction.ts';

export class Dispatcher implements Caller {
  readonly client: Client;
  readonly server: ServerContext;
  readonly access: ClientAccess;
  readonly responder: Responder;
  /** Undefined unless the client is connected through a gateway. */
  readonly resumable: ResumableConnection | undefined;
  readonly #parts: ConnectionParts;
  readonly #router: RequestRouter;
  readonly #survey: ShardReadinessCounter;
  /** Undefined until the connection sends a request to a sharded cluster. */
  #shardGate: DirectSlotCheck | undefined;
  /** Set while CLIENT PAUSE holds the current request. It withdraws the client from the pause. */
  #leavePause: (() => void) | undefined;
  /** The last known command, as the client spelled it. Pipelines often repeat a command. */
  #lastName = '';
  #lastEntry: CommandEntry | undefined;

  constructor(given: Omit<ConnectionParts, 'transaction' | 'wait'>, setup: StreamSetup | undefined) {
    const { connection, server, parser, replies, backpressure } = given;
    const transaction = new Transaction(server.replica);
    const wait = new DispatchWait(connection);
    const parts = { connection, server, parser, replies, backpressure, transaction, wait };
    this.#parts = parts;
    this.server = server;
    this.client = connection.client;
    this.client.transaction = transaction;
    this.access = new ClientAccess(parts);
    this.resumable = setup && new ResumableConnection(setup, this, parts);
    if (this.resumable !== undefined) this.access.writeThrough(this.resumable.submit.bind(this.resumable));
    this.responder = new Responder(parts, this.resumable);
    this.#survey = new ShardReadinessCounter(parts);
    this.#router = new RequestRouter(this, parts);
  }

  get connection(): ClientHandle {
    return this.#parts.connection;
  }

  /** The memory that the transaction and the subscriptions use. */
  get heldBytes(): number {
    return this.#parts.transaction.bytes + (this.client.subscriber?.bytes ?? 0);
  }

  get transactionBytes(): number {
    return this.#parts.transaction.bytes;
  }

  /** Whether the current request takes an element and may block for it, like `BRPOP`. */
  get isBlockingPop(): boolean {
    return (
      !this.#parts.transaction.open &&
      commandEntry(this.#parts.parser.name)?.data?.blockingWrite !== undefined
    );
  }

  /** Whether the client is blocked on a key or by CLIENT PAUSE. */
  get isWaiting(): boolean {
    return this.responder.isBlocked || this.#parts.wait.reason === 'pause';
  }

  /** Whether any request may be dispatched now. */
  mayDispatch(): boolean {
    return this.#parts.wait.reason === undefined;
  }

  /** Whether the current request must still wait for earlier ones, or for the replica to start. */
  mustWait(): boolean {
    const entry = commandEntry(this.#parts.parser.name);
    return entry !== undefined && this.#isHeld(entry);
  }

  /** A replica that is starting answers only the commands that need no data, such as `PING` and `INFO`. */
  #isHeld(entry: CommandEntry): boolean {
    if (this.server.isStarting && (entry.kind !== 'local' || entry.delegate !== undefined || entry.isPubSub))
      return true;
    return mustWaitForEarlier(entry, this.#parts, this.resumable !== undefined);
  }

  /** Handles the parser's request. Returns false if it must wait, and must be dispatched again later. */
  dispatch(): boolean {
    const { name, args, bytes } = this.#parts.parser;
    this.resumable?.beginRequest();
    const entry = name === this.#lastName ? this.#lastEntry : this.#lookUp(name);
    if (entry === undefined) return this.#refuseUnknown(name, args);
    const refusal =
      refusalOf(entry, args, this.client.authenticated, this.server.replica) ??
      refuseLargeRequest(entry, args, bytes) ??
      this.client.subscriber?.refusalOf(entry.name);
    if (refusal !== undefined) return this.#refuse(entry, refusal);
    if (!this.#mayRun(entry, args)) return false;
    this.client.lastCommand = fullName(entry, args);
    if (this.access.needsChecks || entry.guarded) {
      const verdict = this.access.check(entry, args, this.responder.arrivedMs);
      if (verdict !== undefined) return verdict !== 'later' && this.#refuse(entry, verdict);
    }
    const { sharding } = this.server;
    if (sharding?.isSharded === true) return this.#runInShard(entry, args, sharding);
    this.#survey.note(entry, args);
    return this.#run(entry, args, false);
  }

  #runInShard(entry: CommandEntry, args: readonly string[], shards: PortShards): boolean {
    // A gateway finds the owner itself, from the refusals of the state machine.
    if (this.resumable !== undefined) {
      const prepared = this.resumable.prepare(entry, args);
      if (prepared === 'later') return false;
      this.#survey.note(entry, args);
      return prepared instanceof ErrorReply
        ? this.#refuse(entry, prepared)
        : this.#run(entry, prepared, false);
    }
    this.#shardGate ??= new DirectSlotCheck(this, this.#parts, shards, this.#survey);
    const verdict = this.#shardGate.check(entry, args, this.responder.arrivedMs);
    if (verdict instanceof ErrorReply) return this.#turnAway(entry, args, verdict);
    return verdict !== 'later' && this.#run(entry, args, verdict === 'repeatable');
  }

  #run(entry: CommandEntry, args: readonly string[], isRepeatable: boolean): true {
    this.server.statistics.commandsProcessed += 1;
    this.access.isUnused = false;
    if (this.server.mode === 'cluster') {
      const error = refuseInClusterMode(entry, args) ?? this.#redirectionOf(entry, args);
      if (error !== undefined) return this.#turnAway(entry, args, error);
    }
    this.#router.route(entry, args, isRepeatable);
    return true;
  }

  /** Refuses a request that this replica does not serve, although it may serve the next one for the key. */
  #turnAway(entry: CommandEntry, args: readonly string[], error: ErrorReply): true {
    if (entry.transaction === 'watch' && this.server.sharding?.isSharded === true)
      this.#parts.transaction.missWatch(args);
    return this.#refuse(entry, error);
  }

  #lookUp(name: string): CommandEntry | undefined {
    this.#lastEntry = commandEntry(name);
    this.#lastName = this.#lastEntry === undefined ? '' : name;
    return this.#lastEntry;
  }

  /** Checks every condition for which a request can wait, except its permissions. */
  #mayRun(entry: CommandEntry, args: readonly string[]): boolean {
    const { replies, transaction, backpressure } = this.#parts;
    if (this.#isHeld(entry)) return false;
    if (this.server.pause.mode !== undefined && this.#waitsForPause(entry, args)) return false;
    if (entry.isPubSub && !transaction.open && this.#waitsForSubscription(entry)) return false;
    const kind = admissionKind(
      entry,
      replies,
      transaction,
      this.client.readOnly,
      this.resumable !== undefined,
    );
    if (
      this.resumable?.admits(
        entry,
        args,
        kind === 'write' || mayUseLog(entry, replies, transaction, this, args),
      ) === false
    )
      return false;
    const isRead = entry.data?.access === 'read' && !entry.isPubSub && !transaction.open;
    if ((isRead || kind === 'write') && !replies.hasRoomFor(entry.name, args, isRead)) return false;
    return kind === undefined || backpressure.isAdmitted(kind, this.#expectedCost);
  }

  /**
   * The cost of the current request and of the rest of its pipeline, which is assumed to be similar. That of
   * `EXEC` is estimated from the size of the transaction.
   */
  readonly #expectedCost = (): number => {
    const { name, args, bytes, heldBytes } = this.#parts.parser;
    const data = commandEntry(name)?.data;
    if (data === undefined) return this.#parts.transaction.bytes / COST_BYTES;
    return this.server.replica.admission.expectedCost(data.code, args) * (1 + heldBytes / bytes);
  };

  /** The parser has skipped a request that is over a limit. */
  refuseTooLarge(): void {
    const { name, excess } = this.#parts.parser;
    this.resumable?.beginRequest();
    const entry = commandEntry(name);
    const error = refusalOfTooLarge(entry, excess, this.client, this.server.observer);
    if (entry === undefined) this.responder.refuse('unknown', error);
    else this.#refuse(entry, error);
  }

  /** Replies with a protocol error when the parser cannot parse the client's input. */
  refuseStream(): void {
    this.resumable?.beginRequest();
    this.responder.replyRefused('', new ErrorReply(`ERR Protocol error: ${this.#parts.parser.error}`));
  }

  /**
   * Called when the parser needs more input. It may have skipped empty lines, which a gateway still keeps.
   */
  skipEmptyInput(): void {
    if (this.resumable?.hasEmptyInput !== true) return;
    this.resumable.beginRequest();
    this.responder.skip();
  }

  /** Stops waiting because the client has closed or half-closed the connection. */
  leave(): void {
    this.responder.leave();
    // A blocking command that is held until the replica or its shard serves must not take an element later.
    const isHeld =
      this.server.isStarting || (this.resumable === undefined && this.#parts.wait.reason === 'shard');
    if (this.#leavePause === undefined && !(isHeld && this.isBlockingPop)) return;
    this.#parts.connection.kill();
    this.#endPause();
  }

  /**
   * Drops the request of a blocked or paused client without a reply. If it returns true, the caller must end
   * the connection. It returns false while an element may be on its way to the client.
   */
  cancelWait(): boolean {
    if (this.#leavePause === undefined) return this.responder.cancelWait();
    this.#endPause();
    return true;
  }

  endAfterReplies(): void {
    this.#parts.connection.endAfterReplies();
  }

  reset(): void {
    this.#parts.transaction.reset();
    this.client.reset();
    this.access.logOut();
  }

  admit(login: ClientLogin, password: string | undefined): void {
    this.access.logIn(login);
    if (this.resumable !== undefined) this.client.password = password;
  }

  /** A paused client counts as blocked. As in Redis, its request is dropped if it disconnects. */
  #waitsForPause(entry: CommandEntry, args: readonly string[]): boolean {
    const { pause, statistics } = this.server;
    const { transaction, wait } = this.#parts;
    if (pause.mode === undefined || !isPausedBy(pause.mode, entry, args, transaction)) return false;
    statistics.blockedClients += 1;
    wait.begin('pause');
    this.#leavePause = pause.hold(() => this.#endPause());
    if (this.responder.hasLeft) this.leave();
    return true;
  }

  #endPause(): void {
    if (this.#leavePause === undefined) return;
    this.#leavePause();
    this.#leavePause = undefined;
    this.server.statistics.blockedClients -= 1;
    // The pause does not count towards the duration of the command.
    this.responder.arrivedMs = this.server.loop.nowMs();
    this.#parts.wait.resume('pause');
  }

  #waitsForSubscription({ name, kind }: CommandEntry): boolean {
    const { arrivedMs } = this.responder;
    const waits = SUBSCRIBE_COMMANDS.has(name)
      ? !subscriberOf(this).hasCaughtUp(arrivedMs, this.#subscriptionStarted)
      : kind === 'data' && this.server.startingSubscriptions.holds(arrivedMs, this.#subscriptionStarted);
    if (waits) this.#parts.wait.begin('subscription');
    return waits;
  }

  readonly #subscriptionStarted = (): void => this.#parts.wait.resume('subscription');

  /** Returns the redirection to the leader on the cluster port, or undefined to serve the request here. */
  #redirectionOf(entry: CommandEntry, args: readonly string[]): ErrorReply | undefined {
    const key =
      entry.keys.first > 0
        ? args[entry.keys.first - 1]
        : entry.data && keysOfCommand(entry.name, args)[0]?.key;
    if (key === undefined || (this.client.readOnly && entry.data?.access === 'read')) return undefined;
    return this.server.topology.redirectionOf(key, this.responder.arrivedMs);
  }

  /** A refused EXEC ends its transaction. */
  #refuse({ name, transaction }: CommandEntry, why: ErrorReply | Failure): true {
    if (why instanceof ErrorReply)
      this.responder.refuse(name, transaction === 'exec' ? this.#parts.transaction.abort(why) : why);
    else this.responder.replyRefused(name, why);
    return true;
  }

  #refuseUnknown(name: string, args: readonly string[]): true {
    if (isHttp(name)) this.#parts.connection.kill();
    else this.responder.refuse('unknown', unknownCommand(name, args));
    return true;
  }
}
