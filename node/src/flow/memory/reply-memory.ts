/**
 * Accounts for the replies of all connections, and decides which may be made while memory is short.
 *
 * A read in steps waits before it begins, and one that grows also between its steps (`GrowingReads`). Any
 * other reply exists as a whole once its command has run. So a request is admitted only when its expected
 * reply fits (`admits`), and waits in its socket until then, where it delays nobody else. If replies turn out
 * longer than expected, the requests that are already admitted wait before they are executed (`mustWait`).
 *
 * A wait ends when clients have read enough. A client is disconnected for it only if it has stopped reading,
 * or if it has held up the log for long.
 */
import type { EventLoop } from '../event-loop.ts';
import { GrowingReads } from './growing-reads.ts';
import { READER_SAMPLE_MS, STREAMS_MIN, TIMEOUTS } from './limits.ts';
import { LongReplies } from './long-replies.ts';
import { MemoryPool, type PoolMember } from './memory-pool.ts';
import { type Reader, StoppedReaders } from './stopped-readers.ts';

/** The replies of a Redis connection, or one HTTP response. */
export interface ReplyHolder extends PoolMember, Reader {
  /** Called when a request or a read in steps that had to wait may try again. */
  resume(): void;
}

/** What a request needs in order to be admitted. */
export interface ReplyNeed {
  /** The expected size of its reply, or 0 if it is expected to be short. */
  readonly bytes: number;
  readonly isInLog: boolean;
  /** The name of its command, if it is a Redis request. */
  readonly command?: string;
}

/** What `ClientMemory` provides. */
export interface ReplyMemoryOwner {
  readonly loop: EventLoop;
  /** The memory of requests, with which replies share the limit. */
  readonly requests: { readonly bytes: number };
  enforceLimit(): void;
  requestTick(): void;
}

const TRANSACTIONS: ReadonlySet<string> = new Set(['exec', 'pxkv.once']);

export class ReplyMemory {
  readonly pool: MemoryPool<ReplyHolder>;
  readonly longReplies = new LongReplies();
  readonly growing = new GrowingReads<ReplyHolder>({
    commandBytesMin: () => this.#limitBytes / 16,
    // Growing reads stop early, so that other requests keep their speed.
    isShortFor: (holder) =>
      !this.isAmple && (this.pool.bytesBesideLargest > this.#limitBytes / 4 || this.isScarceFor(holder)),
    hasRoomForOldest: () => this.#sendsLittle(),
    requestTick: () => this.#owner.requestTick(),
    review: () => this.review(),
  });
  #limitBytes: number;
  readonly #owner: ReplyMemoryOwner;
  /** The holders with a read in steps that has begun, and those that wait to begin one, in order. */
  readonly #streaming = new Set<ReplyHolder>();
  readonly #waitingStreams = new Set<ReplyHolder>();
  /** The holders with a request that waits for admission, in order. */
  readonly #waitingRequests = new Map<ReplyHolder, ReplyNeed>();
  /** The holders with an admitted request that has had to wait since the last sample of the readers. */
  readonly #delayed = new Map<ReplyHolder, Omit<ReplyNeed, 'bytes'>>();
  /** The expected size of the long replies whose requests are in flight. */
  #reservedBytes = 0;
  /** The number of waiting requests with a long reply. */
  #waitingLong = 0;
  /** The holders whose turn has come. They keep it while they wait for the replica's admission. */
  readonly #resumed = new WeakSet<ReplyHolder>();
  #isResuming = false;
  readonly #readers = new StoppedReaders<ReplyHolder>();
  /**
   * The time that the log has recently spent waiting for readers, minus the time that it has spent running.
   */
  #heldLogMs = 0;
  #isLogWaiting = false;
  #sinceSampleMs = 0;
  #lastShared: { readonly text: string; holders: number } | undefined;

  constructor(limitBytes: number, owner: ReplyMemoryOwner) {
    this.#limitBytes = limitBytes;
    this.#owner = owner;
    this.pool = new MemoryPool(owner.loop);
  }

  resize(limitBytes: number): void {
    this.#limitBytes = limitBytes;
    this.review();
  }

  add(holder: ReplyHolder): void {
    this.pool.members.add(holder);
  }

  /** A holder must call this when it is disconnected. */
  remove(holder: ReplyHolder): void {
    this.pool.remove(holder);
    this.#delayed.delete(holder);
    this.growing.endDelay(holder);
    this.#endWait(holder);
    this.#waitingStreams.delete(holder);
    this.endStream(holder);
  }

  /** Records that a holder's `memoryBytes` has changed by `bytes`. */
  changed(bytes: number): void {
    this.pool.bytes += bytes;
    if (bytes > 0) this.#owner.enforceLimit();
    else this.review();
  }

  /**
   * Records that a holder's usage includes a text that the previous holders may share, as the subscribers of
   * a message do. The text then counts only once in the total. The holder calls the returned function when it
   * drops the text.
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

  /** True while memory is scarce for no holder, and no short reply has to wait. */
  get isAmple(): boolean {
    return this.pool.bytes <= this.#limitBytes / 8;
  }

  get isOverLimit(): boolean {
    return this.pool.bytes > this.#limitBytes && this.pool.bytesBesideLargest > this.#limitBytes;
  }

  /**
   * Whether the holder should take one request at a time, and buffer as little as possible. Replies may
   * always use an eighth of the limit, however much the requests and the largest holder use.
   */
  isScarceFor(holder: ReplyHolder): boolean {
    const { pool } = this;
    const leastBytes = this.#limitBytes / 8;
    if (pool.bytes <= leastBytes || pool.bytes + this.#owner.requests.bytes <= this.#limitBytes / 2)
      return false;
    return holder === pool.largest || pool.bytesBesideLargest > leastBytes;
  }

  /**
   * Returns true if the holder may submit a request whose reply holds values. Otherwise its `resume` is
   * called later. Requests with long replies keep their order, and those with short ones pass them.
   */
  admits(holder: ReplyHolder, need: ReplyNeed): boolean {
    const hasTurn = need.bytes === 0 || this.#waitingLong === 0 || this.#resumed.has(holder);
    if (hasTurn && this.#mayAdmit(holder, need)) return true;
    if (!this.#waitingRequests.has(holder)) {
      this.#waitingRequests.set(holder, need);
      if (need.bytes > 0) this.#waitingLong += 1;
    }
    this.#owner.requestTick();
    return false;
  }

  /** Whether the holder has a request that waits for `admits`. */
  isWaiting(holder: ReplyHolder): boolean {
    return this.#waitingRequests.size > 0 && this.#waitingRequests.has(holder);
  }

  /** Records that the expected size of the replies to a holder's admitted requests has changed by `bytes`. */
  reserve(holder: ReplyHolder, bytes: number): void {
    this.#reservedBytes += bytes;
    if (bytes > 0) this.#resumed.delete(holder);
    else this.review();
  }

  /** Whether an admitted command whose reply holds values must not be executed yet. The caller asks again. */
  mustWait(holder: ReplyHolder, isInLog: boolean, command = ''): boolean {
    const mustWait =
      !this.isAmple &&
      this.pool.members.has(holder) &&
      (this.#isExhausted(isInLog, command) ||
        this.#holdsTooMuch(holder) ||
        this.growing.delays(holder, command));
    if (isInLog) this.#isLogWaiting = mustWait;
    if (!mustWait) return false;
    if (isInLog || !this.#delayed.has(holder)) this.#delayed.set(holder, { isInLog, command });
    this.#owner.requestTick();
    return true;
  }

  /**
   * Whether no further reply with values may be made. The largest holder does not count against the others.
   * Commands in the log stop sooner than reads, so that their replies leave room for reads.
   */
  #isExhausted(isInLog: boolean, command = ''): boolean {
    const { pool } = this;
    const limitBytes = this.#limitBytes;
    // Only the replies of a transaction can exceed the memory budget, and two of that size would not fit.
    if (pool.bytes > 2 * limitBytes && TRANSACTIONS.has(command)) return true;
    if (pool.bytes <= limitBytes / 2 || pool.bytesBesideLargest <= limitBytes / 2) return false;
    return isInLog
      ? pool.bytes + this.#owner.requests.bytes > (limitBytes * 3) / 4
      : pool.bytesBesideLargest + this.#owner.requests.bytes > (limitBytes * 7) / 8;
  }

  #holdsTooMuch(holder: ReplyHolder): boolean {
    return holder.memoryBytes > (this.#limitBytes * 3) / 4;
  }

  #mayAdmit(holder: ReplyHolder, need: ReplyNeed): boolean {
    return this.#hasRoomFor(need) && this.growing.admits(holder, need.command ?? '');
  }

  /** A long reply is admitted only if there is enough memory for it and for the long replies in flight. */
  #hasRoomFor({ bytes, isInLog, command }: ReplyNeed): boolean {
    if (bytes === 0) return !this.#isExhausted(isInLog, command);
    const othersBytes = this.pool.bytes + this.#reservedBytes;
    if (othersBytes <= this.#limitBytes / 2) return true;
    return othersBytes - Math.max(0, (this.pool.largest?.memoryBytes ?? 0) - bytes) <= this.#limitBytes / 2;
  }

  #endWait(holder: ReplyHolder): void {
    if ((this.#waitingRequests.get(holder)?.bytes ?? 0) > 0) this.#waitingLong -= 1;
    this.#waitingRequests.delete(holder);
  }

  /** Returns true if the holder may begin a read in steps. Otherwise its `resume` is called later. */
  beginStream(holder: ReplyHolder): boolean {
    const [first = holder] = this.#waitingStreams;
    if (first !== holder || !this.#hasRoomToStream(holder)) {
      this.#waitingStreams.add(holder);
      this.#owner.requestTick();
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

  /** Resumes the waiting holders for which there is room. Called when memory has been released. */
  review(): void {
    if (this.#waitingCount() === 0 || this.#isResuming) return;
    this.#isResuming = true;
    this.#owner.loop.defer(() => {
      this.#isResuming = false;
      this.growing.resume();
      this.#resumeStream();
      this.#resumeRequests();
    });
  }

  #waitingCount(): number {
    return this.#waitingStreams.size + this.#waitingRequests.size + this.growing.waitingCount;
  }

  #resumeStream(): void {
    const [first] = this.#waitingStreams;
    if (first === undefined || !this.#hasRoomToStream(first)) return;
    first.resume();
    // A connection that has no room in its socket asks again later, and must not hold up the others.
    if (this.#waitingStreams.delete(first)) this.review();
  }

  #resumeRequests(): void {
    let isLongWaiting = false;
    // A resumed holder may begin to wait again, so this iterates over a copy.
    for (const [holder, need] of Array.from(this.#waitingRequests)) {
      if (need.bytes > 0 && isLongWaiting) continue;
      if (this.#mayAdmit(holder, need)) {
        this.#endWait(holder);
        this.#resumed.add(holder);
        holder.resume();
      } else isLongWaiting ||= need.bytes > 0;
    }
  }

  #hasRoomToStream(holder: ReplyHolder): boolean {
    return this.#streaming.size < STREAMS_MIN || !this.isScarceFor(holder);
  }

  /** Whether the reads in steps that do not grow are few, or hold little memory. */
  #sendsLittle(): boolean {
    const sending = [...this.#streaming].filter((holder) => !this.growing.isGrowing(holder));
    const bytes = sending.reduce((sum, { memoryBytes }) => sum + memoryBytes, 0);
    return sending.length < STREAMS_MIN || bytes <= this.#limitBytes / 4;
  }

  /** Samples the readers for as long as anything waits for their memory. */
  tick(elapsedMs: number): void {
    this.#sinceSampleMs += elapsedMs;
    if (this.#sinceSampleMs < READER_SAMPLE_MS) return this.#owner.requestTick();
    const sampledMs = this.#sinceSampleMs;
    this.#sinceSampleMs = 0;
    if (this.#waitingCount() + this.#delayed.size === 0) {
      this.#heldLogMs = 0;
      return this.#readers.clear();
    }
    this.#disconnectStoppedReaders(sampledMs);
    this.#limitHeldLog(sampledMs);
    this.#delayed.clear();
    this.review();
    this.#owner.requestTick();
  }

  /** Disconnects clients that have stopped reading, the largest first, while others need their memory. */
  #disconnectStoppedReaders(elapsedMs: number): void {
    const stopped = this.#readers.sample(this.pool.members, elapsedMs);
    for (const holder of stopped.toSorted((a, b) => b.memoryBytes - a.memoryBytes)) {
      if (!this.#delaysOthers(holder)) continue;
      holder.disconnect(
        'memory',
        `the ${this.#limitBytes} bytes of client memory are exhausted, and this client has not read ` +
          `${holder.memoryBytes} bytes of replies: send fewer requests at a time, and read the replies`,
      );
    }
  }

  /** One slow reader must not throttle all writers indefinitely. */
  #limitHeldLog(elapsedMs: number): void {
    const isHeld = this.#isLogWaiting && [...this.#delayed.values()].some(({ isInLog }) => isInLog);
    this.#heldLogMs = Math.max(0, this.#heldLogMs + (isHeld ? elapsedMs : -elapsedMs));
    const { largest } = this.pool;
    if (this.#heldLogMs < TIMEOUTS.heldLog.limitMs || largest === undefined) return;
    this.#heldLogMs = 0;
    largest.disconnect(
      'memory',
      `its ${largest.memoryBytes} bytes of unread replies have blocked all writes for ${TIMEOUTS.heldLog.limitMs} ms: ` +
        'read the replies faster, or give the replicas more memory',
    );
  }

  #delaysOthers(holder: ReplyHolder): boolean {
    if (this.#delayed.get(holder)?.isInLog === true && this.#holdsTooMuch(holder)) return true;
    const [stream] = this.#waitingStreams;
    if (stream !== undefined && this.#streaming.has(holder) && !this.#hasRoomToStream(stream)) return true;
    if (this.#streaming.has(holder) && this.growing.awaitsStreamOf(holder)) return true;
    for (const [other, { command = '' }] of [...this.#delayed, ...this.#waitingRequests])
      if (this.growing.awaitsReadsOf(holder, other, command)) return true;
    for (const [other, { isInLog, command }] of this.#delayed)
      if ((isInLog || other !== holder) && this.#isExhausted(isInLog, command)) return true;
    for (const [other, need] of this.#waitingRequests)
      if (other !== holder && !this.#hasRoomFor(need)) return true;
    return false;
  }
}
