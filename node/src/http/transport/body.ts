/**
 * Reads and decompresses request bodies, with one size limit for each body and one for all of them together.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Observer } from '../../events/replica-events.ts';
import { GrowingBytes } from '../../kv/growing-bytes.ts';
import { WHOLE_REQUEST_BYTES_MAX } from '../../kv/limits.ts';
import { codingOf, ContentDecoder } from './content-coding.ts';
import { busy, type Problem, tooLarge } from './problem.ts';

const MIB = 1024 * 1024;

/** The limit for JSON and forms, which are parsed in one turn. Every replica accepts a value this long. */
export const BODY_BYTES_MAX = 8 * MIB;

/**
 * The limit for all small bodies that are arriving, and the same again for all large ones that are arriving
 * or being executed. A replica with little memory has a lower one.
 */
export const BODIES_BYTES_MAX = 256 * MIB;

/** A larger body waits for memory instead of being refused, if its size is announced. */
export const IMMEDIATE_BYTES_MAX = 64 * 1024;

/** A body of unknown size counts as large from here on. */
const SMALL_BYTES_MAX = WHOLE_REQUEST_BYTES_MAX;

export interface BodyLimits {
  /** Returns the longest value that the replica accepts now. */
  readonly valueBytesMax?: () => number;
  /** The memory that the replica has for its clients. */
  readonly memoryBytes?: number | undefined;
}

/**
 * Receives the body, or the problem to respond with. It is never called if the client disconnects first. The
 * body is valid only during the call.
 */
export type BodyRead = (problem: Problem | undefined, body: Buffer) => void;

/** A request with the response that Express has attached to it. */
export type BodyRequest = IncomingMessage & { readonly res?: ServerResponse | undefined };

const EMPTY = Buffer.alloc(0);

export class BodyReader {
  readonly #observer: Observer | undefined;
  readonly #valueBytesMax: () => number;
  readonly #totalBytesMax: number;
  readonly #decoder = new ContentDecoder();
  #smallBytes = 0;
  /** The size of each large body until its response has been sent, because the replica holds it that long. */
  readonly #large = new Map<BodyRequest, number>();
  /** The large bodies that wait unread in their sockets, in order of arrival. */
  readonly #waiting = new Map<BodyRequest, { readonly bytes: number; readonly read: () => void }>();

  constructor(observer: Observer | undefined, { valueBytesMax, memoryBytes = Infinity }: BodyLimits = {}) {
    this.#observer = observer;
    this.#valueBytesMax = valueBytesMax ?? (() => BODY_BYTES_MAX);
    this.#totalBytesMax = Math.min(BODIES_BYTES_MAX, memoryBytes);
  }

  /**
   * After a problem, the rest of the body is read and discarded, so that the client sees the response instead
   * of a broken connection. The server's request timeout limits how long that takes. With `isValue`, the body
   * is stored unchanged, so it may be as long as a value.
   */
  read(request: BodyRequest, done: BodyRead, isValue = false): void {
    const coding = codingOf(request.headers['content-encoding']);
    const announced = Number(request.headers['content-length'] ?? Number.NaN);
    const isSmall = !isValue || (coding === undefined && announced <= BODY_BYTES_MAX);
    const bytesMax = isSmall ? BODY_BYTES_MAX : this.#valueBytesMax();
    if (typeof coding === 'object' || announced > bytesMax) {
      request.resume();
      return done(typeof coding === 'object' ? coding : tooLarge('the content', bytesMax), EMPTY);
    }
    const received: BodyRead = (problem, body) => {
      if (problem !== undefined || coding === undefined) done(problem, body);
      else this.#decode(request, coding, Buffer.from(body), bytesMax, done);
    };
    if (!(announced > IMMEDIATE_BYTES_MAX)) return this.#collect(request, bytesMax, received);
    if (request.socket.destroyed) return;
    this.#waiting.set(request, { bytes: announced, read: () => this.#collect(request, bytesMax, received) });
    this.#endWithResponse(request);
    this.#admit();
  }

  #admit(): void {
    for (const [request, { bytes, read }] of this.#waiting) {
      if (!this.#hasRoom(request, bytes)) return;
      this.#waiting.delete(request);
      this.#large.set(request, bytes);
      read();
    }
  }

  /** One large body always has room. */
  #hasRoom(request: BodyRequest, bytes: number): boolean {
    let others = 0;
    for (const [each, held] of this.#large) if (each !== request) others += held;
    return others === 0 || others + bytes <= this.#totalBytesMax;
  }

  /** Counts a body that turns out to be large. Returns false if there is no room for it. */
  #grow(request: BodyRequest, bytes: number): boolean {
    const held = this.#large.get(request);
    if (bytes <= (held ?? SMALL_BYTES_MAX)) return true;
    if (!this.#hasRoom(request, bytes) || request.socket.destroyed) return false;
    if (held === undefined) this.#endWithResponse(request);
    this.#large.set(request, bytes);
    return true;
  }

  #endWithResponse(request: BodyRequest): void {
    const { res: response, socket } = request;
    const end = (): void => {
      socket.off('close', end);
      this.#waiting.delete(request);
      this.#large.delete(request);
      this.#admit();
    };
    response?.once('close', end);
    // A pipelined response does not notice that its connection has closed.
    socket.once('close', end);
  }

  #collect(request: BodyRequest, bytesMax: number, done: BodyRead): void {
    const chunks: Buffer[] = [];
    let smallBytes = 0;
    let long: GrowingBytes | undefined;
    let isOver = false;
    const dropChunks = (): void => {
      this.#smallBytes -= smallBytes;
      chunks.length = smallBytes = 0;
    };
    const release = (): void => {
      isOver = true;
      dropChunks();
      long?.release();
      long = undefined;
    };
    const refuse = (problem: Problem): void => {
      release();
      done(problem, EMPTY);
    };
    request.on('data', (chunk: Buffer) => {
      if (isOver) return;
      const bytes = (long?.length ?? smallBytes) + chunk.length;
      if (bytes > bytesMax) return refuse(tooLarge('the content', bytesMax));
      if (!this.#grow(request, bytes)) return refuse(this.#busy());
      if (this.#large.has(request)) {
        long ??= new GrowingBytes(bytesMax);
        for (const part of [...chunks, chunk]) long.append(part);
        return dropChunks();
      }
      chunks.push(chunk);
      smallBytes = bytes;
      this.#smallBytes += chunk.length;
      if (this.#smallBytes > this.#totalBytesMax) refuse(this.#busy());
    });
    request.on('end', () => {
      if (isOver) return;
      const body = long?.bytes ?? (chunks.length === 1 ? (chunks[0] ?? EMPTY) : Buffer.concat(chunks));
      dropChunks();
      done(undefined, body);
      release();
    });
    // An aborted request emits no 'end', so its partial body is released here.
    request.on('close', release);
    request.on('error', release);
  }

  /** A body that waits for decompression still counts as held. */
  #decode(request: BodyRequest, coding: string, content: Buffer, bytesMax: number, done: BodyRead): void {
    const heldBytes = this.#large.has(request) ? 0 : content.length;
    this.#smallBytes += heldBytes;
    this.#decoder.decode(coding, content, bytesMax, (problem, body) => {
      this.#smallBytes -= heldBytes;
      if (this.#grow(request, body.length)) done(problem, body);
      else done(this.#busy(), EMPTY);
    });
  }

  #busy(): Problem {
    this.#observer?.({ kind: 'refusedForLimit', limit: 'bodies' });
    return busy('the bodies of other requests take all the memory that this replica has for them');
  }
}
