/**
 * A position in a sequence, with the path from the root, so a change within one leaf needs no second descent.
 */
import { lengthAt, lengthBytes } from './entry-text.ts';
import {
  CHILD_BYTES,
  COUNT,
  entryAt,
  FIRST_LEAF,
  HEAD_BYTES,
  PREFIX,
  prefixAt,
  prefixOf,
} from './page-layout.ts';
import type { Pages } from './pages.ts';

/**
 * Compares the entry in `bytes` from `start` to `end` with the search target. The result is negative if the
 * entry comes first, 0 if they are equal, and positive otherwise.
 */
export type CompareEntry = (bytes: Buffer, start: number, end: number) => number;

/** A node on the path, with the offset of the child that the path follows. */
interface Parent {
  readonly page: number;
  readonly offset: number;
  readonly parent: Parent | undefined;
}

/** A cursor starts at the root, descends once, and is valid until the sequence changes. */
export class SequenceCursor {
  /** The number of entries in the cursor's page, and how many of them precede the cursor. */
  count: number;
  index = 0;
  /** The size of the current leaf. */
  leafBytes = 0;
  /** Whether `seek` found an exact match. */
  isFound = false;
  readonly #pages: Pages;
  #page: number;
  #offset = 0;
  #parent: Parent | undefined;

  constructor(pages: Pages, root: number, length: number) {
    this.#pages = pages;
    this.#page = root;
    this.count = length;
  }

  /** Moves to a position. The position after the last entry belongs to the last leaf. */
  seekPosition(height: number, position: number): this {
    const pages = this.#pages;
    let left = position;
    for (let level = height; level > 0; level -= 1) {
      const words = pages.locateWords(this.#page);
      let at = pages.start;
      if (left * 2 < this.count) {
        for (; left >= words.getInt32(at + COUNT); at += CHILD_BYTES) left -= words.getInt32(at + COUNT);
      } else {
        at = pages.end;
        left -= this.count;
        do {
          at -= CHILD_BYTES;
          left += words.getInt32(at + COUNT);
        } while (left < 0);
      }
      this.#descend(words, pages.start, at);
    }
    const bytes = pages.locatePart(this.#page, 0, HEAD_BYTES);
    return this.#arrive(left === this.count ? pages.end : entryAt(bytes, pages.start, left), left);
  }

  /**
   * Moves to the first entry that is not less than the target. If `prefix` is given, `compare` is called only
   * for entries with that prefix.
   */
  seek(height: number, compare: CompareEntry, prefix: number | undefined): this {
    for (let level = height; level > 0; level -= 1) this.#seekChild(compare, prefix);
    this.#pages.prefetch(this.#page, this.count);
    const bytes = this.#pages.locate(this.#page);
    const words = this.#pages.locateWords(this.#page);
    const { end } = this.#pages;
    let at = this.#pages.start;
    let index = 0;
    if (prefix !== undefined) {
      // This is the hot loop: it skips short entries whose first word is lower.
      const wanted = prefixOf(prefix) >>> 0;
      for (; at < end; index += 1) {
        const length = words.getInt8(at);
        if (length < 0 || words.getUint32(at + 1) >= wanted) break;
        at += 1 + length;
      }
    }
    for (; at < end; index += 1) {
      const length = lengthAt(bytes, at);
      const start = at + lengthBytes(length);
      const order =
        (prefix === undefined ? 0 : comparePrefix(prefixOf(words.getInt32(start)), prefix)) ||
        compare(bytes, start, start + length);
      if (order >= 0) {
        this.isFound = order === 0;
        break;
      }
      at = start + length;
    }
    return this.#arrive(at, index);
  }

  /** The page that the cursor has reached. */
  get leaf(): number {
    return this.#page;
  }

  /** The length of the current entry. */
  get entryBytes(): number {
    return lengthAt(this.#pages.locatePart(this.#page, 0, HEAD_BYTES), this.#pages.start + this.#offset);
  }

  /** The number of entries in the sequence that precede the cursor. */
  get position(): number {
    let position = this.index;
    for (let node = this.#parent; node !== undefined; node = node.parent) {
      const words = this.#pages.locateWords(node.page);
      const { start } = this.#pages;
      for (let at = start; at < start + node.offset; at += CHILD_BYTES)
        position += words.getInt32(at + COUNT);
    }
    return position;
  }

  /** Returns the current entry without its first `skipped` bytes. */
  entry(skipped = 0): string {
    const bytes = this.#pages.locate(this.#page);
    const at = this.#pages.start + this.#offset;
    const length = lengthAt(bytes, at);
    const start = at + lengthBytes(length);
    return skipped === length ? '' : bytes.latin1Slice(start + skipped, start + length);
  }

  /** Passes the current entry to `read` without copying it. `read` must not change any page. */
  readInPlace<Result>(read: (page: Buffer, start: number, end: number) => Result): Result {
    const length = this.entryBytes;
    const page = this.#pages.locate(this.#page);
    const start = this.#pages.start + this.#offset + lengthBytes(length);
    return read(page, start, start + length);
  }

  /** Replaces bytes within the current entry. It keeps the old prefix, so the sequence must not be searched. */
  overwrite(offset: number, text: string): void {
    const position = this.#offset + lengthBytes(this.entryBytes) + offset;
    this.#pages.splice(this.#page, position, text.length, text);
  }

  /** Returns the next `count` entries of the leaf, with their length prefixes. */
  text(count: number): string {
    const bytes = this.#pages.locate(this.#page);
    const at = this.#pages.start + this.#offset;
    return bytes.latin1Slice(at, entryAt(bytes, at, count));
  }

  /** Replaces `removed` entries with `added` length-prefixed entries. The leaf must not become empty. */
  splice(removed: number, added: number, inserted: string): void {
    const pages = this.#pages;
    const leaf = this.#page;
    const offset = this.#offset;
    const removedBytes =
      removed === 0 ? 0 : entryAt(pages.locate(leaf), pages.start + offset, removed) - pages.start - offset;
    pages.splice(leaf, offset, removedBytes, inserted);
    this.leafBytes += inserted.length - removedBytes;
    const grown = added - removed;
    if (grown === 0 && offset > 0) return;
    const prefix = offset === 0 ? prefixAt(pages.locate(leaf), pages.start) : 0;
    for (let node = this.#parent; node !== undefined; node = node.parent) {
      const words = pages.locateWords(node.page);
      const at = pages.start + node.offset;
      const isFirst = offset === 0 && words.getInt32(at + FIRST_LEAF) === leaf;
      pages.setWord(node.page, node.offset + COUNT, words.getInt32(at + COUNT) + grown);
      if (isFirst) pages.setWord(node.page, node.offset + PREFIX, prefix);
    }
  }

  /** Descends to the last child whose first entry is not greater than the target. */
  #seekChild(compare: CompareEntry, prefix: number | undefined): void {
    const node = this.#pages.locateWords(this.#page);
    const { start, end } = this.#pages;
    let low = 1;
    let high = ((end - start) / CHILD_BYTES) | 0;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const at = start + middle * CHILD_BYTES;
      const order =
        comparePrefix(node.getInt32(at + PREFIX), prefix) ||
        this.#compareFirst(node.getInt32(at + FIRST_LEAF), compare);
      if (order <= 0) low = middle + 1;
      else high = middle;
    }
    this.#descend(node, start, start + (low - 1) * CHILD_BYTES);
  }

  #compareFirst(leaf: number, compare: CompareEntry): number {
    const bytes = this.#pages.locate(leaf);
    const length = lengthAt(bytes, this.#pages.start);
    const start = this.#pages.start + lengthBytes(length);
    return compare(bytes, start, start + length);
  }

  #descend(node: DataView, start: number, at: number): void {
    this.#parent = { page: this.#page, offset: at - start, parent: this.#parent };
    this.#page = node.getInt32(at);
    this.count = node.getInt32(at + COUNT);
  }

  #arrive(at: number, index: number): this {
    this.#offset = at - this.#pages.start;
    this.leafBytes = this.#pages.end - this.#pages.start;
    this.index = index;
    return this;
  }
}

function comparePrefix(prefix: number, wanted: number | undefined): number {
  if (wanted === undefined || prefix === wanted) return 0;
  return prefix < wanted ? -1 : 1;
}
