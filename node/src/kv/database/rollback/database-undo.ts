/** The part of an undo journal that restores the records and pages of one database. */
import { noteProgress } from '../../../liveness/progress-counter.ts';
import { type KeyRecord, withValue } from '../../heap/key-record.ts';
import type { StoredType } from '../../heap/value-type.ts';
import type { Records } from '../records.ts';
import { textOf, type ValueCopies, type ValueCopy } from './value-copies.ts';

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

/** The part of `DatabaseStorage` that a rollback restores. */
export interface RestoredStorage {
  readonly records: Records;
  expiredKeys: number;
  replaceRecords(records: Records): void;
}

export class DatabaseUndo {
  readonly #storage: RestoredStorage;
  /** The records at the start. A flush replaces them with new ones, which a rollback drops as a whole. */
  readonly records: Records;
  readonly #contentBytes: number;
  readonly #expiredKeys: number;
  readonly #copies: ValueCopies;
  /** The keys that were created and the previous states of records, in the order of the changes. */
  readonly #keys: (string | KeptRecord)[] = [];
  /** The records whose expiry time alone has changed so far, so that their values have not been copied. */
  #withoutValue: Set<number> | undefined;
  /** The previous content of each changed page, or undefined if the page is new. */
  #pages: Map<number, KeptPage | undefined> | undefined;

  constructor(storage: RestoredStorage, copies: ValueCopies) {
    this.#storage = storage;
    this.records = storage.records;
    this.#contentBytes = storage.records.contentBytes;
    this.#expiredKeys = storage.expiredKeys;
    this.#copies = copies;
  }

  commit(): void {
    for (const entry of this.#keys)
      if (typeof entry !== 'string' && entry.value === 'removal') this.records.release(entry.head.id);
  }

  undo(): void {
    const { records } = this;
    const storage = this.#storage;
    const { heap } = records;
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
    records.addElementBytes(this.#contentBytes - records.contentBytes);
    storage.replaceRecords(records);
    storage.expiredKeys = this.#expiredKeys;
  }

  keyCreated(key: string): void {
    this.#keys.push(key);
  }

  /** Keeps a record unless it is kept already, and returns the size of the old value that this adds. */
  keepRecord({ id, key }: KeyRecord, change: RecordChange, isFirstChange: boolean): number {
    const lacksValue = change !== 'deadline' && this.#withoutValue?.delete(id) === true;
    if (!isFirstChange && !lacksValue) return 0;
    const { heap } = this.records;
    const head = heap.read(id, key);
    if (change === 'deadline') (this.#withoutValue ??= new Set()).add(id);
    if (change === 'removal') this.records.retain(id);
    this.#keys.push({ head, value: change === 'value' ? this.#copies.add(heap, id) : change });
    return change === 'deadline' ? 0 : key.length + head.valueBytes;
  }

  pageCreated(page: number): void {
    (this.#pages ??= new Map()).set(page, undefined);
  }

  /** See `PageJournal`. */
  forgetNewPage(page: number): boolean {
    return this.#pages?.get(page) === undefined && this.#pages?.delete(page) === true;
  }

  keepPage(page: number): void {
    if (this.#pages?.has(page) === true) return;
    const { heap } = this.records;
    const kept = { revision: heap.modifyRevisionOf(page), value: this.#copies.add(heap, page) };
    (this.#pages ??= new Map()).set(page, kept);
  }

  /** `presentId` identifies the record that holds the key now that all later changes are undone. */
  #takeValue({ head, value }: KeptRecord, presentId: number): string {
    if (typeof value !== 'string') return textOf(value);
    const text = this.records.heap.valueOf(value === 'deadline' ? presentId : head.id);
    if (value === 'removal') this.records.release(head.id);
    return text;
  }
}
