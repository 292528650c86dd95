/** One attempt to serve a connection at one replica. It counts credit and confirmations. */
import type { Checkpoint, Reentry } from '../../lib/gateway-protocol/frames.ts';
import { INITIAL_CREDIT_BYTES } from '../../lib/gateway-protocol/limits.ts';
import { inPieces, type Topic, type TopicChange } from '../../lib/gateway-protocol/topics.ts';
import type { LinkSocket, MoveReason } from './gateway-io.ts';
import type { KeptInput } from './kept-input.ts';
import type { KeptTopics } from './kept-topics.ts';

export interface StreamOwner {
  receiveOutput(bytes: string, checkpoint: Checkpoint | undefined): void;
  /** Called when the stream can take more input. */
  sendInput(): void;
  move(reason: MoveReason, detail: string): void;
  redirected(slot: number): void;
  forwardInvalidation(keys: readonly string[] | null): void;
  endedByReplica(detail: string): void;
}

export class Stream {
  readonly number: number;
  owner: StreamOwner;
  /** The position up to which the connection was answered when the stream was opened or last entered. */
  startedAt = 0;
  /** Whether no earlier stream has received an unanswered request. */
  isSettled = false;
  /** The last hash slot that the reply to the current visit covers. */
  coveredSlot: number | undefined;
  readonly #socket: LinkSocket;
  readonly #congested: Set<Stream>;
  readonly #topics: KeptTopics;
  /** The topics that the replica has yet to fetch. They do not change before the stream is attached. */
  #unsentTopics: Iterator<Topic[], void> | undefined;
  #inputCredit = INITIAL_CREDIT_BYTES;
  #outputCredit = INITIAL_CREDIT_BYTES;
  #windowBytes = INITIAL_CREDIT_BYTES;
  #adopted = 0;
  #confirmed = 0;
  #isAttached = false;
  #hasFinished = false;
  #isDraining = false;
  #visitAfter = -1;
  #listensElsewhere = false;
  #channelsElsewhere = 0;
  #isUnrouted = false;

  /** The stream adds itself to `congested` when it has to wait for the socket. */
  constructor(
    number: number,
    owner: StreamOwner,
    topics: KeptTopics,
    socket: LinkSocket,
    congested: Set<Stream>,
  ) {
    this.number = number;
    this.owner = owner;
    this.#topics = topics;
    this.#socket = socket;
    this.#congested = congested;
  }

  get isAttached(): boolean {
    return this.#isAttached;
  }

  /** A replica runs no request before it has accepted the stream. */
  get hasRunNothing(): boolean {
    return this.isSettled && !this.#isAttached;
  }

  get windowBytes(): number {
    return this.#windowBytes;
  }

  get needsCredit(): boolean {
    return this.#outputCredit <= this.#windowBytes / 2;
  }

  get isOutOfCredit(): boolean {
    return this.#outputCredit <= 0;
  }

  attached(): void {
    this.#isAttached = true;
    this.#unsentTopics = undefined;
  }

  sendTopics(): void {
    this.#unsentTopics ??= inPieces(this.#topics.set);
    this.#socket.frames.topics(this.number, this.#unsentTopics.next().value ?? []);
  }

  changeTopics(changes: readonly TopicChange[]): void {
    this.#topics.addPending(changes);
  }

  output(bytes: string, checkpoint: Checkpoint | undefined): void {
    this.#outputCredit -= bytes.length;
    if (checkpoint !== undefined) this.#adopted += 1;
    this.owner.receiveOutput(bytes, checkpoint);
  }

  credit(bytes: number): void {
    this.#inputCredit += bytes;
    this.owner.sendInput();
  }

  /** Sends as much as possible. `isComplete` means that the application has ended its input. */
  send(input: KeptInput, isComplete: boolean): void {
    const { frames } = this.#socket;
    while (input.sendableBytes > 0) {
      if (this.#inputCredit === 0) return;
      if (this.#socket.isCongested) {
        this.#congested.add(this);
        return;
      }
      const bytes = input.next(this.#inputCredit);
      this.#inputCredit -= bytes.length;
      this.#confirmed = this.#adopted;
      frames.data(this.number, this.#confirmed, bytes);
    }
    if (isComplete && input.unsentBytes === 0 && !this.#hasFinished) {
      this.#hasFinished = true;
      frames.finish(this.number);
    }
  }

  confirm(): void {
    if (this.#confirmed === this.#adopted) return;
    this.#confirmed = this.#adopted;
    this.#socket.frames.confirm(this.number, this.#confirmed);
  }

  /** Raises the replica's credit to `windowBytes`. */
  grant(windowBytes: number): void {
    this.#windowBytes = windowBytes;
    if (!this.needsCredit) return;
    this.#socket.frames.credit(this.number, windowBytes - this.#outputCredit);
    this.#outputCredit = windowBytes;
  }

  /** Asks the replica to return its credit beyond the initial amount. */
  reclaimOutputCredit(): void {
    this.#windowBytes = INITIAL_CREDIT_BYTES;
    this.#socket.frames.reclaim(this.number);
  }

  takeBackOutputCredit(bytes: number): void {
    this.#outputCredit -= bytes;
  }

  releaseInputCredit(): void {
    const bytes = Math.max(0, this.#inputCredit - INITIAL_CREDIT_BYTES);
    this.#inputCredit -= bytes;
    this.#socket.frames.release(this.number, bytes);
  }

  drain(): void {
    if (!this.#isDraining) this.#socket.frames.drain(this.number);
    this.#isDraining = true;
  }

  park(owner: StreamOwner): void {
    this.owner = owner;
    this.confirm();
    this.#socket.frames.park(this.number);
  }

  enter(owner: StreamOwner, reentry: Reentry): void {
    this.owner = owner;
    this.startedAt = reentry.answered;
    this.#listensElsewhere = false;
    this.#socket.frames.enter(this.number, reentry);
  }

  /** Exempts the client from the idle timeout, because it is active at another shard. */
  listen(): void {
    if (!this.#listensElsewhere) this.#socket.frames.listen(this.number);
    this.#listensElsewhere = true;
  }

  noteChannelsElsewhere(count: number): void {
    if (count !== this.#channelsElsewhere) this.#socket.frames.channels(this.number, count);
    this.#channelsElsewhere = count;
  }

  noteUnrouted(): void {
    if (!this.#isUnrouted) this.#socket.frames.unrouted(this.number);
    this.#isUnrouted = true;
  }

  /** Returns false if the link has no room for the frame. */
  invalidate(keys: readonly string[] | null): boolean {
    if (this.#socket.isCongested) return false;
    this.#socket.frames.invalidate(this.number, keys);
    return true;
  }

  visit(after: number): void {
    if (after === this.#visitAfter) return;
    this.#visitAfter = after;
    this.coveredSlot = undefined;
    this.#socket.frames.visit(this.number, after);
  }
}
