/**
 * Decides whether a request is refused, must wait, or may run now. `RequestRouter` then runs it, and
 * `Responder` collects its reply. `command-table.ts` defines how each command is handled.
 */
import { COST_BYTES } from '../../../flow/limits.ts';
import { SUBSCRIBE_COMMANDS } from '../../../kv/acl/other-commands.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import type { Failure } from '../../../replica/replica-api.ts';
import { subscriberOf } from '../client/client-subscriber.ts';
import { fullName } from '../commands/connection-command.ts';
import { admissionKind } from './admission-kind.ts';
import type { CommandEntry } from '../commands/command-entry.ts';
import {
  isHttp,
  refusalOf,
  refusalOfTooLarge,
  refuseLargeRequest,
  RETRY_REFUSED,
  unknownCommand,
} from '../commands/command-refusal.ts';
import { commandEntry, entryForArguments } from '../commands/command-table.ts';
import type { ConnectionCaller } from './connection-caller.ts';
import type { ConnectionParts } from './connection-parts.ts';
import { isPausedBy } from './paused-requests.ts';
import { mustWaitForEarlier } from './program-order.ts';
import type { RequestHooks, Resumption, SlotCheck } from './request-hooks.ts';
import { QuorumWait } from './quorum-wait.ts';
import { RequestRouter } from './request-router.ts';
import { Responder } from './responder.ts';
import { disabledCommand, hasModuleCommands } from '../commands/modules.ts';

export class Dispatcher {
  readonly responder: Responder;
  /** Whether the client left while this replica was starting, or did not serve a hash slot yet. */
  hasLeftWhileHeld = false;
  readonly #caller: ConnectionCaller;
  readonly #parts: ConnectionParts;
  readonly #slots: SlotCheck;
  readonly #resumption: Resumption;
  readonly #router: RequestRouter;
  /** Set while CLIENT PAUSE holds the current request. It withdraws the client from the pause. */
  #leavePause: (() => void) | undefined;
  /** The last known command, as the client spelled it. Pipelines often repeat a command. */
  #lastName = '';
  #lastEntry: CommandEntry | undefined;

  constructor(caller: ConnectionCaller, parts: ConnectionParts, hooks: RequestHooks) {
    this.#caller = caller;
    this.#parts = parts;
    this.#slots = hooks.slots;
    this.#resumption = hooks.resumption;
    this.responder = new Responder(parts, hooks, new QuorumWait(parts, caller.access));
    this.#router = new RequestRouter(caller, parts, hooks, this.responder);
  }

  /** The memory that the transaction and the subscriptions use. */
  get heldBytes(): number {
    const { subscriber, resumableSubscriber } = this.#caller.client;
    return this.#parts.transaction.bytes + (subscriber?.bytes ?? 0) + (resumableSubscriber?.changeBytes ?? 0);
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
    const { name, args } = this.#parts.parser;
    const entry = commandEntry(name);
    return entry !== undefined && this.#isHeld(entryForArguments(entry, args));
  }

  /** A replica that is starting answers only the commands that need no data, such as `PING` and `INFO`. */
  #isHeld(entry: CommandEntry): boolean {
    if (
      this.#parts.server.isStarting &&
      (entry.kind !== 'local' || entry.delegate !== undefined || entry.isPubSub)
    )
      return true;
    return mustWaitForEarlier(entry, this.#parts);
  }

  /** Handles the parser's request. Returns false if it must wait, and must be dispatched again later. */
  dispatch(): boolean {
    const { name, args, bytes } = this.#parts.parser;
    const { client, access, server } = this.#caller;
    this.#resumption.begin();
    const named = name === this.#lastName ? this.#lastEntry : this.#lookUp(name);
    if (named === undefined) return this.#refuseUnknown(name, args);
    const entry = entryForArguments(named, args);
    const refusal =
      refusalOf(entry, args, client.authenticated, server.replica) ??
      refuseLargeRequest(entry, args, bytes) ??
      client.subscriber?.refusalOf(entry.name);
    if (refusal !== undefined) return this.#refuse(entry, refusal);
    if (!this.#mayRun(entry, args)) return false;
    if (entry.module !== undefined && !hasModuleCommands(server, entry.module))
      return this.#refuse(entry, disabledCommand(name));
    client.lastCommand = fullName(entry, args);
    if (access.needsChecks || entry.guarded) {
      const verdict = access.check(entry, args, this.responder.arrivedMs);
      if (verdict !== undefined) return verdict !== 'later' && this.#refuse(entry, verdict);
    }
    const checked = this.#slots.check(entry, args, this.responder.arrivedMs);
    if (checked === 'later') return false;
    if (checked instanceof ErrorReply) return this.#refuse(entry, checked);
    server.statistics.commandsProcessed += 1;
    access.isUnused = false;
    this.#router.route(entry, checked);
    return true;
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
    if (this.#parts.server.pause.mode !== undefined && this.#waitsForPause(entry, args)) return false;
    if (entry.isPubSub && !transaction.open && this.#waitsForSubscription(entry)) return false;
    const kind = admissionKind(entry, replies, transaction, this.#caller.client);
    if (!this.#resumption.admits(entry, args, kind === 'write')) return false;
    const isRead = transaction.open ? kind === 'read' : entry.data?.access === 'read' && !entry.isPubSub;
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
    return this.#parts.server.replica.admission.expectedCost(data.code, args) * (1 + heldBytes / bytes);
  };

  /** The parser has skipped a request that is over a limit. */
  refuseTooLarge(): void {
    const { name, excess } = this.#parts.parser;
    this.#resumption.begin();
    const entry = commandEntry(name);
    const error = refusalOfTooLarge(entry, excess, this.#caller.client, this.#parts.server.observer);
    if (entry === undefined) this.responder.refuse('unknown', error);
    else this.#refuse(entry, error);
  }

  /** Replies with a protocol error when the parser cannot parse the client's input. */
  refuseStream(): void {
    this.#resumption.begin();
    this.responder.replyRefused('', new ErrorReply(`ERR Protocol error: ${this.#parts.parser.error}`));
  }

  /** Called when the parser needs more input. */
  skipEmptyInput(): void {
    if (!this.#resumption.hasEmptyInput) return;
    this.#resumption.begin();
    this.responder.skip();
  }

  /** Stops waiting because the client has closed or half-closed the connection. */
  leave(): void {
    this.responder.leave();
    const isHeld = this.#parts.server.isStarting || this.#parts.wait.reason === 'slot';
    this.hasLeftWhileHeld ||= isHeld;
    if (this.#leavePause === undefined && !(isHeld && this.isBlockingPop)) return;
    // A gateway must learn that the write has not run, so that its retry may.
    if (!isHeld && !this.#parts.connection.isClosed && this.#slots.disown?.() === true) return;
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

  /** A paused client counts as blocked. As in Redis, its request is dropped if it disconnects. */
  #waitsForPause(entry: CommandEntry, args: readonly string[]): boolean {
    const { pause, statistics } = this.#parts.server;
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
    this.#parts.server.statistics.blockedClients -= 1;
    // The pause does not count towards the duration of the command.
    this.responder.arrivedMs = this.#parts.server.loop.nowMs();
    this.#parts.wait.resume('pause');
  }

  #waitsForSubscription({ name, kind }: CommandEntry): boolean {
    const { arrivedMs } = this.responder;
    const waits = SUBSCRIBE_COMMANDS.has(name)
      ? !subscriberOf(this.#caller).hasCaughtUp(arrivedMs, this.#subscriptionStarted)
      : kind === 'data' &&
        this.#parts.server.startingSubscriptions.holds(arrivedMs, this.#subscriptionStarted);
    if (waits) this.#parts.wait.begin('subscription');
    return waits;
  }

  readonly #subscriptionStarted = (): void => this.#parts.wait.resume('subscription');

  /** A refused EXEC ends its transaction. */
  #refuse({ name, transaction }: CommandEntry, why: ErrorReply | Failure): true {
    if (why instanceof ErrorReply) {
      const error = transaction === 'exec' ? this.#parts.transaction.abort(why) : why;
      // EXECABORT would suggest that the transaction has had no effect.
      this.responder.refuse(name, why === RETRY_REFUSED ? why : error);
    } else this.responder.replyRefused(name, why);
    return true;
  }

  #refuseUnknown(name: string, args: readonly string[]): true {
    if (isHttp(name)) this.#parts.connection.kill();
    else this.responder.refuse('unknown', unknownCommand(name, args));
    return true;
  }
}
