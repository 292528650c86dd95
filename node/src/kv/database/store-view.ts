/**
 * The whole store as it was at one moment, which can be read over many turns while the store changes.
 * Snapshots are written from it. Opening a view is cheap at any size: the key order is copied block by block
 * as it changes, each older record is copied before its first change, and deleted records stay until the view
 * is closed.
 */
import assert from 'node:assert/strict';
import { isLongLeaf, LongEntry, type StoredEntry } from '../collections/pages/long-entry.ts';
import { childPages } from '../collections/pages/page-layout.ts';
import type { SequenceRoot } from '../collections/pages/sequence.ts';
import type { DefinitionImage } from '../state/definitions.ts';
import type { DeletionsImage } from './deletion-history.ts';
import type { DigestState } from '../state/digest.ts';
import type { GrowthBounds } from '../state/space-limits.ts';
import type { OrderReader } from '../heap/id-order.ts';
import { imageOf } from '../heap/key-record.ts';
import type { RecordImage } from '../heap/key-record.ts';
import type { Records } from './records.ts';
import type { SessionImage } from '../state/sessions.ts';
import type { UploadImage } from '../state/uploads.ts';
import type { WaitImage } from '../state/waits.ts';
import { UNMETERED } from '../work/element-meter.ts';

/** The counters and other scalar parts of the state. */
export interface StoreHeader {
  readonly revision: number;
  /** The last creation sequence number that was assigned. */
  readonly createSequence: number;
  readonly digest: DigestState;
  /** The revision of the last flush, or 0 if there was none. */
  readonly deletedAllAt: number;
  readonly growth: GrowthBounds;
  /** The number of records. */
  readonly keys: number;
}

/**
 * Copies are kept in many small maps, because one large map blocks the event loop whenever it doubles (0.1 s
 * at a million entries), and a long view of a busy store collects that many. It must be a power of two.
 */
const COPY_SHARDS = 256;

/** Consecutive keys may be anywhere in memory, so this many records are prefetched at a time. */
const READ_AHEAD = 32;

/** The part of a view that a snapshot writer reads. */
export type ViewContent = Pick<
  StoreView,
  'header' | 'deletions' | 'sessions' | 'waits' | 'definitions' | 'uploads' | 'next' | 'entriesOf'
>;

export class StoreView {
  readonly header: StoreHeader;
  readonly deletions: DeletionsImage;
  readonly sessions: readonly SessionImage[];
  readonly waits: readonly WaitImage[];
  readonly definitions: readonly DefinitionImage[];
  readonly uploads: Iterable<UploadImage>;
  readonly #records: Records;
  readonly #reader: OrderReader;
  readonly #onClose: (view: StoreView) => void;
  /** Maps the id of each record that has changed since to the id of its copy. */
  readonly #copies: Map<number, number>[] = Array.from(
    { length: COPY_SHARDS },
    () => new Map<number, number>(),
  );
  /** The ids that were read ahead. The next two fields count how many there are and how many are consumed. */
  readonly #ahead = new Int32Array(READ_AHEAD);
  #aheadCount = 0;
  #aheadDone = 0;
  #lastKey: string | undefined;
  #isRead = false;
  #isClosed = false;

  constructor(
    header: StoreHeader,
    {
      deletions,
      sessions,
      waits,
      definitions,
      uploads,
    }: Pick<StoreView, 'deletions' | 'sessions' | 'waits' | 'definitions' | 'uploads'>,
    records: Records,
    onClose: (view: StoreView) => void,
  ) {
    this.header = header;
    this.deletions = deletions;
    this.sessions = sessions;
    this.waits = waits;
    this.definitions = definitions;
    this.uploads = uploads;
    this.#records = records;
    this.#reader = records.openKeyOrder('');
    this.#onClose = onClose;
  }

  /** The records that the view reads. After a flush, only the view keeps them in memory. */
  get records(): Records {
    return this.#records;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Returns an immutable image of the next record in key order, or undefined after the last. */
  next(): RecordImage | undefined {
    const id = this.#isClosed ? undefined : this.#nextId();
    if (id === undefined) {
      this.#isRead = true;
      return undefined;
    }
    const { heap } = this.#records;
    const copies = this.#copiesOf(id);
    const copy = heap.modifyRevisionOf(id) > this.header.revision ? copies.get(id) : undefined;
    const image = imageOf(heap.read(copy ?? id));
    assert(
      image.modifyRevision <= this.header.revision,
      'view-keeps: a record changes only after open views have a copy',
    );
    this.#lastKey = image.key;
    if (copy !== undefined) {
      copies.delete(id);
      heap.remove(copy);
    }
    return image;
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
    if (heap.modifyRevisionOf(id) > this.header.revision) return;
    if (this.#lastKey !== undefined && heap.compareKey(id, this.#lastKey) <= 0) return;
    const copies = this.#copiesOf(id);
    if (!copies.has(id)) copies.set(id, heap.copy(id));
  }

  /**
   * Yields the entries of a sequence as they were, one leaf at a time and prefixed with their lengths. A long
   * entry comes alone and without a prefix. Each sequence can be read only once.
   */
  *entriesOf({ page, height }: SequenceRoot): Generator<StoredEntry> {
    const { heap } = this.#records;
    // The leaf of a long entry never changes, so it has no copy and stays until the view is closed.
    if (height === 0 && !this.#copiesOf(page).has(page) && isLongLeaf(heap, page)) {
      yield new LongEntry(heap, page, UNMETERED);
      return;
    }
    const bytes = this.#takePage(page);
    if (height === 0) yield bytes;
    else
      for (const child of childPages(bytes))
        yield* this.entriesOf({ page: child, height: height - 1, length: 0 });
  }

  #takePage(page: number): string {
    const copies = this.#copiesOf(page);
    const copy = copies.get(page);
    const bytes = this.#records.heap.valueOf(copy ?? page);
    if (copy !== undefined) {
      copies.delete(page);
      this.#records.heap.remove(copy);
    }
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
    return records === this.#records && records.heap.modifyRevisionOf(page) <= this.header.revision;
  }

  /** Frees up to `copiesMax` copies of a closed view. Returns whether more remain. */
  reclaim(copiesMax: number): boolean {
    let left = copiesMax;
    while (left > 0) {
      const copies = this.#copies.at(-1);
      if (copies === undefined) return false;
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

  /** The caller that opened the view must close it, whether it was read to its end or not. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#reader.close();
    this.#onClose(this);
  }

  #copiesOf(id: number): Map<number, number> {
    return this.#copies[id & (COPY_SHARDS - 1)] as Map<number, number>;
  }
}
