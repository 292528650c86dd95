/**
 * Reserves an entry in the reply queue for each request of a connection, and fills it when the reply is
 * known. It receives the replica's outcomes, and so it also knows whether the client is blocked.
 */
import type { PausedRead } from '../../../kv/execution/paused-command.ts';
import { LATE_POP_MS } from '../../../../lib/redis/late-pop.ts';
import { type ErrorReply, NULL_ARRAY, Status } from '../../../../lib/redis/reply.ts';
import type { Failure, Outcome, ReplySink, PopReceipt, Requester } from '../../../replica/replica-api.ts';
import type { Client } from '../client/client.ts';
import type { PendingRequest, Route } from '../output/reply-queue.ts';
import { type ClientReply, type CommandResult, LaterReply, NO_REPLY } from '../wire/client-reply.ts';
import type { ConnectionParts } from './connection-parts.ts';
import type { QuorumWait } from './quorum-wait.ts';
import {
  type Handling,
  OUTCOME_FOLLOWS,
  type RequestHooks,
  type Resumption,
  type SlotCheck,
} from './request-hooks.ts';

const QUEUED = new Status('QUEUED');

export class Responder implements ReplySink {
  /** The monotonic time at which the current request arrived. */
  arrivedMs = 0;
  readonly quorumWait: QuorumWait;
  readonly #client: Client;
  readonly #parts: ConnectionParts;
  readonly #slots: SlotCheck;
  readonly #resumption: Resumption;
  /** Set while the client is blocked on a key. See `ReplySink.beginWait`. */
  #blocked: { token: number; leave: () => void; isTaking: (() => boolean) | undefined } | undefined;
  /** When the client was last unblocked. Time spent blocked does not count towards a command's duration. */
  #unblockedMs = Number.NEGATIVE_INFINITY;
  #hasLeft = false;
  /** Set once the reply to a pop has been withheld. No later reply can be sent then. */
  #hasGivenUp = false;
  /** Set from `takeReceipt` until the outcome that it announces. */
  #receipt: PopReceipt | undefined;
  /** When the last popped elements were queued for the client. */
  #poppedMs = Number.NEGATIVE_INFINITY;
  /** Set while the replica holds the arguments of a large write. A connection has at most one. */
  #largeWrite: { readonly token: number; released?: () => void } | undefined;

  constructor(parts: ConnectionParts, { slots, resumption }: RequestHooks, quorumWait: QuorumWait) {
    this.quorumWait = quorumWait;
    this.#client = parts.connection.client;
    this.#parts = parts;
    this.#slots = slots;
    this.#resumption = resumption;
  }

  /** Reserves the current request's entry in the reply queue. */
  open(name: string, route: Route, handling: Handling = 'executed'): PendingRequest {
    const client = this.#client;
    const { parser, replies, transaction, backpressure } = this.#parts;
    const request = replies.open(name, route, client.protocol, this.arrivedMs, parser.bytes, parser.args);
    request.command = client.lastCommand;
    request.database = client.database;
    request.spelling = parser.name;
    request.user = client.login.user;
    request.silent = client.replyMode !== 'on';
    if (client.replyMode === 'skipNext') client.replyMode = 'on';
    client.tracking?.opened(request, parser.args, transaction.open);
    if (route === 'server') backpressure.replied();
    this.#resumption.opened(request, handling);
    return request;
  }

  /** Replies to the current request. */
  reply(name: string, value: CommandResult): void {
    this.settleExecuted(this.open(name, 'server'), value);
  }

  replyQueued(name: string): void {
    this.#fill(this.open(name, 'server', 'queued'), QUEUED);
  }

  /** Replies to a request that was not executed. An open transaction will fail. */
  replyRefused(name: string, value: ErrorReply | Failure): void {
    this.#parts.transaction.markFailed();
    this.#fill(this.open(name, 'server', 'refused'), value);
  }

  /** Like `replyRefused`, and counts the error. */
  refuse(name: string, error: ErrorReply): void {
    this.#parts.server.diagnostics.rejected(name === 'unknown' ? undefined : name, error);
    this.replyRefused(name, error);
  }

  /** Handles input that has no reply. It still needs an entry if it must not be repeated after a move. */
  skip(): void {
    if (!this.#client.isResumable) return;
    const request = this.#parts.replies.open('', 'server', this.#client.protocol, this.arrivedMs, 0);
    request.silent = true;
    this.#resumption.opened(request, 'skipped');
    this.#fill(request, NO_REPLY);
  }

  settleExecuted(request: PendingRequest, value: CommandResult, endMs?: number): void {
    if (value instanceof LaterReply) return this.#settleWhenKnown(request, value);
    const { loop, diagnostics } = this.#parts.server;
    const durationMs = (endMs ?? loop.nowMs()) - Math.max(request.arrivedMs, this.#unblockedMs);
    diagnostics.executed(this.#client, request, value, durationMs);
    this.#fill(request, value);
  }

  #settleWhenKnown(request: PendingRequest, later: LaterReply): void {
    // The reply of `PUBLISH` can come while a later request of its pipeline waits for another reason.
    if (this.#parts.wait.reason === undefined) this.#parts.wait.begin('outcome');
    later.whenKnown((value) => {
      this.settleExecuted(request, value);
      this.#parts.connection.replied();
    });
  }

  #fill(request: PendingRequest, value: ClientReply): void {
    const { replies, wait } = this.#parts;
    this.#resumption.settling(request, value);
    replies.settle(request, value);
    if (replies.unsettled === 0) wait.resume('outcome');
  }

  // --- Called by the replica --------------------------------------------------------------------

  settle(token: number, outcome: Outcome, endMs?: number, wasUnblocked = false): void {
    if (this.#receipt !== undefined) return this.#settlePop(token, outcome, this.#receipt);
    const { replies, backpressure, server, connection } = this.#parts;
    if (this.#blocked?.token === token) this.#endBlock();
    const request = replies.at(token);
    const reviewed = this.quorumWait.review(request, outcome, this);
    if (reviewed === OUTCOME_FOLLOWS) return;
    const shown = this.#slots.review(request, reviewed, this);
    if (shown === OUTCOME_FOLLOWS) return;
    const { route } = request;
    backpressure.replied();
    backpressure.executed(route);
    this.#endLargeWrite(token);
    if (shown === undefined) return;
    if ((route === 'read' && request.name !== 'exec') || route === 'readInLog')
      server.diagnostics.countRead(outcome);
    this.settleExecuted(request, request.finish === undefined ? shown : request.finish(shown), endMs);
    if (this.#client.tracking !== undefined) {
      replies.keepAheadOfPushes(request);
      this.#client.tracking.answered(request, outcome, wasUnblocked);
    }
    this.#resumption.answered(request);
    connection.replied();
  }

  takeReceipt(_token: number, receipt: PopReceipt): true {
    this.#receipt = receipt;
    return true;
  }

  holdLater(): void {
    this.#parts.wait.begin('outcome');
  }

  /** The elements return to their key if the client has given up, which a pause may have hidden so far. */
  #settlePop(token: number, outcome: Outcome, receipt: PopReceipt): void {
    const { loop } = this.#parts.server;
    const wasBlocked = this.#blocked?.token === token;
    this.#receipt = undefined;
    if (wasBlocked) this.#endBlock();
    // The sockets are polled between two deferred callbacks.
    if (!receipt.followsPause) this.#deliverPop(token, outcome, receipt, wasBlocked);
    else loop.defer(() => loop.defer(() => this.#deliverPop(token, outcome, receipt, wasBlocked)));
  }

  #deliverPop(token: number, outcome: Outcome, receipt: PopReceipt, wasBlocked: boolean): void {
    const { replies, connection, server } = this.#parts;
    const request = replies.at(token);
    // After `CLIENT REPLY OFF`, a pop is only meant to remove its elements.
    if (request.silent && !wasBlocked && !this.#hasGivenUp) receipt.settle(true);
    else if (!this.#hasGivenUp && !replies.isClosed && !this.#isLate(request, receipt, wasBlocked))
      request.receipt = receipt;
    else {
      receipt.settle(false);
      connection.endAfterReplies();
      if (!request.silent || !this.#hasGivenUp) replies.silenceFrom(request);
      this.#hasGivenUp = true;
      return this.settle(token, NULL_ARRAY);
    }
    this.#poppedMs = server.loop.nowMs();
    this.settle(token, outcome);
  }

  #isLate({ arrivedMs }: PendingRequest, receipt: PopReceipt, wasBlocked: boolean): boolean {
    if (!this.#hasLeft) return false;
    const sinceMs = Math.max(receipt.earliestArrivalMs(arrivedMs), this.#poppedMs);
    return wasBlocked || this.#parts.server.loop.nowMs() - sinceMs >= LATE_POP_MS;
  }

  beginWait(token: number, leave: () => void, isTaking?: () => boolean): void {
    const { replies, server } = this.#parts;
    this.#blocked = { token, leave, isTaking };
    // No outcome follows if the client leaves.
    this.#endLargeWrite(token);
    server.statistics.blockedClients += 1;
    replies.endReservation(replies.at(token));
    server.diagnostics.monitors.showWaiting(this.#client, replies.at(token));
    this.#resumption.blocked();
    if (this.#hasLeft) this.leave();
  }

  blockedMs(token: number): number {
    return this.#parts.replies.at(token).blockedMs;
  }

  noteResolved(token: number, args: readonly string[]): void {
    this.#resumption.resolved(this.#parts.replies.at(token), args);
  }

  takeSteps(token: number, read: PausedRead): true {
    const { replies } = this.#parts;
    replies.stream(replies.at(token), read);
    return true;
  }

  lacksRoom(token: number): boolean {
    return this.#parts.replies.mustWait(token);
  }

  sinceMs(): number {
    return this.#parts.backpressure.waitingSinceMs;
  }

  awaitsOutcome(token: number): boolean {
    return this.quorumWait.holds(this.#parts.replies.at(token), this);
  }

  originMs(token: number): number {
    return this.#parts.replies.at(token).arrivedMs;
  }

  requester(token: number): Requester {
    const { remoteAddress, name } = this.#client;
    return { user: this.#parts.replies.at(token).user, address: remoteAddress, name };
  }

  // --- Blocked clients and large writes ---------------------------------------------------------

  get isBlocked(): boolean {
    return this.#blocked !== undefined;
  }

  /** Whether the client has closed or half-closed the connection. */
  get hasLeft(): boolean {
    return this.#hasLeft;
  }

  /** Called when the client has left. Its connection is closed as soon as it is blocked. */
  leave(): void {
    this.#hasLeft = true;
    const blocked = this.#blocked;
    if (blocked === undefined) return;
    const { connection, replies } = this.#parts;
    this.#endBlock();
    blocked.leave();
    if (!connection.isStillRead) return connection.kill();
    connection.endAfterReplies();
    const request = replies.at(blocked.token);
    request.silent = true;
    this.settle(blocked.token, NULL_ARRAY, undefined, true);
    // An element may have been taken meanwhile. A gateway must not report its reply as written.
    request.position = request.previousPosition;
  }

  /** See `ClientHandle`. */
  unblock(reply: Outcome): boolean {
    const wait = this.#blocked;
    if (wait === undefined || wait.isTaking?.() === true) return false;
    wait.leave();
    this.settle(wait.token, reply, undefined, true);
    return true;
  }

  /** See `Dispatcher.cancelWait`. */
  cancelWait(): boolean {
    if (this.#blocked === undefined || this.#blocked.isTaking?.() === true) return false;
    this.#parts.replies.at(this.#blocked.token).silent = true;
    return this.unblock(NULL_ARRAY);
  }

  #endBlock(): void {
    const { loop, statistics } = this.#parts.server;
    this.#blocked = undefined;
    this.#unblockedMs = loop.nowMs();
    statistics.blockedClients -= 1;
  }

  beginLargeWrite(token: number): void {
    this.#largeWrite = { token };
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
}
