/**
 * The pages of large collections. A page is stored in the record heap as a record without a key, and is in no
 * index. Open views get a copy before a page is changed or removed.
 */
import type { RecordHeap } from '../heap/record-heap.ts';
import { PageHistory } from './page-history.ts';
import { WORD_BYTES } from './page-layout.ts';

/** Records the changes of pages, so that they can be rolled back. */
export interface PageJournal {
  pageCreated(heap: RecordHeap, page: number): void;
  /** Must be called before `removed` bytes of a page are replaced with `inserted` others. */
  keepBytes(heap: RecordHeap, page: number, position: number, removed: number, inserted: number): void;
  /** Forgets a page that was created since the journal began. Returns false for any other page. */
  forgetNewPage(heap: RecordHeap, page: number): boolean;
  afterCommit(action: () => void): void;
}

/** Decides which version of a page is visible, and keeps the versions that are still needed. */
type PageVersions = Pick<PageHistory, 'idOf' | 'keep' | 'needs'>;

export class Pages {
  /** Defined while a transaction or a script runs. */
  journal: PageJournal | undefined;
  readonly #heap: RecordHeap;
  readonly #history: PageVersions;
  /** Called before a page is changed or removed. */
  readonly #beforeChange: (id: number) => void;
  /**
   * Returns the current command's revision, so that the pages it creates or changes are newer than all views.
   */
  readonly #revision: () => number;
  /** Whether an open view may read the page. */
  readonly #isInView: (id: number) => boolean;

  constructor(
    heap: RecordHeap,
    revision: () => number,
    beforeChange: (id: number) => void,
    history: PageVersions = new PageHistory(heap),
    isInView: (id: number) => boolean = () => false,
  ) {
    this.#isInView = isInView;
    this.#history = history;
    this.#heap = heap;
    this.#revision = revision;
    this.#beforeChange = beforeChange;
  }

  /** The start offset of the most recently located page. */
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

  /** See `RecordHeap.locatePart`. A leaf with several entries is always valid as a whole. */
  locatePart(id: number, from: number, to: number): Buffer {
    return this.#heap.locatePart(this.#history.idOf(id), from, to);
  }

  /** See `RecordHeap.makeWritable`. */
  makeWritable(id: number): void {
    this.#heap.makeWritable(id);
  }

  lengthOf(id: number): number {
    return this.#heap.valueBytesOf(this.#history.idOf(id));
  }

  bytesOf(id: number): string {
    return this.#heap.valueOf(this.#history.idOf(id));
  }

  /** Loads a leaf into the CPU cache before its entries are searched. */
  prefetch(id: number, entries: number): void {
    this.#heap.prefetchParts(this.#history.idOf(id), entries);
  }

  createNode(bytes: string): number {
    return this.#created(this.#heap.addNode(bytes, this.#revision()));
  }

  /** Creates a leaf. `roomBytes` is the size that it is expected to reach. */
  create(bytes: string, roomBytes?: number): number {
    return this.#created(this.#heap.addPage(bytes, this.#revision(), roomBytes));
  }

  /** Creates the leaf of a long entry. See `RecordHeap.addLongPage`. */
  createLong(parts: readonly string[], bytes: number): number {
    return this.#created(this.#heap.addLongPage(parts, bytes, this.#revision()));
  }

  /** Creates a page with the content of the leaf of a long entry, which may be in another database. */
  duplicate(source: Pages, id: number): number {
    const heap = this.#heap;
    const copy = heap.addLongPage([], source.lengthOf(id), this.#revision());
    const target = heap.locate(copy);
    const at = heap.start;
    // The allocation may have moved the source, so it is located again.
    source.locate(id).copy(target, at, source.start, source.end);
    return this.#created(copy);
  }

  #created(id: number): number {
    this.journal?.pageCreated(this.#heap, id);
    return id;
  }

  /** Replaces `removed` bytes with `inserted`. */
  splice(id: number, position: number, removed: number, inserted: string): void {
    this.#touch(id, position, removed, inserted.length);
    this.#heap.splice(id, position, removed, inserted);
  }

  setWord(id: number, position: number, word: number): void {
    this.#touch(id, position, WORD_BYTES, WORD_BYTES);
    this.#heap.locateWords(id).setInt32(this.#heap.start + position, word);
  }

  #touch(id: number, position: number, removed: number, inserted: number): void {
    this.journal?.keepBytes(this.#heap, id, position, removed, inserted);
    this.#history.keep(id);
    this.#beforeChange(id);
    this.#heap.touch(id, this.#revision());
  }

  /** Frees a page at once, unless a view, a paused read or a rollback may need it. Returns whether it did. */
  removeIfUnseen(id: number): boolean {
    if (this.#isInView(id) || this.#history.needs(id)) return false;
    if (this.journal?.forgetNewPage(this.#heap, id) === false) return false;
    this.#heap.remove(id);
    return true;
  }

  remove(id: number): void {
    this.#history.keep(id);
    this.#beforeChange(id);
    if (this.journal === undefined) this.#heap.remove(id);
    else this.journal.afterCommit(() => this.#heap.remove(id));
  }
}
