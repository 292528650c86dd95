/**
 * Makes the changes of a transaction or a script reversible. The store changes in place. The journal keeps
 * each record and page as it was before its first change, and defers the freeing of deleted records and
 * pages.
 *
 * Only values that are overwritten are copied, outside of the JavaScript heap. The journal lives within one
 * command of the log, so no view is opened or read in the meantime.
 */
import { noteProgress } from '../../../liveness/progress-counter.ts';
import type { PageJournal } from '../../collections/pages/pages.ts';
import { type KeyRecord, withValue } from '../../heap/key-record.ts';
import type { RecordHeap } from '../../heap/record-heap.ts';
import type { StoredType } from '../../heap/value-type.ts';
import type { StringPatch } from '../../keyspace/keyspace.ts';
import type { Records } from '../records.ts';
import type { LongStringRecord } from '../strings/long-string-record.ts';
import { PIECE_BYTES } from '../strings/string-pieces.ts';
import { textOf, ValueCopies, type ValueCopy } from './value-copies.ts';

export type RecordChange = 'value' | 'deadline' | 'removal';

interface KeptRecord {
  readonly head: KeyRecord<StoredType>;
  /** A copy if the value was overwritten. Otherwise the current record or the retained one still holds it. */
  readonly value: ValueCopy | 'deadline' | 'removal';
}

interface KeptPage {
  readonly revision: number;
  readonly value: ValueCopy;
}

/** The memory that a created key takes in the journal and among the deferred changes, without its name. */
const CREATED_BYTES = 80;
/** The same for the first change of an existing key. */
const CHANGED_BYTES = 256;
/** A deletion adds an action for the commit. */
const REMOVED_BYTES = 128;

export class UndoJournal implements PageJournal {
  /** What scripts are charged for the values that are kept here. It is the same on every replica. */
  bytes = 0;
  /** An estimate of the size of the old values. It is also the same on every replica. */
  keptBytes = 0;
  /** An estimate of the journal's own memory in the JavaScript heap. It is the same on every replica. */
  overheadBytes = 0;
  /** The records at the start. A flush replaces them with new ones, which a rollback drops as a whole. */
  readonly #records: Records;
  /** The store's revision at the start. A record with a higher one is already in the journal. */
  readonly #revision: number;
  /** The keys that were created and the previous states of records, in the order of the changes. */
  readonly #keys: (string | KeptRecord)[] = [];
  /** The records whose deadline alone has changed so far, so that their values have not been copied. */
  #withoutValue: Set<number> | undefined;
  /** The previous content of each changed page, or undefined if the page is new. */
  #pages: Map<number, KeptPage | undefined> | undefined;
  /** The pieces that count as copied, by the creation sequence number of their key. */
  #pieces: Map<number, Set<number>> | undefined;
  /**
   * The bytes of each changed collection that do not count as copied yet, by its creation sequence number.
   */
  #uncopied: Map<number, number> | undefined;
  readonly #copies = new ValueCopies();
  readonly #onCommit: (() => void)[] = [];
  #onUndo: (() => void)[] | undefined;

  constructor(records: Records, revision: number) {
    this.#records = records;
    this.#revision = revision;
  }

  commit(): void {
    for (const entry of this.#keys)
      if (typeof entry !== 'string' && entry.value === 'removal') this.#records.release(entry.head.id);
    for (const action of this.#onCommit) action();
  }

  undo(): void {
    const records = this.#records;
    const { heap } = records;
    for (const action of this.#onUndo?.toReversed() ?? []) action();
    for (const entry of this.#keys.toReversed()) {
      noteProgress();
      const key = typeof entry === 'string' ? entry : entry.head.key;
      const id = records.idOf(key);
      const image = typeof entry === 'string' ? undefined : withValue(entry.head, this.#takeValue(entry, id));
      if (id >= 0) records.remove(id, key);
      // The record returns under another id. Open views keep the old one, as after any deletion.
      if (image !== undefined) records.add(image);
    }
    for (const [page, kept] of this.#pages ?? []) {
      noteProgress();
      if (kept === undefined) {
        heap.remove(page);
        continue;
      }
      heap.setValue(page, textOf(kept.value));
      heap.touch(page, kept.revision);
    }
  }

  afterCommit(action: () => void): void {
    this.#onCommit.push(action);
  }

  /** The actions run in reverse order. */
  onUndo(action: () => void): void {
    (this.#onUndo ??= []).push(action);
  }

  /**
   * Counts the pieces that patches are about to change, each of them once. `keepPage` copies them, but the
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
    this.keptBytes += (kept.size - before) * PIECE_BYTES;
  }

  keyCreated(records: Records, key: string): void {
    this.overheadBytes += CREATED_BYTES + key.length;
    if (records === this.#records) this.#keys.push(key);
  }

  /** Counts data that has left the data size, but stays in memory until the commit. */
  countFreed(bytes: number): void {
    this.keptBytes += bytes;
  }

  /**
   * Counts up to `bytes` of a collection's pages as copied, but no more in all than the `sizeBytes` that it
   * had before its first change. `keepPage` makes the copies, but pages differ between replicas.
   */
  countPages({ createRevision, createSequence }: KeyRecord, sizeBytes: number, bytes: number): void {
    if (createRevision > this.#revision) return;
    const uncopiedBytes = this.#uncopied?.get(createSequence) ?? sizeBytes;
    const copiedBytes = Math.min(uncopiedBytes, bytes);
    (this.#uncopied ??= new Map()).set(createSequence, uncopiedBytes - copiedBytes);
    this.keptBytes += copiedBytes;
  }

  /**
   * Must be called before a record changes or is deleted. Returns the number of bytes that count as copied.
   */
  keepRecord(records: Records, record: KeyRecord, change: RecordChange): number {
    const { heap } = records;
    const { id } = record;
    // The listener gets the values before and after the change.
    if (record.type === 'string') this.bytes += 2 * record.valueBytes;
    const isFirstChange = heap.modifyRevisionOf(id) <= this.#revision;
    if (isFirstChange) this.overheadBytes += CHANGED_BYTES + record.key.length;
    if (change === 'removal') this.overheadBytes += REMOVED_BYTES;
    if (records === this.#records) {
      const lacksValue = change !== 'deadline' && this.#withoutValue?.delete(id) === true;
      if (isFirstChange || lacksValue) this.#keep(heap.read(id, record.key), change);
    }
    const copiedBytes = isFirstChange ? heap.valueBytesOf(id) : 0;
    this.bytes += copiedBytes;
    return copiedBytes;
  }

  pageCreated(heap: RecordHeap, page: number): void {
    if (heap === this.#records.heap) (this.#pages ??= new Map()).set(page, undefined);
  }

  forgetNewPage(heap: RecordHeap, page: number): boolean {
    // A rollback drops the records that a flush has created as a whole.
    if (heap !== this.#records.heap) return true;
    return this.#pages?.get(page) === undefined && this.#pages?.delete(page) === true;
  }

  keepPage(heap: RecordHeap, page: number): void {
    if (heap !== this.#records.heap || this.#pages?.has(page) === true) return;
    const kept = { revision: heap.modifyRevisionOf(page), value: this.#copies.add(heap, page) };
    (this.#pages ??= new Map()).set(page, kept);
  }

  #keep(head: KeyRecord<StoredType>, change: RecordChange): void {
    const { id } = head;
    if (change === 'deadline') (this.#withoutValue ??= new Set()).add(id);
    else this.keptBytes += head.key.length + head.valueBytes;
    if (change === 'removal') this.#records.retain(id);
    this.#keys.push({ head, value: change === 'value' ? this.#copies.add(this.#records.heap, id) : change });
  }

  /** `presentId` identifies the record that holds the key now that all later changes are undone. */
  #takeValue({ head, value }: KeptRecord, presentId: number): string {
    if (typeof value !== 'string') return textOf(value);
    const text = this.#records.heap.valueOf(value === 'deadline' ? presentId : head.id);
    if (value === 'removal') this.#records.release(head.id);
    return text;
  }
}
