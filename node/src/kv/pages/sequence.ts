/**
 * An ordered sequence of entries, stored as a counted B+ tree in pages outside the JavaScript heap. An entry
 * is found by position or, if the entries are sorted, by comparison. Each change touches a few pages, and
 * ranges are removed without visiting them. `page-layout.ts` defines the format. Most changes stay within a
 * leaf and are made by `sequence-cursor.ts`. The others split or merge pages. A long entry has a leaf of its
 * own (`long-entry.ts`).
 */
import { type ElementMeter, UNMETERED } from '../metering/element-meter.ts';
import { endIn, EntryReader, lengthBytes, lengthText, textsIn, withLength } from './entry-text.ts';
import {
  entryLength,
  isLongLeaf,
  LongEntry,
  type NewEntry,
  SHORT_ENTRY_BYTES_MAX,
  type StoredEntry,
} from './long-entry.ts';
import {
  type Child,
  CHILD_BYTES,
  COUNT,
  entryAt,
  FIRST_LEAF,
  HEAD_BYTES,
  prefixAt,
  readChild,
  wordAt,
  wordText,
} from './page-layout.ts';
import type { Pages } from './pages.ts';
import { type CompareEntry, SequenceCursor } from './sequence-cursor.ts';

/** The root of a sequence, which is all that its owner stores. */
export interface SequenceRoot {
  readonly page: number;
  /** The height is 0 if the root is a leaf. */
  readonly height: number;
  readonly length: number;
}

export interface PageSizes {
  readonly leafBytes: number;
  readonly leafEntries: number;
  readonly children: number;
}

/** On average, a search reads half of a leaf, and a change moves half of a leaf. */
export const PAGE_SIZES: PageSizes = { leafBytes: SHORT_ENTRY_BYTES_MAX, leafEntries: 64, children: 128 };

/**
 * A sequence with this many leaves that grows at one end is likely to keep growing. Its new leaf is therefore
 * allocated at full size, and does not move as it fills.
 */
const ROOMY_LEAVES_MIN = 16;

/** A page holds at least this many bytes or entries on average, however a replica has split its pages. */
const TYPICAL_LEAF = { bytes: 1024, entries: 16 };

/** What is inserted below a node: a short entry with its length prefix, or the leaf of a long one. */
type Insertion = string | number;

export class Sequence {
  readonly meter: ElementMeter;
  readonly #pages: Pages;
  readonly #sizes: PageSizes;
  /** Receives a subtree that is no longer used. Its pages are freed later, in steps. */
  readonly #abandon: (page: number, height: number) => void;
  #root: number;
  #height: number;
  #length: number;

  /** Creates an empty sequence if no root is given. */
  constructor(
    pages: Pages,
    abandon: (page: number, height: number) => void,
    root?: SequenceRoot,
    meter = UNMETERED,
    sizes: PageSizes = PAGE_SIZES,
  ) {
    this.meter = meter;
    this.#pages = pages;
    this.#abandon = abandon;
    this.#sizes = sizes;
    this.#root = root?.page ?? pages.create('');
    this.#height = root?.height ?? 0;
    this.#length = root?.length ?? 0;
  }

  get length(): number {
    return this.#length;
  }

  get root(): SequenceRoot {
    return { page: this.#root, height: this.#height, length: this.#length };
  }

  /** The entry at a position below `length`. */
  get(position: number): StoredEntry {
    return this.entryAt(this.#cursorAt(position));
  }

  /** Returns a cursor at a position below `length`, for reading the entry in place. */
  cursorAt(position: number): SequenceCursor {
    return this.#cursorAt(position);
  }

  /** Returns the entry at a cursor without its first `skipped` bytes. */
  entryAt(cursor: SequenceCursor, skipped = 0): StoredEntry {
    if (this.#isLong(cursor)) return new LongEntry(this.#pages, cursor.leaf, this.meter, skipped);
    return this.#read(cursor.entry(skipped));
  }

  #isLong({ leaf, leafBytes }: SequenceCursor): boolean {
    return leafBytes > this.#sizes.leafBytes && isLongLeaf(this.#pages, leaf, this.#sizes.leafBytes);
  }

  #read(entry: string): string {
    this.meter.copied(entry.length);
    return entry;
  }

  /** Finds the target or its insertion point. The entries must be sorted. See `SequenceCursor.seek`. */
  find(compare: CompareEntry, prefix?: number): SequenceCursor {
    return new SequenceCursor(this.#pages, this.#root, this.#length).seek(this.#height, compare, prefix);
  }

  /** Returns the entries in the range [from, to), each without its first `skipped` bytes. */
  slice(from: number, to: number, skipped = 0): StoredEntry[] {
    const entries: StoredEntry[] = [];
    let bytes = 0;
    for (let at = from; at < to; at = from + entries.length) {
      const cursor = this.#cursorAt(at);
      if (this.#isLong(cursor)) {
        entries.push(this.entryAt(cursor, skipped));
        continue;
      }
      const text = cursor.text(Math.min(to - at, cursor.count - cursor.index));
      bytes += text.length;
      for (const reader = new EntryReader(text); !reader.isAtEnd;) entries.push(reader.next(skipped));
    }
    // One charge for all leaves, because the rounding of a sum would depend on where the leaves end.
    this.meter.copied(bytes);
    return entries;
  }

  /** Iterates from a position in the given direction. The sequence must not change during the iteration. */
  *from(position: number, direction: 1 | -1 = 1): Generator<StoredEntry> {
    let at = position;
    while (at >= 0 && at < this.#length) {
      const cursor = this.#cursorAt(at);
      if (this.#isLong(cursor)) {
        yield this.entryAt(cursor);
        at += direction;
      } else if (direction === 1) {
        // Decode lazily, because most callers need only a few entries.
        const reader = new EntryReader(cursor.text(cursor.count - cursor.index));
        for (; !reader.isAtEnd; at += 1) yield this.#read(reader.next());
      } else {
        const entries = textsIn(this.#cursorAt(at - cursor.index).text(cursor.index + 1));
        for (let { index } = cursor; index >= 0; index -= 1, at -= 1)
          yield this.#read(entries[index] as string);
      }
    }
  }

  /** Copies the sequence, possibly into other pages, and yields the size of each leaf that it has copied. */
  copy(pages = this.#pages): Generator<number, SequenceRoot> {
    // The target only describes the pages that have been copied, so its root is never read.
    return this.#copyTo(new Sequence(pages, this.#abandon, this.root), this.root);
  }

  *#copyTo(target: Sequence, { page, height, length }: SequenceRoot): Generator<number, SequenceRoot> {
    let text = '';
    if (height === 0) {
      yield this.#pages.lengthOf(page);
      if (isLongLeaf(this.#pages, page, this.#sizes.leafBytes))
        return { page: target.#pages.duplicate(this.#pages, page), height, length };
      text = this.#pages.bytesOf(page);
    } else {
      for (const { page: child, count } of this.#childrenOf(page)) {
        const copied = yield* this.#copyTo(target, { page: child, height: height - 1, length: count });
        text += target.#childText({
          page: copied.page,
          firstLeaf: target.#firstLeaf(copied.page, height - 1),
          count,
        });
      }
    }
    return {
      page: height === 0 ? target.#pages.create(text) : target.#pages.createNode(text),
      height,
      length,
    };
  }

  insert(position: number, entry: NewEntry): void {
    this.insertAt(this.#cursorAt(position), entry);
  }

  /** Appends length-prefixed entries, as many at a time as fit into a leaf. */
  append(text: string): void {
    for (let end = 0; end < text.length;) {
      // A growing leaf would leave a gap in the heap, and compaction costs far more than sizing it first.
      const roomBytes = this.#fitting(text, end, { count: 0, leafBytes: 0 }).end - end;
      this.insertAt(this.#cursorAt(this.#length), new EntryReader(text, end).next(), roomBytes);
      const start = endIn(text, end);
      const cursor = this.#cursorAt(this.#length);
      const fitting = this.#fitting(text, start, cursor);
      end = fitting.end;
      if (fitting.count > 0) cursor.splice(0, fitting.count, text.slice(start, end));
      this.#length += fitting.count;
    }
  }

  /**
   * Appends a piece of a long entry of `entryBytes` bytes. The first piece creates the entry, and the others
   * must follow before the sequence is used in any other way.
   */
  appendPiece(entryBytes: number, offset: number, piece: string): void {
    if (offset === 0) return this.#insertLong(this.#length, [piece], entryBytes);
    const { leaf } = this.#cursorAt(this.#length - 1);
    this.#pages.makeWritable(leaf);
    const bytes = this.#pages.locate(leaf);
    bytes.latin1Write(piece, this.#pages.start + lengthBytes(entryBytes) + offset, piece.length);
  }

  /** The entries of a text, starting at `start`, that fit into one leaf. */
  #fitting(
    text: string,
    start: number,
    leaf: Pick<SequenceCursor, 'count' | 'leafBytes'>,
  ): { readonly count: number; readonly end: number } {
    let count = 0;
    let end = start;
    for (; end < text.length && leaf.count + count < this.#sizes.leafEntries; count += 1) {
      const next = endIn(text, end);
      if (leaf.leafBytes + next - start > this.#sizes.leafBytes) break;
      end = next;
    }
    return { count, end };
  }

  /** `roomBytes` is the expected size of a new leaf at either end. It defaults to its neighbour's size. */
  insertAt(cursor: SequenceCursor, entry: NewEntry, roomBytes = cursor.leafBytes): void {
    const length = entryLength(entry);
    this.meter.copied(length);
    if (length > this.#sizes.leafBytes)
      return this.#insertLong(cursor.position, typeof entry === 'string' ? [entry] : entry, length);
    const text = withLength(joined(entry));
    if (
      cursor.count === 0 ||
      (cursor.count < this.#sizes.leafEntries && cursor.leafBytes + text.length <= this.#sizes.leafBytes)
    ) {
      cursor.splice(0, 1, text);
      this.#length += 1;
      return;
    }
    const { position } = cursor;
    const isAtEnd = position === 0 || position === this.#length;
    const endLeafBytes = isAtEnd ? Math.min(roomBytes, this.#sizes.leafBytes) : undefined;
    this.#insertBelowRoot(position, text, endLeafBytes);
  }

  #insertLong(position: number, parts: readonly string[], length: number): void {
    const leaf = this.#pages.createLong([lengthText(length), ...parts], lengthBytes(length) + length);
    if (this.#length > 0) return this.#insertBelowRoot(position, leaf, undefined);
    this.#discard(this.#root, 0);
    this.#root = leaf;
    this.#length = 1;
  }

  #insertBelowRoot(position: number, insertion: Insertion, endLeafBytes: number | undefined): void {
    if (this.#height === 0) this.#addLevel();
    const added = this.#insert(this.#root, this.#height, this.#length, position, insertion, endLeafBytes);
    this.#length += 1;
    if (added !== undefined) this.#addLevel(added);
  }

  /** Adds a root above the old root and the sibling that was split from it, if any. */
  #addLevel(added?: Child): void {
    const first = this.#firstLeaf(this.#root, this.#height);
    const left = { page: this.#root, firstLeaf: first, count: this.#length - (added?.count ?? 0) };
    this.#root = this.#pages.createNode(
      this.#childText(left) + (added === undefined ? '' : this.#childText(added)),
    );
    this.#height += 1;
  }

  replace(position: number, entry: NewEntry): void {
    this.replaceAt(this.#cursorAt(position), entry);
  }

  replaceAt(cursor: SequenceCursor, entry: NewEntry): void {
    const length = entryLength(entry);
    const areShort = length <= this.#sizes.leafBytes && !this.#isLong(cursor);
    if (areShort && (cursor.count === 1 || cursor.leafBytes + length <= 2 * this.#sizes.leafBytes)) {
      const before = cursor.leafBytes;
      this.meter.copied(length);
      cursor.splice(1, 1, withLength(joined(entry)));
      // Try to merge the leaf each time its size falls below a power of two.
      if (this.#height > 0 && Math.clz32(cursor.leafBytes) > Math.clz32(before))
        this.#joinLeaf(this.#root, this.#height, this.#length, cursor.position);
      return;
    }
    // Remove and insert the entry, so that a leaf whose entries grow is split too.
    const { position } = cursor;
    this.remove(position, position + 1);
    this.insert(position, entry);
  }

  /** Removes the entries in the range [from, to). */
  remove(from: number, to: number): void {
    if (from < to) this.removeAt(this.#cursorAt(from), to - from);
  }

  removeAt(cursor: SequenceCursor, count = 1): void {
    // A merge is attempted only when the leaf's entry count falls below a power of two.
    if (
      cursor.index + count <= cursor.count &&
      Math.clz32(cursor.count - count) === Math.clz32(cursor.count)
    ) {
      cursor.splice(count, 0, '');
      this.#length -= count;
      return;
    }
    const from = cursor.position;
    const to = from + count;
    if (from === 0 && to === this.#length) {
      this.#discard(this.#root, this.#height);
      this.#root = this.#pages.create('');
      this.#height = 0;
      this.#length = 0;
      return;
    }
    this.#remove(this.#root, this.#height, this.#length, from, to);
    this.#length -= to - from;
    while (this.#height > 0) {
      const bytes = this.#pages.locate(this.#root);
      if (this.#pages.end - this.#pages.start > CHILD_BYTES) break;
      const only = wordAt(bytes, this.#pages.start);
      this.#pages.remove(this.#root);
      this.#root = only;
      this.#height -= 1;
    }
  }

  /**
   * Returns the size of the entries in [from, to), including length prefixes. Pages that lie entirely in the
   * range are not read.
   */
  bytesBetween(from: number, to: number): number {
    if (from >= to) return 0;
    const bytes = this.#bytesBetween(this.#root, this.#height, from, to);
    const count = to - from;
    this.meter.visited(Math.min(count, count / TYPICAL_LEAF.entries + bytes / TYPICAL_LEAF.bytes));
    return bytes;
  }

  /** Discards the sequence, which must not be used again. Its pages are freed later. */
  abandon(): void {
    this.#abandon(this.#root, this.#height);
  }

  /**
   * Frees a leaf at once if possible. Otherwise, every replaced version of a long entry would stay in memory
   * until the open views close.
   */
  #discard(page: number, height: number): void {
    if (height > 0 || !this.#pages.removeIfUnseen(page)) this.#abandon(page, height);
  }

  #cursorAt(position: number): SequenceCursor {
    return new SequenceCursor(this.#pages, this.#root, this.#length).seekPosition(this.#height, position);
  }

  #childText({ page, firstLeaf, count, prefix: known }: Child): string {
    const prefix = known ?? prefixAt(this.#pages.locatePart(firstLeaf, 0, HEAD_BYTES), this.#pages.start);
    return wordText(page) + wordText(firstLeaf) + wordText(count) + wordText(prefix);
  }

  /**
   * Returns the child that holds a position. The position after the last entry belongs to the last child.
   * `count` is the number of entries below the page.
   */
  #childAt(
    page: number,
    count: number,
    position: number,
  ): { readonly index: number; readonly child: Child; readonly before: number } {
    const bytes = this.#pages.locate(page);
    const { start, end } = this.#pages;
    // Most changes are at the end.
    const last = readChild(bytes, end - CHILD_BYTES);
    if (position >= count - last.count)
      return { index: (end - start) / CHILD_BYTES - 1, child: last, before: count - last.count };
    let before = 0;
    for (let at = start; ; at += CHILD_BYTES) {
      const below = wordAt(bytes, at + COUNT);
      if (position - before < below) {
        return { index: (at - start) / CHILD_BYTES, child: readChild(bytes, at), before };
      }
      before += below;
    }
  }

  #firstLeaf(page: number, height: number): number {
    return height === 0 ? page : wordAt(this.#pages.locate(page), this.#pages.start + FIRST_LEAF);
  }

  #bytesBetween(page: number, height: number, from: number, to: number): number {
    if (height === 0) {
      const bytes = this.#pages.locatePart(page, 0, HEAD_BYTES);
      const first = entryAt(bytes, this.#pages.start, from);
      return entryAt(bytes, first, to - from) - first;
    }
    let total = 0;
    let before = 0;
    const bytes = this.#pages.locate(page);
    const { start, end } = this.#pages;
    for (let at = start; at < end && before < to; at += CHILD_BYTES) {
      const count = wordAt(bytes, at + COUNT);
      const first = Math.max(from - before, 0);
      const last = Math.min(to - before, count);
      before += count;
      if (first >= last) continue;
      const child = wordAt(bytes, at);
      const isWholeLeaf = height === 1 && last - first === count;
      total += isWholeLeaf ? this.#pages.lengthOf(child) : this.#bytesBetween(child, height - 1, first, last);
    }
    return total;
  }

  /** Inserts below a page that has `count` entries. Returns the new right sibling if the page was split. */
  #insert(
    page: number,
    height: number,
    count: number,
    position: number,
    insertion: Insertion,
    endLeafBytes: number | undefined,
  ): Child | undefined {
    if (height === 0) return this.#insertIntoLeaf(page, count, position, insertion as string);
    const { index, child, before } = this.#childAt(page, count, position);
    const roomBytes = this.#length >= ROOMY_LEAVES_MIN * child.count ? endLeafBytes : undefined;
    const isBeforeLong = position === before && this.#pages.lengthOf(child.page) > this.#sizes.leafBytes;
    if (height === 1 && (typeof insertion === 'number' || roomBytes !== undefined || isBeforeLong)) {
      const leaf = typeof insertion === 'number' ? insertion : this.#pages.create(insertion, roomBytes);
      this.#addLeaf(page, index, child, position - before, leaf);
    } else {
      const added = this.#insert(
        child.page,
        height - 1,
        child.count,
        position - before,
        insertion,
        endLeafBytes,
      );
      const kept = this.#childText({
        page: child.page,
        firstLeaf: this.#firstLeaf(child.page, height - 1),
        count: child.count + 1 - (added?.count ?? 0),
      });
      this.#pages.splice(
        page,
        index * CHILD_BYTES,
        CHILD_BYTES,
        added === undefined ? kept : kept + this.#childText(added),
      );
    }
    this.#pages.locate(page);
    const children = (this.#pages.end - this.#pages.start) / CHILD_BYTES;
    if (children <= this.#sizes.children) return undefined;
    // Split off only the last child when appending, so that pages stay full.
    return this.#divideNode(page, index === children - 2 ? children - 1 : children >>> 1);
  }

  /** Adds a leaf with one entry at a position within the child at `index`, which is split if necessary. */
  #addLeaf(node: number, index: number, child: Child, position: number, leaf: number): void {
    const added = { page: leaf, firstLeaf: leaf, count: 1 };
    if (position === 0 || position === child.count)
      return this.#replaceChildren(node, position === 0 ? index : index + 1, 0, [added]);
    const right = this.#cutLeaf(child.page, child.count, position);
    this.#replaceChildren(node, index, 1, [{ ...child, count: position }, added, right]);
  }

  #insertIntoLeaf(page: number, count: number, position: number, text: string): Child | undefined {
    const bytes = this.#pages.locate(page);
    const { start, end } = this.#pages;
    const isFull = count >= this.#sizes.leafEntries || end - start + text.length > this.#sizes.leafBytes;
    if (isFull && position === count) {
      const added = this.#pages.create(text);
      return { page: added, firstLeaf: added, count: 1 };
    }
    const at = position === count ? end - start : entryAt(bytes, start, position) - start;
    this.#pages.splice(page, at, 0, text);
    return isFull ? this.#divideLeaf(page, count + 1, position) : undefined;
  }

  /**
   * Splits a leaf. After a prepend only the new entry stays, so that pages stay full in that direction too.
   */
  #divideLeaf(page: number, count: number, inserted: number): Child {
    const bytes = this.#pages.locate(page);
    const { start, end } = this.#pages;
    let kept = 1;
    let at = entryAt(bytes, start, 1);
    if (inserted > 0) {
      const middle = start + (end - start) / 2;
      while (at < middle && kept < count - 1) {
        at = entryAt(bytes, at, 1);
        kept += 1;
      }
    }
    return this.#cutLeaf(page, count, kept);
  }

  /** Moves all but the first `kept` entries into a new leaf. */
  #cutLeaf(page: number, count: number, kept: number): Child {
    const bytes = this.#pages.locate(page);
    const { start, end } = this.#pages;
    const at = entryAt(bytes, start, kept);
    const tail = bytes.latin1Slice(at, end);
    this.#pages.splice(page, at - start, end - at, '');
    const added = this.#pages.create(tail);
    return { page: added, firstLeaf: added, count: count - kept };
  }

  #divideNode(page: number, kept: number): Child {
    const bytes = this.#pages.locate(page);
    const { start, end } = this.#pages;
    const at = start + kept * CHILD_BYTES;
    let count = 0;
    for (let child = at; child < end; child += CHILD_BYTES) count += wordAt(bytes, child + COUNT);
    const firstLeaf = wordAt(bytes, at + FIRST_LEAF);
    const tail = bytes.latin1Slice(at, end);
    this.#pages.splice(page, at - start, end - at, '');
    return { page: this.#pages.createNode(tail), firstLeaf, count };
  }

  /** Removes a range from a page with `length` entries below it. At least one entry must remain. */
  #remove(page: number, height: number, length: number, from: number, to: number): void {
    if (height === 0) {
      const bytes = this.#pages.locate(page);
      const { start } = this.#pages;
      const first = entryAt(bytes, start, from);
      const end = entryAt(bytes, first, to - from);
      this.#pages.splice(page, first - start, end - first, '');
      return;
    }
    // Only the affected children and their neighbours are rewritten.
    const low = this.#childAt(page, length, from);
    const firstIndex = Math.max(0, low.index - 1);
    const children = this.#childrenOf(page, firstIndex, this.#childAt(page, length, to - 1).index + 2);
    const kept: Child[] = [];
    let changed = -1;
    let before = low.index === 0 ? 0 : low.before - (children[0] as Child).count;
    for (const child of children) {
      const first = Math.max(from - before, 0);
      const end = Math.min(to - before, child.count);
      before += child.count;
      if (first >= end) kept.push(child);
      else if (end - first === child.count) {
        this.#discard(child.page, height - 1);
        // The leaves on both sides of a long entry may have been one leaf before it was inserted.
        changed = kept.length - 1;
      } else {
        this.#remove(child.page, height - 1, child.count, first, end);
        changed = kept.length;
        const firstLeaf = this.#firstLeaf(child.page, height - 1);
        const prefix = first > 0 ? child.prefix : undefined;
        kept.push({ page: child.page, firstLeaf, count: child.count - (end - first), prefix });
      }
    }
    if (changed >= 0) this.#join(kept, changed, height - 1);
    this.#replaceChildren(page, firstIndex, children.length, kept);
  }

  /** Tries to merge the leaf at a position. Only its parent changes too, because the left leaf is kept. */
  #joinLeaf(page: number, height: number, length: number, position: number): void {
    const { index, child, before } = this.#childAt(page, length, position);
    if (height > 1) return this.#joinLeaf(child.page, height - 1, child.count, position - before);
    const firstIndex = Math.max(0, index - 1);
    const children = this.#childrenOf(page, firstIndex, index + 2);
    const count = children.length;
    this.#join(children, index - firstIndex, 0);
    if (children.length < count) this.#replaceChildren(page, firstIndex, count, children);
  }

  #replaceChildren(page: number, firstIndex: number, count: number, children: readonly Child[]): void {
    let text = '';
    for (const child of children) text += this.#childText(child);
    this.#pages.splice(page, firstIndex * CHILD_BYTES, count * CHILD_BYTES, text);
  }

  /** Merges a child that has shrunk with a neighbour, if together they fill at most half a page. */
  #join(children: Child[], changed: number, height: number): void {
    for (const index of [changed, changed - 1]) {
      if (index < 0 || index + 1 >= children.length) continue;
      const left = children[index] as Child;
      const right = children[index + 1] as Child;
      const bytes = this.#pages.lengthOf(left.page);
      const bytesOfBoth = bytes + this.#pages.lengthOf(right.page);
      const isSmall =
        height === 0
          ? bytesOfBoth <= this.#sizes.leafBytes / 2 &&
            left.count + right.count <= this.#sizes.leafEntries / 2
          : bytesOfBoth <= (this.#sizes.children / 2) * CHILD_BYTES;
      if (!isSmall) continue;
      this.#pages.splice(left.page, bytes, 0, this.#pages.bytesOf(right.page));
      this.#pages.remove(right.page);
      children.splice(index, 2, { ...left, count: left.count + right.count });
    }
  }

  #childrenOf(page: number, from = 0, to = this.#sizes.children): Child[] {
    const bytes = this.#pages.locate(page);
    const start = this.#pages.start + from * CHILD_BYTES;
    const end = Math.min(this.#pages.end, this.#pages.start + to * CHILD_BYTES);
    const children: Child[] = [];
    for (let at = start; at < end; at += CHILD_BYTES) children.push(readChild(bytes, at));
    return children;
  }
}

function joined(entry: NewEntry): string {
  return typeof entry === 'string' ? entry : entry.join('');
}
