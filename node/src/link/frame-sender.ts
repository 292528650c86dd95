/**
 * Sends the binary frames of one WebSocket. Short frames are buffered, and all those of one turn of the event
 * loop are sent in one system call. Passing them through `ws` and a stream would cost as much as the call
 * itself. The parts of a long frame are written to the stream without a copy.
 */
import type { Socket } from 'node:net';
import type { WebSocket } from 'ws';
import { bytesOf } from '../codec/bytes.ts';
import { DirectWriter } from '../net/direct-writer.ts';

/** RFC 6455, section 5.2. */
const FINAL_BINARY = 0x82;
const MASKED = 0x80;
const SHORT_LENGTH_FOLLOWS = 126;
const SHORT_LENGTH_MAX = 0xffff;
const LONG_LENGTH_FOLLOWS = 127;
const MASK_BYTES = 4;
const HEADER_BYTES_MAX = 10 + MASK_BYTES;

/** Copying more than this would cost as much as a separate system call. */
const BUFFER_BYTES = 64 * 1024;

export class FrameSender {
  readonly #webSocket: WebSocket;
  readonly #socket: Socket;
  readonly #writer: DirectWriter;
  /** A client must mask its frames: see `zeroMask`. */
  readonly #isClient: boolean;
  readonly #buffer = Buffer.allocUnsafeSlow(BUFFER_BYTES);
  #length = 0;

  constructor(webSocket: WebSocket, socket: Socket, isClient: boolean) {
    this.#webSocket = webSocket;
    this.#socket = socket;
    this.#writer = new DirectWriter(socket);
    this.#isClient = isClient;
  }

  /** Sends one frame that consists of `parts`. For `sent`, see `Links.sendBulk`. */
  send(parts: readonly Uint8Array[], sent?: () => void): void {
    const bytes = bytesOf(parts);
    const isShort = sent === undefined && HEADER_BYTES_MAX + bytes <= BUFFER_BYTES;
    if (this.#length + HEADER_BYTES_MAX + (isShort ? bytes : 0) > BUFFER_BYTES) this.flush();
    if (isShort && this.#length === 0) process.nextTick(this.flush);
    this.#addHeader(bytes);
    if (isShort) {
      for (const part of parts) {
        this.#buffer.set(part, this.#length);
        this.#length += part.length;
      }
      return;
    }
    this.flush();
    this.#socket.cork();
    for (const [index, part] of parts.entries())
      this.#socket.write(part, index === parts.length - 1 ? sent : undefined);
    this.#socket.uncork();
  }

  #addHeader(bytes: number): void {
    const buffer = this.#buffer;
    const masked = this.#isClient ? MASKED : 0;
    let at = this.#length + 2;
    buffer[at - 2] = FINAL_BINARY;
    if (bytes < SHORT_LENGTH_FOLLOWS) buffer[at - 1] = masked | bytes;
    else if (bytes <= SHORT_LENGTH_MAX) {
      buffer[at - 1] = masked | SHORT_LENGTH_FOLLOWS;
      at = buffer.writeUInt16BE(bytes, at);
    } else {
      buffer[at - 1] = masked | LONG_LENGTH_FOLLOWS;
      at = buffer.writeBigUInt64BE(BigInt(bytes), at);
    }
    this.#length = this.#isClient ? buffer.writeUInt32BE(0, at) : at;
  }

  readonly flush = (): void => {
    const length = this.#length;
    this.#length = 0;
    if (length > 0 && this.#webSocket.readyState === this.#webSocket.OPEN)
      this.#writer.writeBytes(this.#buffer, length);
  };
}
