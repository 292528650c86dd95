/**
 * Finds the clients that have stopped sending a request body. The request timeout of Node.js cannot do that,
 * because it also counts the time in which the server is busy, or lets the body wait for memory.
 */
import type { IncomingMessage } from 'node:http';

/** A client has this long for each part of a body, so that it cannot hold memory indefinitely. */
export const BODY_PART_MS_MAX = 60_000;
/** The size of such a part. */
const BODY_PART_BYTES = 1024 * 1024;
/** Time is counted in checks, so a pause of this process costs a client at most one of them. */
const CHECKS_MAX = 60;

interface Progress {
  /** The bytes that the socket had read when the current part began. */
  bytesRead: number;
  checks: number;
}

export class BodyDeadlines {
  readonly #arriving = new Map<IncomingMessage, Progress>();
  readonly #onLate: (request: IncomingMessage) => void;
  readonly #intervalMs: number;
  #timer: NodeJS.Timeout | undefined;

  constructor(onLate: (request: IncomingMessage) => void, partMs = BODY_PART_MS_MAX) {
    this.#onLate = onLate;
    this.#intervalMs = partMs / CHECKS_MAX;
  }

  /** Called when the headers of a request have arrived. */
  watch(request: IncomingMessage): void {
    const { headers, socket } = request;
    if (headers['content-length'] === undefined && headers['transfer-encoding'] === undefined) return;
    this.#arriving.set(request, { bytesRead: socket.bytesRead, checks: 0 });
    request.on('close', () => this.#arriving.delete(request));
    this.#timer ??= setInterval(() => this.#check(), this.#intervalMs).unref();
  }

  #check(): void {
    for (const [request, progress] of this.#arriving) {
      const { bytesRead, destroyed } = request.socket;
      if (request.complete || destroyed) this.#arriving.delete(request);
      else if (bytesRead - progress.bytesRead >= BODY_PART_BYTES) {
        progress.bytesRead = bytesRead;
        progress.checks = 0;
      } else if (request.readableFlowing === true && ++progress.checks > CHECKS_MAX) {
        this.#arriving.delete(request);
        this.#onLate(request);
      }
    }
    if (this.#arriving.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }
}
