/**
 * Sends the binary frames of one WebSocket. Short frames are buffered, and all those of one turn of the event
 * loop are sent in one system call. Passing them through `ws` and a stream would cost as much as the call
 * itself. The parts of a long frame are written to the stream without a copy.
 */
import type { Socket } from 'node:net';
import type { WebSocket } from 'ws';
import { bytesOf } from '../codec/bytes.ts';
import { DirectWriter } from '../../lib/net/direct-writer.ts';
import { HEADER_BYTES_MAX, writeHeader } from './frame-header.ts';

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
    this.#length = writeHeader(this.#buffer, this.#length, bytes, this.#isClient);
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

  readonly flush = (): void => {
    const length = this.#length;
    this.#length = 0;
    if (length > 0 && this.#webSocket.readyState === this.#webSocket.OPEN)
      this.#writer.writeBytes(this.#buffer, length);
  };
}
