/**
 * Runs parts of requests at one shard, while other lanes of the connection use the other shards. It borrows
 * the connection's upstream there, and gives it an input of its own, which it sends again after a failure.
 */
import type { Checkpoint } from '../../../../lib/gateway-protocol/frames.ts';
import type { CarriedState } from '../../carried-state.ts';
import { ChunkQueue } from '../../chunk-queue.ts';
import type { MoveReason } from '../../gateway-io.ts';
import { KeptInput } from '../../kept-input.ts';
import { LANE_UNSENT_BYTES_MAX } from '../../limits.ts';
import { exhaustionText, ReconnectBackoff } from '../../reconnect-backoff.ts';
import type { ResumableStream } from '../../resumable-stream.ts';
import type { StreamOwner } from '../../stream.ts';
import type { ParkedUpstream } from '../parked-upstream.ts';
import { ReplyScanner } from '../reply-scanner.ts';
import type { RoutingParts } from '../routed-connection.ts';
import { Fifo } from './fifo.ts';
import type { LaneRequest, Part } from './lane-request.ts';

export interface LaneOwner {
  /** Takes the next piece of the reply to a part. */
  receive(part: Part, piece: string, isLast: boolean): void;
  /** Takes a complete push, which the shard has sent after its reply to `after`. */
  push(text: string, after: LaneRequest | undefined): void;
  /** The shard has not run these parts, and never will. */
  disowned(parts: readonly Part[]): void;
}

export interface LaneStart {
  /** It lies beyond all positions that the upstream has seen. */
  readonly position: number;
  readonly state: CarriedState;
  readonly keepsWatches: boolean;
}

export class Lane implements StreamOwner {
  readonly upstream: ResumableStream;
  readonly #owner: LaneOwner;
  readonly #context: RoutingParts;
  readonly #backoff = new ReconnectBackoff();
  #input: KeptInput;
  #answered: number;
  /** The position of the last part. */
  #end: number;
  /** The texts of the last parts, which `send` adds to the input in one chunk. */
  #added: string[] = [];
  readonly #unanswered = new Fifo<Part>();
  /** The number of the latest request that has had a part here. */
  #latestNumber = 0;
  /** Set while a redirected part may be behind those of later requests. */
  #isReordered = false;
  /** The output after the last checkpoint. */
  readonly #incomplete = new ChunkQueue();
  /** Set if output that did not fit in memory has been passed on before its checkpoint. */
  #isAheadOfCheckpoint = false;
  /** False while the shard runs a part whose reply it cannot keep. */
  #isResumable = true;
  readonly #scanner = new ReplyScanner();
  /** The beginning of the push that is being read. It is undefined during a reply. */
  #push: string | undefined;
  /** The replies to the first unanswered part that have been skipped. */
  #skippedReplies = 0;
  /** The latest request that this shard has answered, wholly or in part. */
  #newest: LaneRequest | undefined;

  constructor(parked: ParkedUpstream, start: LaneStart, owner: LaneOwner, context: RoutingParts) {
    const { position, state, keepsWatches } = start;
    this.upstream = parked.upstream;
    this.#owner = owner;
    this.#context = context;
    this.#input = new KeptInput(position);
    this.#answered = this.#end = position;
    const reentry = { replayFrom: position, answered: position, blockedMs: 0, keepsWatches };
    this.#incomplete.push(parked.enter(this, state, reentry));
    this.#followPreferred();
  }

  get answered(): number {
    return this.#answered;
  }

  /** The output after the last checkpoint. In an idle lane, it is the beginning of a push. */
  get incompleteOutput(): string {
    return [...this.#incomplete].join('');
  }

  get incompleteBytes(): number {
    return this.#incomplete.memoryBytes;
  }

  get heldBytes(): number {
    const outputBytes = this.#incomplete.memoryBytes + (this.#push?.length ?? 0);
    return this.#input.memoryBytes + outputBytes + this.upstream.state.text.length;
  }

  /** Whether the application has all that the shard has sent, and expects no further reply from it. */
  get isIdle(): boolean {
    return this.#answered === this.#end && !this.#isAheadOfCheckpoint && this.#newest?.isDelivered !== false;
  }

  get isFull(): boolean {
    return this.#end - this.#input.end + this.#input.unsentBytes >= LANE_UNSENT_BYTES_MAX;
  }

  get isWaiting(): boolean {
    return this.#needsStream() && !this.upstream.isServed;
  }

  get isHeld(): boolean {
    return this.#unanswered.length > 0 && this.upstream.isCutOff;
  }

  /** Whether the reply to the request may depend on further output of this lane. */
  mayCarry(request: LaneRequest | undefined): boolean {
    const { first } = this.#unanswered;
    return first !== undefined && (first.request === request || this.#isReordered);
  }

  add(part: Part): void {
    const { number } = part.request;
    this.#isReordered = this.#unanswered.length > 0 && (this.#isReordered || number < this.#latestNumber);
    this.#latestNumber = Math.max(this.#latestNumber, number);
    this.#unanswered.push(part);
    this.#added.push(part.text);
    part.end = this.#end += part.text.length;
  }

  /** Sends what has been added, on a new stream if necessary. */
  send(): void {
    const { upstream } = this;
    const input = this.#input;
    if (this.#added.length > 0) input.add(this.#added.join(''));
    this.#added = [];
    if (upstream.stream === undefined && this.#needsStream() && this.#backoff.mayResume) this.#resume();
    if (input.unsentBytes > 0 && !upstream.isCutOff) upstream.stream?.send(input, false);
  }

  /** Gives the replica more credit if memory allows it. `sharers` is the number of lanes. */
  grantCredit(replyBytes: number, sharers: number): void {
    this.#context.buffers.grantCredit(
      this.upstream.stream,
      replyBytes + this.#incomplete.memoryBytes,
      sharers,
    );
  }

  tick(elapsedMs: number): void {
    const { upstream } = this;
    this.#backoff.tick(elapsedMs, upstream.isStranded);
    upstream.confirm();
    // The client is busy, even if it needs only other shards.
    upstream.stream?.listen();
    if (this.#backoff.mustLeave && !this.#awaitsFinalReply())
      this.#abandonStream('failure', 'it has no quorum or is not serving');
    else this.#followPreferred();
  }

  /** Removes and returns the parts that no replica has received whole. */
  withdrawUnsent(): Part[] {
    const input = this.#input;
    const parts = this.#unanswered.takeAll();
    for (const part of parts) if (part.end <= input.sentEnd) this.#unanswered.push(part);
    const unsent = parts.slice(this.#unanswered.length);
    const [first] = unsent;
    if (first === undefined) return [];
    this.#end = Math.max(this.#answered, first.end - first.text.length);
    const isBegun = input.end - input.unsentBytes > this.#end;
    if (isBegun && !this.#abandonStream('failure', 'it has no quorum')) return [];
    input.truncate(this.#end);
    return unsent;
  }

  // --- Events of the stream ---------------------------------------------------------------------

  receiveOutput(bytes: string, checkpoint: Checkpoint | undefined): void {
    const { connection, budget } = this.#context;
    this.#incomplete.push(bytes);
    this.#isAheadOfCheckpoint =
      checkpoint === undefined &&
      (this.#isAheadOfCheckpoint || !budget.mayKeep(this.#incomplete.memoryBytes));
    if (checkpoint !== undefined || this.#isAheadOfCheckpoint) this.#readOutput();
    if (checkpoint !== undefined && connection.isOpen) this.#adopt(checkpoint);
    connection.routeAndSend();
    if (!this.#isResumable && this.#answered === this.#end)
      this.endedByReplica('its stream can no longer be resumed');
  }

  sendInput(): void {
    this.#context.connection.routeAndSend();
  }

  move(reason: MoveReason, detail: string): void {
    const { connection } = this.#context;
    if (reason === 'detached' && this.#unanswered.length > 0 && !this.isWaiting)
      this.#backoff.attemptFailed();
    if (this.#backoff.isExhausted) return connection.end('replica', exhaustionText(detail));
    if (this.#abandonStream(reason, detail)) connection.routeAndSend();
  }

  redirected(slot: number): void {
    if (!this.#abandonStream('redirected', `hash slot ${slot} belongs to another shard`)) return;
    this.upstream.forgetSession();
    this.upstream.forgetReplica();
    this.#input = new KeptInput(this.#answered);
    this.#end = this.#answered;
    this.#skippedReplies = 0;
    this.#owner.disowned(this.#unanswered.takeAll());
    this.#context.connection.routeAndSend();
  }

  forwardInvalidation(keys: readonly string[] | null): void {
    this.#context.connection.forwardInvalidation(keys);
  }

  endedByReplica(detail: string): void {
    this.#context.connection.end('replica', `${detail} (shard ${this.upstream.shard.number})`);
  }

  // --- Output -----------------------------------------------------------------------------------

  #readOutput(): void {
    const scanner = this.#scanner;
    const { connection } = this.#context;
    for (let text = this.#incomplete.take(); text !== ''; text = this.#incomplete.take()) {
      for (let at = 0; at < text.length && connection.isOpen;) {
        if (scanner.isBetweenReplies) this.#push = text[at] === '>' ? '' : undefined;
        const piece = text.slice(at, (at = scanner.read(text, at)));
        if (this.#push === undefined) this.#readReply(piece, scanner.isBetweenReplies);
        else this.#readPush(this.#push + piece, scanner.isBetweenReplies);
      }
    }
  }

  #readReply(piece: string, isLast: boolean): void {
    const part = this.#unanswered.first;
    if (part === undefined) return this.endedByReplica('a replica has sent a reply without a request');
    if (this.#skippedReplies < part.commands - 1) {
      this.#skippedReplies += Number(isLast);
      return;
    }
    if (isLast) {
      this.#unanswered.shift();
      this.#skippedReplies = 0;
    }
    if (part.request.number > (this.#newest?.number ?? -1)) this.#newest = part.request;
    this.#owner.receive(part, piece, isLast);
  }

  #readPush(text: string, isComplete: boolean): void {
    const { connection, budget } = this.#context;
    this.#push = isComplete ? undefined : text;
    if (isComplete) this.#owner.push(text, this.#newest);
    else if (!budget.mayKeep(text.length))
      connection.end('memory', `a push from shard ${this.upstream.shard.number} does not fit in the buffers`);
  }

  #adopt(checkpoint: Checkpoint): void {
    const { upstream } = this;
    const { answered, wantsConfirmation } = checkpoint;
    this.#isResumable = checkpoint.isResumable;
    if (answered < this.#answered) return upstream.adoptOutdated(checkpoint, this.#answered);
    if (
      answered > this.#input.sentEnd ||
      answered >= (this.#unanswered.first?.end ?? Number.POSITIVE_INFINITY)
    )
      return this.endedByReplica(`a checkpoint at ${answered} does not match the replies before it`);
    if (answered > this.#answered) this.#backoff.answered();
    this.#answered = answered;
    this.#input.forget(answered);
    upstream.adopt(checkpoint);
    if (wantsConfirmation || answered < this.#end) upstream.confirm();
  }

  // --- Streams ----------------------------------------------------------------------------------

  #needsStream(): boolean {
    return this.#answered < this.#end || this.upstream.state.expectsPushes;
  }

  /** Whether a move would lose a reply. */
  #awaitsFinalReply(): boolean {
    return this.#isAheadOfCheckpoint || !this.#isResumable;
  }

  #resume(): void {
    const answered = this.#answered;
    const isSettled = this.#input.sentEnd <= answered;
    if (this.upstream.resume(this, { replayFrom: answered, answered, blockedMs: 0, isSettled }))
      this.#backoff.streamOpened();
  }

  /** Returns to the last checkpoint. If that is impossible, it ends the connection and returns false. */
  #abandonStream(reason: MoveReason, detail: string): boolean {
    const { connection } = this.#context;
    if (this.#awaitsFinalReply()) {
      connection.end(
        'not_resumable',
        `it lost its replica (${detail}) while a reply did not fit in the buffers`,
      );
      return false;
    }
    this.upstream.abandon();
    this.#input.rewind(this.#answered);
    this.#incomplete.clear();
    this.#backoff.streamLost();
    connection.noteMove(reason, detail);
    return true;
  }

  /** A lane moves to a preferred replica only if the application cannot notice it. */
  #followPreferred(): void {
    const { shard, state } = this.upstream;
    const isNoticeable = this.#awaitsFinalReply() || state.expectsPushes || state.fields.isWatching === true;
    if (this.upstream.shouldTryPreferred(!isNoticeable))
      this.#abandonStream(shard.replicas.preferenceReason, 'another replica is preferred');
  }
}
