/**
 * The memory that the clients of all Redis ports share.
 *
 * Requests and replies count against one limit, and the server waits rather than exceed it. `ReplyMemory`
 * delays replies, and `GrowingRequests` delays input. Only a few large requests arrive or execute at a time,
 * while the others wait unread in the kernel's buffers. If memory grows beyond the limit nevertheless, the
 * server disconnects the client that uses the most, as Redis does with `maxmemory-clients`.
 *
 * One request, transaction or reply may be larger than the whole limit. The memory budget of a command pays
 * for it, so the connection that uses the most does not count against the others.
 */
import {
  CLIENTS_BYTES_DEFAULT,
  type ConnectionBounds,
  connectionBounds,
  LARGE_REQUEST_MS_MAX,
  LARGE_REQUESTS_MAX,
} from '../limits.ts';
import { MemoryPool, type PoolMember } from '../../flow/memory-pool.ts';
import { ReplyMemory } from '../../flow/reply-memory.ts';
import { GrowingRequests } from './growing-requests.ts';

/** The unfinished request and the queued transaction of a connection. */
export interface MemoryHolder extends PoolMember {
  /** True while its large request waits for memory, admission or its reply: not the client's fault. */
  readonly waitsForServer: boolean;
  /** True while the replica holds its large request, which disconnecting the client would not free. */
  readonly isInFlight: boolean;
  /** Called when the holder's waiting large request may be read. */
  admitLargeRequest(): void;
}

export class ClientMemory {
  limitBytes: number;
  bounds: ConnectionBounds;
  readonly replies: ReplyMemory;
  readonly growing: GrowingRequests;
  readonly #requests = new MemoryPool<MemoryHolder>();
  /** The holders that have an unanswered large request, with its size and its time of admission. */
  readonly #large = new Map<MemoryHolder, { readonly bytes: number; sinceMs: number }>();
  /** The holders whose large request is waiting, in order of arrival, with its size. */
  readonly #waiting = new Map<MemoryHolder, number>();
  #timer: NodeJS.Timeout | undefined;

  constructor(limitBytes = CLIENTS_BYTES_DEFAULT) {
    this.limitBytes = limitBytes;
    this.bounds = connectionBounds(limitBytes);
    this.growing = new GrowingRequests(this.#requests, limitBytes / 4);
    this.replies = new ReplyMemory(limitBytes, this.#requests, () => this.#enforceLimit());
  }

  resize(limitBytes: number): void {
    this.limitBytes = limitBytes;
    this.bounds = connectionBounds(limitBytes);
    this.growing.resize(limitBytes / 4);
    this.replies.resize(limitBytes);
  }

  get bytes(): number {
    return this.#requests.bytes + this.replies.pool.bytes;
  }

  add(holder: MemoryHolder): void {
    this.#requests.members.add(holder);
  }

  remove(holder: MemoryHolder): void {
    if (!this.#requests.remove(holder)) return;
    this.#waiting.delete(holder);
    this.endLargeRequest(holder);
    this.replies.review();
  }

  /** Records that a holder's `memoryBytes` has changed by `bytes`. */
  changed(bytes: number): void {
    this.#requests.bytes += bytes;
    if (bytes > 0) this.#enforceLimit();
    else this.replies.review();
  }

  /**
   * Returns true if the holder may read a large request now. Otherwise `admitLargeRequest` is called later.
   * `bytes` is the size that the request has announced so far.
   */
  beginLargeRequest(holder: MemoryHolder, bytes: number): boolean {
    if (this.#waiting.size === 0 && this.#hasRoomFor(bytes)) {
      this.#large.set(holder, { bytes, sinceMs: performance.now() });
      return true;
    }
    this.#waiting.set(holder, bytes);
    this.#watchLargeRequests();
    return false;
  }

  endLargeRequest(holder: MemoryHolder): void {
    this.#large.delete(holder);
    for (const [next, bytes] of this.#waiting) {
      if (!this.#hasRoomFor(bytes)) return;
      this.#waiting.delete(next);
      this.#large.set(next, { bytes, sinceMs: performance.now() });
      next.admitLargeRequest();
    }
  }

  #hasRoomFor(bytes: number): boolean {
    let total = bytes;
    for (const request of this.#large.values()) total += request.bytes;
    return this.#large.size === 0 || (this.#large.size < LARGE_REQUESTS_MAX && total <= this.limitBytes);
  }

  #enforceLimit(): void {
    const replies = this.replies.pool;
    while (
      this.bytes > this.limitBytes &&
      this.#requests.bytesBesideLargest + replies.bytesBesideLargest > this.limitBytes &&
      this.#cutLargest()
    );
  }

  /** A second large reply may be made while the first is being sent, so the limit leaves room for both. */
  #cutLargest(): boolean {
    const [request] = this.#requests.twoLargest();
    const [reply, second] = this.replies.pool.twoLargest();
    const [requestBytes, replyBytes] = [request?.memoryBytes ?? 0, reply?.memoryBytes ?? 0];
    const othersReplyBytes = this.replies.pool.bytes - replyBytes - (second?.memoryBytes ?? 0);
    const othersRequestBytes = this.#requests.bytes - requestBytes;
    if (othersRequestBytes + othersReplyBytes <= this.limitBytes) return false;
    const [freeable] = this.#requests.twoLargest(({ isInFlight }) => !isInFlight);
    const largest = othersRequestBytes > othersReplyBytes ? freeable : reply;
    largest?.cut(
      'memory',
      `all clients together use more than ${this.limitBytes} bytes of memory, and this client uses the most, ` +
        `${largest.memoryBytes} bytes: send fewer requests at a time, and read the replies`,
    );
    if (freeable !== undefined && largest === freeable) this.remove(freeable);
    return largest !== undefined;
  }

  /** Disconnects a client whose large request takes too long while other large requests are waiting. */
  #watchLargeRequests(): void {
    if (this.#timer !== undefined) return;
    const oldestMs = Math.min(...Array.from(this.#large.values(), ({ sinceMs }) => sinceMs));
    const leftMs = Math.max(0, oldestMs + LARGE_REQUEST_MS_MAX - performance.now());
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      const lateMs = performance.now() - LARGE_REQUEST_MS_MAX;
      for (const [holder, request] of this.#large) {
        if (holder.waitsForServer || holder.isInFlight) request.sinceMs = performance.now();
        if (this.#waiting.size === 0 || request.sinceMs > lateMs) continue;
        holder.cut(
          'large-request',
          `its large request has not arrived within ${LARGE_REQUEST_MS_MAX} ms, and other clients are waiting to send theirs`,
        );
        this.remove(holder);
      }
      if (this.#waiting.size > 0) this.#watchLargeRequests();
    }, leftMs);
    this.#timer.unref();
  }
}
