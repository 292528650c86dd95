/**
 * The data of one database: its records and the pages of its large collections, together with
 * the open views and the undo journal that need a copy before any of them changes.
 *
 *     key ──► KeyIndex ──────┐
 *     IdOrder by key ────────┼──► id ──► RecordHeap: the bytes of one record per key, changed in place
 *     IdOrder by creation ───┤
 *     ExpiryHeap ────────────┘
 */
import { contentsMemory, elementMemory } from '../pages/collection-value.ts';
import { Pages } from '../pages/pages.ts';
import { Sequence, type SequenceRoot } from '../pages/sequence.ts';
import { keyHash, wideKeyHash } from '../heap/key-hash.ts';
import type { KeyRecord } from '../heap/key-record.ts';
import type { Rules } from '../keyspace/keyspace.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { ElementMeter } from '../metering/element-meter.ts';
import type { DeletionHistory } from './deletion-history.ts';
import type { DatabaseView } from './database-view.ts';
import { qualifiedKey } from '../keyspace/qualified-key.ts';
import { Records, RecordTotals } from './records.ts';
import type { SharedParts } from './shared-parts.ts';
import { LongStringRecord } from './strings/long-string-record.ts';
import { storedValueOf } from './strings/string-pieces.ts';
import type { UndoJournal } from './rollback/undo-journal.ts';
import { RECORD_BYTES } from '../limits.ts';

/** Estimates the memory of keys whose names and values have this size. It is the same on every replica. */
export function dataBytes(keys: number, contentBytes: number, cursorBytes: number, rules: Rules): number {
  return contentBytes + keys * rules.recordBytes - (rules.hasCursorShare ? cursorBytes : 0);
}

export class DatabaseStorage {
  /** The number of the database. `SWAPDB` exchanges the numbers of two. */
  index: number;
  /** The revision of the last flush or swap, or 0 if there was none. */
  replacedAt = 0;
  /** The number of keys that were deleted because they had expired. It is not part of the state. */
  expiredKeys = 0;
  readonly openViews: DatabaseView[] = [];
  /** Views that still hold copies, which `MemoryReclaimer` frees in steps. */
  readonly closedViews: DatabaseView[] = [];
  readonly #state: ClusterState;
  readonly #deletions: DeletionHistory;
  readonly #totals: RecordTotals;
  readonly #createRecords: () => Records;
  #records: Records;
  #pages: Pages;
  #journal: UndoJournal | undefined;

  constructor(
    { state, deletions, mover }: SharedParts,
    index: number,
    totals: RecordTotals,
    hashSeed: number,
  ) {
    this.#totals = totals;
    this.index = index;
    this.#deletions = deletions;
    this.#state = state;
    this.#createRecords = () => new Records(hashSeed, mover);
    this.#records = this.#createRecords();
    this.#records.countIn(totals);
    this.#pages = this.#pagesOf(this.#records);
  }

  /** A flush or a rollback replaces this object, so callers must not keep it. */
  get records(): Records {
    return this.#records;
  }

  /** A flush or a rollback replaces this object, too. */
  get pages(): Pages {
    return this.#pages;
  }

  /** An estimate of the memory that the keys take. It is the same on every replica. */
  get usedBytes(): number {
    const { size, contentBytes, cursorBytes } = this.#records;
    return dataBytes(size, contentBytes, cursorBytes, this.#state.rules);
  }

  /** Defined while a transaction or a script uses this database. */
  get journal(): UndoJournal | undefined {
    return this.#journal;
  }

  useJournal(journal: UndoJournal | undefined): void {
    this.#journal = this.#pages.journal = journal;
  }

  /** Open views continue to read the previous records. */
  replaceRecords(records = this.#createRecords()): void {
    this.#journal?.countFreed(this.#records.contentBytes + this.#records.size * RECORD_BYTES);
    this.#records.countIn(new RecordTotals());
    records.countIn(this.#totals);
    this.#records = records;
    this.#pages = this.#pagesOf(records);
  }

  /** Runs an irreversible action now, or when the current transaction or script commits. */
  afterCommit(action: () => void): void {
    if (this.#journal === undefined) action();
    else this.#journal.afterCommit(action);
  }

  /** Opens the elements of a large collection. Without a root, it creates an empty sequence. */
  sequence(root?: SequenceRoot, meter?: ElementMeter): Sequence {
    return new Sequence(this.#pages, this.#abandon, root, meter);
  }

  /** Frees the elements or pieces that a record holds outside of its value. */
  releaseElements(record: KeyRecord): void {
    if (record instanceof LongStringRecord) return this.#releasePieces(record);
    const isPacked = record.type === 'string' || this.#records.heap.isCold(record.id);
    const places = isPacked ? '' : this.#records.contentsOf(record.id);
    if (typeof places === 'string') return;
    const bytes = contentsMemory(record.type, places);
    this.#records.addElementBytes(-bytes);
    this.#journal?.countFreed(bytes);
    for (const { page, height } of places.roots) this.#abandon(page, height);
  }

  #releasePieces({ place }: LongStringRecord): void {
    const records = this.#records;
    const revision = this.#state.pendingRevision;
    records.addElementBytes(-elementMemory('pieces', storedValueOf(place)));
    this.#journal?.countFreed(place.length);
    this.afterCommit(() => {
      if (!records.stringVersions.retire(place, revision))
        records.abandon(place.root.page, place.root.height);
    });
  }

  /**
   * Frees up to `pagesMax` pages that no key holds any more, and returns whether more can be freed now.
   * Watches no longer need the changes up to `forgottenThrough`.
   */
  freeUnusedPages(pagesMax: number, forgottenThrough: number): boolean {
    const records = this.#records;
    const { stringVersions } = records;
    if (stringVersions.hasRetired || stringVersions.hasWritten)
      for (const { page, height } of stringVersions.takeForgotten(forgottenThrough))
        records.abandon(page, height);
    return records.removeAbandoned(pagesMax, this.openViews.at(-1)?.revision);
  }

  /** Whether a key that is absent now may have existed since a revision, apart from `RecentDeletions`. */
  mayHaveExistedSince(key: string, revision: number): boolean {
    // An expired key enters the deletion history only when its record is deleted.
    const expired = this.#records.get(key);
    if (expired !== undefined && expired.createRevision > revision) return true;
    return this.replacedAt > revision || this.#deletions.mayFollow(this.hashOf(key), revision);
  }

  /** Hashes a key together with the number of the database. It is the same on every replica. */
  hashOf(key: string): number {
    return keyHash(qualifiedKey(this.index, key));
  }

  wideHashOf(key: string): number {
    return wideKeyHash(qualifiedKey(this.index, key));
  }

  readonly #abandon = (page: number, height: number): void => {
    const records = this.#records;
    this.afterCommit(() => records.abandon(page, height));
  };

  #pagesOf(records: Records): Pages {
    return new Pages(
      records.heap,
      () => this.#state.pendingRevision,
      (page) => {
        const views = this.openViews;
        for (let index = 0; index < views.length; index += 1)
          (views[index] as DatabaseView).keepPage(records, page);
      },
      records.pageHistory,
      (page) => this.openViews.some((view) => view.showsPage(records, page)),
    );
  }
}
