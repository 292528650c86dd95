/**
 * Lets more garbage gather between two full collections while large values pass through the replica. V8
 * begins one whenever the memory outside of its heap has grown by 64 MiB. That is every 25 writes of 1 MiB,
 * and takes a third of their processor time. Its only setting for this would allow garbage in proportion to
 * the data.
 *
 * So the allowance is allocated in advance, as a ballast that is never written and takes no resident memory.
 * The ballast is given back as garbage takes its place, and V8 sees no growth until it is used up:
 *
 *     refill ──► V8 collects ──► garbage replaces the ballast ──► it grows by 32 MiB more ──► refill
 *
 * Refilling is what begins the collection, in V8's usual small steps.
 */

const MIB = 1024 * 1024;
/** The ballast is given back in steps of this size, a quarter of the growth that V8 allows. */
export const BALLAST_PIECE_BYTES = 16 * MIB;
/** The growth beyond the ballast that ends a cycle. It is well below V8's own limit. */
const TRIGGER_BYTES = 32 * MIB;
/**
 * If memory takes longer than this to grow by `TRIGGER_BYTES`, collections are too rare to justify an
 * allowance.
 */
const FAST_GROWTH_MS = 500;
/**
 * The allowance is kept for this long after fast growth has stopped, because setting it up again costs a
 * collection.
 */
const LINGER_MS = 30_000;

/** The memory outside of the JavaScript heap, as V8 accounts for it. */
export interface ExternalMemory {
  /** Includes garbage and the ballast. */
  externalBytes(): number;
  /** The number of full collections that have ended. */
  readonly collections: number;
  /** Allocates or frees pieces of `BALLAST_PIECE_BYTES` until there are this many. */
  setBallast(pieces: number): void;
}

export class GarbageAllowance {
  readonly #memory: ExternalMemory;
  readonly #piecesMax: number;
  #pieces = 0;
  /** The memory and the time from which the rate of growth is measured. */
  #markBytes = Infinity;
  #markMs = 0;
  #wantedUntilMs = -Infinity;
  /** A cycle lasts from one collection to the next. These are the values at its beginning. */
  #collections = -1;
  #startPieces = 0;
  /** The lowest memory of this cycle, without the ballast. Anything above it may be garbage. */
  #lowestBytes = Infinity;
  #isCollectionAwaited = false;

  constructor(allowedBytes: number, memory: ExternalMemory) {
    this.#memory = memory;
    this.#piecesMax = Math.floor(allowedBytes / BALLAST_PIECE_BYTES);
  }

  get isInUse(): boolean {
    return this.#pieces > 0;
  }

  /** Call this many times a second, and every few milliseconds while the allowance is in use. */
  review(nowMs: number): void {
    if (this.#piecesMax === 0) return;
    if (this.#memory.collections !== this.#collections) this.#beginCycle();
    const bytes = this.#memory.externalBytes() - this.#pieces * BALLAST_PIECE_BYTES;
    this.#measureRate(bytes, nowMs);
    this.#lowestBytes = Math.min(this.#lowestBytes, bytes);
    const grownBytes = bytes - this.#lowestBytes;
    if (nowMs > this.#wantedUntilMs) {
      this.#startPieces = 0;
      this.#setBallast(0);
      return;
    }
    this.#isCollectionAwaited ||= grownBytes >= this.#startPieces * BALLAST_PIECE_BYTES + TRIGGER_BYTES;
    const left = Math.max(0, this.#startPieces - Math.floor(grownBytes / BALLAST_PIECE_BYTES));
    this.#setBallast(this.#isCollectionAwaited ? this.#piecesMax : Math.min(this.#pieces, left));
  }

  #measureRate(bytes: number, nowMs: number): void {
    const isRecent = nowMs - this.#markMs <= FAST_GROWTH_MS;
    if (isRecent && bytes >= this.#markBytes + TRIGGER_BYTES) this.#wantedUntilMs = nowMs + LINGER_MS;
    else if (isRecent && bytes > this.#markBytes) return;
    this.#markBytes = bytes;
    this.#markMs = nowMs;
  }

  #beginCycle(): void {
    this.#collections = this.#memory.collections;
    this.#startPieces = this.#pieces;
    this.#lowestBytes = Infinity;
    this.#isCollectionAwaited = false;
  }

  #setBallast(pieces: number): void {
    if (pieces === this.#pieces) return;
    this.#pieces = pieces;
    this.#memory.setBallast(pieces);
  }
}
