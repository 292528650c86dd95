/**
 * The connection of an application, which outlives its streams. It keeps the last checkpoint and the input
 * after it, from which any replica can continue.
 */
import type { Checkpoint } from '../../lib/gateway-protocol/frames.ts';
import { LATE_POP_MS } from '../../lib/redis/late-pop.ts';
import { type BufferUser, ConnectionBuffers } from './connection-buffers.ts';
import { CLOSED_BY_APPLICATION, type DepartedConnection, Departure } from './departure.ts';
import type { ApplicationSocket, CloseReason, GatewayOptions, MoveReason } from './gateway-io.ts';
import { LateReplies } from './late-replies.ts';
import { DRAIN_QUIET_MS, ORPHANS_MAX, RETRY_WAIT_MS, SETTLE_MS } from './limits.ts';
import { exhaustionText, ReconnectBackoff } from './reconnect-backoff.ts';
import { type GuardContext, type GuardedConnection, RetryGuard } from './retries/retry-guard.ts';
import type { Requests } from './retries/write-finder.ts';
import { ResumableStream } from './resumable-stream.ts';
import type { LaneGroup } from './sharding/lanes/lane-group.ts';
import { Router } from './sharding/router.ts';
import type { SlowPipelines } from './sharding/slow-pipelines.ts';
import type { Shard, Shards } from './shards.ts';
import { StreamOpener } from './stream-opener.ts';
import type { Stream } from './stream.ts';
import { WaitTimes } from './wait-times.ts';

/** What the connections of a gateway share. */
export interface ConnectionContext extends GuardContext {
  readonly options: GatewayOptions;
  readonly shards: Shards;
  readonly slowPipelines: SlowPipelines;
  /** The connections in the order of their numbers. Each removes itself when it is over. */
  readonly connections: Set<Connection>;
  /** The connections whose sockets have closed, but whose last requests have yet to run. */
  readonly orphans: Set<Connection>;
  /** How long memory has been exhausted without any request being answered. */
  stuckMs: number;
  /** The last tick at which any request had waited long, without being blocked. */
  stalledAtMs: number;
  /** The times of the last two ticks. Input that is read now cannot have arrived before the earlier one. */
  tickMs: number;
  previousTickMs: number;
}

const START: Checkpoint = {
  answered: 0,
  replayFrom: 0,
  state: undefined,
  wantsConfirmation: false,
  awaitsReceipt: false,
  isBlocked: false,
  isPinned: false,
  isResumable: true,
};

export class Connection implements DepartedConnection, BufferUser, GuardedConnection {
  readonly number: number;
  upstream: ResumableStream;
  readonly #socket: ApplicationSocket;
  readonly #context: ConnectionContext;
  readonly #buffers: ConnectionBuffers;
  readonly #retries: RetryGuard;
  /** An ending connection only delivers its remaining output. */
  #phase: 'open' | 'ending' | 'closed' = 'open';
  #checkpoint = START;
  /** Undefined until the cluster is known to be sharded. */
  #router: Router | undefined;
  readonly #opener: StreamOpener;
  readonly #backoff = new ReconnectBackoff();
  readonly #waits = new WaitTimes();
  readonly #late = new LateReplies();
  #departure: Departure | undefined;
  /** The earliest time since which the application can have been waiting for its next reply. */
  #awaitingSinceMs = 0;
  /** A connection without a stream is *dormant* until it has a request, or until this is set. */
  #wantsStream = true;
  #drainMs: number | undefined;

  constructor(number: number, socket: ApplicationSocket, context: ConnectionContext) {
    this.number = number;
    this.#socket = socket;
    this.#context = context;
    this.#opener = new StreamOpener(number, socket);
    this.upstream = new ResumableStream(context.shards.first, this.#opener, context.budget);
    this.#retries = new RetryGuard(this, context, socket.remoteAddress);
    this.#buffers = new ConnectionBuffers(this, socket, context.budget);
  }

  get stream(): Stream | undefined {
    return this.upstream.stream;
  }

  get router(): Router | undefined {
    return this.#router;
  }

  get lanes(): LaneGroup | undefined {
    return this.#router?.lanes;
  }

  get isOpen(): boolean {
    return this.#phase === 'open';
  }

  get checkpoint(): Checkpoint {
    return this.#checkpoint;
  }

  get blockedMs(): number {
    return this.#waits.blockedMs;
  }

  get unservedMs(): number {
    return this.#waits.unservedMs;
  }

  get awaitedMs(): number {
    return this.#context.tickMs - this.#awaitingSinceMs;
  }

  /** The position up to which the replies may be confirmed. */
  get confirmable(): number {
    return this.#late.unconfirmedFrom ?? this.#checkpoint.answered;
  }

  get hasInputEnded(): boolean {
    return this.#departure !== undefined;
  }

  get drainMs(): number | undefined {
    return this.#drainMs;
  }

  #isDraining(): boolean {
    return this.#drainMs !== undefined;
  }

  hasReached(shard: Shard): boolean {
    return this.#opener.hasReached(shard);
  }

  /** Whether it may have seen or changed the shard's data. Every connection reaches shard 0 at its start. */
  hasUsed(shard: Shard): boolean {
    return (
      this.hasReached(shard) && (shard.number > 0 || this.#router?.upstreams.hasUsedFirstShard !== false)
    );
  }

  get hasUnanswered(): boolean {
    return this.#buffers.input.end > this.#checkpoint.answered;
  }

  get isIdle(): boolean {
    return this.#buffers.input.end === this.#checkpoint.replayFrom;
  }

  get answeredOffset(): number {
    return this.#checkpoint.answered - this.#buffers.input.skippedBytes;
  }

  get keptRequests(): Requests | undefined {
    const { input } = this.#buffers;
    const { replayFrom } = this.#checkpoint;
    if (input.start > replayFrom) return undefined;
    return { start: replayFrom - input.skippedBytes, chunks: input.from(replayFrom) };
  }

  get caller(): string | undefined {
    return this.upstream.state.caller;
  }

  get withheldBytes(): number {
    return this.#retries.withheldBytes;
  }

  /** True if the application expects replies or pushes, but no replica serves the connection. */
  get isWaiting(): boolean {
    const { isPinned, isResumable } = this.#checkpoint;
    if (this.#router?.isWaiting === true) return true;
    if (this.lanes !== undefined || this.#router?.awaitsInput === true) return false;
    return this.isOpen && (this.hasUnanswered || isPinned || !isResumable) && !this.upstream.isServed;
  }

  get isHeld(): boolean {
    return this.lanes?.isHeld ?? (this.upstream.isCutOff || this.#router?.holdsNextRequest === true);
  }

  /** Whether a session may keep replies that no stream has confirmed. */
  get hasLostStream(): boolean {
    return this.#opener.attempts > 1 || this.upstream.stream === undefined;
  }

  get stateBytes(): number {
    return this.upstream.state.text.length + this.#retries.heldBytes + (this.#router?.heldBytes ?? 0);
  }

  get heldBytes(): number {
    return this.#buffers.heldBytes + this.upstream.topicBytes + (this.#router?.upstreams.topicBytes ?? 0);
  }

  // --- Events of the application's socket -------------------------------------------------------

  receive(bytes: string): void {
    if (!this.isOpen) return;
    if (!this.hasUnanswered) this.#awaitingSinceMs = this.#context.previousTickMs;
    this.#late.noteInput();
    this.#addInput(this.#retries.add(bytes));
    this.sendInput();
  }

  /** The application has ended its input, but may still read. */
  finish(): void {
    if (!this.isOpen) return;
    const wasAnswered = this.isIdle && this.withheldBytes === 0;
    this.#endInput();
    if (wasAnswered && (this.#retries.hasUndecided || this.#late.unconfirmedFrom !== undefined))
      return this.#late.beginProbe();
    if (!this.hasUnanswered) return this.end('application', CLOSED_BY_APPLICATION);
    if (this.upstream.stream === undefined) this.#departure?.noteMove();
    this.routeAndSend();
  }

  writable(): void {
    if (this.#phase === 'closed') return;
    this.#buffers.writable();
    this.#settle();
  }

  /** As in Redis, the requests that have arrived still run, up to the first one that blocks. */
  closed(): void {
    const { orphans } = this.#context;
    this.#late.noteReset();
    if (this.isOpen) this.#endInput();
    if (!this.isOpen || !this.#mayOutliveSocket() || orphans.size >= ORPHANS_MAX)
      return this.destroy('application', CLOSED_BY_APPLICATION);
    orphans.add(this);
    this.#buffers.output.close();
    this.finish();
  }

  // --- Events of the stream ---------------------------------------------------------------------

  sendInput(): void {
    const isRouted = this.#router !== undefined || this.#context.shards.count > 0;
    if (isRouted || this.upstream.stream === undefined) return this.routeAndSend();
    this.#send();
    this.#buffers.applyBackpressure();
  }

  receiveOutput(bytes: string, checkpoint: Checkpoint | undefined): void {
    const { output } = this.#buffers;
    const { budget } = this.#context;
    const router = this.#router;
    if (output.unreadBytes > 0 && budget.isOverdrawn)
      return this.destroy('memory', 'the buffers are full, and the application reads too slowly');
    if (router?.fanOut !== undefined && !budget.mayKeep(router.fanOut.heldBytes + output.incompleteBytes))
      return this.end(
        'memory',
        'the replies of all shards do not fit in the buffers. Use SCAN instead of KEYS',
      );
    if (checkpoint === undefined) {
      if (!this.#checkpoint.isResumable) output.passThrough();
      output.add(bytes);
    } else {
      const complete = router === undefined ? bytes : router.review(bytes, checkpoint);
      if (complete !== undefined) this.#complete(complete, checkpoint);
    }
    if (router !== undefined) this.routeAndSend();
    else if (this.isOpen) this.#buffers.applyBackpressure();
  }

  redirected(slot: number): void {
    const detail = `hash slot ${slot} belongs to another shard`;
    if (this.#departure?.hasTimedOut === true) return this.#departure.refuseUnanswered();
    if (this.#departure?.hasGivenUp === true) return this.end('application', CLOSED_BY_APPLICATION);
    const obstacle = this.obstacleToMoving();
    if (obstacle !== undefined) return this.end('not_resumable', `${detail}, but ${obstacle}`);
    this.upstream.abandon();
    this.#observeMove('redirected', detail);
    this.#startRouting();
    this.#router?.redirected(slot);
    if (this.#router !== undefined) this.#departure?.noteMove();
    this.routeAndSend();
  }

  move(reason: MoveReason, detail: string): void {
    if (this.#departure?.hasGivenUp === true) return this.end('application', CLOSED_BY_APPLICATION);
    const wasRunning = this.hasUnanswered && !this.isWaiting && !this.#checkpoint.isBlocked;
    if (reason === 'detached' && wasRunning) this.#backoff.attemptFailed();
    if (this.#backoff.isExhausted) return this.end('replica', exhaustionText(detail));
    if (!this.abandonStream(reason, detail)) return;
    this.#backoff.streamLost();
    this.#departure?.noteMove();
    this.routeAndSend();
  }

  forwardInvalidation(keys: readonly string[] | null): void {
    this.#router?.upstreams.forwardInvalidation(keys);
  }

  endedByReplica(detail: string): void {
    if (this.stream?.hasRunNothing === true) this.#buffers.input.noteUnexecuted(this.#checkpoint.answered);
    if (this.hasInputEnded) this.end('application', detail);
    else this.end(this.#isDraining() ? 'shutdown' : 'replica', detail);
  }

  // --- Events of the router and its lanes -------------------------------------------------------

  noteMove(reason: MoveReason, detail: string): void {
    this.#observeMove(reason, detail);
    this.#departure?.noteMove();
  }

  noteReply(): void {
    this.#waits.answered();
    this.#retries.noteReply();
    this.#awaitingSinceMs = this.#context.tickMs;
    this.#context.stuckMs = 0;
    if (this.lanes !== undefined) this.#context.budget.endTurn(this.#buffers);
  }

  noteRefusedRetry(): void {
    this.#context.options.observe({ kind: 'retry', client: this.#socket.remoteAddress });
  }

  noteSlowPipeline(): void {
    this.#context.slowPipelines.note(this.#socket.remoteAddress);
  }

  skipTo(position: number): void {
    this.#checkpoint = { ...this.#checkpoint, answered: position, replayFrom: position, state: undefined };
  }

  // --- Decisions of the gateway -----------------------------------------------------------------

  /** Chooses the shard, and opens a stream if the connection needs one there and a replica is usable. */
  routeAndSend(): void {
    if (!this.isOpen || this.#late.isProbing) return;
    if (this.#context.shards.count > 0) this.#startRouting();
    const router = this.#router;
    router?.advance();
    this.#departure?.review();
    if (!this.isOpen) return;
    const needsStream = this.upstream.stream === undefined && (this.#wantsStream || this.hasUnanswered);
    const hasShard = router === undefined || router.upstreams.current !== undefined;
    if (needsStream && hasShard && this.#backoff.mayResume) this.#resume();
    this.#send();
    this.#buffers.applyBackpressure();
  }

  /** Makes a move that no request waits for, if one is due. Returns whether it has. */
  relocate(): boolean {
    if (!this.isOpen || !this.#backoff.isSettled) return false;
    return this.upstream.stream === undefined ? this.#resumeInBackground() : this.#followPreferred();
  }

  #resumeInBackground(): boolean {
    const { shard, state } = this.upstream;
    if (this.#wantsStream || this.hasUnanswered || !shard.isAvailable) return false;
    // By the time that the connection is used, its last replica may be the best one again.
    this.upstream.forgetReplica();
    if (!state.isNamed) return false;
    this.#wantsStream = true;
    this.routeAndSend();
    return true;
  }

  /** Moves a connection that is in use to a better replica, if the application cannot notice it. */
  #followPreferred(): boolean {
    if (this.hasInputEnded || (!this.hasUnanswered && this.#waits.quietMs >= SETTLE_MS)) return false;
    if (!this.upstream.hasBetterReplica) {
      this.#backoff.preferredReached();
      return false;
    }
    if (!this.#backoff.mayFollowPreferred || this.obstacleToMoving() !== undefined) return false;
    if (this.upstream.stream?.isAttached === true && (this.#checkpoint.isPinned || this.#isDraining()))
      return false;
    this.#backoff.preferredFollowed();
    this.#wantsStream = true;
    this.move(this.upstream.shard.replicas.preferenceReason, 'another replica is preferred');
    return true;
  }

  /** `elapsedMs` leaves out the pauses of the gateway, and `nowMs` does not. */
  tick(elapsedMs: number, nowMs: number): void {
    this.#buffers.tick(elapsedMs, !this.isOpen);
    if (this.#buffers.isUnreadTooLong)
      return this.destroy('memory', 'the buffers are full, and the application does not read its replies');
    if (!this.isOpen) return this.#buffers.applyBackpressure();
    if (this.#late.tick(this.#socket, this.#context.stalledAtMs >= this.#context.previousTickMs)) {
      this.#retries.forget(() => true);
      return this.end('application', CLOSED_BY_APPLICATION);
    }

    this.#addInput(this.#retries.tick(nowMs - this.#context.previousTickMs));
    if (!this.hasInputEnded) this.#retries.noteReading(this.#buffers.isReading || this.#checkpoint.isBlocked);
    if (this.#retries.waitedMs >= RETRY_WAIT_MS && !this.#checkpoint.isBlocked)
      this.#context.stalledAtMs = nowMs;
    const waits = this.#waits;
    this.#backoff.tick(elapsedMs, this.upstream.isStranded);
    waits.tick(elapsedMs, nowMs, this.#checkpoint.isBlocked);
    if (this.#drainMs !== undefined) this.#drainMs += elapsedMs;
    if (this.isWaiting) waits.unservedMs += elapsedMs;
    else if (this.#backoff.isSettled) waits.unservedMs = 0;
    // Replies from one shard must not hide that the pushes of another are missing.
    const { quorumTimeoutMs } = this.#context.options;
    if (Math.max(waits.unservedMs, this.#router?.waitedMs ?? 0) >= quorumTimeoutMs)
      return this.end('quorum_timeout', `no replica with a quorum served it for ${quorumTimeoutMs} ms`);

    // A worker that is between two requests of a job is resumed, so that a replica can drain it.
    const isUnused =
      this.upstream.stream?.isAttached !== true && !this.hasUnanswered && waits.quietMs >= DRAIN_QUIET_MS;
    if (this.#isDraining() && isUnused) return this.end('shutdown', 'the gateway is stopping');

    this.#confirm();
    this.#router?.tick(elapsedMs);
    if (!this.isOpen) return;
    if (this.#backoff.mustLeave && !this.#awaitsFinalReply())
      this.move('failure', 'it has no quorum or is not serving');
    // A client that expects pushes or is in a transaction is resumed now, after the waiting requests.
    const { isPinned, replayFrom, answered } = this.#checkpoint;
    const expectsPushes = isPinned || (this.#router !== undefined && this.upstream.state.isSubscribed);
    this.#wantsStream ||= this.upstream.stream === undefined && (expectsPushes || replayFrom < answered);
    this.routeAndSend();
  }

  /** Lets the replica, which knows where requests end, choose the moment to close the connection. */
  drain(): void {
    this.#drainMs ??= 0;
    this.#send();
  }

  /** Closes the connection once the application has all complete replies. */
  end(reason: CloseReason, detail: string): void {
    if (!this.isOpen) return;
    const refusals = this.hasUnanswered ? '' : (this.#departure?.refusals ?? '');
    this.#stopServing(reason, detail);
    if (refusals !== '' && (this.upstream.state.fields.replyMode ?? 'on') === 'on')
      this.#buffers.output.insert(refusals);
    this.#settle();
  }

  destroy(reason: CloseReason, detail: string): void {
    if (this.#phase === 'closed') return;
    if (this.isOpen) this.#stopServing(reason, detail);
    this.#release();
    this.#socket.destroy();
  }

  obstacleToMoving(): string | undefined {
    const { input, output } = this.#buffers;
    if (!this.#checkpoint.isResumable) return 'it was in a state that cannot be resumed';
    if (input.start > this.#checkpoint.replayFrom) return 'a request did not fit in the buffers';
    return output.isAheadOfCheckpoint ? 'a reply did not fit in the buffers' : undefined;
  }

  abandonStream(reason: MoveReason, detail: string): boolean {
    const obstacle = this.obstacleToMoving();
    if (obstacle !== undefined) {
      this.end('not_resumable', `it lost its replica (${detail}) while ${obstacle}`);
      return false;
    }
    this.upstream.abandon();
    this.#buffers.rewind(this.#checkpoint);
    this.#observeMove(reason, detail);
    return true;
  }

  /** A replica that is stopping still sends a reply which a move would lose. */
  #awaitsFinalReply(): boolean {
    const isRunning = !this.#checkpoint.isBlocked || this.#buffers.output.isAheadOfCheckpoint;
    return this.hasUnanswered && isRunning && this.obstacleToMoving() !== undefined;
  }

  #addInput(bytes: string): void {
    this.#buffers.input.add(bytes);
    this.#router?.add(bytes);
  }

  /** A client that has waited may have timed out. Its requests must then not run beside their retries. */
  #endInput(): void {
    if (this.#departure !== undefined) return;
    const retries = this.#retries;
    const { hasRetryTimedOut } = retries;
    this.#addInput(retries.endInput());
    if (retries.mayRetry && !this.#checkpoint.isBlocked) this.#retries.abandon();
    this.#departure = new Departure(this, this.#buffers, retries, this.#context.shards);
    this.#departure.begin(hasRetryTimedOut);
  }

  #observeMove(reason: MoveReason, detail: string): void {
    this.#context.options.observe({ kind: 'moved', client: this.#socket.remoteAddress, reason, detail });
  }

  #mayOutliveSocket(): boolean {
    return this.hasUnanswered && !this.#checkpoint.isBlocked && this.#checkpoint.isResumable;
  }

  #complete(bytes: string, checkpoint: Checkpoint): void {
    const { input, output } = this.#buffers;
    const end = input.released;
    if (checkpoint.answered < this.#checkpoint.answered || checkpoint.answered > end) {
      const range = `${this.#checkpoint.answered} to ${end}`;
      return this.end(
        'not_resumable',
        `a checkpoint at ${checkpoint.answered} is outside the input from ${range}`,
      );
    }
    output.complete(bytes);
    this.#adopt(checkpoint);
    if (!output.isClosed) return;
    if (this.#mayOutliveSocket()) this.#departure?.review();
    else this.end('application', CLOSED_BY_APPLICATION);
  }

  #adopt(checkpoint: Checkpoint): void {
    if (checkpoint.answered > this.#checkpoint.answered) {
      // A replica wants the prompt confirmation of a last reply if it has popped elements.
      const isPop = checkpoint.wantsConfirmation && checkpoint.answered === this.#buffers.input.end;
      const { awaitsReceipt } = checkpoint;
      if (isPop && !this.hasInputEnded && (awaitsReceipt || this.#retries.waitedMs >= LATE_POP_MS))
        this.#late.notePop(this.#checkpoint.answered, this.unservedMs > 0, awaitsReceipt);
      this.noteReply();
      this.#backoff.answered();
    }
    if (checkpoint.replayFrom === checkpoint.answered) this.#context.budget.endTurn(this.#buffers);
    this.#checkpoint = checkpoint;
    this.upstream.adopt(checkpoint);
    if (checkpoint.state !== undefined) this.#router?.spreadState();
    this.#buffers.input.forget(checkpoint.replayFrom);
    this.#retries.trim();
    if (checkpoint.wantsConfirmation || this.hasUnanswered) this.#confirm();
  }

  #confirm(): void {
    if (this.#late.unconfirmedFrom === undefined) this.upstream.confirm();
  }

  #resume(): void {
    const { replayFrom, answered } = this.#checkpoint;
    const isSettled = this.#opener.attempts > 0 && this.#buffers.input.sentEnd <= answered;
    // A command for all shards must reach the others once it has run at one.
    const isAbandoned =
      this.#departure?.hasTimedOut === true && !isSettled && this.#router?.fanOut === undefined;
    const start = { replayFrom, answered, blockedMs: this.blockedMs, isSettled, isAbandoned };
    if (!this.upstream.resume(this, start)) return;
    this.#backoff.streamOpened();
    this.#wantsStream = false;
  }

  /** A replica must not close the connection before a fan-out has reached the other shards. */
  #send(): void {
    const { stream } = this.upstream;
    if (stream === undefined) return;
    const { input } = this.#buffers;
    const fanOut = this.#router?.fanOut;
    if (fanOut !== undefined) stream.visit(fanOut.after);
    if (input.unsentBytes > 0) {
      stream.noteChannelsElsewhere(this.#router?.subscriptions.channelsElsewhere ?? 0);
      if (this.#router?.hasRoutedAll !== true) stream.noteUnrouted();
    }
    // What is never sent can be withdrawn if the client gives up. Stale reads need no quorum.
    const isWithheld =
      input.unsentBytes > 0 && this.upstream.isCutOff && this.upstream.state.fields.readOnly !== true;
    if (!isWithheld) stream.send(input, this.hasInputEnded && fanOut === undefined);
    if (this.#isDraining() && fanOut === undefined) stream.drain();
  }

  /** It has no effect while the beginning of an unanswered request is no longer kept. */
  #startRouting(): void {
    const buffers = this.#buffers;
    if (this.#router !== undefined || buffers.input.start > this.#checkpoint.answered) return;
    const { budget, shards, options } = this.#context;
    const sentEnd = this.#opener.attempts === 0 ? 0 : buffers.input.end;
    this.#router = new Router(
      { connection: this, opener: this.#opener, buffers, budget, shards, observe: options.observe },
      sentEnd,
    );
  }

  #stopServing(reason: CloseReason, detail: string): void {
    this.#phase = 'ending';
    this.#late.noteEnd();
    this.#leaveNotes();
    this.#decideWrites(reason);
    this.upstream.close();
    this.#router?.upstreams.close();
    this.#router = undefined;
    this.#buffers.input.clear();
    this.#buffers.output.discardIncomplete();
    this.#context.options.observe({ kind: 'closed', client: this.#socket.remoteAddress, reason, detail });
  }

  /** Clients also retry when their connection breaks, unless they have ended it themselves, as with `QUIT`. */
  #decideWrites(reason: CloseReason): void {
    const { input, output } = this.#buffers;
    const { answered, isBlocked, isResumable } = this.#checkpoint;
    const isBroken = reason === 'replica' ? isResumable : reason !== 'shutdown';
    const losesReplies = this.hasUnanswered || (reason === 'memory' && output.unreadBytes > 0);
    if (isBroken && losesReplies && !this.hasInputEnded && !isBlocked) this.#retries.abandon();
    const sentEnd = Math.max(input.sentEnd, answered);
    const poppedEnd = this.#context.shards.protectsAllPops ? (this.#late.unreadFrom ?? answered) : sentEnd;
    this.#retries.decide(sentEnd - input.skippedBytes, poppedEnd - input.skippedBytes);
  }

  /** A shard returns the elements of the pops that lie beyond the last checkpoint. */
  #leaveNotes(): void {
    const { input, output } = this.#buffers;
    const answered = this.#late.unreadFrom ?? this.#checkpoint.answered;
    const note = { connection: this.number, written: answered, isUncertain: output.isAheadOfCheckpoint };
    for (const shard of this.#context.shards.all)
      if (this.hasReached(shard))
        shard.notes.add(note, shard === this.upstream.shard && input.sentEnd > answered);
  }

  #settle(): void {
    if (this.isOpen || this.#buffers.output.unreadBytes > 0) return this.#buffers.applyBackpressure();
    this.#release();
    if (!this.#buffers.output.isClosed) this.#socket.end();
  }

  #release(): void {
    this.#phase = 'closed';
    this.#buffers.release();
    this.#context.connections.delete(this);
    this.#context.orphans.delete(this);
  }
}
