/**
 * Decides whether a connection may take its next request. The connection must wait while
 *
 * - too many of its requests wait for a reply,
 * - its client does not read the replies,
 * - the replica does not admit the request yet (see `FairQueue`),
 * - the time slice for clients is used up, or
 * - its request is large, and other large requests are still arriving (see `ClientMemory`).
 *
 * Waiting requests stay in the socket, so TCP flow control slows the client down.
 */
import type { DisconnectReason } from '../../../events/replica-events.ts';
import type { MemoryHolder } from '../../../flow/memory/client-memory.ts';
import { GROWING_BYTES_MIN, SLOW_SENDER_MS_MAX } from '../../../flow/memory/limits.ts';
import type { FairQueue, Share } from '../../../flow/fair-queue.ts';
import { CONNECTION_SLICE_MS_MIN } from '../../../flow/limits.ts';
import {
  LARGE_REQUEST_BYTES,
  OUTSTANDING_BYTES_MAX,
  OUTSTANDING_REQUESTS_MAX,
  RESUMED_MS_MAX,
} from '../limits.ts';
import type { OutputBuffer } from './output-buffer.ts';
import type { ReplyQueue, Route } from './reply-queue.ts';
import type { ServerContext } from '../server-context.ts';

/** The connection that is slowed down. */
export interface Throttled {
  /** Resumes the connection. */
  work(): void;
  disconnect(reason: DisconnectReason, why: string): void;
}

export class Backpressure implements MemoryHolder {
  memoryBytes = 0;
  /** The size that its large request had announced when it asked for memory. */
  bytesMax = 0;
  readonly #connection: Throttled;
  readonly #server: ServerContext;
  readonly #replies: ReplyQueue;
  readonly #output: OutputBuffer;
  /** True while a large request is arriving or in flight. */
  #hasLargeRequest = false;
  #awaitsMemory = false;
  /** The size of the unfinished request and transaction, when input was last needed. */
  #growingBytes = 0;
  /**
   * The memory of a large request that the replica holds, and the number of replies up to that request's
   * reply.
   */
  #inFlightBytes = 0;
  #repliesUntilLarge = 0;
  #isYielding = false;
  /**
   * The deadline for local replies in this turn. It is 0 until the first local reply, so that most requests
   * do not read the clock.
   */
  #localRepliesEndMs = 0;
  readonly #writes: FairQueue;
  readonly #reads: FairQueue;
  readonly #writeShare: Share;
  readonly #readShare: Share;
  /** True while the connection waits for admission. */
  #isThrottled = false;
  #throttledAtMs = Number.POSITIVE_INFINITY;
  #resumedAtMs = 0;

  constructor(connection: Throttled, server: ServerContext, replies: ReplyQueue, output: OutputBuffer) {
    this.#connection = connection;
    this.#server = server;
    this.#replies = replies;
    this.#output = output;
    const resume = (): void => {
      // The wait ends here even if the connection takes no request, for example because its output is full.
      this.#isThrottled = false;
      // Requests that are taken in this call have waited, however long the call takes.
      this.#resumedAtMs = Number.POSITIVE_INFINITY;
      connection.work();
      this.#resumedAtMs = this.#server.loop.nowMs();
    };
    this.#writes = server.replica.admission.writes;
    this.#reads = server.replica.admission.reads;
    this.#writeShare = this.#writes.open(resume);
    this.#readShare = this.#reads.open(resume);
    server.memory.add(this);
  }

  /**
   * Whether the connection may take a request now. If not, it is resumed later: by this class, by a reply, or
   * when the client reads.
   */
  mayTake(): boolean {
    if (this.#awaitsMemory || this.#output.isFull || !this.#isWithinLimits()) return false;
    return this.#writeShare.waitsAt === undefined && this.#readShare.waitsAt === undefined;
  }

  /** Like `mayTake`, directly after a request has been taken. It checks only what that can have changed. */
  mayTakeAnother(): boolean {
    return this.#isWithinLimits() && !this.#output.holdsTooMuch;
  }

  #isWithinLimits(): boolean {
    const { length, requestBytes } = this.#replies;
    return !this.#isYielding && length < OUTSTANDING_REQUESTS_MAX && requestBytes < OUTSTANDING_BYTES_MAX;
  }

  /** Whether the replica admits a request of this kind now. If not, the connection is resumed later. */
  isAdmitted(kind: 'read' | 'write', expectedCost?: () => number): boolean {
    const isWrite = kind === 'write';
    if (
      (isWrite ? this.#writes : this.#reads).admits(
        isWrite ? this.#writeShare : this.#readShare,
        expectedCost,
      )
    )
      return true;
    this.#throttledAtMs = Math.min(this.waitingSinceMs, this.#server.loop.nowMs());
    this.#isThrottled = true;
    return false;
  }

  /** Called when the replica has executed a request. */
  executed(route: Route): void {
    if (route === 'read') this.#reads.noteAnswered(this.#readShare);
    else this.#writes.noteAnswered(this.#writeShare);
  }

  /**
   * Whether the rest of an incomplete request of this size may be read. `growingBytes` is the memory that the
   * request and the open transaction hold so far.
   */
  mayArrive(requestBytes: number, growingBytes: number): boolean {
    this.#growingBytes = growingBytes;
    // The parser keeps nothing of a request that exceeds a limit.
    if (requestBytes === 0) this.#endLargeRequest();
    const { memory } = this.#server;
    if (requestBytes > LARGE_REQUEST_BYTES && !this.#hasLargeRequest) {
      this.bytesMax = requestBytes;
      this.#hasLargeRequest = memory.largeRequests.reserve(this, requestBytes);
      this.#awaitsMemory = !this.#hasLargeRequest;
      // A waiting request gives up its turn to grow, or it would block the requests that it is waiting for.
      if (this.#awaitsMemory) memory.growing.end(this);
    }
    if (growingBytes > GROWING_BYTES_MIN) this.#awaitsMemory ||= !memory.growing.mayGrow(this);
    return !this.#awaitsMemory;
  }

  beginTaking(): void {
    this.#localRepliesEndMs = 0;
  }

  /** Called when the server has answered or queued a request without the replica, which takes time too. */
  repliedLocally(): void {
    if (this.#localRepliesEndMs === 0)
      this.#localRepliesEndMs = this.#server.loop.sliceEndMs(CONNECTION_SLICE_MS_MIN);
    else if (this.#server.loop.nowMs() > this.#localRepliesEndMs) this.#yieldToOthers();
  }

  /**
   * Called when a request has been answered. Only then is the next large request admitted. If it were
   * admitted sooner, it would only wait for the disk behind this one.
   */
  replied(): void {
    if (this.#repliesUntilLarge > 0) this.#repliesUntilLarge -= 1;
    this.#endLargeRequest();
  }

  #endLargeRequest(): void {
    if (!this.#hasLargeRequest) return;
    this.#hasLargeRequest = false;
    this.#server.memory.largeRequests.release(this);
  }

  /** Records the connection's current memory usage. */
  account(bytes: number): void {
    const submittedBytes = this.memoryBytes - this.#inFlightBytes - bytes;
    if (submittedBytes > LARGE_REQUEST_BYTES && this.#replies.unsettled > 0) {
      this.#inFlightBytes += submittedBytes;
      this.#repliesUntilLarge = this.#replies.unsettled;
    } else if (this.#repliesUntilLarge <= 0 || this.#replies.unsettled === 0) this.#inFlightBytes = 0;
    const change = bytes + this.#inFlightBytes - this.memoryBytes;
    if (change === 0) return;
    this.memoryBytes += change;
    this.#server.memory.changed(change);
    if (change < 0 && !this.isInFlight && Math.min(bytes, this.#growingBytes) <= GROWING_BYTES_MIN)
      this.#server.memory.growing.end(this);
  }

  get isInFlight(): boolean {
    return this.#inFlightBytes > 0;
  }

  get awaitsReplyMemory(): boolean {
    return this.#server.memory.replies.isWaiting(this.#output);
  }

  resume(): void {
    this.#awaitsMemory = false;
    this.#server.loop.defer(() => this.#connection.work());
  }

  end(): void {
    this.#server.memory.remove(this);
  }

  get waitsForServer(): boolean {
    if (this.#server.pause.mode !== undefined) return true;
    return this.#awaitsMemory || this.#isThrottled || this.#replies.requestBytes > LARGE_REQUEST_BYTES;
  }

  get receivedBytes(): number {
    return this.memoryBytes;
  }

  get isArriving(): boolean {
    return !this.isInFlight;
  }

  timeOut(): void {
    this.disconnect(
      'large-request',
      `its large request has not arrived within ${SLOW_SENDER_MS_MAX} ms, and other clients are waiting to send theirs`,
    );
    this.end();
  }

  admitted(): void {
    this.#hasLargeRequest = true;
    this.resume();
  }

  disconnect(reason: DisconnectReason, why: string): void {
    this.#connection.disconnect(reason, why);
  }

  /**
   * The time since which the requests now being taken have waited for admission, or infinity if
   * they have not waited. The wait counts toward the time in which the replica must answer them.
   */
  get waitingSinceMs(): number {
    if (this.#throttledAtMs === Number.POSITIVE_INFINITY || this.#isThrottled) return this.#throttledAtMs;
    const isResuming = this.#resumedAtMs === Number.POSITIVE_INFINITY;
    if (!isResuming && this.#server.loop.nowMs() - this.#resumedAtMs > RESUMED_MS_MAX)
      this.#throttledAtMs = Number.POSITIVE_INFINITY;
    return this.#throttledAtMs;
  }

  #yieldToOthers(): void {
    if (this.#isYielding) return;
    this.#isYielding = true;
    this.#server.loop.defer(() => {
      this.#isYielding = false;
      this.#connection.work();
    });
  }
}
