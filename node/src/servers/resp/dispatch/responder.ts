/**
 * Reserves an entry in the reply queue for each request of a connection, and fills it when the reply is
 * known. It receives the replica's outcomes, and so it also knows whether the client is blocked.
 */
import type { PausedRead } from '../../../kv/execution/paused-command.ts';
import { NotOwned } from '../../../kv/sharding/refusals.ts';
import { type ErrorReply, NULL_ARRAY, Status } from '../../../../lib/redis/reply.ts';
import { Failure, type Outcome, type ReplySink } from '../../../replica/replica-api.ts';
import type { Client } from '../client/client.ts';
import type { PendingReply, Route } from '../output/reply-queue.ts';
import type { Handling, ResumableConnection } from '../../gateway/resumable/resumable-connection.ts';
import { OvertakenRequests } from '../../sharding/overtaken-requests.ts';
import type { PortShards } from '../cluster/port-shards.ts';
import { type ClientReply, type CommandResult, LaterReply, NO_REPLY } from '../wire/client-reply.ts';
import { ReplyStream } from '../wire/reply-stream.ts';
import type { ConnectionParts } from './connection-parts.ts';

const QUEUED = new Status('QUEUED');

export class Responder implements ReplySink {
  /** The monotonic time at which the current request arrived. */
  arrivedMs = 0;
  readonly #client: Client;
  readonly #parts: ConnectionParts;
  readonly #resumable: ResumableConnection | undefined;
  /** Set while the client is blocked on a key. See `ReplySink.beginWait`. */
  #blocked: { token: number; leave: () => void; isTaking: (() => boolean) | undefined } | undefined;
  /** When the client was last unblocked. Time spent blocked does not count towards a command's duration. */
  #unblockedMs = Number.NEGATIVE_INFINITY;
  #hasLeft = false;
  /** Set while the replica holds the arguments of a large write. A connection has at most one. */
  #largeWrite: { readonly token: number; released?: () => void } | undefined;
  /** Undefined until a request needs it, which takes a sharded cluster. */
  #overtaken: OvertakenRequests | undefined;

  constructor(parts: ConnectionParts, resumable: ResumableConnection | undefined) {
    this.#client = parts.connection.client;
    this.#parts = parts;
    this.#resumable = resumable;
  }

  /** Reserves the current request's entry in the reply queue. */
  open(name: string, route: Route, handling: Handling = 'executed'): PendingReply {
    const client = this.#client;
    const { parser, replies, transaction, backpressure } = this.#parts;
    const reply = replies.open(name, route, client.protocol, this.arrivedMs, parser.bytes, parser.args);
    reply.command = client.lastCommand;
    reply.database = client.database;
    reply.spelling = parser.name;
    reply.silent = client.replyMode !== 'on';
    if (client.replyMode === 'skipNext') client.replyMode = 'on';
    client.tracking?.opened(reply, parser.args, transaction.open);
    if (route === 'server') backpressure.replied();
    this.#resumable?.opened(reply, handling);
    return reply;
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

  /** Handles input that has no reply. A gateway must still learn that it has been processed. */
  skip(): void {
    if (this.#resumable === undefined) return;
    const reply = this.#parts.replies.open('', 'server', this.#client.protocol, this.arrivedMs, 0);
    reply.silent = true;
    this.#resumable.opened(reply, 'skipped');
    this.#fill(reply, NO_REPLY);
  }

  settleExecuted(reply: PendingReply, value: CommandResult, endMs?: number): void {
    if (value instanceof LaterReply) return this.#settleWhenKnown(reply, value);
    if (value instanceof NotOwned && this.#resumable === undefined) return this.#redirect(reply, value.slot);
    const { loop, diagnostics } = this.#parts.server;
    const durationMs = (endMs ?? loop.nowMs()) - Math.max(reply.arrivedMs, this.#unblockedMs);
    diagnostics.executed(this.#client, reply, value, durationMs);
    this.#fill(reply, value);
  }

  #settleWhenKnown(reply: PendingReply, later: LaterReply): void {
    this.#parts.wait.begin('outcome');
    later.whenKnown((value) => {
      this.settleExecuted(reply, value);
      this.#parts.connection.replied();
    });
  }

  /** Only a port of a sharded cluster may call this. */
  overtaken(): OvertakenRequests {
    return (this.#overtaken ??= new OvertakenRequests(
      this.#parts,
      this.#parts.server.sharding as PortShards,
    ));
  }

  #redirect(reply: PendingReply, slot: number): void {
    this.overtaken().redirect(slot, (error) => this.settleExecuted(reply, error));
  }

  #fill(reply: PendingReply, value: ClientReply): void {
    const { replies, wait } = this.#parts;
    // A gateway repeats the request instead of passing the failure on.
    if (this.#resumable !== undefined && value instanceof Failure)
      this.#resumable.holder.detach(value.reason);
    this.#resumable?.settling(reply);
    replies.settle(reply, value);
    if (replies.unsettled === 0) wait.resume('outcome');
  }

  // --- Called by the replica --------------------------------------------------------------------

  settle(token: number, outcome: Outcome, endMs?: number): void {
    if (this.#overtaken?.holds(token, outcome, this) === true) return;
    const { replies, backpressure, server, connection } = this.#parts;
    if (this.#blocked?.token === token) this.#endBlock();
    const reply = replies.at(token);
    const { route } = reply;
    backpressure.replied();
    backpressure.executed(route);
    this.#endLargeWrite(token);
    const shown = this.#resumable === undefined ? outcome : this.#resumable.review(reply, outcome);
    if (shown === undefined) return;
    if (route === 'read' || route === 'readInLog') server.diagnostics.countRead(outcome);
    this.settleExecuted(reply, reply.finish === undefined ? shown : reply.finish(shown), endMs);
    if (this.#client.tracking !== undefined) {
      replies.keepAheadOfPushes(reply);
      this.#client.tracking.answered(reply, outcome);
    }
    this.#resumable?.answered(route, reply.position);
    connection.replied();
  }

  beginWait(token: number, leave: () => void, isTaking?: () => boolean): void {
    const { replies, server } = this.#parts;
    this.#blocked = { token, leave, isTaking };
    // No outcome follows if the client leaves.
    this.#endLargeWrite(token);
    server.statistics.blockedClients += 1;
    replies.endReservation(replies.at(token));
    server.diagnostics.monitors.showWaiting(this.#client, replies.at(token));
    this.#resumable?.blocked();
    if (this.#hasLeft) this.leave();
  }

  blockedMs(): number {
    return this.#resumable?.blockedMs ?? 0;
  }

  noteResolved(token: number, args: readonly string[]): void {
    this.#resumable?.noteResolved(this.#parts.replies.at(token).args, args);
  }

  takeSteps(token: number, read: PausedRead): true {
    const reply = this.#parts.replies.at(token);
    reply.stream = new ReplyStream(read, reply.protocol);
    if (this.#parts.replies.isClosed) reply.stream.close();
    return true;
  }

  lacksRoom(token: number): boolean {
    return this.#parts.replies.mustWait(token);
  }

  sinceMs(): number {
    return this.#parts.backpressure.waitingSinceMs;
  }

  originMs(token: number): number {
    return this.#parts.replies.at(token).arrivedMs;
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
    if (this.#resumable === undefined || this.#resumable.holder.isOver) return connection.kill();
    // A gateway's client that only half-closed still gets the replies to its earlier requests.
    connection.endAfterReplies();
    replies.at(blocked.token).silent = true;
    this.settle(blocked.token, NULL_ARRAY);
  }

  /** See `ClientHandle`. */
  unblock(reply: Outcome): boolean {
    const wait = this.#blocked;
    if (wait === undefined || wait.isTaking?.() === true) return false;
    wait.leave();
    this.settle(wait.token, reply);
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
