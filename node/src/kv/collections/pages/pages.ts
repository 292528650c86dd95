/**
 * The pages that large collections consist of. A page lies in the heap of records like a record without a key, and no index knows it. Open
 * views get a copy before a page changes or goes.
 */
import type { RecordHeap } from '../../heap/record-heap.ts';
import type { UndoJournal } from '../../database/undo-journal.ts';
import { PageHistory } from './page-history.ts';

export class Pages {
  /** While changes may be undone. */
  journal: UndoJournal | undefined;
  readonly #heap: RecordHeap;
  readonly #history: PageHistory;
  /** Called before a page changes or goes. */
  readonly #beforeChange: (id: number) => void;
  /** That of the present command: what it makes or changes is newer than all views. */
  readonly #revision: () => number;

  constructor(
    heap: RecordHeap,
    revision: () => number,
    beforeChange: (id: number) => void,
    history = new PageHistory(heap),
  ) {
    this.#history = history;
    this.#heap = heap;
    this.#revision = revision;
    this.#beforeChange = beforeChange;
  }

  /** Where the bytes of the page lie that was located last. */
  get start(): number {
    return this.#heap.start;
  }

  get end(): number {
    return this.#heap.end;
  }

  /** See `RecordHeap.locate`. */
  locate(id: number): Buffer {
    return this.#heap.locate(this.#history.idOf(id));
  }

  locateWords(id: number): DataView {
    return this.#heap.locateWords(this.#history.idOf(id));
  }

  bytesOf(id: number): string {
    return this.#heap.valueOf(this.#history.idOf(id));
  }

  /** Before a search among the entries of a leaf. */
  prefetch(id: number, entries: number): void {
    this.#heap.prefetchParts(this.#history.idOf(id), entries);
  }

  /** `roomBytes`: how long it is expected to become. */
  create(bytes: string, roomBytes?: number): number {
    const id = this.#heap.addPage(bytes, this.#revision(), roomBytes);
    this.journal?.pageCreated(this.#heap, id);
    return id;
  }

  /** Puts `inserted` in the place of `removed` bytes. */
  splice(id: number, position: number, removed: number, inserted: string): void {
    this.#touch(id);
    this.#heap.splice(id, position, removed, inserted);
  }

  /** As `locateWords`, for words to be overwritten. */
  change(id: number): DataView {
    this.#touch(id);
    return this.#heap.locateWords(id);
  }

  #touch(id: number): void {
    this.#history.keep(id);
    this.#beforeChange(id);
    this.#heap.touch(id, this.#revision());
  }

  remove(id: number): void {
    this.#history.keep(id);
    this.#beforeChange(id);
    if (this.journal === undefined) this.#heap.remove(id);
    else this.journal.afterCommit(() => this.#heap.remove(id));
  }
}
