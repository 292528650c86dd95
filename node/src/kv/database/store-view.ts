/**
 * The whole store as it was at one moment, read at leisure while the store goes on changing: what a snapshot is
 * written from. Opening one is cheap at any size: the order of the keys is copied block by block as it changes, and
 * from then on the store makes a copy of each older record before its first change. A deleted record
 * stays where it is until the view is closed.
 */
import assert from 'node:assert/strict';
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
import type { WaitImage } from '../state/waits.ts';

/** All of the state but the records, the deletions and the sessions. */
export interface StoreHeader {
  readonly revision: number;
  /** The creation sequence given last. */
  readonly createSequence: number;
  readonly digest: DigestState;
  /** The revision at which all keys were last deleted together; 0 for never. */
  readonly deletedAllAt: number;
  readonly growth: GrowthBounds;
  /** Number of records. */
  readonly keys: number;
}

/**
 * Copies are found through many small maps, because one large map stops the world whenever it doubles (0.1 s at a million
 * entries), and a long view of a busy store gathers that many. A power of two.
 */
const COPY_SHARDS = 256;

/** Records that follow each other by key lie anywhere in memory: so many are prefetched at a time. */
const READ_AHEAD = 32;

/** What is read from a view. */
export type ViewContent = Pick<
  StoreView,
  'header' | 'deletions' | 'sessions' | 'waits' | 'definitions' | 'next' | 'entriesOf'
>;

export class StoreView {
  readonly header: StoreHeader;
  readonly deletions: DeletionsImage;
  readonly sessions: readonly SessionImage[];
  readonly waits: readonly WaitImage[];
  readonly definitions: readonly DefinitionImage[];
  readonly #records: Records;
  readonly #reader: OrderReader;
  readonly #onClose: (view: StoreView) => void;
  /** Of records that have changed since: the id of each, and that of its copy as it was. */
  readonly #copies: Map<number, number>[] = Array.from(
    { length: COPY_SHARDS },
    () => new Map<number, number>(),
  );
  /** Ids that the reader has given, and how many of them are done. */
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
    }: Pick<StoreView, 'deletions' | 'sessions' | 'waits' | 'definitions'>,
    records: Records,
    onClose: (view: StoreView) => void,
  ) {
    this.header = header;
    this.deletions = deletions;
    this.sessions = sessions;
    this.waits = waits;
    this.definitions = definitions;
    this.#records = records;
    this.#reader = records.byKey.open('');
    this.#onClose = onClose;
  }

  /** The next record in key order, undefined after the last. What it returns never changes. */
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

  /** The store calls this before it changes a record of these. */
  keep(records: Records, id: number): void {
    if (records !== this.#records || this.#isRead) return;
    const { heap } = records;
    if (heap.modifyRevisionOf(id) > this.header.revision) return;
    if (this.#lastKey !== undefined && heap.compareKey(id, this.#lastKey) <= 0) return;
    const copies = this.#copiesOf(id);
    if (!copies.has(id)) copies.set(id, heap.copy(id));
  }

  /** The entries of a sequence that a record of this view names, as they were: some at a time, with their lengths. Each sequence is read once. */
  *entriesOf({ page, height }: SequenceRoot): Generator<string> {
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

  /** As `keep`, before a page of a collection changes or goes. */
  keepPage(records: Records, page: number): void {
    if (records !== this.#records) return;
    const { heap } = records;
    if (heap.modifyRevisionOf(page) > this.header.revision) return;
    const copies = this.#copiesOf(page);
    if (!copies.has(page)) copies.set(page, heap.copy(page));
  }

  /** Gives back some of the copies of a view that is closed; false when there are none. */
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
