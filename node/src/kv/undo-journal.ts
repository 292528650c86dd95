/**
 * Makes a series of changes of the store revocable, for a script that may run out of its budget. The store changes in place, as ever. The
 * journal keeps each record and page as it was before, and holds back what can't be taken back: giving back pages, and telling listeners.
 *
 * It lives within one command of the log, so no view is opened or read meanwhile.
 */
import type { ChangeListener } from './change-listener.ts';
import { type KeyRecord, withValue } from './key-record.ts';
import type { RecordHeap } from './record-heap.ts';
import type { Records } from './records.ts';

type Action = () => void;

export class UndoJournal implements ChangeListener {
  /** At most so much of values is held; the same on every replica. */
  bytes = 0;
  readonly #listener: ChangeListener | undefined;
  /** The store's revision at the beginning: what has a higher one is in the journal already. */
  readonly #revision: number;
  readonly #onUndo: Action[] = [];
  readonly #onCommit: Action[] = [];
  #keptPages: Set<number> | undefined;

  constructor(revision: number, listener: ChangeListener | undefined) {
    this.#revision = revision;
    this.#listener = listener;
  }

  commit(): void {
    for (const action of this.#onCommit) action();
  }

  undo(): void {
    for (const action of this.#onUndo.toReversed()) action();
  }

  afterCommit(action: Action): void {
    this.#onCommit.push(action);
  }

  keyCreated(records: Records, key: string): void {
    this.#onUndo.push(() => removeKey(records, key));
  }

  /** Before a record changes or goes. Returns how many bytes were copied. */
  keepRecord(records: Records, record: KeyRecord): number {
    // For the listener, the value before and after.
    if (record.type === 'string') this.bytes += 2 * record.valueBytes;
    if (records.heap.modifyRevisionOf(record.id) > this.#revision) return 0;
    const kept = records.heap.read(record.id, record.key);
    const value = kept.type === 'string' ? kept.value : records.collectionValueOf(kept.id);
    this.#onUndo.push(() => {
      // It comes back under another id. Open views keep the old one, as after any deletion.
      removeKey(records, kept.key);
      records.add(withValue(kept, value));
    });
    this.bytes += value.length;
    return value.length;
  }

  pageCreated(heap: RecordHeap, page: number): void {
    this.#onUndo.push(() => heap.remove(page));
  }

  /** Before a page changes. */
  keepPage(heap: RecordHeap, page: number): void {
    const revision = heap.modifyRevisionOf(page);
    if (revision > this.#revision) return;
    // In a transaction the revision may have been taken before the script began.
    this.#keptPages ??= new Set();
    if (this.#keptPages.has(page)) return;
    this.#keptPages.add(page);
    const bytes = heap.valueOf(page);
    this.#onUndo.push(() => {
      heap.setValue(page, bytes);
      heap.touch(page, revision);
    });
  }

  put(...change: Parameters<ChangeListener['put']>): void {
    this.afterCommit(() => this.#listener?.put(...change));
  }

  removed(...change: Parameters<ChangeListener['removed']>): void {
    this.afterCommit(() => this.#listener?.removed(...change));
  }

  cleared(revision: number): void {
    this.afterCommit(() => this.#listener?.cleared(revision));
  }
}

function removeKey(records: Records, key: string): void {
  const id = records.idOf(key);
  if (id >= 0) records.remove(id, key);
}
