/**
 * The records of all keys and the indexes that find them, which are always updated together. Everything lives
 * outside of the JavaScript heap, and a record is identified by its id.
 */
import assert from 'node:assert/strict';
import {
  type Contents,
  contentsOfValue,
  elementPlaces,
  encodedBytes,
  valueOfContents,
  writePlaces,
} from '../pages/collection-value.ts';
import { hashExpiries } from '../collections/named/hash-expiries.ts';
import { PageHistory } from '../pages/page-history.ts';
import { CHILD_BYTES, childPages } from '../pages/page-layout.ts';
import { Pages } from '../pages/pages.ts';
import { Sequence, type SequenceRoot } from '../pages/sequence.ts';
import { RecentContents } from '../collections/recent-contents.ts';
import { ExpiryHeap } from '../heap/expiry-heap.ts';
import { IdOrder, type OrderReader } from '../heap/id-order.ts';
import { KeyIndex } from '../heap/key-index.ts';
import type { KeyRecord, LocatedRecord, RecordHead, RecordImage } from '../heap/key-record.ts';
import { type ColdHost, RecordHeap } from '../heap/record-heap.ts';
import { CreationPlaces, KeyPlaces } from '../heap/record-places.ts';
import type { UsageMarks } from '../heap/usage-marks.ts';
import type { StoredType, ValueType } from '../heap/value-type.ts';
import { headBytesOf, treeBytesOf } from './resident-size.ts';
import { SlotCounts } from './slot-counts.ts';
import { LongStringRecord } from './strings/long-string-record.ts';
import { type PiecesPlace, StringPieces } from './strings/string-pieces.ts';
import { StringVersions } from './strings/string-versions.ts';
import { PREFETCH_KEYS_MIN, RECORD_BYTES } from '../limits.ts';
import type { StoredIndex } from '../keyspace/index-storage.ts';
import { cursorMemory, indexMemory } from './index-memory.ts';

/** Each change frees this many ids that were kept for closed readers, which takes a few microseconds. */
const RECLAIMED_PER_CHANGE = 4;

const NO_REVISION = -1;

/** A collection with more leaves than this is not written together with its key. */
const FIRST_PAGES_MAX = 16;

/** The sizes of several `Records` together. */
export class RecordTotals {
  keys = 0;
  contentBytes = 0;
  headBytes = 0;
  cursorBytes = 0;
  searchIndexes = 0;
}

export class Records {
  readonly heap: RecordHeap;
  readonly pageHistory: PageHistory;
  /** The number of views that read these records. */
  openViews = 0;
  isRetired = false;
  /** Opens a sequence for reading. */
  readonly readSequence = (root?: SequenceRoot): Sequence =>
    new Sequence(this.#readPages, refuseChange, root);
  /** Opens a string in pieces for reading. */
  readonly readPieces = ({ root, length }: PiecesPlace): StringPieces =>
    new StringPieces(this.readSequence(root), length);
  readonly stringVersions = new StringVersions(this.readPieces);
  /** The records in key order. */
  readonly byKey: IdOrder<string>;
  /**
   * The records in creation order, for `SCAN` and `RANDOMKEY`.
   *
   * A scan walks down from the newest record, and its cursor is the creation sequence number of the last one
   * that it visited. So it needs no state on the server and works on any replica. It ends even while keys are
   * being created, because they are added above it. It returns every key that exists throughout, because an
   * overwrite keeps the number.
   */
  readonly byCreation: IdOrder<number>;
  /** Defined while the eviction policy of the database is LRU or LFU. */
  usage: UsageMarks | undefined;
  readonly #index: KeyIndex;
  readonly #readPages: Pages;
  /** The keys that have an expiry time. */
  readonly #expiry: ExpiryHeap;
  /**
   * The hashes in which only fields have an expiry time. The volatile eviction policies must not find them.
   */
  readonly #fieldExpiry: ExpiryHeap;
  #slotCounts: SlotCounts | undefined;
  #searchIndexes: readonly StoredIndex[] = [];
  #contentBytes = 0;
  #headBytes = 0;
  #cursorBytes = 0;
  #totals = new RecordTotals();
  /** The highest creation sequence number so far, and its value when the newest reader was opened. */
  #newestSequence = 0;
  #newestSequenceRead = 0;
  /** The number of collections of each type. All other keys are strings. */
  readonly #collections = { list: 0, set: 0, zset: 0, hash: 0, stream: 0, json: 0, bloom: 0 };
  /** The subtrees of sequences that are no longer in use, each with its height. */
  readonly #abandoned: (readonly [page: number, height: number])[] = [];
  /** The abandoned pages that an open view may still read. */
  readonly #abandonedInViews: number[] = [];
  readonly #recent = new RecentContents();
  /** The deleted records that only a rollback needs, in the order in which nothing else needed them. */
  #retained: number[] = [];
  /** The records that have not changed after this revision are retained. */
  #retainedThrough = NO_REVISION;

  /** The seed of the hash table is not part of the state. */
  constructor(hashSeed: number, host?: ColdHost) {
    const heap = (this.heap = new RecordHeap(host));
    this.pageHistory = new PageHistory(heap);
    this.byKey = new IdOrder<string>(new KeyPlaces(heap), (id) => this.#free(id));
    this.byCreation = new IdOrder<number>(new CreationPlaces(heap), () => undefined);
    this.#index = new KeyIndex(heap, hashSeed);
    this.#readPages = new Pages(heap, refuseChange, refuseChange, this.pageHistory);
    this.#expiry = new ExpiryHeap(heap);
    this.#fieldExpiry = new ExpiryHeap(heap);
  }

  get size(): number {
    return this.#index.size;
  }

  /** Whether there is neither a key nor a search index. */
  get isEmpty(): boolean {
    return this.size === 0 && this.#searchIndexes.length === 0;
  }

  /** They are ordered by name. A change replaces the list. */
  get searchIndexes(): readonly StoredIndex[] {
    return this.#searchIndexes;
  }

  /** The caller accounts for the change of their size. */
  setSearchIndexes(indexes: readonly StoredIndex[]): void {
    this.#totals.searchIndexes += indexes.length - this.#searchIndexes.length;
    this.#searchIndexes = indexes;
    this.#totals.cursorBytes -= this.#cursorBytes;
    this.#cursorBytes = indexes.reduce((sum, index) => sum + cursorMemory(index), 0);
    this.#totals.cursorBytes += this.#cursorBytes;
  }

  /** Adds a search index, or replaces and returns the one with the same name. */
  putSearchIndex(index: StoredIndex): StoredIndex | undefined {
    const all = this.#searchIndexes;
    const position = all.findLastIndex(({ name }) => name < index.name) + 1;
    const before = all[position]?.name === index.name ? all[position] : undefined;
    this.setSearchIndexes(all.toSpliced(position, before === undefined ? 0 : 1, index));
    this.#grow(indexMemory(index) - (before === undefined ? 0 : indexMemory(before)));
    return before;
  }

  get sizeByType(): Record<ValueType, number> {
    const collections = Object.values(this.#collections).reduce((sum, count) => sum + count);
    return { string: this.size - collections, ...this.#collections };
  }

  /** The counts are maintained from the first call on, which only database 0 of a shard needs. */
  countBySlot(): SlotCounts {
    return (this.#slotCounts ??= new SlotCounts(this.heap, this.byCreation));
  }

  stopCountingBySlot(): void {
    this.#slotCounts = undefined;
  }

  /** The number of keys that have an expiry time. */
  get expiring(): number {
    return this.#expiry.size;
  }

  /** The keys that have an expiry time, in the order in which they or their first fields are due. */
  get byExpiry(): Pick<ExpiryHeap, 'first' | 'firstDueMs' | 'at'> {
    return this.#expiry;
  }

  /** An estimate of the mean expiry time, or 0 if there is none. */
  get meanExpiryMs(): number {
    return this.#expiry.meanExpiryMs;
  }

  /** The bytes of all keys and values, including the elements of collections and search indexes. */
  get contentBytes(): number {
    return this.#contentBytes;
  }

  /** See `headBytesOf`. */
  get headBytes(): number {
    return this.#headBytes;
  }

  /** The part of `contentBytes` that the cursors of search indexes take. */
  get cursorBytes(): number {
    return this.#cursorBytes;
  }

  /** The memory that the indexes take. */
  get indexBytes(): number {
    const orderBytes = this.byKey.bytes + this.byCreation.bytes;
    return this.heap.addressBytes + this.#index.bytes + orderBytes + (this.usage?.bytes ?? 0);
  }

  /** The ID of the record with the earliest expiry time, either its own or that of a hash field. */
  get firstDue(): number | undefined {
    return this.#dueFirst().first;
  }

  get firstDueMs(): number | undefined {
    return this.#dueFirst().firstDueMs;
  }

  /** The earliest expiry time of a record or its fields, or 0 if there is none. */
  dueMsOf({ id, expiresAtMs }: KeyRecord<StoredType>): number {
    return this.#expiryOf(expiresAtMs).dueMsOf(id);
  }

  #dueFirst(): ExpiryHeap {
    return this.#fieldExpiry.isDueBefore(this.#expiry) ? this.#fieldExpiry : this.#expiry;
  }

  #expiryOf(expiresAtMs: number): ExpiryHeap {
    return expiresAtMs === 0 ? this.#fieldExpiry : this.#expiry;
  }

  /** Takes these records out of the totals that have included them so far, and adds them to others. */
  countIn(totals: RecordTotals): void {
    this.#totals.keys -= this.size;
    this.#totals.contentBytes -= this.#contentBytes;
    this.#totals.headBytes -= this.#headBytes;
    this.#totals.cursorBytes -= this.#cursorBytes;
    this.#totals.searchIndexes -= this.#searchIndexes.length;
    this.#totals = totals;
    totals.searchIndexes += this.#searchIndexes.length;
    totals.keys += this.size;
    totals.contentBytes += this.#contentBytes;
    totals.headBytes += this.#headBytes;
    totals.cursorBytes += this.#cursorBytes;
  }

  #grow(bytes: number): void {
    this.#contentBytes += bytes;
    this.#totals.contentBytes += bytes;
  }

  #growHeads(bytes: number): void {
    this.#headBytes += bytes;
    this.#totals.headBytes += bytes;
  }

  #resizeValue(fromBytes: number, toBytes: number): void {
    if (fromBytes === toBytes) return;
    this.#grow(toBytes - fromBytes);
    this.#growHeads(headBytesOf(0, toBytes, 0) - headBytesOf(0, fromBytes, 0));
  }

  /** Returns −1 if there is no such key. */
  idOf(key: string): number {
    return this.#index.find(key);
  }

  get(key: string): KeyRecord | undefined {
    const id = this.idOf(key);
    return id < 0 ? undefined : this.read(id, key);
  }

  /** Returns a record as commands see it. Pass `key` if it is already known. */
  read(id: number, key?: string): KeyRecord {
    const stored = this.heap.read(id, key);
    return stored.type === 'pieces'
      ? new LongStringRecord(this.heap, stored, this.readPieces)
      : (stored as KeyRecord);
  }

  /** Opens a reader on the current keys from `key` on. Their records stay in memory until it is closed. */
  openKeyOrder(key: string): OrderReader {
    this.#newestSequenceRead = this.#newestSequence;
    return this.byKey.open(key);
  }

  /** The record must hold a collection. */
  contentsOf(id: number): Contents {
    return this.#recent.get(id) ?? this.#decode(id);
  }

  #decode(id: number): Contents {
    const contents = contentsOfValue(this.heap.valueOf(id));
    this.#recent.set(id, contents);
    return contents;
  }

  /**
   * Returns the pages of a small collection in sequences, without reading the disk. The record may be a copy,
   * whose pages are gone, so the result is only a hint.
   */
  firstPagesOf(id: number): number[] {
    const { heap } = this;
    if (!heap.pointsToPages(id)) return [];
    const pages = (elementPlaces(heap.valueOf(id))?.roots ?? []).flatMap(({ page, height }) => {
      if (height !== 1 || !heap.isLeaving(page) || !heap.isPage(page) || !heap.pointsToPages(page))
        return [page];
      const isSmall = heap.valueBytesOf(page) <= FIRST_PAGES_MAX * CHILD_BYTES;
      return isSmall ? childPages(heap.valueOf(page)) : [];
    });
    return pages.filter((page) => page >= 0 && page < heap.idLimit);
  }

  /** Like `setValue`, for a collection. The value of a large one is never cold, and is rewritten in place. */
  setContents(id: number, contents: Contents): void {
    const { heap } = this;
    if (
      typeof contents === 'string' ||
      encodedBytes(contents) !== heap.valueBytesOf(id) ||
      !heap.pointsToPages(id)
    ) {
      this.setValue(id, valueOfContents(contents));
    } else {
      this.#growHeads(treeBytesOf(contents) - treeBytesOf(this.contentsOf(id)));
      const ownAt = writePlaces(heap.locateWords(id), heap.start, contents);
      if (ownAt < heap.end) heap.locate(id).latin1Write(contents.own, ownAt, heap.end - ownAt);
    }
    this.#recent.set(id, contents);
  }

  get gainsByPrefetch(): boolean {
    return this.size >= PREFETCH_KEYS_MIN;
  }

  /** See `KeyIndex.prefetch`. */
  prefetch(keys: readonly string[]): void {
    this.#index.prefetch(keys);
  }

  /** Does some of the deferred maintenance of the indexes and the heap. Returns whether more remains. */
  tidy(): boolean {
    // The heap comes last, because its budget is what the indexes leave.
    return this.#index.tidy() || this.byKey.tidy() || this.byCreation.tidy() || this.heap.tidy();
  }

  /** Called when these records have been replaced, so that watches and reads do not keep them for ever. */
  retire(): void {
    this.stringVersions.close();
    this.pageHistory.retire(this.#contentBytes);
    if (this.isRetired) return;
    this.isRetired = true;
    const { runs } = this.heap;
    if (runs === undefined || (runs.isEmpty && this.openViews === 0)) return;
    runs.tier.removeLater(() => {
      const isUnread = this.openViews === 0 && !this.pageHistory.hasReaders;
      if (isUnread) runs.removeAll();
      return isUnread;
    });
  }

  /** See `KeyIndex.reserve`. */
  reserve(keys: number): void {
    this.#index.reserve(keys);
  }

  /** The key and the creation sequence number must be new. Adding records in key order is the fastest. */
  add(image: RecordImage): void {
    const { key, type, value } = image;
    const id = this.#enter(image, value.length);
    this.heap.setValue(id, value);
    this.#index.add(id, this.#index.hash(key));
    if (type !== 'string') this.setType(id, type);
    const expiries = hashExpiries(type, value);
    if (expiries !== undefined) this.#noteDue(id, image.expiresAtMs, expiries.firstMs);
    this.byKey.reclaim(RECLAIMED_PER_CHANGE);
  }

  /** Like `add`, for a value of `length` bytes that is on disk already. `dueMs` is as in `dueMsOf`. */
  addCold(head: RecordHead, length: number, dueMs: number, place: number, position: number): void {
    const id = this.#enter(head, 0);
    this.#resizeValue(0, length);
    this.heap.makeCold(id, place, position);
    this.#index.add(id, this.#index.hash(head.key));
    if (head.type !== 'string') this.setType(id, head.type);
    if (dueMs !== head.expiresAtMs) this.#noteDue(id, head.expiresAtMs, dueMs);
  }

  /** Like `add`, for many strings whose values are in `source`. */
  addStrings(records: readonly LocatedRecord[], source: Buffer): void {
    const ids = records.map((record) => {
      const id = this.#enter(record, record.valueEnd - record.valueStart);
      source.copy(this.heap.locate(id), this.heap.start, record.valueStart, record.valueEnd);
      return id;
    });
    this.#index.addAll(
      ids,
      records.map(({ key }) => this.#index.hash(key)),
    );
  }

  /** Creates a record. The caller must write its value and add it to the hash table. */
  #enter(head: RecordHead, valueBytes: number): number {
    const { key, expiresAtMs, createSequence } = head;
    const id = this.heap.allocate(
      key,
      valueBytes,
      head.createRevision,
      head.modifyRevision,
      head.version,
      expiresAtMs,
      createSequence,
    );
    if (createSequence > this.#newestSequence) this.#newestSequence = createSequence;
    this.byKey.add(key, id);
    this.byCreation.add(createSequence, id);
    this.#slotCounts?.note(key, createSequence, 1);
    this.#totals.keys += 1;
    this.#grow(key.length + valueBytes);
    this.#growHeads(headBytesOf(key.length, valueBytes, expiresAtMs));
    if (expiresAtMs !== 0) this.#expiry.place(id, expiresAtMs);
    this.usage?.noteCreated(id);
    return id;
  }

  /** Accounts for a change in the size of elements that are stored outside of their collection's value. */
  addElementBytes(bytes: number): void {
    this.#grow(bytes);
  }

  /** Schedules a subtree of a sequence to be freed. That happens in steps, because it may have many pages. */
  abandon(page: number, height: number): void {
    this.#abandoned.push([page, height]);
  }

  /**
   * Frees up to `pagesMax` abandoned pages, and returns whether more can be freed now. `viewRevision` is that
   * of the newest open view, if there is one. A page that has not changed since then waits, because the view
   * may still read it. Any other page is newer than the views, or they have a copy of it.
   */
  removeAbandoned(pagesMax: number, viewRevision: number | undefined): boolean {
    for (let left = pagesMax; left > 0; left -= 1) {
      const waiting = viewRevision === undefined ? this.#abandonedInViews.pop() : undefined;
      const last = waiting === undefined ? this.#abandoned.pop() : ([waiting, 0] as const);
      if (last === undefined) return false;
      const [page, height] = last;
      if (height > 0)
        for (const child of childPages(this.heap.valueOf(page))) this.#abandoned.push([child, height - 1]);
      if (viewRevision !== undefined && this.heap.isUnchangedSince(page, viewRevision)) {
        this.#abandonedInViews.push(page);
        continue;
      }
      this.pageHistory.remove(page);
    }
    return true;
  }

  remove(id: number, key: string): void {
    this.#countTrees(id, -1);
    this.#recent.delete(id);
    this.#count(this.heap.typeOf(id), -1);
    const valueBytes = this.heap.valueBytesOf(id);
    const bytes = key.length + valueBytes;
    this.#growHeads(-headBytesOf(key.length, valueBytes, this.heap.expiresAtMsOf(id)));
    this.#totals.keys -= 1;
    this.#grow(-bytes);
    this.pageHistory.keepIfPinned(id);
    this.pageHistory.noteDeleted(bytes + RECORD_BYTES);
    this.#index.remove(id, this.#index.hash(key));
    this.#expiryOf(this.heap.expiresAtMsOf(id)).remove(id);
    const sequence = this.heap.createSequenceOf(id);
    this.byCreation.remove(sequence, id);
    this.#slotCounts?.note(key, sequence, -1);
    // This comes last, because it frees the id.
    this.byKey.remove(key, id, sequence > this.#newestSequenceRead);
    this.byKey.reclaim(RECLAIMED_PER_CHANGE);
  }

  /** From now on, deleted records stay readable if they have not changed after this revision. */
  retainThrough(revision: number): void {
    this.#retainedThrough = revision;
  }

  /** Frees a retained record early if it is the last one, so that a rollback reuses the memory as it goes. */
  release(id: number): void {
    if (this.#retained.at(-1) === id) this.heap.remove(this.#retained.pop() as number);
  }

  releaseRetained(): void {
    this.#retainedThrough = NO_REVISION;
    if (this.#retained.length === 0) return;
    for (const id of this.#retained) this.heap.remove(id);
    this.#retained = [];
  }

  #free(id: number): void {
    const revision = this.#retainedThrough;
    if (revision !== NO_REVISION && this.heap.modifyRevisionOf(id) <= revision) this.#retained.push(id);
    else this.heap.remove(id);
  }

  setType(id: number, type: StoredType): void {
    this.#count(this.heap.typeOf(id), -1);
    this.#count(type, 1);
    this.#countTrees(id, -1);
    this.heap.setType(id, type);
    this.#countTrees(id, 1);
  }

  #countTrees(id: number, sign: 1 | -1): void {
    if (!this.heap.pointsToPages(id)) return;
    const bytes = treeBytesOf(this.#recent.get(id) ?? contentsOfValue(this.heap.valueOf(id)));
    if (bytes > 0) this.#growHeads(sign * bytes);
  }

  #count(type: StoredType, change: number): void {
    if (type !== 'string' && type !== 'pieces') this.#collections[type] += change;
  }

  setValue(id: number, value: string): void {
    const isString = this.heap.typeOf(id) === 'string';
    if (!isString) this.#countTrees(id, -1);
    this.#recent.delete(id);
    this.#resizeValue(this.heap.valueBytesOf(id), value.length);
    this.heap.setValue(id, value);
    if (!isString) this.#countTrees(id, 1);
  }

  append(id: number, tail: string): void {
    const bytes = this.heap.valueBytesOf(id);
    this.#resizeValue(bytes, bytes + tail.length);
    this.heap.append(id, tail);
  }

  /**
   * An expiry time of 0 means none. `fieldsFromMs` is the earliest expiry time among the fields of a hash.
   */
  setExpiry(id: number, expiresAtMs: number, fieldsFromMs: number): void {
    const beforeMs = this.heap.expiresAtMsOf(id);
    this.#growHeads(headBytesOf(0, 0, expiresAtMs) - headBytesOf(0, 0, beforeMs));
    const before = this.#expiryOf(beforeMs);
    if (before !== this.#expiryOf(expiresAtMs)) before.remove(id);
    this.heap.setExpiresAtMs(id, expiresAtMs);
    this.#noteDue(id, expiresAtMs, fieldsFromMs);
  }

  #noteDue(id: number, expiresAtMs: number, fieldsFromMs: number): void {
    const dueMs =
      expiresAtMs === 0 || fieldsFromMs === 0
        ? Math.max(expiresAtMs, fieldsFromMs)
        : Math.min(expiresAtMs, fieldsFromMs);
    if (dueMs === 0) this.#fieldExpiry.remove(id);
    else this.#expiryOf(expiresAtMs).place(id, dueMs);
  }
}

function refuseChange(): never {
  assert.fail('view-keeps: a page changes only after open views have a copy');
}
