/**
 * The owner of the memory that Redis and HTTP clients share. It does no I/O and takes its time from an
 * `EventLoop`. Its tick is the only place in which slow clients are judged.
 *
 * Requests and replies count against one limit, and the server waits rather than exceed it. `ReplyMemory`
 * delays replies, and `GrowingRequests` delays input. Only a few large requests arrive or execute at a time,
 * while the others wait unread in the kernel's buffers. If memory grows beyond the limit nevertheless, the
 * server disconnects the client that uses the most, as Redis does with `maxmemory-clients`.
 *
 * One request, transaction or reply may be larger than the whole limit. The memory budget of a command pays
 * for it, so the connection that uses the most does not count against the others.
 */
import type { EventLoop } from '../event-loop.ts';
import { type GrowingHolder, GrowingRequests } from './growing-requests.ts';
import {
  BODIES_BYTES_MAX,
  type ConnectionBounds,
  connectionBounds,
  LARGE_BODIES,
  LARGE_REQUESTS,
  TICK_MS,
  TICK_MS_MAX,
} from './limits.ts';
import { MemoryPool, type PoolMember } from './memory-pool.ts';
import { ReplyMemory } from './reply-memory.ts';
import { type LargeRequest, Reservations } from './reservations.ts';
import { Timeouts } from './timeouts.ts';

/** The unfinished request and the queued transaction of a Redis connection. */
export interface MemoryHolder extends PoolMember, GrowingHolder, LargeRequest {}

export class ClientMemory {
  limitBytes: number;
  bounds: ConnectionBounds;
  readonly timeouts: Timeouts;
  readonly replies: ReplyMemory;
  readonly growing: GrowingRequests;
  readonly largeRequests: Reservations;
  readonly largeBodies: Reservations;
  /** The small HTTP bodies that are arriving. They cannot wait, and are refused beyond `bodiesBytesMax`. */
  smallBodiesBytes = 0;
  readonly #requests: MemoryPool<MemoryHolder>;
  readonly #loop: EventLoop;
  #isTickDue = false;

  constructor(limitBytes: number, loop: EventLoop) {
    this.limitBytes = limitBytes;
    this.bounds = connectionBounds(limitBytes);
    this.#loop = loop;
    this.#requests = new MemoryPool(loop);
    const requestTick = (): void => this.#requestTick();
    this.timeouts = new Timeouts(loop, requestTick);
    this.growing = new GrowingRequests(this.#requests, limitBytes / 4, this.timeouts);
    this.largeRequests = new Reservations(limitBytes, LARGE_REQUESTS, this.timeouts);
    this.largeBodies = new Reservations(this.bodiesBytesMax, LARGE_BODIES, this.timeouts);
    this.replies = new ReplyMemory(limitBytes, {
      loop,
      requests: this.#requests,
      requestTick,
      enforceLimit: () => this.#enforceLimit(),
    });
  }

  resize(limitBytes: number): void {
    this.limitBytes = limitBytes;
    this.bounds = connectionBounds(limitBytes);
    this.growing.resize(limitBytes / 4);
    this.largeRequests.resize(limitBytes);
    this.largeBodies.resize(this.bodiesBytesMax);
    this.replies.resize(limitBytes);
  }

  get bodiesBytesMax(): number {
    return Math.min(BODIES_BYTES_MAX, this.limitBytes);
  }

  /** The memory of Redis requests and of all replies. HTTP bodies have a limit of their own. */
  get bytes(): number {
    return this.#requests.bytes + this.replies.pool.bytes;
  }

  add(holder: MemoryHolder): void {
    this.#requests.members.add(holder);
  }

  remove(holder: MemoryHolder): void {
    this.#requests.remove(holder);
    this.largeRequests.release(holder);
    this.growing.end(holder);
    this.replies.review();
  }

  /** Records that a holder's `memoryBytes` has changed by `bytes`. */
  changed(bytes: number): void {
    this.#requests.bytes += bytes;
    if (bytes > 0) this.#enforceLimit();
    else this.replies.review();
  }

  /** No timer runs while nothing waits. */
  #requestTick(): void {
    if (this.#isTickDue) return;
    this.#isTickDue = true;
    const sinceMs = this.#loop.nowMs();
    this.#loop.after(TICK_MS, () => {
      this.#isTickDue = false;
      this.#tick(Math.min(Math.max(this.#loop.nowMs() - sinceMs, TICK_MS), TICK_MS_MAX));
    });
  }

  #tick(elapsedMs: number): void {
    this.timeouts.tick(elapsedMs);
    this.growing.tick();
    this.largeRequests.tick();
    this.largeBodies.tick();
    this.replies.tick(elapsedMs);
  }

  #enforceLimit(): void {
    const replies = this.replies.pool;
    while (
      this.bytes > this.limitBytes &&
      this.#requests.bytesBesideLargest + replies.bytesBesideLargest > this.limitBytes &&
      this.#disconnectLargest()
    );
  }

  /** A second large reply may be made while the first is being sent, so the limit leaves room for both. */
  #disconnectLargest(): boolean {
    const [request] = this.#requests.twoLargest();
    const [reply, second] = this.replies.pool.twoLargest();
    const [requestBytes, replyBytes] = [request?.memoryBytes ?? 0, reply?.memoryBytes ?? 0];
    const othersReplyBytes = this.replies.pool.bytes - replyBytes - (second?.memoryBytes ?? 0);
    const othersRequestBytes = this.#requests.bytes - requestBytes;
    if (othersRequestBytes + othersReplyBytes <= this.limitBytes) return false;
    // Disconnecting a client does not free a request that the replica holds.
    const [freeable] = this.#requests.twoLargest(({ isInFlight }) => !isInFlight);
    const largest = othersRequestBytes > othersReplyBytes ? freeable : reply;
    largest?.disconnect(
      'memory',
      `all clients together use more than ${this.limitBytes} bytes of memory, and this client uses the most, ` +
        `${largest.memoryBytes} bytes: send fewer requests at a time, and read the replies`,
    );
    if (freeable !== undefined && largest === freeable) this.remove(freeable);
    return largest !== undefined;
  }
}
