/**
 * Makes the changes of a transaction or a script reversible. The store changes in place. The journal keeps a copy of each record and page
 * from before its first change, and defers what cannot be reversed: freeing pages, and notifying the listener.
 *
 * The copies are outside of the JavaScript heap, and a deleted record frees as much as its copy takes. So the journal needs
 * memory in proportion to what is written. It lives within one command of the log, so no view is opened or read in the meantime.
 */
import type { ChangeListener } from './change-listener.ts';
import { DeferredChanges } from './deferred-changes.ts';
import { type KeyRecord, type RecordHead, withValue } from './key-record.ts';
import type { RecordHeap } from './record-heap.ts';
import type { Records } from './records.ts';
import { textOf, ValueCopies, type ValueCopy } from './value-copies.ts';

interface KeptRecord {
  readonly head: RecordHead;
  readonly value: ValueCopy;
}

interface KeptPage {
  readonly revision: number;
  readonly value: ValueCopy;
}

export class UndoJournal {
  /** What scripts are charged for the values that are kept here. It is the same on every replica. */
  bytes = 0;
  /** What the copies of records take, about. It is the same on every replica, too. */
  copiedBytes = 0;
  /** Takes the place of the store's listener. */
  readonly changes: DeferredChanges | undefined;
  /** Those that the store had at the beginning. After a flush it has new ones, which an undo drops as a whole. */
  readonly #records: Records;
  /** The store's revision at the beginning: a record with a higher one is in the journal already. */
  readonly #revision: number;
  /** In the order of the changes: a key that was created, or a record as it was before. */
  readonly #keys: (string | KeptRecord)[] = [];
  /** Each page that has changed, as it was before; undefined if it did not exist. */
  #pages: Map<number, KeptPage | undefined> | undefined;
  readonly #copies = new ValueCopies();
  readonly #onCommit: (() => void)[] = [];

  constructor(records: Records, revision: number, listener: ChangeListener | undefined) {
    this.#records = records;
    this.#revision = revision;
    this.changes = listener === undefined ? undefined : new DeferredChanges(listener);
  }

  commit(): void {
    for (const action of this.#onCommit) action();
    this.changes?.deliver();
  }

  undo(): void {
    const records = this.#records;
    const { heap } = records;
    for (const entry of this.#keys.toReversed()) {
      const key = typeof entry === 'string' ? entry : entry.head.key;
      const id = records.idOf(key);
      if (id >= 0) records.remove(id, key);
      // The record returns under another id. Open views keep the old one, as after any deletion.
      if (typeof entry !== 'string') records.add(withValue(entry.head, textOf(entry.value)));
    }
    for (const [page, kept] of this.#pages ?? []) {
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

  keyCreated(records: Records, key: string): void {
    if (records === this.#records) this.#keys.push(key);
  }

  /** To be called before a record changes or is deleted. Returns how many bytes count as copied. */
  keepRecord(records: Records, record: KeyRecord): number {
    const { heap } = records;
    // The listener gets the values before and after the change.
    if (record.type === 'string') this.bytes += 2 * record.valueBytes;
    if (heap.modifyRevisionOf(record.id) > this.#revision) return 0;
    const valueBytes = heap.valueBytesOf(record.id);
    if (records === this.#records) {
      this.#keys.push({ head: heap.read(record.id, record.key), value: this.#copies.add(heap, record.id) });
      this.copiedBytes += record.key.length + valueBytes;
    }
    this.bytes += valueBytes;
    return valueBytes;
  }

  pageCreated(heap: RecordHeap, page: number): void {
    if (heap === this.#records.heap) (this.#pages ??= new Map()).set(page, undefined);
  }

  /** To be called before a page changes. */
  keepPage(heap: RecordHeap, page: number): void {
    if (heap !== this.#records.heap || this.#pages?.has(page) === true) return;
    const kept = { revision: heap.modifyRevisionOf(page), value: this.#copies.add(heap, page) };
    (this.#pages ??= new Map()).set(page, kept);
  }
}
