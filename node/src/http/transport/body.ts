/**
 * Reads and decompresses request bodies, with one size limit for each body and one for all of them together.
 */
import type { IncomingMessage } from 'node:http';
import { STRING_BYTES_MAX } from '../../kv/limits.ts';
import type { Observer } from '../../events/replica-events.ts';
import { codingOf, ContentDecoder } from './content-coding.ts';
import { busy, type Problem, tooLarge } from './problem.ts';

/** A body is stored as a value unchanged, so it has the same limit. */
export const BODY_BYTES_MAX = STRING_BYTES_MAX;

/** The limit for all incomplete bodies together, enough for 32 values of the maximum size. */
export const BODIES_BYTES_MAX = 32 * BODY_BYTES_MAX;

/** Receives the body, or the problem to respond with. It is never called if the client disconnects first. */
export type BodyRead = (problem: Problem | undefined, body: Buffer) => void;

const EMPTY = Buffer.alloc(0);

export class BodyReader {
  readonly #observer: Observer | undefined;
  readonly #decoder = new ContentDecoder(BODY_BYTES_MAX);
  #heldBytes = 0;

  constructor(observer: Observer | undefined) {
    this.#observer = observer;
  }

  /** The bytes of request bodies that are currently held. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  /**
   * After a problem, the rest of the body is read and discarded, so that the client sees the response instead
   * of a broken connection. The server's request timeout limits how long that takes.
   */
  read(request: IncomingMessage, done: BodyRead): void {
    const coding = codingOf(request.headers['content-encoding']);
    if (typeof coding === 'object') {
      request.resume();
      done(coding, EMPTY);
      return;
    }
    if (Number(request.headers['content-length'] ?? 0) > BODY_BYTES_MAX) {
      request.resume();
      done(tooLarge('the content', BODY_BYTES_MAX), EMPTY);
      return;
    }
    const chunks: Buffer[] = [];
    let bytes = 0;
    let over = false;
    const refuse = (problem: Problem) => {
      over = true;
      release();
      done(problem, EMPTY);
    };
    const release = () => {
      this.#heldBytes -= bytes;
      bytes = 0;
      chunks.length = 0;
    };
    request.on('data', (chunk: Buffer) => {
      if (over) return;
      bytes += chunk.length;
      this.#heldBytes += chunk.length;
      chunks.push(chunk);
      if (bytes > BODY_BYTES_MAX) refuse(tooLarge('the content', BODY_BYTES_MAX));
      else if (this.#heldBytes > BODIES_BYTES_MAX) {
        this.#observer?.({ kind: 'refusedForLimit', limit: 'bodies' });
        refuse(
          busy(`this replica holds ${BODIES_BYTES_MAX} bytes of unfinished requests, which is its limit`),
        );
      }
    });
    request.on('end', () => {
      if (over) return;
      const body = chunks.length === 1 ? (chunks[0] ?? EMPTY) : Buffer.concat(chunks, bytes);
      release();
      if (coding === undefined) done(undefined, body);
      else this.#decode(coding, body, done);
    });
    // An aborted request emits no 'end', so its partial body is released here.
    request.on('close', release);
    request.on('error', release);
  }

  /** A body that waits for decompression still counts as held. */
  #decode(coding: string, content: Buffer, done: BodyRead): void {
    this.#heldBytes += content.length;
    this.#decoder.decode(coding, content, (problem, body) => {
      this.#heldBytes -= content.length;
      done(problem, body);
    });
  }
}
