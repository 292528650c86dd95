/**
 * Writes to a socket's descriptor while nothing waits in its stream. The stream makes a request object and a callback for each write, which
 * costs more than to execute a short command. Whatever the kernel does not take at once goes through the stream, and so does all of TLS.
 */
import { writeSync } from 'node:fs';
import type { Socket } from 'node:net';

/** For a text, Node.js would allocate a copy. Longer ones are few, and go through the stream. */
const TEXT_BUFFER = Buffer.allocUnsafeSlow(256 * 1024);

export class DirectWriter {
  readonly #socket: Socket;
  /** Negative when there is none to write to. Node.js closes it only after the socket has stopped being writable. */
  readonly #descriptor: number;

  constructor(socket: Socket) {
    this.#socket = socket;
    const { _handle: handle } = socket as { _handle?: { fd?: number } | null };
    this.#descriptor = 'encrypted' in socket ? -1 : (handle?.fd ?? -1);
  }

  /** `text` has one character per byte. */
  write(text: string): void {
    if (text.length > TEXT_BUFFER.length || !this.#isFree) this.#socket.write(text, 'latin1');
    else this.writeBytes(TEXT_BUFFER, TEXT_BUFFER.latin1Write(text, 0));
  }

  /** Writes the first `length` bytes. The buffer may be used again at once. */
  writeBytes(buffer: Buffer, length: number): void {
    const written = this.#isFree ? this.#writeAtOnce(buffer, length) : 0;
    if (written < length) this.#socket.write(Buffer.from(buffer.subarray(written, length)));
  }

  get #isFree(): boolean {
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
