/**
 * Record ids, sorted by key or by creation. The ids are stored in blocks of about a hundred outside the
 * JavaScript heap, and each block is indexed by the place (sort key) of its first record. Insertion and
 * removal are therefore cheap at any size, and never cause a long pause.
 *
 * A reader sees the order as it was when the reader was opened, over many turns. Blocks that it may still
 * visit are copied on write, and a removed id is not reused until the reader is closed.
 *
 * Removals leave half-empty and free blocks. A sweep then copies the whole order into new memory, in steps.
 */
import assert from 'node:assert/strict';
import { BLOCK, IdBlocks } from './id-blocks.ts';
import { NumberList } from './number-list.ts';

/** The marks of a block are recomputed after a split if it has more than this many ties. */
const TIES_MAX = 8;

/** A sweep starts when the capacity exceeds the number of ids by this factor. */
const SPARSE_FROM = 1.35;
/** A sweep also requires that one id in this many was removed since the last one, to amortize its cost. */
const REMOVED_SHARE = 8;
/** A sweep leaves room in each block, because the next insertions would otherwise split them all. */
const SWEPT_BLOCK = BLOCK * (7 / 8);
/** A step takes a few tenths of a millisecond if all of its ids need new marks. */
const SWEPT_PER_STEP = 2048;

const NONE = -1;

/**
 * Gives the place (sort key) of a record, and compares it with another place: negative, 0 or positive.
 *
 * Reading a record misses the CPU cache each time, so a block stores a 32-bit mark next to each id. The mark
 * is an abbreviated sort key: it encodes what follows the prefix that all places in the block share.
 */
export interface Places<Place> {
  placeOf(id: number): Place;
  compare(id: number, place: Place): number;
  /** The operator `<`, which is much faster at a call site that sees only one type. */
  isBefore(one: Place, other: Place): boolean;
  /** Measures the prefix that two places, and all between them, share. A smaller number means less. */
  common(one: Place, other: Place): number;
  /** Increases with the place, among places that share the prefix `common`. Equal marks are inconclusive. */
  mark(place: Place, common: number): number;
  markOf(id: number, common: number): number;
}

export class IdOrder<Place extends string | number> {
  readonly #places: Places<Place>;
  /** Called for each removed id as soon as no reader can visit it. */
  readonly #forgotten: (id: number) => void;
  readonly #blocks = new IdBlocks();
  /**
   * The block numbers in order, and a lower bound for each block: a place between the last record of the
   * previous block and the block's own first record, inclusive.
   */
  #order: number[] = [];
  #starts: Place[] = [];
  /** No record has ever had a higher place. */
  #highest: Place | undefined;
  /** Oldest first. */
  readonly #generations: Generation[] = [];
  #size = 0;
  #removedSinceSweep = 0;
  /** The index of the block at which the sweep resumes. */
  #sweptTo = NONE;

  constructor(places: Places<Place>, forgotten: (id: number) => void) {
    this.#places = places;
    this.#forgotten = forgotten;
  }

  /** The memory that grows with the order. An id and a mark take 4 bytes each. */
  get bytes(): number {
    return this.#blocks.capacity * 8;
  }

  add(place: Place, id: number): void {
    this.#size += 1;
    // Appending is common: new records are last in creation order, and snapshots are loaded in key order.
    const isLast = this.#highest === undefined || this.#places.isBefore(this.#highest, place);
    if (isLast) this.#highest = place;
    if (this.#order.length === 0) return this.#append(place, id);
    let index = isLast ? this.#order.length - 1 : Math.max(0, this.#indexAt(place));
    const count = this.#blocks.count(this.#order[index] as number);
    let position = isLast ? count : this.#countBefore(index, place);
    if (count === BLOCK) {
      // Start a new block instead of splitting, so that sorted input fills each block.
      if (position === count && index === this.#order.length - 1) return this.#append(place, id);
      this.#divide(index);
      if (position > BLOCK / 2) {
        index += 1;
        position -= BLOCK / 2;
      }
    }
    const block = this.#changeable(index);
    const common = Math.min(
      this.#blocks.common(block),
      this.#places.common(this.#starts[index] as Place, place),
    );
    if (common < this.#blocks.common(block)) this.#markAll(block, common);
    const mark = this.#places.mark(place, common);
    assert(
      position === this.#blocks.count(block) ||
        this.#blocks.mark(block, position) !== mark ||
        this.#places.compare(this.#blocks.get(block, position), place) !== 0,
      'place-is-unique: no two records have the same key or creation sequence',
    );
    this.#blocks.insert(block, position, id, mark);
    if (index === 0 && position === 0) this.#starts[0] = place;
  }

  /** The record must be there. With `isUnread`, no open reader can visit it, so it is freed at once. */
  remove(place: Place, id: number, isUnread = false): void {
    const index = Math.max(0, this.#indexAt(place));
    const block = this.#changeable(index);
    // Searching by id reads no records, each of which would miss the CPU cache.
    this.#blocks.remove(block, this.#blocks.positionOf(block, id));
    this.#size -= 1;
    this.#removedSinceSweep += 1;
    const generation = this.#generations.at(-1);
    if (generation === undefined || isUnread) this.#forgotten(id);
    else generation.ids.push(id);
    const count = this.#blocks.count(block);
    if (count === 0) this.#drop(index);
    else if (count < BLOCK / 4) this.#joinWithNext(index);
  }

  /** Yields the ids from `place` onwards. The order must not be changed or tidied during the iteration. */
  *from(place: Place): Generator<number> {
    let index = Math.max(0, this.#indexAt(place));
    if (this.#order.length === 0) return;
    let position = this.#countBefore(index, place);
    for (; index < this.#order.length; index += 1) {
      const block = this.#order[index] as number;
      const count = this.#blocks.count(block);
      for (; position < count; position += 1) yield this.#blocks.get(block, position);
      position = 0;
    }
  }

  /** Returns up to `count` IDs that precede a place, in descending order. */
  before(place: Place, count: number): number[] {
    const found: number[] = [];
    let index = this.#indexAt(place);
    if (index < 0) return found;
    let position = this.#countBefore(index, place);
    while (found.length < count) {
      if (position === 0) {
        index -= 1;
        if (index < 0) break;
        position = this.#blocks.count(this.#order[index] as number);
        continue;
      }
      position -= 1;
      found.push(this.#blocks.get(this.#order[index] as number, position));
    }
    return found;
  }

  /** The id at a position, 0 being the first; undefined past the end. */
  at(position: number): number | undefined {
    let left = position;
    for (const block of this.#order) {
      const count = this.#blocks.count(block);
      if (left < count) return this.#blocks.get(block, left);
      left -= count;
    }
    return undefined;
  }

  /** The ids at ascending positions, which must exist. All of them together cost one walk over the blocks. */
  atEach(positions: readonly number[]): number[] {
    let index = 0;
    let start = 0;
    return positions.map((position) => {
      let block = this.#order[index] as number;
      while (position >= start + this.#blocks.count(block)) {
        start += this.#blocks.count(block);
        index += 1;
        block = this.#order[index] as number;
      }
      return this.#blocks.get(block, position - start);
    });
  }

  /**
   * An id about this far through an order that is not empty, for a fraction in [0, 1). It takes constant
   * time, but depends on the layout of the blocks, which differs between replicas.
   */
  near(fraction: number): number {
    const scaled = fraction * this.#order.length;
    const block = this.#order[Math.floor(scaled)] as number;
    return this.#blocks.get(block, Math.floor((scaled % 1) * this.#blocks.count(block)));
  }

  /** The id of the record that has exactly this place. */
  find(place: Place): number | undefined {
    const index = this.#indexAt(place);
    if (index < 0) return undefined;
    const block = this.#order[index] as number;
    const position = this.#countBefore(index, place);
    if (position === this.#blocks.count(block)) return undefined;
    const id = this.#blocks.get(block, position);
    return this.#places.compare(id, place) === 0 ? id : undefined;
  }

  /** Opens a reader on the current order, starting at `place`. The caller must close it. */
  open(place: Place): OrderReader {
    const generation = this.#openGeneration();
    this.#blocks.generation += 1;
    const index = Math.max(0, this.#indexAt(place));
    const position = this.#order.length === 0 ? 0 : this.#countBefore(index, place);
    return new OrderReader(this.#blocks, this.#order.slice(index), position, () => {
      generation.isOpen = false;
    });
  }

  /**
   * While an older generation exists, successive short readers reuse the newest one. The older reader delays
   * the reclaiming of their garbage anyway.
   */
  #openGeneration(): Generation {
    const newest = this.#generations.at(-1);
    if (newest !== undefined && !newest.isOpen && this.#generations.length > 1) {
      newest.isOpen = true;
      return newest;
    }
    const generation = { isOpen: true, ids: new NumberList(), blocks: [] };
    this.#generations.push(generation);
    return generation;
  }

  /** Whether ids are still kept for closed readers. `reclaim` frees them. */
  get hasGarbage(): boolean {
    return this.#generations[0]?.isOpen === false;
  }

  /** Frees up to `idsMax` ids that were kept for closed readers. */
  reclaim(idsMax: number): void {
    let left = idsMax;
    while (left > 0) {
      const oldest = this.#generations[0];
      if (oldest === undefined || oldest.isOpen) return;
      if (oldest.ids.length > 0) this.#forgotten(oldest.ids.pop());
      else {
        for (const block of oldest.blocks) this.#blocks.free(block);
        this.#generations.shift();
      }
      left -= 1;
    }
  }

  /**
   * Runs one step of a sweep if one is due, and returns true if work may remain. A sweep waits until there
   * are no readers, because they would keep the old blocks alive.
   */
  tidy(): boolean {
    if (this.#generations.length > 0) return false;
    if (this.#sweptTo === NONE) {
      const isSparse = this.#blocks.capacity > this.#size * SPARSE_FROM;
      if (!isSparse || this.#removedSinceSweep <= this.#size / REMOVED_SHARE) return false;
      this.#blocks.retire();
      this.#removedSinceSweep = 0;
      this.#sweptTo = 0;
    }
    this.#sweepSome();
    if (this.#sweptTo === this.#order.length) this.#sweptTo = NONE;
    return true;
  }

  #sweepSome(): void {
    const first = this.#sweptTo;
    let end = first;
    let ids = 0;
    for (; end < this.#order.length && ids < SWEPT_PER_STEP; end += 1) {
      ids += this.#blocks.count(this.#order[end] as number);
    }
    const blocks: number[] = [];
    const starts: Place[] = [];
    let index = first;
    let position = 0;
    for (let blocksLeft = Math.ceil(ids / SWEPT_BLOCK); blocksLeft > 0; blocksLeft -= 1) {
      const count = Math.ceil(ids / blocksLeft);
      const block = this.#blocks.take(0);
      const parts: Part[] = [];
      while (this.#blocks.count(block) < count) {
        const source = this.#order[index] as number;
        const from = this.#blocks.count(block);
        const length = Math.min(count - from, this.#blocks.count(source) - position);
        this.#blocks.append(block, source, position, position + length);
        parts.push({ from, end: from + length, common: this.#blocks.common(source) });
        position = (position + length) % this.#blocks.count(source);
        if (position === 0) index += 1;
      }
      const start = this.#places.placeOf(this.#blocks.get(block, 0));
      this.#markParts(block, start, parts);
      blocks.push(block);
      starts.push(start);
      ids -= count;
    }
    for (const block of this.#order.splice(first, end - first, ...blocks)) this.#blocks.free(block);
    this.#starts.splice(first, end - first, ...starts);
    this.#sweptTo += blocks.length;
  }

  /** Recomputes marks only for the parts whose shared prefix differs from that of the block. */
  #markParts(block: number, start: Place, parts: readonly Part[]): void {
    const common = this.#commonFrom(start, block);
    this.#blocks.setCommon(block, common);
    for (const part of parts) if (part.common !== common) this.#mark(block, part.from, part.end);
  }

  /** Returns the prefix that a place shares with the last record of a block. */
  #commonFrom(start: Place, block: number): number {
    const last = this.#places.placeOf(this.#blocks.get(block, this.#blocks.count(block) - 1));
    return this.#places.common(start, last);
  }

  #append(place: Place, id: number): void {
    const common = this.#places.common(place, place);
    const block = this.#blocks.take(common);
    this.#blocks.insert(block, 0, id, this.#places.mark(place, common));
    this.#order.push(block);
    this.#starts.push(place);
  }

  /** The index of the last block that begins at or before a place, or −1 if there is none. */
  #indexAt(place: Place): number {
    let low = 0;
    let high = this.#starts.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#places.isBefore(place, this.#starts[middle] as Place)) high = middle;
      else low = middle + 1;
    }
    return low - 1;
  }

  #countBefore(index: number, place: Place): number {
    const block = this.#order[index] as number;
    this.#blocks.prefetch(block);
    const start = this.#starts[index] as Place;
    const common = this.#blocks.common(block);
    let low = 0;
    let high = this.#blocks.count(block);
    if (this.#places.common(start, place) < common) return place < start ? 0 : high;
    const mark = this.#places.mark(place, common);
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#isBefore(block, middle, place, mark)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #isBefore(block: number, position: number, place: Place, mark: number): boolean {
    const found = this.#blocks.mark(block, position);
    return found === mark ? this.#places.compare(this.#blocks.get(block, position), place) < 0 : found < mark;
  }

  #markAll(block: number, common: number): void {
    this.#blocks.setCommon(block, common);
    this.#mark(block, 0, this.#blocks.count(block));
  }

  #mark(block: number, from: number, end: number): void {
    const common = this.#blocks.common(block);
    for (let position = from; position < end; position += 1) {
      this.#blocks.setMark(block, position, this.#places.markOf(this.#blocks.get(block, position), common));
    }
  }

  /** Recomputes the marks if there are many ties: after a split, a block may share a longer prefix. */
  #markAnew(index: number): void {
    const block = this.#order[index] as number;
    if (this.#blocks.ties(block) <= TIES_MAX) return;
    const common = this.#commonFrom(this.#starts[index] as Place, block);
    if (common > this.#blocks.common(block)) this.#markAll(block, common);
  }

  /** Returns the block at an index for writing. It is copied first if a reader may still visit it. */
  #changeable(index: number): number {
    const block = this.#order[index] as number;
    if (this.#generations.length === 0 || !this.#blocks.isShared(block)) return block;
    const copy = this.#blocks.copy(block);
    this.#order[index] = copy;
    this.#generations.at(-1)?.blocks.push(block);
    return copy;
  }

  #free(block: number): void {
    const generation = this.#generations.at(-1);
    if (generation === undefined) this.#blocks.free(block);
    else generation.blocks.push(block);
  }

  #drop(index: number): void {
    this.#free(this.#order[index] as number);
    this.#order.splice(index, 1);
    this.#starts.splice(index, 1);
    if (index < this.#sweptTo) this.#sweptTo -= 1;
  }

  #divide(index: number): void {
    const left = this.#changeable(index);
    const right = this.#blocks.take(this.#blocks.common(left));
    this.#blocks.moveEnd(left, BLOCK / 2, right);
    this.#order.splice(index + 1, 0, right);
    this.#starts.splice(index + 1, 0, this.#places.placeOf(this.#blocks.get(right, 0)));
    if (index < this.#sweptTo) this.#sweptTo += 1;
    this.#markAnew(index);
    this.#markAnew(index + 1);
  }

  #joinWithNext(index: number): void {
    const next = this.#order[index + 1];
    const block = this.#order[index] as number;
    if (next === undefined || this.#blocks.count(block) + this.#blocks.count(next) > BLOCK * (3 / 4)) return;
    const common = Math.min(
      this.#blocks.common(block),
      this.#blocks.common(next),
      this.#places.common(this.#starts[index] as Place, this.#starts[index + 1] as Place),
    );
    const isMarkedAlike = common === this.#blocks.common(block) && common === this.#blocks.common(next);
    this.#blocks.appendAll(block, next);
    if (!isMarkedAlike) this.#markAll(block, common);
    this.#drop(index + 1);
  }
}

/** Positions in a new block whose ids came from one old block, with the marks that they had there. */
interface Part {
  readonly from: number;
  readonly end: number;
  readonly common: number;
}

/** The ids and blocks that were removed while a reader was the newest. Older readers may visit them too. */
interface Generation {
  isOpen: boolean;
  readonly ids: NumberList;
  readonly blocks: number[];
}

/** Reads a point-in-time view of the order. */
export class OrderReader {
  readonly #blocks: IdBlocks;
  readonly #onClose: () => void;
  /** Undefined once the reader is exhausted or closed. */
  #order: readonly number[] | undefined;
  #index = 0;
  #position: number;

  constructor(blocks: IdBlocks, order: readonly number[], position: number, onClose: () => void) {
    this.#blocks = blocks;
    this.#order = order;
    this.#position = position;
    this.#onClose = onClose;
  }

  /** Returns undefined after the last ID. */
  next(): number | undefined {
    while (this.#order !== undefined) {
      const block = this.#order[this.#index];
      if (block === undefined) break;
      if (this.#position < this.#blocks.count(block)) {
        this.#position += 1;
        return this.#blocks.get(block, this.#position - 1);
      }
      this.#index += 1;
      this.#position = 0;
    }
    return undefined;
  }

  close(): void {
    if (this.#order === undefined) return;
    this.#order = undefined;
    this.#onClose();
  }
}
