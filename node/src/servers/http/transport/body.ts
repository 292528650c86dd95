/**
 * Reads and decompresses request bodies, with one size limit for each body and one for all of them together.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Observer } from '../../../events/replica-events.ts';
import { GrowingBytes } from '../../../kv/growing-bytes.ts';
import { WHOLE_REQUEST_BYTES_MAX } from '../../../kv/limits.ts';
import { ClientMemory } from '../../../flow/memory/client-memory.ts';
import { BODIES_BYTES_MAX } from '../../../flow/memory/limits.ts';
import type { LargeRequest, Reservations } from '../../../flow/memory/reservations.ts';
import { codingOf, ContentDecoder } from './content-coding.ts';
import { busy, type Problem, tooLarge } from './problem.ts';
import { REAL_LOOP } from '../../../flow/event-loop.ts';

const MIB = 1024 * 1024;

/** Every replica accepts a body this long. It is the limit for forms and for the admin port. */
export const BODY_BYTES_MAX = 8 * MIB;

/** A larger body waits for memory before it is read, if its size is announced. */
export const IMMEDIATE_BYTES_MAX = 64 * 1024;

/** A body of unknown size counts as large from here on. */
const SMALL_BYTES_MAX = WHOLE_REQUEST_BYTES_MAX;

/** A value is stored unchanged, whereas JSON needs further memory to be parsed. */
export type BodyKind = 'value' | 'json';

export interface BodyLimits {
  /** Returns the longest body that the replica accepts now. */
  readonly bytesMax?: (kind: BodyKind) => number;
  /** By default the reader has its own. */
  readonly memory?: ClientMemory;
}

/**
 * Receives the body, or the problem to respond with. It is never called if the client disconnects first. The
 * body is valid only during the call.
 */
export type BodyRead = (problem: Problem | undefined, body: Buffer) => void;

/** A request with the response that Express has attached to it. */
export type BodyRequest = IncomingMessage & { readonly res?: ServerResponse | undefined };

const EMPTY = Buffer.alloc(0);

const TOO_SLOW: Problem = {
  status: 408,
  name: 'bad-request',
  title: 'Request Timeout',
  detail:
    'the request body is arriving too slowly, and other requests are waiting for memory: send at least 1 MiB/s',
  headers: { Connection: 'close' },
};

/** A body and its place in `Reservations`, which it keeps until the replica has answered. */
class IncomingBody implements LargeRequest {
  readonly request: BodyRequest;
  readonly bytesMax: number;
  receivedBytes = 0;
  isArriving = true;
  /** True once it has asked `Reservations` for room. */
  isLarge = false;
  timeOut = (): void => undefined;
  #isAbandoned = false;

  constructor(request: BodyRequest, bytesMax: number) {
    this.request = request;
    this.bytesMax = bytesMax;
  }

  /** A response emits no event when it is ended after its client has disconnected. */
  get isReleased(): boolean {
    return this.#isAbandoned && this.request.res?.writableEnded !== false;
  }

  admitted(): void {
    this.request.resume();
  }

  /** Starts counting the body against `memory`. A complete body still counts after its client disconnects. */
  becomeLarge(memory: Reservations): void {
    if (this.isLarge) return;
    this.isLarge = true;
    const { res: response, socket } = this.request;
    const end = (): void => {
      socket.off('close', end);
      this.#isAbandoned = true;
      if (this.isArriving || this.isReleased) memory.release(this);
    };
    if (socket.destroyed) this.#isAbandoned = true;
    response?.once('close', end);
    // A pipelined response does not notice that its connection has closed.
    socket.once('close', end);
  }
}

export class BodyReader {
  readonly #observer: Observer | undefined;
  readonly #bytesMax: (kind: BodyKind) => number;
  readonly #decoder = new ContentDecoder();
  readonly #memory: ClientMemory;

  constructor(observer: Observer | undefined, { bytesMax, memory }: BodyLimits = {}) {
    this.#observer = observer;
    this.#bytesMax = bytesMax ?? (() => BODY_BYTES_MAX);
    this.#memory = memory ?? new ClientMemory(BODIES_BYTES_MAX, REAL_LOOP);
  }

  /**
   * After a problem, the rest of the body is read and discarded, so that the client sees the response instead
   * of a broken connection. Without `kind`, the limit is `BODY_BYTES_MAX`.
   */
  read(request: BodyRequest, done: BodyRead, kind?: BodyKind): void {
    const coding = codingOf(request.headers['content-encoding']);
    const announced = Number(request.headers['content-length'] ?? Number.NaN);
    const isSmall = kind === undefined || (coding === undefined && announced <= BODY_BYTES_MAX);
    const bytesMax = isSmall ? BODY_BYTES_MAX : this.#bytesMax(kind);
    if (typeof coding === 'object' || announced > bytesMax) {
      request.resume();
      return done(typeof coding === 'object' ? coding : tooLarge('the content', bytesMax), EMPTY);
    }
    const isLarge = announced > IMMEDIATE_BYTES_MAX;
    if (isLarge && request.socket.destroyed) return;
    const incoming = new IncomingBody(request, Number.isNaN(announced) ? bytesMax : announced);
    this.#collect(incoming, (problem, body) => {
      if (problem !== undefined || coding === undefined) done(problem, body);
      else this.#decode(incoming, coding, Buffer.from(body), bytesMax, done);
    });
    if (isLarge) this.#reserve(incoming, announced);
  }

  /** Without room, the rest of the body waits unread in its socket. */
  #reserve(incoming: IncomingBody, bytes: number): boolean {
    incoming.becomeLarge(this.#memory.largeBodies);
    if (this.#memory.largeBodies.reserve(incoming, bytes)) return true;
    incoming.request.pause();
    return false;
  }

  #collect(incoming: IncomingBody, done: BodyRead): void {
    const { request, bytesMax } = incoming;
    const chunks: Buffer[] = [];
    let smallBytes = 0;
    let long: GrowingBytes | undefined;
    let isOver = false;
    const dropChunks = (): void => {
      this.#memory.smallBodiesBytes -= smallBytes;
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
      if (incoming.isLarge) this.#memory.largeBodies.release(incoming);
      request.resume();
      done(problem, EMPTY);
    };
    incoming.timeOut = () => refuse(TOO_SLOW);
    request.on('data', (chunk: Buffer) => {
      if (isOver) return;
      const bytes = incoming.receivedBytes + chunk.length;
      if (bytes > bytesMax) return refuse(tooLarge('the content', bytesMax));
      incoming.receivedBytes = bytes;
      const isReserved = (incoming.isLarge || bytes > SMALL_BYTES_MAX) && this.#reserve(incoming, bytes);
      if (isReserved || long !== undefined) {
        long ??= new GrowingBytes(bytesMax);
        for (const part of [...chunks, chunk]) long.append(part);
        return dropChunks();
      }
      chunks.push(chunk);
      smallBytes = bytes;
      this.#memory.smallBodiesBytes += chunk.length;
      if (this.#memory.smallBodiesBytes > this.#memory.bodiesBytesMax) refuse(this.#busy());
    });
    request.on('end', () => {
      if (isOver) return;
      const body = long?.bytes ?? (chunks.length === 1 ? (chunks[0] ?? EMPTY) : Buffer.concat(chunks));
      dropChunks();
      incoming.isArriving = false;
      if (incoming.isLarge) this.#memory.largeBodies.complete(incoming);
      done(undefined, body);
      release();
    });
    // An aborted request emits no 'end', so its partial body is released here.
    request.on('close', release);
    request.on('error', release);
  }

  /** A body that waits for decompression still counts as held. */
  #decode(incoming: IncomingBody, coding: string, content: Buffer, bytesMax: number, done: BodyRead): void {
    const heldBytes = incoming.isLarge ? 0 : content.length;
    this.#memory.smallBodiesBytes += heldBytes;
    this.#decoder.decode(coding, content, bytesMax, (problem, body) => {
      this.#memory.smallBodiesBytes -= heldBytes;
      if (body.length <= SMALL_BYTES_MAX) return done(problem, body);
      incoming.becomeLarge(this.#memory.largeBodies);
      if (this.#memory.largeBodies.tryReserve(incoming, body.length)) done(problem, body);
      else done(this.#busy(), EMPTY);
    });
  }

  #busy(): Problem {
    this.#observer?.({ kind: 'refusedForLimit', limit: 'bodies' });
    return busy('other requests are using all the memory that this replica reserves for request bodies');
  }
}
