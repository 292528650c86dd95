/**
 * What the clients of all Redis ports share: memory, and time for queueing the commands of transactions.
 *
 * Over the memory limit the server disconnects the client that holds most, as Redis does with `maxmemory-clients`. So that this stays
 * rare, only a few large requests arrive or execute at a time. The others wait unread in the kernel's buffers: a thousand clients that
 * send their largest values at once are served one after the other, and none is disconnected.
 */
import type { CutReason } from '../../events/replica-events.ts';
import { CLIENTS_BYTES_MAX, LARGE_REQUEST_MS_MAX, LARGE_REQUESTS_MAX, QUEUEING_MS_MAX } from '../limits.ts';

/** A connection, as far as its memory goes. */
export interface MemoryHolder {
  /** What the holder has reported last. */
  readonly memoryBytes: number;
  /** The large request that had to wait may arrive now. */
  admitLargeRequest(): void;
  cut(reason: CutReason, why: string): void;
}

export class ClientMemory {
  readonly queueing = new QueueingTime();
  readonly #holders = new Set<MemoryHolder>();
  /** Holders with a large request that has not been answered, and since when. */
  readonly #large = new Map<MemoryHolder, number>();
  /** Holders whose large request has to wait, the first to come first. */
  readonly #waiting = new Set<MemoryHolder>();
  #bytes = 0;
  #timer: NodeJS.Timeout | undefined;

  get bytes(): number {
    return this.#bytes;
  }

  /** Half of it is in use: connections then keep less ready for clients that read late, so that none has to be disconnected. */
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

  /** A holder's `memoryBytes` have changed by so many. */
  changed(bytes: number): void {
    this.#bytes += bytes;
    while (this.#bytes > CLIENTS_BYTES_MAX && this.#cutLargest());
  }

  /** True when the holder may take in a large request now; else `admitLargeRequest` is called when it may. */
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

  /** While others wait, a client that takes too long with its large request is disconnected. */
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

/**
 * The time that all clients together may spend on queueing commands for EXEC in one turn of the event loop. No reply of the replica
 * slows these commands down: without this limit a hundred clients that fill their queues would leave no time for the others.
 */
class QueueingTime {
  #endMs = 0;
  #isRunning = false;

  /** To be asked after each queued command. The next turn of the event loop has its own time. */
  isOver(): boolean {
    if (this.#isRunning) return performance.now() > this.#endMs;
    this.#isRunning = true;
    this.#endMs = performance.now() + QUEUEING_MS_MAX;
    setImmediate(() => {
      this.#isRunning = false;
    });
    return false;
  }
}
