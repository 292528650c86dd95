/** The bytes that one connection holds. It takes more from either side only as the budget allows. */
import type { Checkpoint } from '../../lib/gateway-protocol/frames.ts';
import type { BufferBudget, Holder } from './buffer-budget.ts';
import type { ApplicationSocket } from './gateway-io.ts';
import { HeldOutput } from './held-output.ts';
import { KeptInput } from './kept-input.ts';
import {
  ALLOWANCE_BYTES,
  EXHAUSTED_UNREAD_MS_MAX,
  HELD_BYTES_MAX,
  SENDING_BYTES_MIN,
  SENDING_MS_MAX,
  UNREAD_MS_MAX,
  UNSENT_BYTES_MAX,
  UNUSED_WINDOW_MS_MAX,
  WINDOW_BYTES_MIN,
} from './limits.ts';
import type { Stream } from './stream.ts';

export interface BufferUser {
  readonly stream: Stream | undefined;
  readonly checkpoint: Checkpoint;
  readonly hasUnanswered: boolean;
  /** Whether the input waits because no replica with a quorum can take it. */
  readonly isHeld: boolean;
  readonly stateBytes: number;
  /** The input that waits before it is added. It is part of `stateBytes`. */
  readonly withheldBytes: number;
  /** While the connection has lanes, they have its streams. */
  readonly lanes: { grantCredit(): void } | undefined;
}

export class ConnectionBuffers implements Holder {
  readonly input = new KeptInput();
  readonly output: HeldOutput;
  readonly #user: BufferUser;
  readonly #socket: ApplicationSocket;
  readonly #budget: BufferBudget;
  #heldBytes = 0;
  #sinceGrantMs = 0;
  /** How long the application has read nothing while its replies took memory that others need. */
  #unreadMs = 0;
  /**
   * The part of that time in which it has not been sending either, and the part of that with no memory left.
   */
  #stoppedMs = 0;
  #exhaustedMs = 0;
  /** The end of the input when the application last made progress. */
  #progressAt = 0;
  #isReading = true;
  /** The end of the input when reading was last allowed. A permission lasts until it has been used. */
  #permittedAt = 0;

  constructor(user: BufferUser, socket: ApplicationSocket, budget: BufferBudget) {
    this.output = new HeldOutput(socket);
    this.#user = user;
    this.#socket = socket;
    this.#budget = budget;
    budget.add(this);
  }

  get heldBytes(): number {
    return this.#heldBytes;
  }

  get isReading(): boolean {
    return this.#isReading;
  }

  get isUnreadTooLong(): boolean {
    if (this.#unreadMs >= SENDING_MS_MAX || this.#stoppedMs >= UNREAD_MS_MAX) return true;
    return this.#exhaustedMs >= EXHAUSTED_UNREAD_MS_MAX && this.#budget.isExhaustedBy(this);
  }

  writable(): void {
    this.#unreadMs = 0;
    this.#noteProgress();
    this.output.writable();
  }

  #noteProgress(): void {
    this.#stoppedMs = this.#exhaustedMs = 0;
    this.#progressAt = this.input.end;
  }

  /** Returns to the last checkpoint, from which the next stream continues. */
  rewind({ replayFrom }: Checkpoint): void {
    this.input.rewind(replayFrom);
    this.output.rewind();
  }

  /** Call this after every change. */
  applyBackpressure(): void {
    const budget = this.#budget;
    this.#charge();
    if (budget.isScarce) this.#shed();
    else budget.endTurn(this);

    const mayRead = this.#mayRead();
    if (mayRead) this.#permittedAt = this.input.end;
    if (mayRead !== this.#isReading) {
      this.#isReading = mayRead;
      if (mayRead) this.#socket.resume();
      else this.#socket.pause();
    }

    this.grantCredit(this.#user.stream, this.output.incompleteBytes, 1);
    this.#user.lanes?.grantCredit();
    budget.notify();
  }

  /** `replyBytes` of the next reply have arrived, and the connection's credit is divided among `sharers`. */
  grantCredit(stream: Stream | undefined, replyBytes: number, sharers: number): void {
    const budget = this.#budget;
    if (stream?.needsCredit !== true || !this.#mayTakeOutput(replyBytes)) return;
    if (stream.isOutOfCredit) budget.noteLongReply(this);
    stream.grant(Math.max(WINDOW_BYTES_MIN, Math.floor(budget.windowBytes(this) / sharers)));
    this.#sinceGrantMs = 0;
  }

  tick(elapsedMs: number, hasEnded: boolean): void {
    // Some clients send their whole pipeline before they read.
    if (this.input.end - this.#progressAt >= SENDING_BYTES_MIN) this.#noteProgress();
    if (this.output.unreadBytes > 0 && (hasEnded || this.#budget.isScarce)) {
      this.#unreadMs += elapsedMs;
      this.#stoppedMs += elapsedMs;
      if (this.#budget.isExhausted) this.#exhaustedMs += elapsedMs;
    }
    this.#sinceGrantMs += elapsedMs;
    if (this.#sinceGrantMs >= UNUSED_WINDOW_MS_MAX && this.#budget.forgetLongReplies(this))
      this.#user.stream?.reclaimOutputCredit();
  }

  release(): void {
    this.input.clear();
    this.output.clear();
    this.#budget.charge(this, -this.#heldBytes);
    this.#heldBytes = 0;
    this.#budget.remove(this);
  }

  #charge(): void {
    const { input, output } = this;
    const bytes = input.memoryBytes + output.memoryBytes + this.#user.stateBytes;
    this.#budget.charge(this, bytes - this.#heldBytes);
    this.#heldBytes = bytes;
  }

  /** Gives up what does not fit. The connection cannot be resumed until a checkpoint lies beyond it. */
  #shed(): void {
    const { input, output } = this;
    if (!this.#budget.mayKeep(input.memoryBytes)) input.forget(input.end);
    if (!this.#budget.mayKeep(output.incompleteBytes)) output.passThrough();
    this.#charge();
  }

  #mayRead(): boolean {
    const { input } = this;
    const budget = this.#budget;
    if (this.#user.withheldBytes >= (budget.isScarce ? ALLOWANCE_BYTES : HELD_BYTES_MAX)) return false;
    if (!budget.isScarce)
      return (
        input.backlogBytes < UNSENT_BYTES_MAX || (input.backlogBytes < HELD_BYTES_MAX && this.#user.isHeld)
      );
    if (input.memoryBytes <= ALLOWANCE_BYTES && !(budget.isExhausted && this.#mayBeAwaited()))
      return !budget.isExhausted;
    if (input.backlogBytes > 0) return false;
    return (this.#permittedAt === input.end && !budget.isExhausted) || budget.requestTurn(this);
  }

  /**
   * Whether the replica may be waiting for the rest of a request. It reads only a few large ones at a time, so
   * the requests that exhaust the memory may be queued behind this one, however little of it is kept here.
   */
  #mayBeAwaited(): boolean {
    const { hasUnanswered, isHeld, checkpoint } = this.#user;
    return hasUnanswered && !isHeld && !checkpoint.isBlocked;
  }

  #mayTakeOutput(replyBytes: number): boolean {
    const { output } = this;
    const budget = this.#budget;
    // A client that writes a long pipeline before it reads needs its replies to be confirmed. A subscriber
    // that does not read is left to the limits of the replica.
    if (output.unreadBytes > 0) return !budget.isScarce && this.#user.hasUnanswered;
    return !budget.isScarce || replyBytes <= ALLOWANCE_BYTES || budget.requestTurn(this);
  }
}
