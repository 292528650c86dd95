/**
 * Accounts for the replies of all connections, and decides which may be made while memory is short.
 *
 * A read in steps holds no memory before it begins, so it simply waits. Any other reply exists as a whole
 * once its command has run. So the replica waits before such a command until clients have read enough. That
 * wait delays other clients too, and therefore ends after a while with the closing of connections.
 */
import {
  EXHAUSTED_WAIT_MS,
  IMPATIENT_MS,
  IMPATIENT_WAIT_MS,
  READERS_WAIT_MS,
  STREAMS_MIN,
} from './limits.ts';
import { MemoryPool, type PoolMember } from './memory-pool.ts';

/** The replies of a Redis connection, or one HTTP response. */
export interface ReplyHolder extends PoolMember {
  /** The time at which its client last read something, or had nothing to read. */
  readonly readAtMs: number;
  /** Called when a read that had to wait may try again. */
  resume(): void;
}

export class ReplyMemory {
  readonly pool = new MemoryPool<ReplyHolder>();
  readonly #limitBytes: number;
  readonly #requests: { readonly bytes: number };
  readonly #onGrowth: () => void;
  /** The holders with a read in steps that has begun, and those that wait to begin one, in order. */
  readonly #streaming = new Set<ReplyHolder>();
  readonly #waitingStreams = new Set<ReplyHolder>();
  #isResuming = false;
  /** The time since which the replica has waited for each holder. */
  readonly #waitsSinceMs = new Map<ReplyHolder, number>();
  #lastCutMs = Number.NEGATIVE_INFINITY;
  #lastShared: { readonly text: string; holders: number } | undefined;

  /** `limitBytes` is shared with `requests`. */
  constructor(limitBytes: number, requests: { readonly bytes: number }, onGrowth: () => void) {
    this.#limitBytes = limitBytes;
    this.#requests = requests;
    this.#onGrowth = onGrowth;
  }

  add(holder: ReplyHolder): void {
    this.pool.members.add(holder);
  }

  /** A holder must call this when it is cut. */
  remove(holder: ReplyHolder): void {
    this.pool.remove(holder);
    this.#waitsSinceMs.delete(holder);
    this.#waitingStreams.delete(holder);
    this.endStream(holder);
  }

  /** Records that a holder's `memoryBytes` has changed by `bytes`. */
  changed(bytes: number): void {
    this.pool.bytes += bytes;
    if (bytes > 0) this.#onGrowth();
    else this.review();
  }

  /**
   * Notes that a holder counts a text that the previous holders may count too, as the subscribers of a
   * message do. The text then counts only once in the total. The holder calls the result when it drops the
   * text.
   */
  share(text: string): () => void {
    const shared = this.#lastShared?.text === text ? this.#lastShared : { text, holders: 0 };
    this.#lastShared = shared;
    shared.holders += 1;
    if (shared.holders > 1) this.pool.bytes -= text.length;
    return () => {
      shared.holders -= 1;
      if (shared.holders > 0) this.pool.bytes += text.length;
      else if (this.#lastShared === shared) this.#lastShared = undefined;
    };
  }

  get isOverLimit(): boolean {
    return this.pool.bytes > this.#limitBytes && this.pool.bytesBesideLargest > this.#limitBytes;
  }

  /** Whether the holder should take one request at a time, and buffer as little as possible. */
  isScarceFor(holder: ReplyHolder): boolean {
    return this.#isShortFor(holder, this.#limitBytes / 2, this.#limitBytes / 8);
  }

  /** Whether no further long reply should be made for the holder. */
  #isExhaustedFor(holder: ReplyHolder): boolean {
    return (
      this.#isShortFor(holder, (this.#limitBytes * 3) / 4, this.#limitBytes / 4) &&
      this.pool.members.has(holder)
    );
  }

  /**
   * Memory is short when requests and replies together exceed `totalBytes`. Replies may always use
   * `leastBytes`, however much the requests and the largest holder use.
   */
  #isShortFor(holder: ReplyHolder, totalBytes: number, leastBytes: number): boolean {
    const { pool } = this;
    if (pool.bytes <= leastBytes || pool.bytes + this.#requests.bytes <= totalBytes) return false;
    return holder === pool.largest || pool.bytesBesideLargest > leastBytes;
  }

  /**
   * Whether a command whose reply may be long must not be executed yet. The caller asks again soon. A command
   * in the log holds up all writes, so it does not wait as long as a read for clients that keep reading.
   */
  mustWait(holder: ReplyHolder, isInLog: boolean): boolean {
    if (this.#isExhaustedFor(holder)) {
      const nowMs = performance.now();
      const sinceMs = this.#waitsSinceMs.get(holder) ?? nowMs;
      this.#waitsSinceMs.set(holder, sinceMs);
      // Otherwise each of a thousand clients that do not read would stop the replica for the whole time.
      const waitMs = nowMs - this.#lastCutMs < IMPATIENT_MS ? IMPATIENT_WAIT_MS : EXHAUSTED_WAIT_MS;
      if (nowMs - sinceMs < waitMs) return true;
      const idleMsMin = isInLog || nowMs - sinceMs >= READERS_WAIT_MS ? 0 : waitMs;
      while (this.#isExhaustedFor(holder)) if (!this.#cutSlowest(nowMs, idleMsMin)) return true;
    }
    if (this.#waitsSinceMs.size > 0) this.#waitsSinceMs.delete(holder);
    return false;
  }

  /** Returns true if the holder may begin a read in steps. Otherwise its `resume` is called later. */
  beginStream(holder: ReplyHolder): boolean {
    const [first = holder] = this.#waitingStreams;
    if (first !== holder || !this.#hasRoomToStream(holder)) {
      this.#waitingStreams.add(holder);
      return false;
    }
    this.#waitingStreams.delete(holder);
    this.#streaming.add(holder);
    this.review();
    return true;
  }

  endStream(holder: ReplyHolder): void {
    this.#streaming.delete(holder);
    this.review();
  }

  /** Lets the first waiting read begin if there is room. Called when memory has been released. */
  review(): void {
    if (this.#waitingStreams.size === 0 || this.#isResuming) return;
    this.#isResuming = true;
    setImmediate(() => {
      this.#isResuming = false;
      const [first] = this.#waitingStreams;
      if (first === undefined || !this.#hasRoomToStream(first)) return;
      first.resume();
      // A connection that has no room in its socket asks again later, and must not hold up the others.
      if (this.#waitingStreams.delete(first)) this.review();
    });
  }

  #hasRoomToStream(holder: ReplyHolder): boolean {
    return this.#streaming.size < STREAMS_MIN || !this.isScarceFor(holder);
  }

  /** Closes the connection that has left most unread for the longest time, if it has idled long enough. */
  #cutSlowest(nowMs: number, idleMsMin: number): boolean {
    let slowest: ReplyHolder | undefined;
    let worst = 0;
    for (const holder of this.pool.members) {
      const idleMs = nowMs - holder.readAtMs;
      const score = holder.memoryBytes * (1 + idleMs);
      if (idleMs >= idleMsMin && score > worst) [slowest, worst] = [holder, score];
    }
    if (slowest === undefined) return false;
    this.#lastCutMs = nowMs;
    slowest.cut(
      'memory',
      `the ${this.#limitBytes} bytes of memory for clients are used up, and this client has not read ` +
        `${slowest.memoryBytes} bytes of replies: send fewer requests at a time, and read the replies`,
    );
    return true;
  }
}
