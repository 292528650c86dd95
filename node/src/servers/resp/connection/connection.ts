/**
 * One client's connection: reads requests from its transport, and sends replies when they are known. A `SET`
 * goes from top to bottom:
 *
 *     Connection     reads bytes and parses a request; `Backpressure` decides when it may be taken
 *     Dispatcher     finds the command, and checks that it may run now
 *     RequestRouter  reserves a slot in the `ReplyQueue`, and calls the replica
 *     (replica)      executes the command and settles it with the `Responder`, which fills the slot
 *     OutputBuffer   encodes the next replies, and writes them to the socket once per turn
 *
 * A subclass for each kind of client chooses the `RequestHooks`.
 */
import type { Bookmark } from '../../../pubsub/resumable-subscriber.ts';
import type { DisconnectReason } from '../../../events/replica-events.ts';
import type { Reply } from '../../../../lib/redis/reply.ts';
import { UNREAD_PUSHES_BYTES_MAX } from '../../../pubsub/limits.ts';
import { Backpressure } from '../output/backpressure.ts';
import type { Client, ConnectionUsage, DispatcherOwner } from '../client/client.ts';
import { JOB_COMMAND } from '../client/quirks/celery.ts';
import { Transaction } from '../commands/transaction/transaction.ts';
import type { ClientAccess } from '../dispatch/client-access.ts';
import { ConnectionCaller } from '../dispatch/connection-caller.ts';
import type { ConnectionParts } from '../dispatch/connection-parts.ts';
import { DispatchWait } from '../dispatch/dispatch-wait.ts';
import { Dispatcher } from '../dispatch/dispatcher.ts';
import type { RequestHooks } from '../dispatch/request-hooks.ts';
import type { ClientTransport, TransportListener } from '../output/client-transport.ts';
import { GracefulClose } from './graceful-close.ts';
import { ByteQueue } from '../wire/byte-queue.ts';
import { OutputBuffer } from '../output/output-buffer.ts';
import { RequestParser } from '../wire/parser.ts';
import { ReplyQueue } from '../output/reply-queue.ts';
import type { ServerContext } from '../server-context.ts';
import { requestLimitsOf } from '../../../replica/request-limits.ts';

/** How much further input is read from a client while it is blocked. */
const WAITING_INPUT_BYTES_MAX = 64 * 1024;

export interface ConnectionOwner extends ServerContext {
  /** Calls `work` once at the end of the turn. */
  schedule(connection: Connection): void;
  /** Called when the connection has closed. */
  remove(connection: Connection): void;
}

export abstract class Connection<Hooks extends RequestHooks = RequestHooks>
  implements DispatcherOwner, TransportListener
{
  readonly client: Client;
  /** The monotonic time at which the client connected. */
  readonly openedMs: number;
  protected readonly hooks: Hooks;
  protected hasInputEnded = false;
  readonly #transport: ClientTransport;
  readonly #server: ConnectionOwner;
  readonly #parser = new RequestParser(() => requestLimitsOf(this.#server.replica));
  /**
   * Input that has not been passed to the parser yet. It is read ahead only for a client that would deadlock.
   */
  readonly #backlog = new ByteQueue();
  readonly #replies = new ReplyQueue();
  readonly #output: OutputBuffer;
  readonly #backpressure: Backpressure;
  readonly #dispatcher: Dispatcher;
  readonly #access: ClientAccess;
  /** Set once the replica is shutting down. */
  #closing: GracefulClose | undefined;
  /** The parser holds a request that must wait for earlier ones. */
  #hasWaitingRequest = false;
  /** True while requests are pending that cannot be taken yet. The socket is not read in the meantime. */
  #stalled = false;
  #working = false;
  #scheduled = false;
  /** True once no more requests are taken. The socket closes after the last reply has been sent. */
  #ending = false;
  #closed = false;

  constructor(
    transport: ClientTransport,
    client: Client,
    server: ConnectionOwner,
    makeHooks: (caller: ConnectionCaller, parts: ConnectionParts) => Hooks,
  ) {
    this.openedMs = server.loop.nowMs();
    this.#transport = transport;
    this.client = client;
    this.#server = server;
    this.#output = new OutputBuffer(transport, this.#replies, server, this);
    this.#backpressure = new Backpressure(this, server, this.#replies, this.#output);
    const transaction = new Transaction(server.replica);
    client.transaction = transaction;
    const parts: ConnectionParts = {
      connection: this,
      server,
      parser: this.#parser,
      replies: this.#replies,
      backpressure: this.#backpressure,
      transaction,
      wait: new DispatchWait(this),
    };
    const caller = new ConnectionCaller(parts);
    this.#access = caller.access;
    this.hooks = makeHooks(caller, parts);
    this.#dispatcher = new Dispatcher(caller, parts, this.hooks);
    transport.start(this);
  }

  write(data: string | Buffer): void {
    this.#transport.write(data);
  }

  inputEnded(): void {
    this.hasInputEnded = true;
    this.#dispatcher.leave();
    this.work();
  }

  drained(): void {
    this.#output.drained();
  }

  closed(): void {
    this.#output.close();
    this.#closed = true;
    this.#ending = true;
    this.released();
    this.#dispatcher.responder.whenReleased(() => this.#backpressure.end());
    this.#parser.close();
    this.#backlog.clear();
    this.client.endPushes();
    this.#dispatcher.leave();
    this.#server.remove(this);
  }

  /** Called when the connection has closed, before its blocked request is withdrawn. */
  protected released(): void {}

  usage(): ConnectionUsage {
    return {
      isWaiting: this.#dispatcher.isWaiting,
      request: this.#parser.bytes,
      input: this.#inputBytes(),
      transaction: this.#dispatcher.heldBytes,
      output: this.#output.heldBytes,
      replies: this.#replies.length,
    };
  }

  /** The bytes received and sent so far. */
  get transferredBytes(): number {
    return this.#transport.receivedBytes + this.#transport.writtenBytes;
  }

  /** Whether the client waits for a reply, or listens as a subscriber or a monitor. */
  get expectsOutput(): boolean {
    const { subscriber, endMonitor } = this.client;
    return (
      this.#stalled || !this.#output.isEmpty || subscriber?.isSubscribed === true || endMonitor !== undefined
    );
  }

  unblock(reply: Reply): boolean {
    return this.#dispatcher.responder.unblock(reply);
  }

  kill(): void {
    this.#ending = true;
    this.#closed = true;
    this.#transport.destroy();
    this.#output.close();
  }

  whenKilled(done: () => void): void {
    done();
  }

  interrupt(_reason: string): void {
    this.kill();
  }

  forbidResumption(): void {}

  disconnect(reason: DisconnectReason, why?: string): void {
    if (why !== undefined) {
      const text = `closed the connection of Redis client ${this.client.remoteAddress}: ${why}`;
      this.#server.observer?.({ kind: 'notice', name: 'closing-client', text });
    }
    this.#server.observer?.({ kind: 'clientCut', reason });
    this.#server.diagnostics.countDisconnect(reason);
    this.kill();
  }

  push(encoded: string, bookmark?: Bookmark): void {
    if (this.#closed || this.#transport.isOutputEnded) return;
    this.#replies.push(encoded, bookmark);
    if (this.#replies.pushBytes <= UNREAD_PUSHES_BYTES_MAX) return this.workLater();
    this.disconnect(
      'slow-subscriber',
      `more than ${UNREAD_PUSHES_BYTES_MAX} bytes of messages are queued for it: read them faster`,
    );
  }

  /** See `ClientAccess.review`. */
  reviewAccess(): boolean {
    return !this.#closed && this.#access.review();
  }

  get isParked(): boolean {
    return false;
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  get isEnding(): boolean {
    return this.#ending;
  }

  get isStillRead(): boolean {
    return false;
  }

  endAfterReplies(): void {
    this.#ending = true;
  }

  /** Stops taking requests, sends the outstanding replies, and closes the connection. */
  drain(): void {
    this.#ending = true;
    this.work();
  }

  /** Whether the next reply may deliver a job. See `JobDeliveries`. */
  get awaitsJob(): boolean {
    return !this.#closed && this.#replies.length > 0 && this.client.lastCommand === JOB_COMMAND;
  }

  /**
   * Called every `CLOSE_SWEEP_MS` while the server closes. See `GracefulClose`. The client does not count as
   * idle while it `mayGetJob` on another connection.
   */
  closeGracefully(elapsedMs: number, mayGetJob = false): void {
    if (this.#closed) return;
    const closing = (this.#closing ??= new GracefulClose());
    const isIdle = this.#ending
      ? this.#transport.isOutputFinished
      : !mayGetJob && this.#output.isEmpty && this.#isBetweenRequests();
    closing.sweep(elapsedMs, isIdle);
    if (this.#transport.isOutputEnded) return;
    if (this.#dispatcher.cancelWait() || closing.endsNow) this.drain();
    // A job that was withheld is sent now, while its worker can still record it.
    else if (this.awaitsJob) this.workLater();
  }

  /** Closes the connection if it is half-closed, and its client has all replies and has been silent since. */
  closeIfAbandoned(): void {
    if (!this.#closed && this.#closing?.isAbandoned === true && this.#transport.isDelivered())
      this.#transport.destroy();
  }

  /** True unless the client is in the middle of a request, a pipeline or a transaction. */
  #isBetweenRequests(): boolean {
    const { queuedCommands, watchedKeys } = this.client.transaction;
    return !this.#stalled && this.#inputBytes() === 0 && queuedCommands < 0 && watchedKeys === 0;
  }

  replied(): void {
    // An EXEC may have subscribed after its client disconnected.
    if (this.#closed) this.client.endPushes();
    // If `work` is running, it sends the reply itself. Otherwise this call comes from within the replica,
    // which must not be re-entered.
    if (!this.#working) this.workLater();
  }

  workLater(): void {
    if (this.#scheduled || this.#closed) return;
    this.#scheduled = true;
    this.#server.schedule(this);
  }

  /** Dispatches as many requests and sends as many replies as possible. */
  work(): void {
    this.#scheduled = false;
    if (this.#closed || this.#working) return;
    this.#working = true;
    do {
      this.#takeRequests();
      this.#sendReplies();
    } while (this.#canContinue());
    this.#working = false;
    this.#accountMemory();
    if (!this.#stalled || this.#ending || this.#mayReadAhead()) this.#transport.resumeInput();
  }

  #inputBytes(): number {
    return this.#parser.heldBytes + this.#backlog.bytes;
  }

  /**
   * Requests are often much smaller than their replies, so they may fit when the replies no longer do. The
   * connection's own replies do not count against them: see `ClientMemory` on the largest user.
   */
  #mayReadAhead(): boolean {
    const { memory } = this.#server;
    return this.#output.isDeadlocked && memory.bytes - this.#output.memoryBytes < memory.limitBytes;
  }

  received(chunk: Buffer): void {
    this.#closing?.noteInput();
    // Input after QUIT or a protocol error is read and discarded, so that the client's EOF can arrive.
    if (this.#ending) return;
    this.#dispatcher.responder.arrivedMs = this.#server.loop.nowMs();
    this.client.lastRequestAtMs = this.#server.clock();
    this.#server.diagnostics.input.add(chunk.length);
    const isReadAhead = this.#stalled && this.#mayReadAhead();
    if (isReadAhead || this.#backlog.bytes > 0) this.#backlog.add(chunk.latin1Slice());
    else this.#parser.feed(chunk);
    if (this.#stalled) {
      // A blocked client's socket stays readable, so that a disconnect is noticed.
      const isWatched = this.#dispatcher.isWaiting && this.#inputBytes() <= WAITING_INPUT_BYTES_MAX;
      if (!isReadAhead && !isWatched) this.#transport.pauseInput();
      this.#accountMemory();
    } else this.work();
    this.#parser.release();
  }

  #takeRequests(): void {
    this.#stalled = false;
    this.#backpressure.beginTaking();
    for (let isFirst = true; !this.#ending; isFirst = false) {
      if (!(isFirst ? this.#mayTake() : this.#mayTakeAnother())) {
        this.#stalled = true;
        return;
      }
      if (!this.#hasWaitingRequest) {
        const parsed = this.#parser.next();
        if (parsed === 'more') {
          this.#dispatcher.skipEmptyInput();
          if (this.#fetchInput()) continue;
          if (this.#closing?.endsAfterPipeline === true && this.#isBetweenRequests()) this.#ending = true;
          return;
        }
        if (parsed === 'error') {
          this.#ending = true;
          this.#dispatcher.refuseStream();
          return;
        }
        if (parsed === 'tooLarge') {
          this.#dispatcher.refuseTooLarge();
          continue;
        }
      }
      if (this.refusesPops() && this.#dispatcher.isBlockingPop) {
        this.#ending = true;
        return;
      }
      this.#hasWaitingRequest = !this.#dispatcher.dispatch();
      if (this.#hasWaitingRequest) {
        this.#stalled = true;
        return;
      }
    }
  }

  /** Whether the connection ends instead of running a blocking pop. See `GracefulClose`. */
  protected refusesPops(): boolean {
    return this.#closing !== undefined;
  }

  protected get hasLeftWhileHeld(): boolean {
    return this.#dispatcher.hasLeftWhileHeld;
  }

  #mayTake(): boolean {
    return this.#dispatcher.mayDispatch() && this.#backpressure.mayTake();
  }

  #mayTakeAnother(): boolean {
    return this.#dispatcher.mayDispatch() && this.#backpressure.mayTakeAnother();
  }

  /** Called when the parser has consumed its input. Returns true if the backlog has supplied more. */
  #fetchInput(): boolean {
    const growingBytes = this.#parser.heldBytes + this.#dispatcher.transactionBytes;
    if (this.hasInputEnded && this.#backlog.bytes === 0) this.#ending = true;
    else this.#stalled = !this.#backpressure.mayArrive(this.#parser.requestBytes, growingBytes);
    if (this.#stalled || this.#backlog.bytes === 0) return false;
    this.#dispatcher.responder.arrivedMs = this.#server.loop.nowMs();
    this.#parser.feed(this.#backlog.take() as Buffer);
    return true;
  }

  /** Whether the connection is stalled, although it could take its remaining requests now. */
  #canContinue(): boolean {
    if (!this.#stalled || this.#ending) return false;
    return this.#mayTake() && !(this.#hasWaitingRequest && this.#dispatcher.mustWait());
  }

  #withholdsJob(): boolean {
    const { jobs } = this.#server.clusterClients;
    if (!jobs.areDelayed || this.#closing !== undefined) return false;
    const next = this.#replies.ready();
    return next !== undefined && jobs.withholds(next.name, next.value, () => this.workLater());
  }

  #sendReplies(): void {
    if (this.#closed || this.#withholdsJob()) return;
    if (this.#closing !== undefined && this.#replies.hasRefusal) {
      // Programs treat an error as fatal, but send the request elsewhere if the connection closes instead.
      this.#ending = true;
      if (this.#replies.unsettled > 0) return;
      this.#replies.silenceLastRefusals();
    }
    const hasMore = this.#output.send();
    this.repliesSent();
    if (hasMore) return this.workLater();
    if (!this.#ending || !this.#output.isEmpty) return;
    if (this.#closing === undefined) this.#transport.closeAfterOutput(this.#parser.error !== '');
    else if (this.#replies.pushBytes === 0) this.#transport.endOutput();
  }

  /** Called each time that the ready replies have been written. */
  protected repliesSent(): void {}

  #accountMemory(): void {
    if (this.#closed) return;
    const waitingBytes = this.#hasWaitingRequest ? this.#parser.bytes : 0;
    this.#backpressure.account(this.#inputBytes() + waitingBytes + this.#dispatcher.heldBytes);
    this.#output.account();
    // No event announces that memory has stopped being scarce, and a blocked client causes no further ones.
    if (this.#canContinue()) this.workLater();
    else this.#output.retryIfDeadlocked();
  }
}
