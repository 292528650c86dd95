/** The blocks of one order: runs of ids, each with its mark, outside of the JavaScript heap. See `IdOrder`. */
import assert from 'node:assert/strict';

/** Adding and removing shift half a block on average. */
export const BLOCK = 128;
/** Blocks that lie in one piece of memory: 32 KiB. */
const BLOCKS_SHIFT = 5;
const BLOCKS = 1 << BLOCKS_SHIFT;
/** Stands for each piece that was given back. */
const NO_PIECE = new Int32Array(0);

export class IdBlocks {
  /** Counts the readers that were opened. */
  generation = 0;
  readonly #ids: Int32Array[] = [];
  readonly #marks: Int32Array[] = [];
  readonly #counts: number[] = [];
  /** Of each block, what its places have in common: its marks begin behind that. */
  readonly #commons: number[] = [];
  /** The generation in which a block came to be: readers that were opened later may come to it. */
  readonly #madeIn: number[] = [];
  #freeBlocks: number[] = [];
  /** Of each piece, how many of its blocks are taken, and whether it goes with the last of them. */
  readonly #taken: number[] = [];
  readonly #isRetired: boolean[] = [];
  #pieces = 0;

  /** For how many ids there is memory, not counting one piece: any order may have just begun one. */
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

  /** No more blocks are taken from the pieces that there are now. Each is given back as soon as all of its blocks are free. */
  retire(): void {
    this.#freeBlocks = [];
    this.#isRetired.fill(true);
    for (let piece = 0; piece < this.#ids.length; piece += 1) {
      if (this.#taken[piece] === 0 && this.#ids[piece] !== NO_PIECE) this.#dropPiece(piece);
    }
  }

  /** Under the lowest number, so that the lists by number can shrink. */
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

  /** Neighbours that have the same mark. */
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

  /** Moves what stands from a position on into an empty block. */
  moveEnd(source: number, position: number, target: number): void {
    this.append(target, source, position, this.count(source));
    this.#counts[source] = position;
  }

  /** `target` has room for what stands between the two positions of `source`. */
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
