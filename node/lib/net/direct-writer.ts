/**
 * Writes directly to a socket's file descriptor while nothing is buffered in its stream. The stream allocates
 * a request object and a callback for each write, which costs more than executing a short command. Whatever
 * the kernel does not accept immediately goes through the stream, and so does all TLS traffic.
 */
import { writeSync } from 'node:fs';
import type { Socket } from 'node:net';
import { descriptorOf } from './socket-handles.ts';

/**
 * Strings are encoded here, which saves Node.js an allocation. Longer strings are rare and use the stream.
 */
const TEXT_BUFFER = Buffer.allocUnsafeSlow(256 * 1024);

export class DirectWriter {
  readonly #socket: Socket;
  /**
   * Negative if direct writes are not possible. Node.js closes the descriptor only after the socket has
   * stopped being writable.
   */
  readonly #descriptor: number;

  constructor(socket: Socket) {
    this.#socket = socket;
    this.#descriptor = 'encrypted' in socket ? -1 : (descriptorOf(socket) ?? -1);
  }

  /** `text` has one character per byte. */
  write(text: string): void {
    if (text.length > TEXT_BUFFER.length || !this.#isIdle()) this.#socket.write(text, 'latin1');
    else this.writeBytes(TEXT_BUFFER, TEXT_BUFFER.latin1Write(text, 0));
  }

  /** Writes the first `length` bytes. The caller may reuse the buffer as soon as the call returns. */
  writeBytes(buffer: Buffer, length: number): void {
    const written = this.#isIdle() ? this.#writeAtOnce(buffer, length) : 0;
    if (written < length) this.#socket.write(Buffer.from(buffer.subarray(written, length)));
  }

  #isIdle(): boolean {
    return this.#descriptor >= 0 && this.#socket.writable && this.#socket.writableLength === 0;
  }

  #writeAtOnce(buffer: Buffer, length: number): number {
    try {
      return writeSync(this.#descriptor, buffer, 0, length);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') this.#socket.destroy(error as Error);
      return 0;
    }
  }
}
