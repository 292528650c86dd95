/**
 * Makes the changes of a transaction or a script reversible. The store changes in place. The journal keeps
 * each record as it was before its first change, and the bytes of pages that are replaced. It defers the
 * freeing of deleted records and pages.
 *
 * Only values that are overwritten are copied, all but the first few outside of the JavaScript heap. The
 * journal lives within one command of the log, so no view is opened or read in the meantime.
 */
import type { PageJournal } from '../../pages/pages.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import type { RecordHeap } from '../../heap/record-heap.ts';
import type { StringPatch } from '../../keyspace/keyspace.ts';
import type { Records } from '../records.ts';
import type { LongStringRecord } from '../strings/long-string-record.ts';
import { PIECE_BYTES } from '../strings/string-pieces.ts';
import { DatabaseUndo, type RestoredStorage } from './database-undo.ts';
import { SmallMap } from './small-map.ts';
import { ValueCopies } from './value-copies.ts';
import type { KeyChange } from '../../keyspace/index-storage.ts';

/** The memory that a created key takes in the journal and among the deferred changes, without its name. */
const CREATED_BYTES = 80;
/** The same for the first change of an existing key. */
const CHANGED_BYTES = 256;
/** The deletion of a key that has not changed keeps four numbers, in arrays with spare capacity. */
const DELETED_BYTES = 48;
/** Any other deletion, and the pages of a deleted collection, count this much for their actions at the commit. */
const REMOVED_BYTES = 128;

interface DeletionList {
  add(hash: number, revision: number): void;
}

export class UndoJournal implements PageJournal {
  /** What scripts are charged for the values that are kept here. It is the same on every replica. */
  bytes = 0;
  /** An estimate of the size of the old values. It is also the same on every replica. */
  keptBytes = 0;
  /** The part of it that has been copied. The rest has left the data size, and stays where it was. */
  copiedBytes = 0;
  /** An estimate of the journal's own memory in the JavaScript heap. It is the same on every replica. */
  overheadBytes = 0;
  /** The keys that were deleted as they had been at the start. Older cluster versions count none. */
  deletedKeys = 0;
  /** Whether the commit will give deliveries to another name, which has none so far. */
  movesDeliveries = false;
  /** The store's revision at the start. A record with a higher one is already in the journal. */
  readonly #revision: number;
  /** The part for the first database that has been used, which is usually the only one. */
  #first: DatabaseUndo | undefined;
  #others: Map<RecordHeap, DatabaseUndo> | undefined;
  /** The pieces that count as copied, by the creation sequence number of their key. */
  #pieces: Map<number, Set<number>> | undefined;
  /**
   * The bytes of each changed collection or search index that do not count as copied yet.
   */
  #uncopied: SmallMap | undefined;
  readonly #copies = new ValueCopies();
  #onCommit: (() => void)[] | undefined;
  #onUndo: (() => void)[] | undefined;

  /** The hash and the revision of each deleted key, for `#deletions`. */
  #deleted: number[] | undefined;
  #deletions: DeletionList | undefined;
  /** Older cluster versions charge each deletion like a change. */
  readonly #chargesDeletionsExactly: boolean;

  constructor(revision: number, chargesDeletionsExactly: boolean) {
    this.#revision = revision;
    this.#chargesDeletionsExactly = chargesDeletionsExactly;
  }

  /** Must be called once for each database, before it changes. */
  cover(storage: RestoredStorage): void {
    const database = new DatabaseUndo(storage, this.#copies, this.#revision);
    if (this.#first === undefined) this.#first = database;
    else (this.#others ??= new Map()).set(storage.records.heap, database);
  }

  /** The records that a flush creates have no part, because a rollback drops them as a whole. */
  #partOf(heap: RecordHeap): DatabaseUndo | undefined {
    return this.#first?.records.heap === heap ? this.#first : this.#others?.get(heap);
  }

  commit(): void {
    this.#copies.release();
    this.#first?.commit();
    this.#others?.forEach((database) => database.commit());
    if (this.#onCommit !== undefined) for (const action of this.#onCommit) action();
    const deleted = this.#deleted;
    if (deleted === undefined) return;
    for (let at = 0; at < deleted.length; at += 2)
      this.#deletions?.add(deleted[at] as number, deleted[at + 1] as number);
  }

  /** Adds a deletion to the list at the commit. All deletions of a journal go to the same list. */
  listDeletion(deletions: DeletionList, hash: number, revision: number): void {
    this.#deletions = deletions;
    (this.#deleted ??= []).push(hash, revision);
  }

  undo(): void {
    for (const action of this.#onUndo?.toReversed() ?? []) action();
    this.#first?.undo();
    this.#others?.forEach((database) => database.undo());
    this.#copies.release();
  }

  afterCommit(action: () => void): void {
    (this.#onCommit ??= []).push(action);
  }

  /** The actions run in reverse order. */
  onUndo(action: () => void): void {
    (this.#onUndo ??= []).push(action);
  }

  /**
   * Counts the pieces that patches are about to change, each of them once. `keepBytes` copies them, but the
   * pages differ between replicas and must not be counted.
   */
  keepPieces({ createSequence, valueBytes }: LongStringRecord, patches: readonly StringPatch[]): void {
    const kept = this.#pieces?.get(createSequence) ?? new Set();
    (this.#pieces ??= new Map()).set(createSequence, kept);
    const before = kept.size;
    for (const { offset, text } of patches) {
      const end = Math.min(valueBytes, offset + text.length);
      for (let index = Math.floor(offset / PIECE_BYTES); index * PIECE_BYTES < end; index += 1)
        kept.add(index);
    }
    this.#countCopied((kept.size - before) * PIECE_BYTES);
  }

  #countCopied(bytes: number): void {
    this.keptBytes += bytes;
    this.copiedBytes += bytes;
  }

  keyCreated(records: Records, key: string): void {
    this.overheadBytes += CREATED_BYTES + key.length;
    this.#partOf(records.heap)?.keyCreated(key);
  }

  /** Counts data that has left the data size, but stays in memory until the commit. */
  countFreed(bytes: number): void {
    this.keptBytes += bytes;
  }

  /**
   * Counts up to `bytes` of a collection's pages as copied, but no more in all than the `sizeBytes` that it
   * had before its first change. `keepBytes` makes the copies, but pages differ between replicas.
   */
  countPages({ createRevision, createSequence }: KeyRecord, sizeBytes: number, bytes: number): void {
    if (createRevision <= this.#revision) this.countPagesOf(createSequence, sizeBytes, bytes);
  }

  /** Like `countPages`. `owner` is the creation sequence number of a key, or the identity of an index. */
  countPagesOf(owner: number | object, sizeBytes: number, bytes: number): void {
    const uncopiedBytes = this.#uncopied?.get(owner) ?? sizeBytes;
    const copiedBytes = Math.min(uncopiedBytes, bytes);
    (this.#uncopied ??= new SmallMap()).set(owner, uncopiedBytes - copiedBytes);
    this.#countCopied(copiedBytes);
  }

  /**
   * Must be called before a record changes or is deleted. Returns the number of bytes that count as copied.
   */
  keepRecord(records: Records, record: KeyRecord, change: KeyChange): number {
    const { heap } = records;
    const { id } = record;
    // The listener gets the values before and after the change.
    if (record.type === 'string') this.bytes += 2 * record.valueBytes;
    const isFirstChange = heap.modifyRevisionOf(id) <= this.#revision;
    if (isFirstChange && change === 'removal' && this.#chargesDeletionsExactly) {
      this.deletedKeys += 1;
      this.overheadBytes += DELETED_BYTES + (heap.pointsToPages(id) ? REMOVED_BYTES : 0);
    } else {
      if (isFirstChange) this.overheadBytes += CHANGED_BYTES + record.key.length;
      if (change === 'removal') this.overheadBytes += REMOVED_BYTES;
    }
    const keptBytes = this.#partOf(heap)?.keepRecord(record, change, isFirstChange) ?? 0;
    if (isFirstChange && change === 'removal') this.countFreed(keptBytes);
    else this.#countCopied(keptBytes);
    const copiedBytes = isFirstChange ? heap.valueBytesOf(id) : 0;
    this.bytes += copiedBytes;
    return copiedBytes;
  }

  pageCreated(heap: RecordHeap, page: number): void {
    this.#partOf(heap)?.pageCreated(page);
  }

  forgetNewPage(heap: RecordHeap, page: number): boolean {
    return this.#partOf(heap)?.forgetNewPage(page) ?? true;
  }

  keepBytes(heap: RecordHeap, page: number, position: number, removed: number, inserted: number): void {
    this.#partOf(heap)?.keepBytes(page, position, removed, inserted);
  }
}
