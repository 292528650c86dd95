/**
 * The files and the buffers for cold values, which all stores of a process share. Replicas differ in which
 * values are cold, so no reply, charge or digest may depend on that. See docs/internals/cold-data.md.
 */
import { Slab, UNIT } from '../slab.ts';
import { BlockCache } from './block-cache.ts';
import { BlockReader, CACHED_SPANS_MIN } from './block-reader.ts';
import type { Arrival } from './fetch-queue.ts';
import { BLOCK_BYTES_MAX, blockOf, offsetOf, REVISION_BYTES, type Run, type RunFiles } from './run.ts';

const KIB = 1024;
const MIB = 1024 * KIB;

/** The shares of the memory for data. A reader in key order needs one cached block for each run. */
const CACHE_SHARE = 1 / 10;
const RUN_SHARE = 1 / 20;
const CACHE_BYTES_MAX = 1024 * MIB;
/** The keys of a run are sorted in one step. */
const RUN_BYTES_MAX = 16 * MIB;
/** A leaf with several entries always lies in one block. */
const LONG_BLOCK_BYTES_MIN = 16 * KIB;

export interface ColdFigures {
  runs: number;
  /** The size of the runs, and of the values in them that are still needed. */
  fileBytes: number;
  liveBytes: number;
  /** The part of `fileBytes` that only snapshots still need. */
  obsoleteBytes: number;
  reads: number;
  /** The time for which reads have blocked the process. Whoever has a clock adds to it. */
  waitedMs: number;
}

export const NOTHING_COLD: Readonly<ColdFigures> = {
  runs: 0,
  fileBytes: 0,
  liveBytes: 0,
  obsoleteBytes: 0,
  reads: 0,
  waitedMs: 0,
};

export class ColdTier {
  readonly files: RunFiles;
  readonly figures: ColdFigures = { ...NOTHING_COLD };
  /** A block ends with the value that reaches this size. */
  readonly blockBytes: number;
  /** A value that is longer than this is divided into blocks of this size. */
  readonly longBlockBytes: number;
  /** How much is moved to disk at a time. */
  readonly stepBytes: number;
  readonly reader: BlockReader;
  /** See `locate`. */
  start = 0;
  hasMissed = false;
  readonly #memory: { readonly dataBytes: number };
  readonly #cache = new BlockCache();
  #stage: Slab | undefined;
  /** The divided value that was located last, and those of its blocks that are in `#long`. */
  #divided: { readonly run: Run; readonly block: number; readonly loaded: Set<number> } | undefined;
  #long = Slab.ofBytes(0);
  /** Each removes the runs of a heap that has been replaced, and returns false while that is still read. */
  readonly #removals = new Set<() => boolean>();

  /** `memory` may change. */
  constructor(files: RunFiles, memory: { readonly dataBytes: number }, blockBytes = BLOCK_BYTES_MAX) {
    this.files = files;
    this.#memory = memory;
    this.blockBytes = blockBytes;
    this.longBlockBytes = Math.max(LONG_BLOCK_BYTES_MIN, 4 * blockBytes);
    this.stepBytes = 8 * blockBytes;
    this.reader = new BlockReader(this, this.#cache);
  }

  /** The memory for the records of a store, their indexes, and the buffers of this class. */
  get shareBytes(): number {
    return this.#memory.dataBytes;
  }

  get runBytes(): number {
    return Math.max(this.stepBytes, Math.min(RUN_BYTES_MAX, this.shareBytes * RUN_SHARE));
  }

  get bufferBytes(): number {
    return this.#cacheBytes() + this.#long.units * UNIT;
  }

  #cacheBytes(): number {
    const blocks = Math.min(CACHE_BYTES_MAX, this.shareBytes * CACHE_SHARE) / this.longBlockBytes;
    return Math.max(CACHED_SPANS_MIN, Math.floor(blocks)) * this.longBlockBytes;
  }

  /** Collects the blocks of one write. */
  get stage(): Slab {
    return (this.#stage ??= Slab.ofBytes(this.stepBytes + this.longBlockBytes));
  }

  removeLater(removal: () => boolean): void {
    this.#removals.add(removal);
  }

  /** Frees what is no longer needed. It invalidates the result of `locate`. */
  tidy(): void {
    if (this.#removals.size > 0)
      for (const removal of this.#removals) if (removal()) this.#removals.delete(removal);
    const wantedBytes = this.figures.runs === 0 ? 0 : this.#cacheBytes();
    if (this.#cache.bytes === 0 || this.#cache.bytes === wantedBytes) return;
    this.#cache.resize(wantedBytes);
    this.#long = Slab.ofBytes(0);
    this.#divided = undefined;
  }

  /**
   * Returns a buffer in which the value begins at `start`, after its revision. The buffer must not be changed.
   * Of a divided value, only the bytes in [from, to) are valid, and only until another one is located.
   */
  locate(run: Run, place: number, position: number, from: number, to: number): Slab {
    if (this.#cache.bytes === 0) this.#cache.resize(this.#cacheBytes());
    const bytes = REVISION_BYTES + run.lengthOf(place, position);
    if (bytes > this.longBlockBytes) return this.#locateDivided(run, blockOf(place), bytes, from, to);
    this.start = this.reader.load(run, blockOf(place)) + offsetOf(position) + REVISION_BYTES;
    this.hasMissed = this.reader.isFirstUse;
    return this.#cache.ring;
  }

  #locateDivided(run: Run, block: number, bytes: number, from: number, to: number): Slab {
    if (this.#divided?.run !== run || this.#divided.block !== block) {
      this.#divided = { run, block, loaded: new Set() };
      // The margin keeps ever longer values from allocating a buffer each.
      if (this.#long.units * UNIT < bytes) this.#long = Slab.ofBytes(bytes + bytes / 8);
    }
    const { loaded } = this.#divided;
    const size = this.longBlockBytes;
    const end = Math.min(bytes, REVISION_BYTES + to);
    let index = Math.floor((REVISION_BYTES + from) / size);
    while (loaded.has(index)) index += 1;
    if (index * size < end)
      this.reader.interrupt({ run, first: block + index, end: block + Math.ceil(end / size) });
    for (; index * size < end; index += 1) {
      if (loaded.has(index)) continue;
      const target = this.#long.range(index * size, Math.min(size, bytes - index * size));
      this.reader.copy(run, block + index, target);
      loaded.add(index);
    }
    this.start = REVISION_BYTES;
    this.hasMissed = false;
    return this.#long;
  }

  /** Begins to read a value into the cache, and makes `arrival` wait for it. */
  fetch(run: Run, place: number, position: number, arrival: Arrival): void {
    if (this.#cache.bytes === 0) this.#cache.resize(this.#cacheBytes());
    const first = blockOf(place);
    const blocks = Math.ceil((REVISION_BYTES + run.lengthOf(place, position)) / this.longBlockBytes);
    this.reader.fetch({ run, first, end: first + blocks }, arrival);
  }
}
