/**
 * Writes to a socket's descriptor while nothing waits in its stream. The stream makes a request object and a callback for each write, which
 * costs more than to execute a short command. Whatever the kernel does not take at once goes through the stream, and so does all of TLS.
 */
import { writeSync } from 'node:fs';
import type { Socket } from 'node:net';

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
    const written = this.#writeAtOnce(text);
    if (written < text.length) this.#socket.write(text.slice(written), 'latin1');
  }

  #writeAtOnce(text: string): number {
    const socket = this.#socket;
    if (this.#descriptor < 0 || !socket.writable || socket.writableLength > 0) return 0;
    try {
      return writeSync(this.#descriptor, text, null, 'latin1');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') socket.destroy(error as Error);
      return 0;
    }
  }
}
