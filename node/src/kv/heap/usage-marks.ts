/**
 * Records how recently or how often each key was used, for the LRU and LFU eviction policies. Other
 * databases do not need the 32-bit marks, so they are kept beside the heap, indexed by id.
 *
 * Replicas see different reads, so marks are not part of the state, and no logged command may depend on them.
 */

export type UsageKind = 'lru' | 'lfu';

/** Supplies the log time of the current command, and random numbers in [0, 1). */
export interface UsageSource {
  readonly nowMs: number;
  random(): number;
}

/** A chunk has 16 KiB. */
const CHUNK_SHIFT = 12;
const CHUNK = 1 << CHUNK_SHIFT;

/** An LRU mark is the time of the last use in these units. It wraps after 497 days. */
const LRU_UNIT_MS = 10;
/** A key that is read continuously is worth reporting to peers once in this many units. */
const LRU_REPORTED_UNITS = 10;

/** An LFU mark holds the minute of the last use in 24 bits, and a logarithmic counter in 8 bits. */
const MINUTE_MS = 60_000;
const MINUTES_MASK = 0xff_ffff;
const COUNTER_MAX = 255;
/** These are the defaults of Redis, so that `OBJECT FREQ` has the same scale. */
export const COUNTER_INITIAL = 5;
const LOG_FACTOR = 10;

/** Replicas estimate log time separately, so a mark may be up to this many units in the future. */
const SKEW_MAX = 2 ** 16;

export class UsageMarks {
  readonly kind: UsageKind;
  readonly #source: UsageSource;
  readonly #chunks: (Uint32Array | undefined)[] = [];
  /** The mark of the keys that have not been used since tracking began. They are stored as 0. */
  readonly #initial: number;
  #bytes = 0;

  constructor(kind: UsageKind, source: UsageSource) {
    this.kind = kind;
    this.#source = source;
    this.#initial = this.#newMark();
  }

  get bytes(): number {
    return this.#bytes;
  }

  markOf(id: number): number {
    const mark = this.#chunks[id >>> CHUNK_SHIFT]?.[id & (CHUNK - 1)] ?? 0;
    return mark === 0 ? this.#initial : mark;
  }

  /** Must be called for each new key, because ids are reused. */
  noteCreated(id: number): void {
    this.#set(id, this.#newMark());
  }

  /** Returns whether the mark has changed enough for peers to need it. */
  noteUsed(id: number): boolean {
    const before = this.markOf(id);
    if (this.kind === 'lru') {
      const mark = this.#newMark();
      this.#set(id, mark);
      return Math.floor(mark / LRU_REPORTED_UNITS) !== Math.floor(before / LRU_REPORTED_UNITS);
    }
    const counter = this.#counterOf(before);
    const odds = Math.max(0, counter - COUNTER_INITIAL) * LOG_FACTOR + 1;
    const isRaised = counter < COUNTER_MAX && this.#source.random() * odds < 1;
    const mark = this.#frequencyMark(counter + Number(isRaised));
    this.#set(id, mark);
    return mark !== before;
  }

  /** Adopts the mark that a peer has for the key, if it shows more use. */
  merge(id: number, mark: number): void {
    if (this.#coldness(mark) < this.coldnessOf(id)) this.#set(id, mark);
  }

  /** An integer below 2^32. The key with the highest is the best one to evict. */
  coldnessOf(id: number): number {
    return this.#coldness(this.markOf(id));
  }

  /** The seconds since the last use for LRU, and the counter for LFU. */
  usageOf(id: number): number {
    const coldness = this.coldnessOf(id);
    return this.kind === 'lru' ? Math.floor((coldness * LRU_UNIT_MS) / 1_000) : COUNTER_MAX - coldness;
  }

  #coldness(mark: number): number {
    if (this.kind === 'lfu') return COUNTER_MAX - this.#counterOf(mark);
    const idle = (this.#newMark() - mark) >>> 0;
    return idle > 2 ** 32 - SKEW_MAX ? 0 : idle;
  }

  /** The counter loses 1 for each minute without a use. */
  #counterOf(mark: number): number {
    const minutes = (this.#minute() - (mark >>> 8)) & MINUTES_MASK;
    return Math.max(0, (mark & COUNTER_MAX) - (minutes > MINUTES_MASK - SKEW_MAX ? 0 : minutes));
  }

  #minute(): number {
    return Math.floor(this.#source.nowMs / MINUTE_MS) & MINUTES_MASK;
  }

  #frequencyMark(counter: number): number {
    return ((this.#minute() << 8) | counter) >>> 0;
  }

  #newMark(): number {
    if (this.kind === 'lfu') return this.#frequencyMark(COUNTER_INITIAL);
    return Math.floor(this.#source.nowMs / LRU_UNIT_MS) >>> 0;
  }

  #set(id: number, mark: number): void {
    let chunk = this.#chunks[id >>> CHUNK_SHIFT];
    if (chunk === undefined) {
      chunk = this.#chunks[id >>> CHUNK_SHIFT] = new Uint32Array(CHUNK);
      this.#bytes += chunk.byteLength;
    }
    chunk[id & (CHUNK - 1)] = mark;
  }
}
