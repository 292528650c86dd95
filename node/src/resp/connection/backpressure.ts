/**
 * Decides whether a connection may take its next request. The connection must wait while
 *
 * - too many of its requests wait for a reply,
 * - its client does not read the replies,
 * - the queues of the replica are full,
 * - other clients have waited long enough for their turn, or
 * - its request is large, and other large requests are still arriving (see `ClientMemory`).
 *
 * Waiting requests stay in the socket, so TCP flow control slows the client down.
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
  /** Resumes the connection. */
  work(): void;
  /**
   * Resumes the connection at the end of this turn, because the replica is busy and must not be re-entered.
   */
  workLater(): void;
  cut(reason: CutReason, why: string): void;
}

export class Backpressure implements MemoryHolder {
  memoryBytes = 0;
  readonly #connection: Throttled;
  readonly #server: ServerContext;
  readonly #replies: ReplyQueue;
  readonly #output: OutputBuffer;
  /** True while a large request is arriving or in flight. */
  #hasLargeRequest = false;
  #awaitsMemory = false;
  #isYielding = false;
  /** Bytes read since the connection last yielded to other clients. */
  #turnBytes = 0;
  /**
   * The deadline for local replies in this turn. It is 0 until the first local reply, so that most requests
   * do not read the clock.
   */
  #localRepliesEndMs = 0;
  #awaitsReplica = false;
  /** True if the replica was congested and this connection has taken no request since. */
  #isThrottled = false;
  #throttledAtMs = Number.POSITIVE_INFINITY;
  #resumedAtMs = 0;

  constructor(connection: Throttled, server: ServerContext, replies: ReplyQueue, output: OutputBuffer) {
    this.#connection = connection;
    this.#server = server;
    this.#replies = replies;
    this.#output = output;
    server.memory.add(this);
  }

  /**
   * Whether the connection may take a request now. If not, it is resumed later: by this class, by a reply, or
   * when the client reads.
   */
  mayTake(): boolean {
    if (this.#awaitsMemory || this.#isYielding || this.#output.isFull) return false;
    const { length, requestBytes } = this.#replies;
    if (length >= OUTSTANDING_REQUESTS_MAX || requestBytes >= OUTSTANDING_BYTES_MAX) return false;
    return this.#replicaHasRoom();
  }

  /** Whether the rest of an incomplete request of this size may be read. */
  mayArrive(requestBytes: number): boolean {
    // The parser keeps nothing of a request that exceeds a limit.
    if (requestBytes === 0) this.replied();
    if (requestBytes <= LARGE_REQUEST_BYTES || this.#hasLargeRequest) return true;
    this.#hasLargeRequest = this.#server.memory.beginLargeRequest(this);
    this.#awaitsMemory = !this.#hasLargeRequest;
    return this.#hasLargeRequest;
  }

  received(bytes: number): void {
    this.#turnBytes += bytes;
    if (this.#turnBytes > TURN_BYTES_MAX) this.#yieldToOthers();
  }

  beginTaking(): void {
    this.#localRepliesEndMs = 0;
  }

  /** Called when the server has answered a request without the replica, which may have taken a while. */
  repliedLocally(): void {
    const nowMs = performance.now();
    if (this.#localRepliesEndMs === 0) this.#localRepliesEndMs = nowMs + LOCAL_REPLIES_MS_MAX;
    else if (nowMs > this.#localRepliesEndMs) this.#yieldToOthers();
  }

  /** Called when a command has been queued for EXEC. */
  queued(): void {
    if (this.#server.memory.queueing.isOver()) this.#yieldToOthers();
  }

  /**
   * Called when a request has been answered. Only then is the next large request admitted. If it were
   * admitted sooner, it would only wait for the disk behind this one.
   */
  replied(): void {
    if (!this.#hasLargeRequest) return;
    this.#hasLargeRequest = false;
    this.#server.memory.endLargeRequest(this);
  }

  /** Records the connection's current memory usage. */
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
   * The time since which the requests now being taken have waited for a congested replica, or infinity if
   * they have not waited. The wait counts toward the time in which the replica must answer them.
   */
  get waitingSinceMs(): number {
    if (this.#throttledAtMs === Number.POSITIVE_INFINITY || this.#isThrottled) return this.#throttledAtMs;
    if (performance.now() - this.#resumedAtMs > RESUMED_MS_MAX)
      this.#throttledAtMs = Number.POSITIVE_INFINITY;
    return this.#throttledAtMs;
  }

  #replicaHasRoom(): boolean {
    if (!this.#server.replica.congested) {
      if (this.#isThrottled) {
        // The interval starts here, because a busy replica resumes some connections long after the congestion
        // has ended.
        this.#isThrottled = false;
        this.#resumedAtMs = performance.now();
      }
      return true;
    }
    if (this.#awaitsReplica) return false;
    this.#awaitsReplica = true;
    this.#throttledAtMs = Math.min(this.waitingSinceMs, performance.now());
    this.#isThrottled = true;
    this.#server.replica.whenRelieved(() => {
      this.#awaitsReplica = false;
      this.#connection.workLater();
    });
    return false;
  }

  #yieldToOthers(): void {
    this.#turnBytes = 0;
    if (this.#isYielding) return;
    this.#isYielding = true;
    setImmediate(() => {
      this.#isYielding = false;
      this.#connection.work();
    });
  }
}
