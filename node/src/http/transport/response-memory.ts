/**
 * Limits the memory of responses that clients have not read yet. A client may request megabytes and read
 * nothing, and ten thousand such clients would exhaust the memory. Over the limit, requests are refused until
 * clients have read some of their responses.
 */
import type { ServerResponse } from 'node:http';
import type { Observer } from '../../events/replica-events.ts';
import { busy, sendProblem } from './problem.ts';

/**
 * The limit for unread response bytes on all connections of a port. Beyond it, requests get 503 `not-done`.
 */
export const UNREAD_BYTES_MAX = 256 * 1024 * 1024;

/** How long a client may take to read one response before it is disconnected: a 4 MiB page at 70 KiB/s. */
export const UNREAD_MS_MAX = 60_000;

/** A response with no more unsent bytes than this is not tracked. */
const SMALL_BYTES = 64 * 1024;

export class ResponseMemory {
  readonly #observer: Observer | undefined;
  #bytes = 0;

  constructor(observer: Observer | undefined) {
    this.#observer = observer;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Returns true if the request may be handled, and then tracks its unread response. Otherwise refuses it.
   */
  admit(response: ServerResponse): boolean {
    if (this.#bytes > UNREAD_BYTES_MAX) {
      this.#observer?.({ kind: 'refusedForLimit', limit: 'unread-answers' });
      sendProblem(
        response,
        busy(
          `clients have not read ${UNREAD_BYTES_MAX} bytes of responses, which is the limit of this replica`,
        ),
      );
      return false;
    }
    response.once('prefinish', () => this.#ended(response));
    return true;
  }

  /** Called when the whole response has been handed to the connection. */
  #ended(response: ServerResponse): void {
    const bytes = response.writableLength;
    if (bytes <= SMALL_BYTES || response.destroyed) return;
    this.#bytes += bytes;
    const timer = setTimeout(() => {
      this.#observer?.({ kind: 'clientCut', reason: 'unread-answers' });
      response.destroy();
    }, UNREAD_MS_MAX);
    response.once('close', () => {
      clearTimeout(timer);
      this.#bytes -= bytes;
    });
  }
}
