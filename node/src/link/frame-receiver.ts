/**
 * Receives the binary frames of one WebSocket straight from its socket. Passing a short frame through two
 * streams and `ws` would cost more than decoding it, and `ws` would copy a long one together from its chunks.
 * Here a short frame is a view of the memory into which it was read, and a long one is read into a buffer of
 * its own. No memory that has been handed on is ever written again.
 *
 * Everything else goes to `ws` as before: pings, text, invalid frames, and frames whose header is split
 * between two reads. The owner must therefore listen for messages of `ws`, too. Frames stay in order, because
 * none is taken here while `ws` has unprocessed bytes.
 */
import type { Socket } from 'node:net';
import type { WebSocket } from 'ws';
import { readIntoBuffers, type SocketReader } from '../../lib/net/shared-read-buffer.ts';
import { readHeader } from './frame-header.ts';
import { FRAME_BYTES_MAX } from './web-socket-options.ts';

/** At most this much of a long frame arrives together with its header, and has to be copied. */
const READ_BYTES = 64 * 1024;
/** With this size, at most an eighth of a slab stays unused. */
const SLAB_BYTES = 8 * READ_BYTES;

/** The state of the receiver of `ws` in which it expects the first byte of a frame. */
const EXPECTS_FRAME = 0;

/** If a version of `ws` lacks these fields, it receives all frames itself. */
interface WebSocketInternals {
  readonly _receiver?: {
    readonly _state?: number;
    readonly _bufferedBytes?: number;
    readonly _fragmented?: number;
    readonly writableLength?: number;
  } | null;
}

export class FrameReceiver implements SocketReader {
  readonly #webSocket: WebSocket;
  readonly #socket: Socket;
  readonly #isClient: boolean;
  readonly #receive: (frame: Buffer) => void;
  #slab = Buffer.allocUnsafeSlow(SLAB_BYTES);
  /** The number of bytes of the slab that have been delivered. */
  #used = 0;
  /** A partly received frame, and the number of its bytes received so far. */
  #partial: Buffer | undefined;
  #filled = 0;

  /** `receive` takes ownership of the bytes. */
  constructor(webSocket: WebSocket, socket: Socket, isClient: boolean, receive: (frame: Buffer) => void) {
    this.#webSocket = webSocket;
    this.#socket = socket;
    this.#isClient = isClient;
    this.#receive = receive;
  }

  start(): void {
    readIntoBuffers(this.#socket, this);
  }

  nextBuffer(): Buffer {
    if (this.#partial !== undefined) return this.#partial.subarray(this.#filled);
    if (this.#used + READ_BYTES > SLAB_BYTES) {
      this.#slab = Buffer.allocUnsafeSlow(SLAB_BYTES);
      this.#used = 0;
    }
    return this.#slab.subarray(this.#used, this.#used + READ_BYTES);
  }

  received(bytes: number): boolean {
    const partial = this.#partial;
    if (partial === undefined) return this.#split(this.#used + bytes);
    this.#filled += bytes;
    if (this.#filled === partial.length) {
      this.#partial = undefined;
      this.#receive(partial);
    }
    return true;
  }

  /** Delivers the frames in the slab up to `end`. Returns false if the socket should not be read for now. */
  #split(end: number): boolean {
    const slab = this.#slab;
    let wantsMore = true;
    while (this.#used < end) {
      const header = this.#isBetweenFrames() ? readHeader(slab, this.#used, end, !this.#isClient) : undefined;
      if (header === undefined) return this.#passOn(end);
      const { payloadStart, payloadBytes } = header;
      const frameEnd = payloadStart + payloadBytes;
      if (!header.isPlainBinary || payloadBytes > FRAME_BYTES_MAX) {
        wantsMore = this.#passOn(Math.min(frameEnd, end));
      } else if (frameEnd <= end) {
        this.#used = frameEnd;
        this.#receive(slab.subarray(payloadStart, frameEnd));
      } else {
        this.#partial = Buffer.allocUnsafeSlow(payloadBytes);
        this.#filled = slab.copy(this.#partial, 0, payloadStart, end);
        break;
      }
    }
    return wantsMore;
  }

  /** Gives the bytes of the slab up to `end` to `ws`. */
  #passOn(end: number): boolean {
    const chunk = this.#slab.subarray(this.#used, end);
    this.#used = end;
    return this.#socket.push(chunk);
  }

  /** True if `ws` has processed all of its input, and that input ended at a message boundary. */
  #isBetweenFrames(): boolean {
    const webSocket = this.#webSocket;
    const { _receiver: receiver } = webSocket as WebSocketInternals;
    if (webSocket.readyState !== webSocket.OPEN || this.#socket.readableLength > 0) return false;
    if (receiver?.writableLength !== 0) return false;
    const { _state: state, _bufferedBytes: bufferedBytes, _fragmented: fragmented } = receiver;
    return state === EXPECTS_FRAME && bufferedBytes === 0 && fragmented === 0;
  }
}
