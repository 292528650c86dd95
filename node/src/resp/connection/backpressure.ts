/**
 * Backpressure: whether a connection may take its next request. It may not while
 *
 * - too many of its requests wait for a reply,
 * - its client does not read the replies,
 * - the queues of the replica are full,
 * - other clients have waited long enough for their turn, or
 * - its request is large, and other large requests are still arriving (see `ClientMemory`).
 *
 * Requests that wait stay in the socket, where TCP slows the client down.
 */
import type { CutReason } from '../../events/replica-events.ts';
import type { MemoryHolder } from './client-memory.ts';
import {
  LARGE_REQUEST_BYTES,
  LOCAL_REPLIES_MS_MAX,
  OUTSTANDING_BYTES_MAX,
  OUTSTANDING_REQUESTS_MAX,
  RESUMED_MS_MAX,
  TURN_BYTES_MAX,
} from '../limits.ts';
import type { OutputBuffer } from '../wire/output-buffer.ts';
import type { ReplyQueue } from './reply-queue.ts';
import type { ServerContext } from '../server-context.ts';

/** The connection that is slowed down. */
export interface Throttled {
  /** It may go on. */
  work(): void;
  /** The same at the end of this turn: the replica is busy, and must not be called now. */
  workLater(): void;
  cut(reason: CutReason, why: string): void;
}

export class Backpressure implements MemoryHolder {
  memoryBytes = 0;
  readonly #connection: Throttled;
  readonly #server: ServerContext;
  readonly #replies: ReplyQueue;
  readonly #output: OutputBuffer;
  /** A large request is arriving, or has not been answered. */
  #hasLargeRequest = false;
  #awaitsMemory = false;
  #othersTurn = false;
  /** Bytes read since other clients had their turn. */
  #turnBytes = 0;
  /** 0 before the first reply of the server's own: most requests need no look at the clock. */
  #localRepliesEndMs = 0;
  #awaitsReplica = false;
  /** The replica was full, and this connection has taken nothing since. */
  #isHeldUp = false;
  #heldUpAtMs = Number.POSITIVE_INFINITY;
  #resumedAtMs = 0;

  constructor(connection: Throttled, server: ServerContext, replies: ReplyQueue, output: OutputBuffer) {
    this.#connection = connection;
    this.#server = server;
    this.#replies = replies;
    this.#output = output;
    server.memory.add(this);
  }

  /** Whether the connection may take a request now. If not, it is called when it may, or when a reply or the client's reading makes room. */
  mayTake(): boolean {
    if (this.#awaitsMemory || this.#othersTurn || this.#output.isFull) return false;
    const { length, requestBytes } = this.#replies;
    if (length >= OUTSTANDING_REQUESTS_MAX || requestBytes >= OUTSTANDING_BYTES_MAX) return false;
    return this.#replicaHasRoom();
  }

  /** Whether the rest of an unfinished request of so many bytes may arrive. */
  mayArrive(requestBytes: number): boolean {
    // Nothing is kept of a request that is over a limit.
    if (requestBytes === 0) this.replied();
    if (requestBytes <= LARGE_REQUEST_BYTES || this.#hasLargeRequest) return true;
    this.#hasLargeRequest = this.#server.memory.beginLargeRequest(this);
    this.#awaitsMemory = !this.#hasLargeRequest;
    return this.#hasLargeRequest;
  }

  received(bytes: number): void {
    this.#turnBytes += bytes;
    if (this.#turnBytes > TURN_BYTES_MAX) this.#giveWay();
  }

  beginTaking(): void {
    this.#localRepliesEndMs = 0;
  }

  /** The server has answered a request itself, which may have taken a while. */
  repliedLocally(): void {
    const nowMs = performance.now();
    if (this.#localRepliesEndMs === 0) this.#localRepliesEndMs = nowMs + LOCAL_REPLIES_MS_MAX;
    else if (nowMs > this.#localRepliesEndMs) this.#giveWay();
  }

  /** A command was queued for EXEC. */
  queued(): void {
    if (this.#server.memory.queueing.isOver()) this.#giveWay();
  }

  /** A request has been answered. Only then may the next large one arrive: sooner, it would wait for the disk behind this one. */
  replied(): void {
    if (!this.#hasLargeRequest) return;
    this.#hasLargeRequest = false;
    this.#server.memory.endLargeRequest(this);
  }

  /** The connection holds so much memory now. */
  account(bytes: number): void {
    const change = bytes - this.memoryBytes;
    if (change === 0) return;
    this.memoryBytes = bytes;
    this.#server.memory.changed(change);
  }

  end(): void {
    this.#server.memory.remove(this);
  }

  admitLargeRequest(): void {
    this.#awaitsMemory = false;
    this.#hasLargeRequest = true;
    setImmediate(() => this.#connection.work());
  }

  cut(reason: CutReason, why: string): void {
    this.#connection.cut(reason, why);
  }

  /**
   * Since when the requests that are taken now have waited for a full replica, which must answer them in time all the same; infinite if
   * they have not waited.
   */
  get waitingSinceMs(): number {
    if (this.#heldUpAtMs === Number.POSITIVE_INFINITY || this.#isHeldUp) return this.#heldUpAtMs;
    if (performance.now() - this.#resumedAtMs > RESUMED_MS_MAX) this.#heldUpAtMs = Number.POSITIVE_INFINITY;
    return this.#heldUpAtMs;
  }

  #replicaHasRoom(): boolean {
    if (!this.#server.replica.congested) {
      if (this.#isHeldUp) {
        // Counted from here: a busy replica comes to some connections long after it has room again.
        this.#isHeldUp = false;
        this.#resumedAtMs = performance.now();
      }
      return true;
    }
    if (this.#awaitsReplica) return false;
    this.#awaitsReplica = true;
    this.#heldUpAtMs = Math.min(this.waitingSinceMs, performance.now());
    this.#isHeldUp = true;
    this.#server.replica.whenRelieved(() => {
      this.#awaitsReplica = false;
      this.#connection.workLater();
    });
    return false;
  }

  #giveWay(): void {
    this.#turnBytes = 0;
    if (this.#othersTurn) return;
    this.#othersTurn = true;
    setImmediate(() => {
      this.#othersTurn = false;
      this.#connection.work();
    });
  }
}
