/** The blocks of an `IdOrder`: runs of ids with their marks, stored outside the JavaScript heap. */
import assert from 'node:assert/strict';
import { CACHE_LINE_WORDS, keepRead } from './cache-lines.ts';

/** Adding and removing shift half a block on average. */
export const BLOCK = 128;
/** Blocks are allocated in pieces of 32 KiB. */
const BLOCKS_SHIFT = 5;
const BLOCKS = 1 << BLOCKS_SHIFT;
/** The placeholder for a piece that has been released. */
const NO_PIECE = new Int32Array(0);

export class IdBlocks {
  /** Counts the readers that were opened. */
  generation = 0;
  readonly #ids: Int32Array[] = [];
  readonly #marks: Int32Array[] = [];
  readonly #counts: number[] = [];
  /** For each block, the prefix that its places share. The marks encode what follows that prefix. */
  readonly #commons: number[] = [];
  /** The generation in which each block was created. Readers that were opened later may still visit it. */
  readonly #madeIn: number[] = [];
  #freeBlocks: number[] = [];
  /** For each piece, the number of blocks in use, and whether it is released when the last one is freed. */
  readonly #taken: number[] = [];
  readonly #isRetired: boolean[] = [];
  #pieces = 0;

  /**
   * The number of ids that fit. One piece is not counted, because even a dense order may have a nearly empty
   * newest piece.
   */
  get capacity(): number {
    return Math.max(0, this.#pieces - 1) * BLOCKS * BLOCK;
  }

  take(common: number): number {
    if (this.#freeBlocks.length === 0) this.#addPiece();
    const block = this.#freeBlocks.pop() as number;
    const piece = block >>> BLOCKS_SHIFT;
    this.#taken[piece] = (this.#taken[piece] as number) + 1;
    this.#counts[block] = 0;
    this.#commons[block] = common;
    this.#madeIn[block] = this.generation;
    return block;
  }

  free(block: number): void {
    const piece = block >>> BLOCKS_SHIFT;
    this.#taken[piece] = (this.#taken[piece] as number) - 1;
    if (this.#isRetired[piece] === false) this.#freeBlocks.push(block);
    else if (this.#taken[piece] === 0) this.#dropPiece(piece);
  }

  /** Stops allocating from the existing pieces. Each is released as soon as all of its blocks are free. */
  retire(): void {
    this.#freeBlocks = [];
    this.#isRetired.fill(true);
    for (let piece = 0; piece < this.#ids.length; piece += 1) {
      if (this.#taken[piece] === 0 && this.#ids[piece] !== NO_PIECE) this.#dropPiece(piece);
    }
  }

  /** Adds a piece under the lowest free number, so that the arrays indexed by number can shrink. */
  #addPiece(): void {
    const piece = this.#pieces === this.#ids.length ? this.#pieces : this.#ids.indexOf(NO_PIECE);
    this.#ids[piece] = new Int32Array(BLOCKS * BLOCK);
    this.#marks[piece] = new Int32Array(BLOCKS * BLOCK);
    this.#taken[piece] = 0;
    this.#isRetired[piece] = false;
    this.#pieces += 1;
    for (let index = BLOCKS - 1; index >= 0; index -= 1) this.#freeBlocks.push(piece * BLOCKS + index);
    for (const list of [this.#counts, this.#commons, this.#madeIn]) {
      while (list.length < this.#ids.length * BLOCKS) list.push(0);
    }
  }

  #dropPiece(piece: number): void {
    this.#ids[piece] = NO_PIECE;
    this.#marks[piece] = NO_PIECE;
    this.#pieces -= 1;
    const end = this.#ids.findLastIndex((ids) => ids !== NO_PIECE) + 1;
    for (const list of [this.#ids, this.#marks, this.#taken, this.#isRetired]) list.length = end;
    for (const list of [this.#counts, this.#commons, this.#madeIn]) list.length = end * BLOCKS;
  }

  isShared(block: number): boolean {
    return (this.#madeIn[block] as number) < this.generation;
  }

  count(block: number): number {
    return this.#counts[block] as number;
  }

  common(block: number): number {
    return this.#commons[block] as number;
  }

  setCommon(block: number, common: number): void {
    this.#commons[block] = common;
  }

  get(block: number, position: number): number {
    return (this.#ids[block >>> BLOCKS_SHIFT] as Int32Array)[startOf(block) + position] as number;
  }

  mark(block: number, position: number): number {
    return (this.#marks[block >>> BLOCKS_SHIFT] as Int32Array)[startOf(block) + position] as number;
  }

  setMark(block: number, position: number, mark: number): void {
    (this.#marks[block >>> BLOCKS_SHIFT] as Int32Array)[startOf(block) + position] = mark;
  }

  /** Loads a block into the CPU cache. A binary search would wait for its cache lines one after the other. */
  prefetch(block: number): void {
    const ids = this.#ids[block >>> BLOCKS_SHIFT] as Int32Array;
    const marks = this.#marks[block >>> BLOCKS_SHIFT] as Int32Array;
    const start = startOf(block);
    let read = 0;
    for (let at = start; at < start + BLOCK; at += CACHE_LINE_WORDS)
      read ^= (ids[at] as number) ^ (marks[at] as number);
    keepRead(read);
  }

  /** Counts the adjacent entries that have equal marks. */
  ties(block: number): number {
    const marks = this.#marks[block >>> BLOCKS_SHIFT] as Int32Array;
    const start = startOf(block);
    const end = start + (this.#counts[block] as number);
    let count = 0;
    for (let at = start + 1; at < end; at += 1) if (marks[at] === marks[at - 1]) count += 1;
    return count;
  }

  positionOf(block: number, id: number): number {
    const start = startOf(block);
    const position = (this.#ids[block >>> BLOCKS_SHIFT] as Int32Array).indexOf(id, start) - start;
    assert(
      position >= 0 && position < (this.#counts[block] as number),
      'indexes-agree: a record stands where its place says',
    );
    return position;
  }

  insert(block: number, position: number, id: number, mark: number): void {
    const ids = this.#ids[block >>> BLOCKS_SHIFT] as Int32Array;
    const marks = this.#marks[block >>> BLOCKS_SHIFT] as Int32Array;
    const at = startOf(block) + position;
    const count = this.#counts[block] as number;
    if (position < count) {
      ids.copyWithin(at + 1, at, at - position + count);
      marks.copyWithin(at + 1, at, at - position + count);
    }
    ids[at] = id;
    marks[at] = mark;
    this.#counts[block] = count + 1;
  }

  remove(block: number, position: number): void {
    const at = startOf(block) + position;
    const count = this.#counts[block] as number;
    (this.#ids[block >>> BLOCKS_SHIFT] as Int32Array).copyWithin(at, at + 1, at - position + count);
    (this.#marks[block >>> BLOCKS_SHIFT] as Int32Array).copyWithin(at, at + 1, at - position + count);
    this.#counts[block] = count - 1;
  }

  copy(block: number): number {
    const copied = this.take(this.common(block));
    this.appendAll(copied, block);
    return copied;
  }

  /** `target` has room for all of `source`. */
  appendAll(target: number, source: number): void {
    this.append(target, source, 0, this.count(source));
  }

  /** Moves the entries from `position` onwards into an empty block. */
  moveEnd(source: number, position: number, target: number): void {
    this.append(target, source, position, this.count(source));
    this.#counts[source] = position;
  }

  /** `target` must have room for the entries between the two positions of `source`. */
  append(target: number, source: number, position: number, endPosition: number): void {
    const from = startOf(source) + position;
    const end = startOf(source) + endPosition;
    const count = this.#counts[target] as number;
    for (const list of [this.#ids, this.#marks]) {
      const moved = (list[source >>> BLOCKS_SHIFT] as Int32Array).subarray(from, end);
      (list[target >>> BLOCKS_SHIFT] as Int32Array).set(moved, startOf(target) + count);
    }
    this.#counts[target] = count + end - from;
  }
}

/** Where a block begins in its piece of memory. */
function startOf(block: number): number {
  return (block & (BLOCKS - 1)) * BLOCK;
}
