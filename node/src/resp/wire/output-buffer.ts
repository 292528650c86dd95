/**
 * Writes the replies of one connection to its socket, as fast as the client reads them, with one write per
 * turn.
 *
 * While much output is unsent, the server takes no more requests from this client. A client that reads while
 * it writes is slowed down by this and uses little memory. However, some clients write a whole pipeline
 * before they read the first reply, and would deadlock. So when a client has read nothing for
 * `READING_PAUSE_MS`, its requests are served anyway, and its replies are buffered up to `UNREAD_BYTES_MAX`.
 * At that limit, a client that reads nothing for `UNREAD_MS_MAX` is disconnected.
 */
import type { Socket } from 'node:net';
import type { CutReason } from '../../events/replica-events.ts';
import { DirectWriter } from '../../net/direct-writer.ts';
import {
  OUTSTANDING_REQUESTS_MAX,
  READING_PAUSE_MS,
  REPLIES_AHEAD_BYTES_MAX,
  UNREAD_BYTES_MAX,
  UNREAD_MS_MAX,
  UNSENT_BYTES_MAX,
  WHOLE_REPLY_BYTES_MAX,
} from '../limits.ts';
import type { ReplyQueue } from '../connection/reply-queue.ts';
import { takeReplies } from '../connection/reply-writer.ts';
import type { ServerContext } from '../server-context.ts';

/** The part of a connection that its output buffer needs. */
export interface OutputOwner {
  /** Called when more requests may be taken or more replies sent. */
  work(): void;
  cut(reason: CutReason, why: string): void;
}

export class OutputBuffer {
  readonly #socket: Socket;
  readonly #writer: DirectWriter;
  readonly #replies: ReplyQueue;
  readonly #server: ServerContext;
  readonly #owner: OutputOwner;
  /** Encoded replies that the socket has no room for. */
  readonly #encoded = new EncodedReplies();
  /** The client has read nothing for `READING_PAUSE_MS`: it may write everything before it reads. */
  #readsLater = false;
  /** The timeout after which `#onReadingPause` runs if the client reads nothing, or 0 if no timer is set. */
  #readTimeoutMs = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(socket: Socket, replies: ReplyQueue, server: ServerContext, owner: OutputOwner) {
    this.#socket = socket;
    this.#writer = new DirectWriter(socket);
    this.#replies = replies;
    this.#server = server;
    this.#owner = owner;
    socket.on('drain', () => {
      this.#readsLater = false;
      this.#waitForReading(0);
      owner.work();
    });
    socket.on('close', () => this.#waitForReading(0));
  }

  /** Whether every reply has been handed to the socket. */
  get isEmpty(): boolean {
    return this.#replies.length === 0 && this.#encoded.bytes === 0;
  }

  /** The memory usage of replies. The socket's own buffer counts only if a 'drain' event will follow. */
  get heldBytes(): number {
    const unsent = this.#socket.writableNeedDrain ? this.#socket.writableLength : 0;
    return this.#replies.heldBytes + this.#encoded.bytes + unsent;
  }

  /** Whether requests must wait, because the client has to read first or long replies are in flight. */
  get isFull(): boolean {
    if (this.#readsLater) {
      return this.#isOverLimit || this.heldBytes + this.#replies.expectedBytes > UNREAD_BYTES_MAX;
    }
    if (this.#isUnread) return true;
    const aheadBytesMax = this.#server.memory.isScarce ? 0 : REPLIES_AHEAD_BYTES_MAX;
    return this.#replies.heldBytes + this.#replies.expectedBytes > aheadBytesMax;
  }

  /** Writes what the socket has room for. True when more can be written at once. */
  send(): boolean {
    const isMore = this.#sendSome();
    this.#watchReading();
    return isMore;
  }

  get #isUnread(): boolean {
    return this.#socket.writableLength + this.#encoded.bytes >= UNSENT_BYTES_MAX;
  }

  get #isOverLimit(): boolean {
    return this.heldBytes > UNREAD_BYTES_MAX || this.#server.memory.isScarce;
  }

  #sendSome(): boolean {
    while (this.#encoded.bytes > 0 && this.#socket.writableLength < UNSENT_BYTES_MAX) {
      this.#socket.write(this.#encoded.take() as Buffer);
    }
    const room = UNSENT_BYTES_MAX - this.#socket.writableLength;
    if (room > 0) {
      const text = this.#take(room);
      if (text !== '') this.#writer.write(text);
      return this.#replies.ready() !== undefined && this.#socket.writableLength < UNSENT_BYTES_MAX;
    }
    // Replies stay in the queue unencoded, which avoids a copy, until the queue is full and blocks new
    // requests.
    if (!this.#readsLater || !this.#isQueueFull || this.#isOverLimit) return false;
    this.#encoded.add(this.#take(WHOLE_REPLY_BYTES_MAX));
    return this.#isQueueFull;
  }

  #take(bytesMax: number): string {
    const text = takeReplies(this.#replies, bytesMax, this.#server.observer);
    this.#server.diagnostics.output.bytes += text.length;
    return text;
  }

  get #isQueueFull(): boolean {
    return this.#replies.length >= OUTSTANDING_REQUESTS_MAX && this.#replies.ready() !== undefined;
  }

  #watchReading(): void {
    let timeoutMs = 0;
    if (this.#isUnread) {
      if (!this.#readsLater) timeoutMs = READING_PAUSE_MS;
      else if (this.isFull) timeoutMs = UNREAD_MS_MAX;
    }
    this.#waitForReading(timeoutMs);
  }

  #waitForReading(timeoutMs: number): void {
    if (timeoutMs === this.#readTimeoutMs) return;
    clearTimeout(this.#timer);
    this.#readTimeoutMs = timeoutMs;
    if (timeoutMs > 0) this.#timer = setTimeout(() => this.#onReadingPause(), timeoutMs);
  }

  #onReadingPause(): void {
    this.#readTimeoutMs = 0;
    if (this.#readsLater && this.isFull) {
      this.#owner.cut(
        'unread-answers',
        `it has read nothing for ${UNREAD_MS_MAX} ms, and ${this.heldBytes} bytes of replies wait for it: ` +
          'read replies while writing requests, or send fewer requests at a time',
      );
      return;
    }
    this.#readsLater = true;
    this.#owner.work();
  }
}

/** The size of one write to the socket. */
const PIECE_BYTES = 64 * 1024;

/**
 * Holds encoded text in buffers outside of V8's heap. A million short replies take a few thousand buffers.
 */
class EncodedReplies {
  #pieces: Buffer[] = [];
  /** The beginning of the next piece. */
  #pending = '';
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  /** `text` has one character per byte. */
  add(text: string): void {
    this.#bytes += text.length;
    this.#pending += text;
    if (this.#pending.length >= PIECE_BYTES) this.#seal();
  }

  /** The oldest piece; undefined when nothing is left. */
  take(): Buffer | undefined {
    if (this.#pieces.length === 0 && this.#pending !== '') this.#seal();
    const piece = this.#pieces.shift();
    if (piece !== undefined) this.#bytes -= piece.length;
    return piece;
  }

  #seal(): void {
    this.#pieces.push(Buffer.from(this.#pending, 'latin1'));
    this.#pending = '';
  }
}
