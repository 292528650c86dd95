/**
 * Decides which of the large unfinished requests and transactions may grow. If all grew at once, together
 * they could fill the memory before any of them is complete. So the oldest may always grow, and the others
 * wait unread while they hold more than their share.
 */
import { TIMEOUTS } from './limits.ts';
import type { Timeout, Timeouts } from './timeouts.ts';

export interface GrowingHolder {
  readonly memoryBytes: number;
  /** Whether its request is complete and waits for the replica, not for the client. */
  readonly isInFlight: boolean;
  /** Whether its request is complete and waits for memory for its reply. */
  readonly awaitsReplyMemory?: boolean;
  /** Called when it may try to grow again. */
  resume(): void;
}

function isComplete(holder: GrowingHolder | undefined): boolean {
  return holder?.isInFlight === true || holder?.awaitsReplyMemory === true;
}

export class GrowingRequests {
  readonly #all: { readonly bytes: number };
  #shareBytes: number;
  /** The oldest comes first. */
  readonly #growing = new Set<GrowingHolder>();
  readonly #waiting = new Set<GrowingHolder>();
  readonly #timeouts: Timeouts;
  /** Runs for the oldest request while others wait. */
  #timeout: Timeout | undefined;

  /**
   * `all` is the memory of all requests. The requests other than the oldest may together use `shareBytes`.
   */
  constructor(all: { readonly bytes: number }, shareBytes: number, timeouts: Timeouts) {
    this.#timeouts = timeouts;
    this.#all = all;
    this.#shareBytes = shareBytes;
  }

  resize(shareBytes: number): void {
    this.#shareBytes = shareBytes;
  }

  /** Returns true if the holder may read more input. Otherwise its `resume` is called later. */
  mayGrow(holder: GrowingHolder): boolean {
    this.#growing.add(holder);
    if (holder === this.#oldest() || this.#hasRoom()) return true;
    this.#waiting.add(holder);
    this.#watchOldest();
    return false;
  }

  /** Called when the holder no longer has a large request. */
  end(holder: GrowingHolder): void {
    if (holder === this.#oldest()) this.#timeout?.renew();
    if (!this.#growing.delete(holder)) return;
    this.#waiting.delete(holder);
    this.#resumeSome();
  }

  /** Smaller requests release memory without notice. */
  tick(): void {
    this.#resumeSome();
    if (this.#waiting.size > 0) return;
    this.#timeout?.stop();
    this.#timeout = undefined;
  }

  #oldest(): GrowingHolder | undefined {
    return this.#growing.values().next().value;
  }

  #hasRoom(): boolean {
    return this.#all.bytes - (this.#oldest()?.memoryBytes ?? 0) <= this.#shareBytes;
  }

  #resumeSome(): void {
    const oldest = this.#oldest();
    if (oldest === undefined) return;
    for (const holder of this.#hasRoom() ? this.#waiting : [oldest]) {
      if (this.#waiting.delete(holder)) holder.resume();
    }
  }

  /** The oldest request loses its place if its client sends too slowly while others wait. */
  #watchOldest(): void {
    this.#timeout ??= this.#timeouts.start(TIMEOUTS.growth, {
      position: () => this.#oldest()?.memoryBytes ?? 0,
      isExcused: () => isComplete(this.#oldest()),
      overdue: (timeout) => {
        this.#skipIdle();
        timeout.renew();
      },
    });
  }

  /** Idle holders are skipped together, or each would delay the others for an interval. */
  #skipIdle(): void {
    for (let left = this.#growing.size; left > 0; left -= 1) {
      const holder = this.#oldest() as GrowingHolder;
      if (this.#waiting.has(holder) || isComplete(holder)) return;
      this.#growing.delete(holder);
      this.#growing.add(holder);
    }
  }
}
