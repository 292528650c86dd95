/** Brings blocks into the cache: at once for a command that cannot wait, and otherwise in the background. */
import { crc32 } from 'node:zlib';
import type { BlockCache } from './block-cache.ts';
import { Arrival, FetchQueue, type Span } from './fetch-queue.ts';
import { ReadPatterns } from './read-patterns.ts';
import type { Run } from './run.ts';

/** One read takes up to this many blocks. A cloud volume counts up to 256 KiB as one operation. */
const SPAN_BLOCKS = 8;
/** A page stays valid during the next seven reads, as a search in a tree requires. */
export const CACHED_SPANS_MIN = 32;
/** The most that is read ahead of one reader. It lasts for several reads, even at the speed of a backup. */
const WINDOW_BLOCKS = 4 * SPAN_BLOCKS;
/** Reading ahead stops while this many fetches wait, because the disk is too slow for it. */
const AHEAD_FETCHES_MAX = 128;
/** The shares of the cache for a reader's window, for the blocks of one wait, and for a whole run. */
const WINDOW_SHARE = 1 / 8;
const AWAITED_SHARE = 1 / 4;
const WHOLE_RUN_SHARE = 2 / 3;
/** Each reader needs its current block and the next one, and both must stay fresh. */
const READERS_SHARE = 3 / 8;

/** Ends a read that can be repeated. See `BlockReader.interrupting`. */
export const BLOCK_IS_MISSING = new Error('a read must wait for the disk');

export interface ReaderOwner {
  readonly figures: { reads: number };
  readonly blockBytes: number;
  readonly longBlockBytes: number;
}

export class BlockReader {
  /** Called after each fetch. Nothing is fetched until it is set, because a replay has no turns. */
  onFetched: (() => void) | undefined;
  /** While it is set, a miss adds its blocks to this arrival, and throws `BLOCK_IS_MISSING`. */
  interrupting: Arrival | undefined;
  /** Whether the block that was loaded last has been used for the first time since it was read. */
  isFirstUse = false;
  readonly #owner: ReaderOwner;
  readonly #cache: BlockCache;
  readonly #patterns = new ReadPatterns();
  readonly #queue: FetchQueue;
  readonly #spanBytes: number;
  #buffer: Uint8Array | undefined;
  /** Where the block of the last call of `expect` lies. */
  #expectedPlace = 0;

  constructor(owner: ReaderOwner, cache: BlockCache) {
    this.#owner = owner;
    this.#cache = cache;
    this.#spanBytes = Math.max(SPAN_BLOCKS * owner.blockBytes, owner.longBlockBytes);
    this.#queue = new FetchQueue(
      { needs: (span) => this.#needs(span), arrived: (span, bytes) => this.#arrived(span, bytes) },
      this.#spanBytes,
    );
  }

  /** Work in the background should pause while this is true, or it would outrun the disk and wait for it. */
  get isReadingAhead(): boolean {
    return this.#queue.aheadCount > 0;
  }

  /** Calls back once the blocks that are being read ahead have arrived, which may be at once. */
  afterReadingAhead(resume: () => void): void {
    if (!this.isReadingAhead) return resume();
    const arrival = new Arrival();
    arrival.onDone = resume;
    this.#queue.awaitAhead(arrival);
  }

  /** Returns the offset of the block in the cache. */
  load(run: Run, block: number): number {
    const isCached = this.#cache.has(run, block);
    if (!isCached) this.interrupt({ run, first: block, end: block + 1 });
    const ahead = this.#noteUse(run, block, isCached);
    if (!isCached) this.#readNow(run, block, ahead);
    if (ahead !== 0) this.#readAhead(run, block, ahead);
    if (!isCached && this.#patterns.noteMiss(run)) this.#readWhole(run);
    return this.#cache.use(run, block);
  }

  /** Like `load`, but it leaves the cache as it is, so that a long value displaces nothing. */
  copy(run: Run, block: number, target: Uint8Array): void {
    const isCached = this.#cache.has(run, block);
    if (isCached) target.set(this.#cache.peek(run, block));
    else {
      this.#read(run, block, target);
      this.#verify(run, block, target);
    }
    const ahead = this.#noteUse(run, block, isCached);
    if (ahead !== 0) this.#readAhead(run, block, ahead);
  }

  /** Throws `BLOCK_IS_MISSING` if a block is missing, and the current read can wait for it. */
  interrupt(span: Span): void {
    if (this.interrupting !== undefined && this.fetch(span, this.interrupting)) throw BLOCK_IS_MISSING;
  }

  /** Fetches the missing blocks, unless the cache would not keep them. Returns whether it has added any. */
  fetch({ run, first, end }: Span, arrival: Arrival): boolean {
    const cache = this.#cache;
    let from = first;
    while (from < end && cache.has(run, from)) from += 1;
    const bytes = arrival.bytes + run.startOf(end) - run.startOf(from);
    if (from === end || bytes > AWAITED_SHARE * cache.bytes || !this.#canFetch(run)) return false;
    arrival.bytes = bytes;
    this.#fetchMissing(run, from, end - 1, 'on demand');
    for (let block = from; block < end; block += 1) this.#queue.awaitBlock(run, block, arrival);
    return true;
  }

  /** Reads a block ahead that a view is going to need. A view that goes through a run gets whole spans. */
  expect(run: Run, block: number): void {
    const place = run.placeOf(block);
    const step = Math.abs(place - this.#expectedPlace) === 1 ? place - this.#expectedPlace : 0;
    this.#expectedPlace = place;
    if (!this.#isMissing(run, block)) return;
    const last = this.#reach(run, block, step * SPAN_BLOCKS, this.#spanBytes, () => true);
    this.#fetchMissing(run, block, last, 'ahead');
  }

  /** Returns how many blocks to read ahead. See `ReadPatterns.noteUse`. */
  #noteUse(run: Run, block: number, isCached: boolean): number {
    this.isFirstUse = !isCached;
    if (!run.isSealed) return 0;
    if (!isCached) this.#patterns.noteRead(run, block);
    const gapMax = (READERS_SHARE * this.#cache.bytes) / this.#owner.blockBytes;
    const ahead = this.#patterns.noteUse(run, block, WINDOW_BLOCKS, gapMax);
    this.isFirstUse = ahead !== undefined;
    return ahead ?? 0;
  }

  /** The same read takes the blocks that come next. */
  #readNow(run: Run, block: number, ahead: number): void {
    const spanBytes = Math.min(this.#spanBytes, this.#cache.bytes / CACHED_SPANS_MIN);
    const last = this.#reach(run, block, ahead, spanBytes, (next) => !this.#cache.isFresh(run, next));
    const span = spanOf(run, block, last);
    this.#buffer ??= new Uint8Array(this.#spanBytes);
    const bytes = this.#buffer.subarray(0, run.startOf(span.end) - run.startOf(span.first));
    this.#read(run, span.first, bytes);
    const own = blockIn(span, bytes, block);
    this.#verify(run, block, own);
    this.#cache.add(run, block, own);
    this.#keep(span, bytes);
  }

  /** It waits until half of the window is used up, so that each read is long. */
  #readAhead(run: Run, block: number, ahead: number): void {
    const last = this.#reach(run, block, ahead, WINDOW_SHARE * this.#cache.bytes, () => true);
    const half = Math.sign(ahead) * Math.ceil(Math.abs(last - block) / 2);
    const covered = this.#reach(run, block, half, Infinity, (next) => !this.#isMissing(run, next));
    if (covered !== block + half) this.#fetchMissing(run, covered + Math.sign(ahead), last, 'ahead');
  }

  #readWhole(run: Run): void {
    if (run.isSealed && run.bytes <= WHOLE_RUN_SHARE * this.#cache.bytes)
      this.#fetchMissing(run, 0, run.ends.length - 1, 'ahead');
  }

  /** Goes from one block to the other, in either direction. */
  #fetchMissing(run: Run, from: number, to: number, kind: 'ahead' | 'on demand'): void {
    if (!this.#canFetch(run)) return;
    const step = to < from ? -1 : 1;
    for (let block = from; (to - block) * step >= 0; block += step) {
      if (kind === 'ahead' && this.#queue.aheadCount >= AHEAD_FETCHES_MAX) return;
      if (!this.#isMissing(run, block)) continue;
      const last = this.#reach(run, block, to - block, this.#spanBytes, (next) => this.#isMissing(run, next));
      this.#queue.add(spanOf(run, block, last), kind);
      block = last;
    }
  }

  /** Goes up to `count` blocks from one, while they are wanted and fit in `bytesMax`. Returns the last. */
  #reach(run: Run, from: number, count: number, bytesMax: number, wants: (block: number) => boolean): number {
    let last = from;
    for (let next = from + Math.sign(count); last !== from + count; next += Math.sign(count)) {
      if (next < 0 || next >= run.ends.length || !wants(next)) break;
      if (run.startOf(Math.max(from, next) + 1) - run.startOf(Math.min(from, next)) > bytesMax) break;
      last = next;
    }
    return last;
  }

  #canFetch({ file }: Run): boolean {
    return this.onFetched !== undefined && !file.isScratch;
  }

  #isMissing(run: Run, block: number): boolean {
    return !this.#cache.isFresh(run, block) && !this.#queue.has(run, block);
  }

  #needs({ run, first, end }: Span): boolean {
    for (let block = first; block < end; block += 1) if (!this.#cache.isFresh(run, block)) return true;
    return false;
  }

  #arrived(span: Span, bytes: Uint8Array | undefined): void {
    this.#owner.figures.reads += 1;
    // The cache is freed with the last run.
    if (bytes !== undefined && this.#cache.bytes > 0) this.#keep(span, bytes);
    this.onFetched?.();
  }

  /** A damaged block is left out, and is reported when a value in it is needed. */
  #keep(span: Span, bytes: Uint8Array): void {
    const { run } = span;
    for (let block = span.first; block < span.end; block += 1) {
      if (this.#cache.isFresh(run, block)) continue;
      const own = blockIn(span, bytes, block);
      if (crc32(own) !== run.checksums[block]) continue;
      this.#cache.add(run, block, own);
      this.#patterns.noteRead(run, block);
    }
  }

  #read(run: Run, block: number, target: Uint8Array): void {
    run.file.read(run.startOf(block), target);
    this.#owner.figures.reads += 1;
  }

  #verify(run: Run, block: number, bytes: Uint8Array): void {
    if (crc32(bytes) !== run.checksums[block])
      run.file.damaged(`the block at byte ${run.startOf(block)} does not match its checksum`);
  }
}

function spanOf(run: Run, one: number, other: number): Span {
  return { run, first: Math.min(one, other), end: Math.max(one, other) + 1 };
}

function blockIn({ run, first }: Span, bytes: Uint8Array, block: number): Uint8Array {
  const start = run.startOf(first);
  return bytes.subarray(run.startOf(block) - start, run.startOf(block + 1) - start);
}
