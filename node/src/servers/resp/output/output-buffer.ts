/**
 * Writes the replies of one connection to its socket, as fast as the client reads them, with one write per
 * turn.
 *
 * While much output is unsent, the server takes no more requests from this client. A client that reads while
 * it writes is slowed down by this and uses little memory. However, some clients write a whole pipeline
 * before they read the first reply, and would deadlock. So when a client has read nothing for
 * `readingPause`, its requests are served anyway, and its replies are buffered up to `unreadBytes`.
 * Its further requests are then read but not executed, so that it can finish writing. At that limit, a client
 * that reads nothing for `unreadReplies` is disconnected (see `TIMEOUTS`).
 */
import type { DisconnectReason } from '../../../events/replica-events.ts';
import type { ClientTransport } from './client-transport.ts';
import { OUTSTANDING_REQUESTS_MAX, STREAMED_BYTES_MAX } from '../limits.ts';
import type { ReplyAccount, ReplyQueue } from './reply-queue.ts';
import { type TimeoutRule, TIMEOUTS, UNSENT_BYTES_MIN } from '../../../flow/memory/limits.ts';
import type { TimedClient, Timeout } from '../../../flow/memory/timeouts.ts';
import type { LongReplies } from '../../../flow/memory/long-replies.ts';
import type { ReplyHolder, ReplyMemory } from '../../../flow/memory/reply-memory.ts';
import type { GrowingRead } from '../../../flow/memory/growing-reads.ts';
import { GrowingStream } from './growing-stream.ts';
import { takeReplies } from './reply-writer.ts';
import type { ServerContext } from '../server-context.ts';
import { ByteQueue } from '../wire/byte-queue.ts';
import type { ReplyStream } from '../wire/reply-stream.ts';

/** The part of a connection that its output buffer needs. */
export interface OutputOwner {
  /** Called when more requests may be taken or more replies sent. */
  work(): void;
  /** Passes encoded output to the transport. */
  write(data: string | Buffer): void;
  disconnect(reason: DisconnectReason, why: string): void;
}

/** The most bytes that one connection sends before it yields to the others. */
const SENT_BYTES_MAX = 1024 * 1024;

export class OutputBuffer implements TimedClient, ReplyHolder, ReplyAccount {
  memoryBytes = 0;
  readonly transport: ClientTransport;
  readonly #replies: ReplyQueue;
  readonly #server: ServerContext;
  readonly #memory: ReplyMemory;
  readonly #owner: OutputOwner;
  /** Encoded replies that the socket has no room for. */
  readonly #encoded = new ByteQueue();
  /**
   * True if the client has read nothing for `readingPause`. It may be writing its whole pipeline before
   * it reads.
   */
  #readsLater = false;
  /** Runs while the client has to read. */
  #readTimeout: Timeout | undefined;
  /** The read in steps that has been allowed to begin. */
  #stream: ReplyStream | undefined;
  #awaitsRoom = false;
  #isRetrying = false;

  constructor(transport: ClientTransport, replies: ReplyQueue, server: ServerContext, owner: OutputOwner) {
    this.transport = transport;
    this.#replies = replies;
    this.#server = server;
    this.#owner = owner;
    this.#memory = server.memory.replies;
    this.#memory.add(this);
    replies.reportTo(this, server.memory.bounds.aheadBytes);
  }

  /** Whether every reply has been handed to the socket. */
  get isEmpty(): boolean {
    return this.#replies.length === 0 && this.#encoded.bytes === 0;
  }

  /** The memory usage of replies. The socket's own buffer counts only if a 'drain' event will follow. */
  get heldBytes(): number {
    const unsent = this.transport.needsDrain ? this.transport.unsentBytes : 0;
    return this.#replies.heldBytes + this.#encoded.bytes + unsent;
  }

  /** Whether requests must wait, because the client has to read first or long replies are in flight. */
  get isFull(): boolean {
    if (this.#memory.isWaiting(this)) return true;
    return (!this.#readsLater && this.#isUnread()) || this.holdsTooMuch;
  }

  /** The part of `isFull` that taking a request can change. */
  get holdsTooMuch(): boolean {
    const { bounds } = this.#server.memory;
    if (this.#readsLater)
      return this.#isScarce() || this.heldBytes + this.#replies.expectedBytes > bounds.unreadBytes;
    return this.#replies.heldBytes + this.#replies.expectedBytes > (this.#isScarce() ? 0 : bounds.aheadBytes);
  }

  /** Whether the client seems to be blocked in writing, while its requests wait for it to read. */
  get isDeadlocked(): boolean {
    return this.#readsLater && this.isFull;
  }

  /** Writes what the socket has room for. True when more can be written at once. */
  send(): boolean {
    const isMore = this.#sendSome();
    const failure = this.#stream?.failure;
    if (failure !== undefined) {
      this.#owner.disconnect(
        'unread-answers',
        `a long read failed while its reply was being sent: ${failure.message}`,
      );
      return false;
    }
    this.#endStreamIfDone();
    this.#watchReading();
    return isMore && !this.#awaitsRoom;
  }

  /** Called when the transport has sent all that it held. */
  drained(): void {
    this.#readsLater = false;
    this.#waitForReading(undefined);
    this.#owner.work();
  }

  /** Other clients may release the memory that a deadlocked client needs. */
  retryIfDeadlocked(): void {
    if (this.#isRetrying || !this.isDeadlocked) return;
    this.#isRetrying = true;
    this.#server.memory.timeouts.start(TIMEOUTS.readingPause, {
      overdue: (timeout) => {
        timeout.stop();
        this.#isRetrying = false;
        this.#owner.work();
      },
    });
  }

  /** Reports the current memory usage of replies. */
  account(): void {
    const change = this.heldBytes - this.memoryBytes;
    if (change === 0 || this.#replies.isClosed) return;
    this.memoryBytes += change;
    this.#memory.changed(change);
  }

  grew(): void {
    // A burst of messages for many subscribers may not fit into memory until the end of the turn.
    if (
      this.#replies.isPushNext &&
      this.#isScarce() &&
      this.transport.unsentBytes + this.#encoded.bytes === 0
    )
      this.#write(takeReplies(this.#replies, UNSENT_BYTES_MIN, this.#server, () => false));
    this.account();
  }

  get longReplies(): LongReplies {
    return this.#memory.longReplies;
  }

  admits(bytes: number, isInLog: boolean, command: string): boolean {
    return (bytes === 0 && this.#memory.isAmple) || this.#memory.admits(this, { bytes, isInLog, command });
  }

  reserve(bytes: number): void {
    this.#memory.reserve(this, bytes);
  }

  mustWait(isInLog: boolean, command?: string): boolean {
    return this.#memory.mustWait(this, isInLog, command);
  }

  endDelay(): void {
    this.#memory.growing.endDelay(this);
  }

  openGrowing(command: string, bytes: number): GrowingRead {
    return this.#memory.growing.open(this, command, bytes);
  }

  share(text: string): () => void {
    return this.#memory.share(text);
  }

  resume(): void {
    this.#owner.work();
  }

  disconnect(reason: DisconnectReason, why: string): void {
    this.#owner.disconnect(reason, why);
  }

  /** Drops all replies. It is called as soon as the connection is known to end, to release their memory. */
  close(): void {
    if (this.#replies.isClosed) return;
    this.#waitForReading(undefined);
    this.#replies.close();
    this.#encoded.clear();
    this.#memory.remove(this);
  }

  #isScarce(): boolean {
    return !this.#memory.isAmple && this.#memory.isScarceFor(this);
  }

  /** The bytes that the socket may still buffer. It is negative if the socket holds more. */
  #room(): number {
    const unsentBytes = this.#isScarce() ? UNSENT_BYTES_MIN : this.#server.memory.bounds.unsentBytes;
    return unsentBytes - this.transport.unsentBytes;
  }

  #isUnread(): boolean {
    return this.#encoded.bytes >= this.#room();
  }

  #sendSome(): boolean {
    this.#awaitsRoom = false;
    while (this.#encoded.bytes > 0 && this.#room() > 0) this.#owner.write(this.#encoded.take() as Buffer);
    if (this.#replies.ready() === undefined) return false;
    if (this.#room() <= 0) return this.#encodeAhead();
    const endBytes = this.#server.diagnostics.output.bytes + SENT_BYTES_MAX;
    for (;;) {
      const room = this.#room();
      const text = this.#take(room);
      this.#write(text);
      if (this.#replies.ready() === undefined || this.#room() <= 0) return false;
      // A stream returns less text than there is room for when it has worked for long enough in this turn.
      if (text.length < room || this.#server.diagnostics.output.bytes >= endBytes) return true;
    }
  }

  /**
   * Encodes replies for a client that does not read. They normally stay in the queue, which avoids a copy.
   * But a full queue blocks new requests, and the store keeps the data for a read in steps only within a
   * limit.
   */
  #encodeAhead(): boolean {
    const { bounds, bytes, limitBytes } = this.#server.memory;
    const next = this.#replies.ready();
    if (!this.#readsLater || next === undefined) return false;
    this.#replies.compact();
    const isNeeded =
      this.#replies.length >= OUTSTANDING_REQUESTS_MAX
        ? this.heldBytes <= bounds.unreadBytes && !this.#isScarce()
        : next.stream?.isReading === true && this.heldBytes < bounds.aheadBytes && bytes < limitBytes / 4;
    if (!isNeeded) return false;
    const text = this.#take(STREAMED_BYTES_MAX);
    this.#server.diagnostics.output.add(text.length);
    this.#encoded.add(text);
    return true;
  }

  #take(bytesMax: number): string {
    return takeReplies(this.#replies, bytesMax, this.#server, this.#mayStream);
  }

  #write(text: string): void {
    if (text === '') return;
    this.#server.diagnostics.output.add(text.length);
    this.#owner.write(text);
  }

  readonly #mayStream = (stream: ReplyStream): boolean => {
    if (!stream.isReading) return true;
    if (stream.hasBegun) {
      this.#awaitsRoom = stream instanceof GrowingStream && !stream.mayContinue();
      return !this.#awaitsRoom;
    }
    this.#endStreamIfDone();
    this.#awaitsRoom = !this.#memory.beginStream(this);
    if (!this.#awaitsRoom) this.#stream = stream;
    return !this.#awaitsRoom;
  };

  #endStreamIfDone(): void {
    if (this.#stream?.isDone !== true) return;
    this.#stream = undefined;
    this.#memory.endStream(this);
  }

  #watchReading(): void {
    const rule = this.#readsLater ? TIMEOUTS.unreadReplies : TIMEOUTS.readingPause;
    this.#waitForReading(this.#isUnread() ? rule : undefined);
  }

  #waitForReading(rule: TimeoutRule | undefined): void {
    if (rule === this.#readTimeout?.rule) return;
    this.#readTimeout?.stop();
    this.#readTimeout = rule && this.#server.memory.timeouts.start(rule, this);
  }

  overdue(): void {
    this.#waitForReading(undefined);
    if (this.isDeadlocked) {
      this.#owner.disconnect(
        'unread-answers',
        `it has read nothing for ${TIMEOUTS.unreadReplies.limitMs} ms, and ${this.heldBytes} bytes of replies are queued for it: ` +
          'read replies while writing requests, or send fewer requests at a time',
      );
      return;
    }
    this.#readsLater = true;
    this.#owner.work();
  }
}
