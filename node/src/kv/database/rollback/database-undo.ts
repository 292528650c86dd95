/** The part of an undo journal that restores the records and pages of one database. */
import { noteProgress } from '../../../../lib/progress-counter.ts';
import { type Contents, valueOfContents } from '../../pages/collection-value.ts';
import { WORD_BYTES, wordText } from '../../pages/page-layout.ts';
import { type KeyRecord, type RecordImage, withValue } from '../../heap/key-record.ts';
import type { StoredType } from '../../heap/value-type.ts';
import type { Records } from '../records.ts';
import { textOf, type ValueCopies, type ValueCopy } from './value-copies.ts';
import type { KeyChange, StoredIndex } from '../../keyspace/index-storage.ts';

interface KeptRecord {
  readonly head: KeyRecord<StoredType>;
  /** It is undefined if only the expiry time has changed, so that the current record still holds the value. */
  readonly overwritten: ValueCopy | Contents | undefined;
}

/** One of the first changes within pages. Later ones copy whole pages, each at most once. */
interface PageEdit {
  readonly page: number;
  readonly revision: number;
  readonly position: number;
  /** A number stands for the bytes of one word. */
  readonly removed: string | number;
  readonly insertedBytes: number;
  readonly earlier: PageEdit | undefined;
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
  readonly #searchIndexes: readonly StoredIndex[];
  readonly #expiredKeys: number;
  readonly #copies: ValueCopies;
  readonly #revision: number;
  /**
   * In the order of the changes: the keys that were created, the previous states of records, and the ids of the
   * records that were deleted unchanged, which stay in the heap.
   */
  readonly #keys: (string | KeptRecord | number)[] = [];
  /** The records whose expiry time alone has changed so far, so that their values have not been copied. */
  #withoutValue: Set<number> | undefined;
  /** The previous content of each changed page, or undefined if the page is new. */
  #pages: Map<number, KeptPage | undefined> | undefined;
  /** All edits of a page were made before it entered `#pages`. */
  #lastEdit: PageEdit | undefined;

  constructor(storage: RestoredStorage, copies: ValueCopies, revision: number) {
    this.#revision = revision;
    this.#storage = storage;
    this.records = storage.records;
    this.#contentBytes = storage.records.contentBytes;
    this.#searchIndexes = storage.records.searchIndexes;
    this.#expiredKeys = storage.expiredKeys;
    this.#copies = copies;
  }

  commit(): void {
    this.records.releaseRetained();
  }

  undo(): void {
    const { records } = this;
    const storage = this.#storage;
    const { heap } = records;
    for (let entry = this.#keys.pop(); entry !== undefined; entry = this.#keys.pop()) {
      noteProgress();
      const image = typeof entry === 'string' ? undefined : this.#imageOf(entry);
      const key = image?.key ?? (entry as string);
      const id = records.idOf(key);
      if (id >= 0) records.remove(id, key);
      // The record returns under another id. Open views keep the old one, as after any deletion.
      if (image !== undefined) records.add(image);
    }
    records.releaseRetained();
    for (const [page, kept] of this.#pages ?? []) {
      noteProgress();
      if (kept === undefined) {
        heap.remove(page);
        continue;
      }
      heap.setValue(page, textOf(kept.value));
      heap.touch(page, kept.revision);
    }
    for (let edit = this.#lastEdit; edit !== undefined; edit = edit.earlier) {
      const { page, position, insertedBytes, removed } = edit;
      heap.splice(page, position, insertedBytes, typeof removed === 'number' ? wordText(removed) : removed);
      heap.touch(page, edit.revision);
    }
    records.setSearchIndexes(this.#searchIndexes);
    records.addElementBytes(this.#contentBytes - records.contentBytes);
    storage.replaceRecords(records);
    storage.expiredKeys = this.#expiredKeys;
  }

  keyCreated(key: string): void {
    this.#keys.push(key);
  }

  /** Keeps a record unless it is kept already, and returns the size of the old value that this adds. */
  keepRecord(record: KeyRecord, change: KeyChange, isFirstChange: boolean): number {
    const { id, key } = record;
    const lacksValue = change !== 'expiry' && this.#withoutValue?.delete(id) === true;
    if (!isFirstChange && !lacksValue) return 0;
    if (isFirstChange && change === 'removal') {
      this.records.retainThrough(this.#revision);
      this.#keys.push(id);
      return key.length + this.records.heap.valueBytesOf(id);
    }
    const isCollection = isFirstChange && record.type !== 'string';
    // For a string in pieces, `record` describes the string instead of what is stored.
    const head = isCollection ? record : this.records.heap.read(id, key);
    let overwritten: KeptRecord['overwritten'];
    if (change === 'expiry') (this.#withoutValue ??= new Set()).add(id);
    else if (isCollection && this.#copies.reserveInHeap(head.valueBytes))
      overwritten = this.records.contentsOf(id);
    else overwritten = this.#copies.add(this.records.heap, id);
    this.#keys.push({ head, overwritten });
    return change === 'expiry' ? 0 : key.length + head.valueBytes;
  }

  pageCreated(page: number): void {
    (this.#pages ??= new Map()).set(page, undefined);
  }

  /** See `PageJournal`. */
  forgetNewPage(page: number): boolean {
    return this.#pages?.get(page) === undefined && this.#pages?.delete(page) === true;
  }

  /** See `PageJournal`. */
  keepBytes(page: number, position: number, removedBytes: number, insertedBytes: number): void {
    if (this.#pages?.has(page) === true) return;
    const { heap } = this.records;
    const revision = heap.modifyRevisionOf(page);
    if (!this.#copies.reserveInHeap(removedBytes)) {
      (this.#pages ??= new Map()).set(page, { revision, value: this.#copies.add(heap, page) });
      return;
    }
    let removed: PageEdit['removed'] = '';
    if (removedBytes === WORD_BYTES) removed = heap.locateWords(page).getInt32(heap.start + position);
    else if (removedBytes > 0) removed = heap.partOf(page, position, position + removedBytes);
    this.#lastEdit = { page, revision, position, removed, insertedBytes, earlier: this.#lastEdit };
  }

  /** All later changes must have been undone. */
  #imageOf(entry: KeptRecord | number): RecordImage {
    const { records } = this;
    const { heap } = records;
    if (typeof entry === 'number') {
      const image = withValue(heap.read(entry), heap.valueOf(entry));
      records.release(entry);
      return image;
    }
    const { head, overwritten } = entry;
    if (overwritten === undefined) return withValue(head, heap.valueOf(records.idOf(head.key)));
    const isCopy = typeof overwritten === 'object' && 'buffer' in overwritten;
    return withValue(head, isCopy ? textOf(overwritten) : valueOfContents(overwritten));
  }
}
