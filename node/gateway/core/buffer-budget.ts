/**
 * Bounds the bytes that all connections hold. As the total grows, these measures apply:
 *
 * 1. Scarce: long requests and replies take turns, so that one completes instead of all growing. An
 *    application that does not read gets no more output.
 * 2. Exhausted: only the connection whose turn it is gets read. The last third is reserved for it.
 * 3. At the limit, bytes are passed on without being kept.
 * 4. Overdrawn: credit is not returned at once, so a connection is closed if its unread output still grows.
 */
import assert from 'node:assert/strict';
import {
  ALLOWANCE_BYTES,
  TURN_STEP_BYTES,
  TURN_STEP_MS,
  WINDOW_BYTES_MAX,
  WINDOW_BYTES_MIN,
} from './limits.ts';

/** Subscriptions stay for long, so they must not make memory scarce by themselves. */
const TOPICS_SHARE = 1 / 3;
const SCARCE_SHARE = 0.4;
const EXHAUSTED_SHARE = 2 / 3;
const OVERDRAWN_SHARE = 1.25;

export interface Holder {
  readonly heldBytes: number;
  /** Decides again whether to take more bytes. */
  applyBackpressure(): void;
}

export class BufferBudget {
  readonly limitBytes: number;
  readonly #holders = new Set<Holder>();
  readonly #waiting = new Set<Holder>();
  readonly #withLongReplies = new Set<Holder>();
  #usedBytes = 0;
  /** The part of `#usedBytes` that holds subscriptions. */
  #topicBytes = 0;
  #isExhausted = false;
  #turn: Holder | undefined;
  #turns = 0;
  #stepBytes = 0;
  #stepMs = 0;
  #isNotifying = false;

  constructor(limitBytes: number) {
    this.limitBytes = limitBytes;
  }

  get usedBytes(): number {
    return this.#usedBytes;
  }

  get isScarce(): boolean {
    return this.#isExhausted || this.#usedBytes > SCARCE_SHARE * this.limitBytes;
  }

  /** This ends only at a tick, because each change visits all connections. */
  get isExhausted(): boolean {
    return this.#isExhausted;
  }

  /** Whether memory is exhausted, and the holder has at least an average share of it. */
  isExhaustedBy({ heldBytes }: Holder): boolean {
    return this.#isExhausted && heldBytes * this.#holders.size >= this.#usedBytes - this.#topicBytes;
  }

  get isOverdrawn(): boolean {
    return this.#usedBytes > OVERDRAWN_SHARE * this.limitBytes;
  }

  get hasTooManyTopics(): boolean {
    return this.#topicBytes > TOPICS_SHARE * this.limitBytes;
  }

  add(holder: Holder): void {
    this.#holders.add(holder);
  }

  remove(holder: Holder): void {
    this.#holders.delete(holder);
    this.#withLongReplies.delete(holder);
    this.endTurn(holder);
  }

  /** `bytes` is negative if memory is released. */
  charge(holder: Holder, bytes: number): void {
    this.#usedBytes += bytes;
    assert(this.#usedBytes >= 0, 'BuffersAreCounted: a connection releases only what it has been charged');
    if (holder === this.#turn && bytes > 0) this.#stepBytes += bytes;
  }

  /** Like `charge`, for `KeptTopics`. */
  chargeTopics(bytes: number): void {
    this.#topicBytes += bytes;
    this.#usedBytes += bytes;
  }

  /** Whether a connection may go on keeping this much input, or this much of a reply. */
  mayKeep(bytes: number): boolean {
    if (bytes <= ALLOWANCE_BYTES) return true;
    return this.#usedBytes <= this.limitBytes && bytes <= this.limitBytes / (this.#isExhausted ? 3 : 2);
  }

  /** Returns true if it is the holder's turn to grow. Otherwise the holder is regulated when it is. */
  requestTurn(holder: Holder): boolean {
    if (holder !== this.#turn) this.#waiting.add(holder);
    return holder === this.#turn;
  }

  endTurn(holder: Holder): void {
    if (this.#waiting.size > 0) this.#waiting.delete(holder);
    if (holder === this.#turn) this.#turn = undefined;
  }

  noteLongReply(holder: Holder): void {
    this.#withLongReplies.add(holder);
  }

  /** Returns true if the holder had a large window. */
  forgetLongReplies(holder: Holder): boolean {
    return this.#withLongReplies.delete(holder);
  }

  /** The credit that the holder may give to its replica. */
  windowBytes(holder: Holder): number {
    if (!this.#withLongReplies.has(holder)) return WINDOW_BYTES_MIN;
    const shareBytes = Math.floor(this.limitBytes / 8 / this.#withLongReplies.size);
    const leastBytes = holder === this.#turn ? TURN_STEP_BYTES : WINDOW_BYTES_MIN;
    return Math.max(leastBytes, Math.min(shareBytes, WINDOW_BYTES_MAX));
  }

  /** Tells the holders what the latest changes mean for them. */
  notify(): void {
    if (this.#isNotifying) return;
    this.#isNotifying = true;
    if (!this.#isExhausted && this.#usedBytes > EXHAUSTED_SHARE * this.limitBytes) {
      this.#isExhausted = true;
      for (const holder of this.#holders) holder.applyBackpressure();
    }
    while (this.#turn === undefined && this.#waiting.size > 0) this.#startTurn();
    this.#isNotifying = false;
  }

  /** The caller regulates all holders afterwards. */
  tick(elapsedMs: number): void {
    this.#isExhausted = this.#usedBytes > EXHAUSTED_SHARE * this.limitBytes;
    this.#stepMs += elapsedMs;
    if (this.#stepBytes >= TURN_STEP_BYTES) this.#startStep();
    else if (this.#stepMs >= TURN_STEP_MS) this.#turn = undefined;
    this.notify();
  }

  /** Turns alternate between the largest holder, which can free the most, and the longest waiting. */
  #startTurn(): void {
    this.#turns += 1;
    const next = this.#turns % 2 === 0 ? largestOf(this.#waiting) : this.#waiting.values().next().value;
    if (next === undefined) return;
    this.#waiting.delete(next);
    this.#turn = next;
    this.#startStep();
    next.applyBackpressure();
  }

  #startStep(): void {
    this.#stepBytes = 0;
    this.#stepMs = 0;
  }
}

export function largestOf<Each extends Pick<Holder, 'heldBytes'>>(holders: Iterable<Each>): Each | undefined {
  let largest: Each | undefined;
  for (const holder of holders) if (holder.heldBytes > (largest?.heldBytes ?? -1)) largest = holder;
  return largest;
}
