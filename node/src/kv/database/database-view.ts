/**
 * One database as it was at one moment, which can be read over many turns while it changes. Opening a view is
 * cheap at any size: the key order is copied block by block as it changes, each older record is copied before
 * its first change, and deleted records stay until the view is closed.
 */
import assert from 'node:assert/strict';
import { isLongLeaf, LongEntry, type PageSource, type StoredEntry } from '../pages/long-entry.ts';
import { childPages } from '../pages/page-layout.ts';
import { Pages } from '../pages/pages.ts';
import { Sequence, type SequenceRoot } from '../pages/sequence.ts';
import type { OrderReader } from '../heap/id-order.ts';
import type { HeldRuns } from '../heap/cold/held-runs.ts';
import { blockOf, type ColdValue, offsetOf } from '../heap/cold/run.ts';
import { imageOf, type RecordHead, type RecordImage } from '../heap/key-record.ts';
import type { RecordHeap } from '../heap/record-heap.ts';
import { UNMETERED } from '../metering/element-meter.ts';
import type { Records } from './records.ts';
import type { StoredIndex } from '../keyspace/index-storage.ts';

/**
 * Copies are kept in many small maps, because one large map blocks the event loop whenever it doubles (0.1 s
 * at a million entries), and a long view of a busy store collects that many. It must be a power of two.
 */
const COPY_SHARDS = 256;

/** Consecutive keys may be anywhere in memory, so this many records are prefetched at a time. */
const READ_AHEAD = 32;
/** The leaves of a large hash or set lie on disk in no order. One step of a backup takes fewer than this. */
const LEAVES_AHEAD = 64;

/** What a snapshot says about a database before its records. */
export interface DatabaseHeader {
  readonly index: number;
  /** The number of records. */
  readonly keys: number;
  /** The revision of the last flush or swap, or 0 if there was none. */
  readonly replacedAt: number;
}

/** A key whose value stays on disk. */
export interface ColdRecord {
  readonly head: RecordHead;
  /** See `Records.dueMsOf`. */
  readonly dueMs: number;
  readonly cold: ColdValue;
}

/** A page of a sequence. A leaf in memory comes in pieces, and has `bytes` in all. */
export type PageImage =
  | { readonly node: string }
  | { readonly cold: ColdValue }
  | { readonly piece: string; readonly offset: number; readonly bytes: number };

/** A leaf is read in pieces of this size, so that a long one takes several steps. */
const PIECE_BYTES = 64 * 1024;

/** The records and elements of a database, as a snapshot writer reads them. */
export type RecordSource = Pick<DatabaseView, 'next' | 'entriesOf' | 'searchIndexes'>;

export type DatabaseContent = RecordSource & Pick<DatabaseView, 'header'>;

/** The part of `DatabaseStorage` that a view uses. */
interface ViewedStorage extends Pick<DatabaseHeader, 'index' | 'replacedAt'> {
  readonly records: Records;
  readonly openViews: DatabaseView[];
  readonly closedViews: DatabaseView[];
}

export class DatabaseView {
  readonly header: DatabaseHeader;
  /** The store's revision when the view was opened. */
  readonly revision: number;
  readonly searchIndexes: readonly StoredIndex[];
  readonly #storage: ViewedStorage;
  readonly #records: Records;
  readonly #reader: OrderReader;
  readonly #pages: PageSource;
  /** Maps the id of each record that has changed since to the id of its copy. */
  readonly #copies: (Map<number, number> | undefined)[] = Array.from({ length: COPY_SHARDS });
  /** The ids that were read ahead. The next two fields count how many there are and how many are consumed. */
  readonly #ahead = new Int32Array(READ_AHEAD);
  #aheadCount = 0;
  #aheadDone = 0;
  #lastKey: string | undefined;
  #isRead = false;
  #isClosed = false;

  constructor(storage: ViewedStorage, revision: number) {
    const { index, records, replacedAt } = storage;
    this.header = { index, keys: records.size, replacedAt };
    this.revision = revision;
    this.searchIndexes = records.searchIndexes;
    this.#storage = storage;
    this.#records = records;
    this.#reader = records.openKeyOrder('');
    storage.openViews.push(this);
    records.openViews += 1;
    this.#pages = scannedPages(records.heap);
  }

  /** The records that the view reads. After a flush, only the view keeps them in memory. */
  get records(): Records {
    return this.#records;
  }

  /** Returns an immutable image of the next record in key order, or undefined after the last. */
  next(): RecordImage | undefined {
    return this.#next(this.#imageOf);
  }

  /** Like `next`, but refers to a cold value, whose run it adds to `runs`. */
  nextLocal(runs: HeldRuns): RecordImage | ColdRecord | undefined {
    const records = this.#records;
    return this.#next((id) => {
      if (!this.#hasAddress(id)) return this.#imageOf(id);
      const head = records.heap.read(id);
      if (head.type !== 'hash') return { head, dueMs: head.expiresAtMs, cold: this.#referTo(id, runs) };
      // Once a hash has been changed or deleted, only its value tells when its fields expire.
      if (records.idOf(head.key) !== id) return this.#imageOf(id);
      return { head, dueMs: records.dueMsOf(head), cold: this.#referTo(id, runs) };
    });
  }

  readonly #imageOf = (id: number): RecordImage => {
    const { heap } = this.#records;
    heap.isScanning = true;
    const image = imageOf(heap.read(id));
    heap.isScanning = false;
    return image;
  };

  /** Whether the value lies in a file that outlasts the process. */
  #hasAddress(id: number): boolean {
    const { heap } = this.#records;
    return heap.isCold(id) && heap.runs?.at(heap.place).file.isScratch === false;
  }

  #referTo(id: number, runs: HeldRuns): ColdValue {
    const { heap } = this.#records;
    const length = heap.valueBytesOf(id);
    const run = heap.runs?.at(heap.place);
    assert(run !== undefined && heap.isCold(id), 'runs-outlive-readers: only a cold value has an address');
    runs.add(run);
    return { serial: run.file.serial, block: blockOf(heap.place), offset: offsetOf(heap.position), length };
  }

  #next<Image extends RecordImage | ColdRecord>(read: (id: number) => Image): Image | undefined {
    const id = this.#isClosed ? undefined : this.#nextId();
    if (id === undefined) {
      this.#isRead = true;
      return undefined;
    }
    const { heap } = this.#records;
    const copy = heap.modifyRevisionOf(id) > this.revision ? this.#copiesOf(id).get(id) : undefined;
    const image = read(copy ?? id);
    const { key, modifyRevision }: RecordHead = 'head' in image ? image.head : image;
    assert(modifyRevision <= this.revision, 'view-keeps: a record changes only after open views have a copy');
    this.#lastKey = key;
    if (copy !== undefined) this.#dropCopy(id);
    return image;
  }

  #dropCopy(id: number): void {
    const copies = this.#copiesOf(id);
    const copy = copies.get(id);
    if (copy === undefined) return;
    copies.delete(id);
    this.#records.heap.remove(copy);
  }

  #nextId(): number | undefined {
    if (this.#aheadDone === this.#aheadCount) {
      this.#aheadDone = 0;
      for (this.#aheadCount = 0; this.#aheadCount < READ_AHEAD; this.#aheadCount += 1) {
        const id = this.#reader.next();
        if (id === undefined) break;
        this.#ahead[this.#aheadCount] = id;
      }
      if (this.#aheadCount === 0) return undefined;
      this.#records.heap.prefetch(this.#ahead, this.#aheadCount);
    }
    this.#aheadDone += 1;
    return this.#ahead[this.#aheadDone - 1];
  }

  /** Must be called before a record changes. */
  keep(records: Records, id: number): void {
    if (records !== this.#records || this.#isRead) return;
    const { heap } = records;
    if (heap.modifyRevisionOf(id) > this.revision) return;
    if (this.#lastKey !== undefined && heap.compareKey(id, this.#lastKey) <= 0) return;
    const copies = this.#copiesOf(id);
    if (!copies.has(id)) copies.set(id, heap.copy(id));
  }

  /**
   * Yields the entries of a sequence as they were, one leaf at a time and prefixed with their lengths. A long
   * entry comes alone and without a prefix. Each sequence can be read only once.
   */
  *entriesOf(root: SequenceRoot): Generator<StoredEntry> {
    const ahead: number[] = [];
    for (const leaf of this.#leavesOf(root)) {
      if (ahead.push(leaf) <= LEAVES_AHEAD) continue;
      this.#expect(this.#versionOf(leaf));
      yield this.#takeLeaf(ahead.shift() as number);
    }
    for (const leaf of ahead) yield this.#takeLeaf(leaf);
  }

  *#leavesOf({ page, height }: Omit<SequenceRoot, 'length'>): Generator<number> {
    if (height === 0) yield page;
    else
      for (const child of childPages(this.#takePage(page)))
        yield* this.#leavesOf({ page: child, height: height - 1 });
  }

  #takeLeaf(page: number): StoredEntry {
    // The leaf of a long entry never changes, so it has no copy and stays until the view is closed.
    const isLong = !this.#copiesOf(page).has(page) && isLongLeaf(this.#pages, page);
    return isLong ? new LongEntry(this.#pages, page, UNMETERED) : this.#takePage(page);
  }

  /** Reads a cold leaf ahead, unless it is so long that those of one window might displace each other. */
  #expect(leaf: number): void {
    const { heap } = this.#records;
    const { runs } = heap;
    if (runs !== undefined && heap.isCold(leaf) && heap.valueBytesOf(leaf) < runs.tier.blockBytes)
      runs.tier.reader.expect(runs.at(heap.place), blockOf(heap.place));
  }

  /**
   * Returns a function that opens sequences as they were, for lookups and repeated reads. It must not be used
   * together with `entriesOf`, which frees the copies that it has read.
   */
  sequenceOpener(): (root: SequenceRoot) => Sequence {
    const pages = new Pages(this.#records.heap, refuseChange, refuseChange, {
      idOf: (page) => this.#versionOf(page),
      keep: refuseChange,
      needs: refuseChange,
    });
    return (root) => new Sequence(pages, refuseChange, root);
  }

  /**
   * Yields the pages of a sequence as they were, each node after its children. It adds the runs of the cold
   * ones to `runs`, and reads none of them. Each sequence can be read only once.
   */
  *pagesOf({ page, height }: Omit<SequenceRoot, 'length'>, runs: HeldRuns): Generator<PageImage> {
    if (height > 0) {
      const node = this.#takePage(page);
      for (const child of childPages(node)) yield* this.pagesOf({ page: child, height: height - 1 }, runs);
      yield { node };
      return;
    }
    const { heap } = this.#records;
    const bytes = heap.valueBytesOf(this.#versionOf(page));
    if (this.#hasAddress(this.#versionOf(page))) yield { cold: this.#referTo(this.#versionOf(page), runs) };
    else
      for (let offset = 0; offset === 0 || offset < bytes; offset += PIECE_BYTES)
        yield { piece: this.#partOf(page, offset, Math.min(bytes, offset + PIECE_BYTES)), offset, bytes };
    this.#dropCopy(page);
  }

  #versionOf(page: number): number {
    return this.#copiesOf(page).get(page) ?? page;
  }

  #partOf(page: number, from: number, to: number): string {
    const pages = this.#pages;
    return pages
      .locatePart(this.#versionOf(page), from, to)
      .latin1Slice(pages.start + from, pages.start + to);
  }

  #takePage(page: number): string {
    const bytes = this.#partOf(page, 0, this.#records.heap.valueBytesOf(this.#versionOf(page)));
    this.#dropCopy(page);
    return bytes;
  }

  /** Must be called before a page of a collection changes or is freed. */
  keepPage(records: Records, page: number): void {
    if (!this.showsPage(records, page)) return;
    const copies = this.#copiesOf(page);
    if (!copies.has(page)) copies.set(page, records.heap.copy(page));
  }

  /** Whether the page has not changed since the view was opened. */
  showsPage(records: Records, page: number): boolean {
    return records === this.#records && records.heap.isUnchangedSince(page, this.revision);
  }

  /** Frees up to `copiesMax` copies of a closed view. Returns whether more remain. */
  reclaim(copiesMax: number): boolean {
    let left = copiesMax;
    while (left > 0) {
      if (this.#copies.length === 0) return false;
      const copies = this.#copies.at(-1) ?? new Map<number, number>();
      for (const [id, copy] of copies) {
        if (left === 0) return true;
        this.#records.heap.remove(copy);
        copies.delete(id);
        left -= 1;
      }
      this.#copies.pop();
    }
    return true;
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#reader.close();
    this.#records.openViews -= 1;
    const { openViews, closedViews } = this.#storage;
    openViews.splice(openViews.indexOf(this), 1);
    closedViews.push(this);
  }

  #copiesOf(id: number): Map<number, number> {
    return (this.#copies[id & (COPY_SHARDS - 1)] ??= new Map());
  }
}

/** Reading through the result keeps no page in memory. */
function scannedPages(heap: RecordHeap): PageSource {
  const pages = {
    start: 0,
    end: 0,
    locatePart(page: number, from: number, to: number): Buffer {
      heap.isScanning = true;
      const bytes = heap.locatePart(page, from, to);
      heap.isScanning = false;
      pages.start = heap.start;
      pages.end = heap.end;
      return bytes;
    },
  };
  return pages;
}

function refuseChange(): never {
  assert.fail('view-keeps: nothing is changed through a view');
}
