/**
 * The memory that the clients of all Redis ports share.
 *
 * When the memory limit is exceeded, the server disconnects the client that uses the most, as Redis does with
 * `maxmemory-clients`. To keep that rare, only a few large requests arrive or execute at a time, while the
 * others wait unread in the kernel's buffers. A thousand clients that send their largest values at once are
 * thus served one after another, and none is disconnected.
 */
import type { CutReason } from '../../events/replica-events.ts';
import { CLIENTS_BYTES_MAX, LARGE_REQUEST_MS_MAX, LARGE_REQUESTS_MAX } from '../limits.ts';

/** The part of a connection that memory accounting needs. */
export interface MemoryHolder {
  /** The memory usage that the holder last reported. */
  readonly memoryBytes: number;
  /** Called when the holder's waiting large request may be read. */
  admitLargeRequest(): void;
  cut(reason: CutReason, why: string): void;
}

export class ClientMemory {
  readonly #holders = new Set<MemoryHolder>();
  /** The holders that have an unanswered large request, each with the time at which it was admitted. */
  readonly #large = new Map<MemoryHolder, number>();
  /** The holders whose large request is waiting, in order of arrival. */
  readonly #waiting = new Set<MemoryHolder>();
  #bytes = 0;
  #timer: NodeJS.Timeout | undefined;

  get bytes(): number {
    return this.#bytes;
  }

  /**
   * True when over half of the limit is in use. Connections then buffer less for slow readers, so that no
   * client has to be disconnected.
   */
  get isScarce(): boolean {
    return this.#bytes > CLIENTS_BYTES_MAX / 2;
  }

  add(holder: MemoryHolder): void {
    this.#holders.add(holder);
  }

  remove(holder: MemoryHolder): void {
    if (!this.#holders.delete(holder)) return;
    this.#bytes -= holder.memoryBytes;
    this.#waiting.delete(holder);
    this.endLargeRequest(holder);
  }

  /** Records that a holder's `memoryBytes` has changed by `bytes`. */
  changed(bytes: number): void {
    this.#bytes += bytes;
    while (this.#bytes > CLIENTS_BYTES_MAX && this.#cutLargest());
  }

  /**
   * Returns true if the holder may read a large request now. Otherwise `admitLargeRequest` is called later.
   */
  beginLargeRequest(holder: MemoryHolder): boolean {
    if (this.#large.size < LARGE_REQUESTS_MAX) {
      this.#large.set(holder, performance.now());
      return true;
    }
    this.#waiting.add(holder);
    this.#watchLargeRequests();
    return false;
  }

  endLargeRequest(holder: MemoryHolder): void {
    if (!this.#large.delete(holder)) return;
    const [next] = this.#waiting;
    if (next === undefined) return;
    this.#waiting.delete(next);
    this.#large.set(next, performance.now());
    next.admitLargeRequest();
  }

  #cutLargest(): boolean {
    let largest: MemoryHolder | undefined;
    for (const holder of this.#holders) {
      if (holder.memoryBytes > (largest?.memoryBytes ?? 0)) largest = holder;
    }
    if (largest === undefined) return false;
    largest.cut(
      'memory',
      `all clients together use more than ${CLIENTS_BYTES_MAX} bytes of memory, and this client uses the most, ` +
        `${largest.memoryBytes} bytes: send fewer requests at a time, and read the replies`,
    );
    this.remove(largest);
    return true;
  }

  /** Disconnects a client whose large request takes too long while other large requests are waiting. */
  #watchLargeRequests(): void {
    if (this.#timer !== undefined) return;
    const oldestMs = Math.min(...this.#large.values());
    const leftMs = Math.max(0, oldestMs + LARGE_REQUEST_MS_MAX - performance.now());
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      const lateMs = performance.now() - LARGE_REQUEST_MS_MAX;
      for (const [holder, sinceMs] of this.#large) {
        if (this.#waiting.size === 0 || sinceMs > lateMs) continue;
        holder.cut(
          'large-request',
          `its large request has not arrived within ${LARGE_REQUEST_MS_MAX} ms, and other clients wait to send theirs`,
        );
        this.remove(holder);
      }
      if (this.#waiting.size > 0) this.#watchLargeRequests();
    }, leftMs);
    this.#timer.unref();
  }
}
