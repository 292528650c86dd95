/**
 * Keeps earlier versions of pages for commands that run in steps. A moment is a point-in-time view. While one
 * is open, a page is copied before its first change after the newest moment. That copy also serves all
 * earlier moments without their own, so the cost of a change does not depend on how many are open.
 */
import { KEPT_PAGE_BYTES_MAX, RECORD_BYTES } from '../limits.ts';
import type { RecordHeap } from '../heap/record-heap.ts';
import { isDocumentType } from '../heap/value-type.ts';

const NONE = -1;
const MAP_ENTRY_BYTES = 48;

/** A read in steps. */
export interface MomentReader {
  readonly moment: number;
  /** Called when its moment is dropped because too much is kept for it. It must close the moment. */
  lose(): void;
}

interface Copy {
  readonly page: number;
  /** The record that holds the copy. Both fields are `NONE` for bytes that are kept elsewhere. */
  readonly id: number;
  bytes: number;
  /** The newest moment at the time of the copy. */
  readonly moment: number;
  /** The next copy in order of creation, of any page. */
  next: Copy | undefined;
}

export class PageHistory {
  /** The number of open readers of the key order. A deleted key stays in memory for them. */
  keyReaders = 0;
  /** The moment (a saved version of the pages) that is being read, or undefined for the current pages. */
  #shown: number | undefined;
  /** The moment just before the paused write. */
  #beforeWrite: number | undefined;
  readonly #heap: RecordHeap;
  /** The open moments in ascending order. */
  readonly #open: number[] = [];
  #newest = 0;
  /** Pages with a later revision than this are not visible in any moment. */
  #revision = 0;
  /** The copies of each page, oldest first. */
  readonly #copies = new Map<number, Copy[]>();
  #first: Copy | undefined;
  #last: Copy | undefined;
  #bytes = 0;
  #bytesMax = KEPT_PAGE_BYTES_MAX;
  /** The records of keys that are kept like pages, each with the number of reads that need it. */
  readonly #pins = new Map<number, number>();
  /** See `pinDocuments`. */
  readonly #documentPins: Map<number, number>[] = [];
  readonly #readers = new Set<MomentReader>();

  constructor(heap: RecordHeap) {
    this.#heap = heap;
  }

  /** Whether a command in steps may still read the records. */
  get hasReaders(): boolean {
    return this.#open.length > 0 || this.keyReaders > 0;
  }

  /** Preserves the currently visible pages until the returned moment is closed. */
  open(revision: number): number {
    if (this.#shown === undefined) this.#newest += 1;
    this.#revision = revision;
    this.#open.push(this.#newest);
    return this.#newest;
  }

  close(moment: number): void {
    this.#open.splice(this.#open.indexOf(moment), 1);
  }

  /** The reader must be added when its moment is opened, and removed when it is closed. */
  addReader(reader: MomentReader): void {
    this.#readers.add(reader);
  }

  removeReader(reader: MomentReader): void {
    this.#readers.delete(reader);
    this.close(reader.moment);
  }

  /** Called when the store has replaced these records, whose `bytes` only the readers keep in memory now. */
  retire(bytes: number): void {
    if (bytes > this.#bytesMax) for (const reader of this.#readers) reader.lose();
  }

  /** Counts a deleted record towards the limit, if it has to stay for a reader of the key order. */
  noteDeleted(bytes: number): void {
    if (this.keyReaders > 0) this.#countKeptElsewhere(bytes);
  }

  #countKeptElsewhere(bytes: number): void {
    if (this.#open.length === 0) return;
    if (this.#last?.id === NONE && this.#last.moment === this.#newest) {
      this.#last.bytes += bytes;
      this.#bytes += bytes;
    } else this.#append({ page: NONE, id: NONE, bytes, moment: this.#newest, next: undefined });
  }

  #isOpen(moment: number): boolean {
    return moment >= (this.#open[0] ?? Number.POSITIVE_INFINITY);
  }

  /** Runs `work` on the pages of a moment, or on the current pages. */
  at<Result>(moment: number | undefined, work: () => Result): Result {
    this.#shown = moment;
    const result = work();
    this.#shown = this.#beforeWrite;
    return result;
  }

  /** Keeps showing the pages as they are now, until `showChanges` is called. */
  hideChanges(revision: number): void {
    this.#shown = this.#beforeWrite = this.open(revision);
  }

  showChanges(): void {
    this.close(this.#beforeWrite as number);
    this.#shown = this.#beforeWrite = undefined;
  }

  /** The record that holds the currently visible version of a page. */
  idOf(page: number): number {
    return this.#shown === undefined ? page : this.#idAt(page, this.#shown);
  }

  /** Whether an open moment may read the page as it is now. */
  needs(page: number): boolean {
    if (this.#open.length === 0 || !this.#heap.isUnchangedSince(page, this.#revision)) return false;
    return this.#copies.get(page)?.at(-1)?.moment !== this.#newest;
  }

  /** Must be called before a page is changed, or removed other than by `remove`. */
  keep(page: number): void {
    if (this.needs(page)) this.#add(page, this.#heap.copy(page));
  }

  /** Makes the moments keep the record of a key, until `unpin` is called. */
  pin(id: number): void {
    this.#pins.set(id, (this.#pins.get(id) ?? 0) + 1);
  }

  unpin(id: number): void {
    const count = this.#pins.get(id) as number;
    if (count > 1) this.#pins.set(id, count - 1);
    else this.#pins.delete(id);
  }

  /**
   * Makes the moments keep the records of all hashes and JSON documents, until the result is called. A key
   * may lose its id, so `changedIds` receives the id of each one that changes, by creation sequence number.
   */
  pinDocuments(changedIds: Map<number, number>): () => void {
    this.#documentPins.push(changedIds);
    return () => void this.#documentPins.splice(this.#documentPins.indexOf(changedIds), 1);
  }

  /** Must be called before the record of a key is changed or removed. */
  keepIfPinned(id: number): void {
    if (this.#pins.size > 0 && this.#pins.has(id)) this.keep(id);
    if (this.#documentPins.length > 0) this.#keepDocument(id);
  }

  #keepDocument(id: number): void {
    const heap = this.#heap;
    if (!isDocumentType(heap.typeOf(id)) || heap.modifyRevisionOf(id) > this.#revision) return;
    const createSequence = heap.createSequenceOf(id);
    let entries = 0;
    for (const changedIds of this.#documentPins) {
      if (changedIds.has(createSequence)) continue;
      changedIds.set(createSequence, id);
      entries += 1;
    }
    if (entries === 0) return;
    this.keep(id);
    this.#countKeptElsewhere(RECORD_BYTES + entries * MAP_ENTRY_BYTES);
  }

  /** Frees a page as soon as no open moment needs it. Until then it serves as its own copy. */
  remove(page: number): void {
    if (this.needs(page)) this.#add(page, page);
    else this.#heap.remove(page);
  }

  #add(page: number, id: number): void {
    const copies = this.#copies.get(page) ?? [];
    const copy: Copy = {
      page,
      id,
      bytes: this.#heap.valueBytesOf(page),
      moment: this.#newest,
      next: undefined,
    };
    copies.push(copy);
    this.#copies.set(page, copies);
    this.#append(copy);
  }

  #append(copy: Copy): void {
    this.#bytes += copy.bytes;
    if (this.#last === undefined) this.#first = copy;
    else this.#last.next = copy;
    this.#last = copy;
  }

  /** Frees up to `copiesMax` copies that no open moment needs. Returns whether more remain. */
  reclaim(copiesMax: number, bytesMax = KEPT_PAGE_BYTES_MAX): boolean {
    const oldest = this.#open[0];
    this.#bytesMax = bytesMax;
    if (this.#bytes > bytesMax && this.#unused() === undefined && oldest !== this.#beforeWrite) {
      for (const reader of this.#readers) if (reader.moment === oldest) reader.lose();
    }
    for (let left = copiesMax; left > 0; left -= 1) {
      const copy = this.#unused();
      if (copy === undefined) return false;
      this.#bytes -= copy.bytes;
      if (copy.id !== NONE) this.#free(copy);
      this.#first = copy.next;
      if (copy === this.#last) this.#last = undefined;
    }
    return true;
  }

  #free({ page, id }: Copy): void {
    const copies = this.#copies.get(page) as Copy[];
    copies.shift();
    if (copies.length === 0) this.#copies.delete(page);
    this.#heap.remove(id);
  }

  #unused(): Copy | undefined {
    const copy = this.#first;
    return copy !== undefined && !this.#isOpen(copy.moment) ? copy : undefined;
  }

  #idAt(page: number, moment: number): number {
    return this.#copies.get(page)?.find((copy) => copy.moment >= moment)?.id ?? page;
  }
}
