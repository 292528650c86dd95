/**
 * Schedules the handling of requests. One client may send thousands of requests in a packet, and thousands of
 * clients may send at once. Handling them all in one turn of the event loop would stall the replica. Each
 * turn therefore handles requests for a few milliseconds, round-robin across connections, and a connection
 * with many unanswered requests is not read.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { SERVER_SLICE_MS_MIN } from '../../../flow/limits.ts';
import { sliceEndMs } from '../../../flow/time-slice.ts';
import { IMMEDIATE_BYTES_MAX } from './body.ts';

/**
 * A connection with this many unanswered requests is not read. This exceeds a browser's connections per host.
 */
export const UNANSWERED_MAX = 16;

/**
 * The limit for the waiting requests of all connections, each of which takes a few KiB. Pausing is not
 * enough, because Node.js parses a whole packet. A connection that exceeds the limit is closed.
 */
export const WAITING_MAX = 65_536;

export type RequestHandler = (request: IncomingMessage, response: ServerResponse) => void;

/** Lets the handler keep further requests in their sockets while it has too much to do. */
export interface InputGate {
  readonly isOpen: boolean;
  /** The scheduler sets this. It must be called when the gate opens again. */
  onOpen: (() => void) | undefined;
}

interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
}

/** The requests of one connection. */
class ConnectionQueue {
  readonly socket: Socket;
  /** The number of requests that have been handled but not yet answered. */
  inFlight = 0;
  /** The requests that have not been handled yet start at index `next`. */
  waiting: Exchange[] = [];
  next = 0;
  /** True while a request with a large body is unanswered. Later requests would overtake it. */
  hasLargeRequest = false;
  isReady = false;
  /** True if the socket is paused or about to be. */
  isPaused = false;

  constructor(socket: Socket) {
    this.socket = socket;
  }

  get waitingCount(): number {
    return this.waiting.length - this.next;
  }

  get mayBegin(): boolean {
    return this.inFlight < UNANSWERED_MAX && !this.hasLargeRequest;
  }

  get isFull(): boolean {
    return this.waitingCount > 0 && this.inFlight + this.waitingCount >= UNANSWERED_MAX;
  }

  shift(): Exchange | undefined {
    const exchange = this.waiting[this.next];
    this.next += 1;
    if (this.next < this.waiting.length) return exchange;
    this.waiting = [];
    this.next = 0;
    return exchange;
  }
}

export class RequestScheduler {
  readonly #handle: RequestHandler;
  /** The targets that are handled with priority, because they are cheap and urgent. */
  readonly #first: ReadonlySet<string>;
  readonly #gate: InputGate | undefined;
  readonly #queues = new Map<Socket, ConnectionQueue>();
  /** The connections that have a request ready to be handled. */
  #ready: ConnectionQueue[] = [];
  #waiting = 0;
  #isTurnPending = false;
  #turnEndMs = 0;

  /** Requests for the targets in `first` do not wait for their turn. */
  constructor(handle: RequestHandler, first: ReadonlySet<string>, gate?: InputGate) {
    this.#gate = gate;
    if (gate !== undefined) gate.onOpen = () => this.#openTurn();
    this.#handle = handle;
    this.#first = first;
  }

  /** Called when a request arrives. */
  take(request: IncomingMessage, response: ServerResponse): void {
    const queue = this.#queueOf(request.socket);
    const mayStart = queue.waitingCount === 0 && queue.mayBegin;
    if (mayStart && (this.#first.has(request.url ?? '') || this.#hasTime())) {
      this.#begin(queue, { request, response });
      return;
    }
    if (this.#waiting >= WAITING_MAX) {
      queue.socket.destroy();
      return;
    }
    queue.waiting.push({ request, response });
    this.#waiting += 1;
    // Node.js resumes the socket at the end of each request, so the pause must come after that.
    if (queue.isFull) process.nextTick(() => this.#pause(queue));
    this.#markReady(queue);
  }

  #pause(queue: ConnectionQueue): void {
    if (!queue.isFull) return;
    queue.isPaused = true;
    queue.socket.pause();
  }

  #queueOf(socket: Socket): ConnectionQueue {
    const known = this.#queues.get(socket);
    if (known !== undefined) return known;
    const queue = new ConnectionQueue(socket);
    this.#queues.set(socket, queue);
    socket.once('close', () => {
      this.#queues.delete(socket);
      this.#waiting -= queue.waitingCount;
      queue.waiting = [];
      queue.next = 0;
    });
    return queue;
  }

  #begin(queue: ConnectionQueue, { request, response }: Exchange): void {
    queue.inFlight += 1;
    const isLarge = mayHaveLargeBody(request);
    queue.hasLargeRequest = isLarge;
    response.once('close', () => {
      if (isLarge) queue.hasLargeRequest = false;
      queue.inFlight -= 1;
      if (queue.waitingCount > 0) {
        this.#markReady(queue);
        // Node.js also resumes the socket after each response.
        if (queue.isPaused) queue.socket.pause();
      } else if (queue.isPaused) {
        queue.isPaused = false;
        queue.socket.resume();
      }
    });
    this.#handle(request, response);
  }

  #markReady(queue: ConnectionQueue): void {
    if (queue.isReady || !queue.mayBegin) return;
    queue.isReady = true;
    this.#ready.push(queue);
    this.#openTurn();
  }

  /** Whether time is left for handling requests in this turn. */
  #hasTime(): boolean {
    this.#openTurn();
    return this.#mayBegin();
  }

  #mayBegin(): boolean {
    return this.#gate?.isOpen !== false && performance.now() < this.#turnEndMs;
  }

  #openTurn(): void {
    if (this.#isTurnPending) return;
    this.#isTurnPending = true;
    this.#turnEndMs = sliceEndMs(SERVER_SLICE_MS_MIN);
    setImmediate(this.#turn);
  }

  /** Serves one request of each connection in turn. */
  readonly #turn = (): void => {
    this.#isTurnPending = false;
    if (this.#ready.length === 0 || this.#gate?.isOpen === false) return;
    this.#openTurn();
    const ready = this.#ready;
    this.#ready = [];
    let next = 0;
    while (next < ready.length && this.#mayBegin()) {
      const queue = ready[next] as ConnectionQueue;
      next += 1;
      queue.isReady = false;
      const exchange = queue.shift();
      if (exchange === undefined) continue;
      this.#waiting -= 1;
      this.#begin(queue, exchange);
      if (queue.waitingCount > 0) this.#markReady(queue);
    }
    if (next < ready.length) this.#ready = [...ready.slice(next), ...this.#ready];
  };
}

function mayHaveLargeBody({ headers }: IncomingMessage): boolean {
  const isSizeUnknown =
    headers['transfer-encoding'] !== undefined || headers['content-encoding'] !== undefined;
  return isSizeUnknown || Number(headers['content-length']) > IMMEDIATE_BYTES_MAX;
}
