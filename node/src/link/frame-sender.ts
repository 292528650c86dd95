/**
 * Sends the binary frames of one WebSocket. Short ones gather in a buffer, and those of one turn of the event loop leave in one system call:
 * their way through `ws` and a stream would cost as much as the call itself.
 */
import type { Socket } from 'node:net';
import type { WebSocket } from 'ws';
import { DirectWriter } from '../direct-writer.ts';

/** RFC 6455, section 5.2. */
const FINAL_BINARY = 0x82;
const MASKED = 0x80;
const LENGTH_FOLLOWS = 126;
const MASK_BYTES = 4;
const HEADER_BYTES_MAX = 4 + MASK_BYTES;

/** The length of a frame that fits has 16 bits. */
const BUFFER_BYTES = 64 * 1024;
const SEND_OPTIONS = { binary: true, compress: false, fin: true } as const;

export class FrameSender {
  readonly #webSocket: WebSocket;
  readonly #writer: DirectWriter;
  /** A client must mask its frames: see `zeroMask`. */
  readonly #isClient: boolean;
  readonly #buffer = Buffer.allocUnsafeSlow(BUFFER_BYTES);
  #length = 0;

  constructor(webSocket: WebSocket, socket: Socket, isClient: boolean) {
    this.#webSocket = webSocket;
    this.#writer = new DirectWriter(socket);
    this.#isClient = isClient;
  }

  /** `sent`: see `Links.sendBulk`. */
  send(frame: Uint8Array, sent?: () => void): void {
    const bytes = HEADER_BYTES_MAX + frame.length;
    if (sent !== undefined || bytes > BUFFER_BYTES) {
      this.flush();
      return this.#webSocket.send(frame, SEND_OPTIONS, sent);
    }
    if (this.#length + bytes > BUFFER_BYTES) this.flush();
    if (this.#length === 0) process.nextTick(this.flush);
    const buffer = this.#buffer;
    let at = this.#length + 2;
    buffer[at - 2] = FINAL_BINARY;
    buffer[at - 1] = (this.#isClient ? MASKED : 0) | Math.min(frame.length, LENGTH_FOLLOWS);
    if (frame.length >= LENGTH_FOLLOWS) at = buffer.writeUInt16BE(frame.length, at);
    if (this.#isClient) at = buffer.writeUInt32BE(0, at);
    buffer.set(frame, at);
    this.#length = at + frame.length;
  }

  readonly flush = (): void => {
    const length = this.#length;
    this.#length = 0;
    if (length > 0 && this.#webSocket.readyState === this.#webSocket.OPEN)
      this.#writer.writeBytes(this.#buffer, length);
  };
}
