/**
 * Writes the replies of one connection to its socket, as fast as the client reads them, with one write per turn.
 *
 * While much is unsent, the server takes no more requests of this client: a client that reads while it writes is slowed down by that
 * and costs little memory. But some clients write a whole pipeline before they read its first reply, and would wait for ever. So when a
 * client has read nothing for a moment (`READING_PAUSE_MS`), its requests are served all the same, and replies are kept for it up to
 * `UNREAD_BYTES_MAX`. Beyond that a client that reads nothing for `UNREAD_MS_MAX` is disconnected.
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

/** The connection, as far as its output needs it. */
export interface OutputOwner {
  /** More requests may be taken, or more replies be sent. */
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
  /** How long the client may read nothing before `#onReadingPause`; 0 while nothing waits for it. */
  #patienceMs = 0;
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

  /** The socket has every reply. */
  get isEmpty(): boolean {
    return this.#replies.length === 0 && this.#encoded.bytes === 0;
  }

  /** What replies take in memory. The socket's own buffer counts only if it will report that it has drained. */
  get heldBytes(): number {
    const unsent = this.#socket.writableNeedDrain ? this.#socket.writableLength : 0;
    return this.#replies.heldBytes + this.#encoded.bytes + unsent;
  }

  /** No more requests may be taken: the client has to read first, or long replies are on their way. */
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
    // Replies stay in the queue as they are, which costs no copy, until the queue is full and keeps further requests out.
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
    let patienceMs = 0;
    if (this.#isUnread) {
      if (!this.#readsLater) patienceMs = READING_PAUSE_MS;
      else if (this.isFull) patienceMs = UNREAD_MS_MAX;
    }
    this.#waitForReading(patienceMs);
  }

  #waitForReading(patienceMs: number): void {
    if (patienceMs === this.#patienceMs) return;
    clearTimeout(this.#timer);
    this.#patienceMs = patienceMs;
    if (patienceMs > 0) this.#timer = setTimeout(() => this.#onReadingPause(), patienceMs);
  }

  #onReadingPause(): void {
    this.#patienceMs = 0;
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

/** What a socket takes at once. */
const PIECE_BYTES = 64 * 1024;

/** Encoded text outside of V8's heap, in pieces: a million short replies are a few thousand pieces. */
class EncodedReplies {
  #pieces: Buffer[] = [];
  /** The beginning of the next piece. */
  #gathered = '';
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  /** `text` has one character per byte. */
  add(text: string): void {
    this.#bytes += text.length;
    this.#gathered += text;
    if (this.#gathered.length >= PIECE_BYTES) this.#seal();
  }

  /** The oldest piece; undefined when nothing is left. */
  take(): Buffer | undefined {
    if (this.#pieces.length === 0 && this.#gathered !== '') this.#seal();
    const piece = this.#pieces.shift();
    if (piece !== undefined) this.#bytes -= piece.length;
    return piece;
  }

  #seal(): void {
    this.#pieces.push(Buffer.from(this.#gathered, 'latin1'));
    this.#gathered = '';
  }
}
