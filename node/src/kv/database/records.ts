/**
 * The records of all keys, and the indexes that find them: whatever comes, changes or goes does so in all of them at once. All of it lies
 * outside of the JavaScript heap; a record is named by its id.
 */
import { hashDeadlines } from '../collections/named/hash-deadlines.ts';
import { PageHistory } from '../collections/pages/page-history.ts';
import { childPages } from '../collections/pages/page-layout.ts';
import { ExpiryHeap } from '../heap/expiry-heap.ts';
import { IdOrder } from '../heap/id-order.ts';
import { KeyIndex } from '../heap/key-index.ts';
import type { KeyRecord, LocatedRecord, RecordHead, RecordImage } from '../heap/key-record.ts';
import { RecordHeap } from '../heap/record-heap.ts';
import { CreationPlaces, KeyPlaces } from '../heap/record-places.ts';
import type { ValueType } from '../heap/value-type.ts';

/** What was kept for readers that are closed is given back in such parts: some microseconds with each change. */
const RECLAIMED_PER_CHANGE = 4;

/** The index of fewer keys stays in the processor's cache. */
const PREFETCH_KEYS_MIN = 20_000;

const NONE = -1;

export class Records {
  readonly heap = new RecordHeap();
  readonly pageHistory = new PageHistory(this.heap);
  /** By key. */
  readonly byKey = new IdOrder<string>(new KeyPlaces(this.heap), (id) => this.#free(id));
  /**
   * By creation, for `SCAN` and `RANDOMKEY`.
   *
   * A scan walks downward from the newest record, and its cursor is the creation sequence of the last one it
   * visited. So a scan needs no state at a server and works on any replica, ends although keys are being created (they
   * come in above it), and meets every key that is present throughout, because an overwrite keeps the sequence.
   */
  readonly byCreation = new IdOrder<number>(new CreationPlaces(this.heap), () => undefined);
  readonly #index: KeyIndex;
  readonly #expiry = new ExpiryHeap(this.heap);
  /** Hashes are in it, too, that have no deadline of their own, while their fields do. */
  #expiring = 0;
  #contentBytes = 0;
  /** How many of each type. The other keys are strings, which need no counting. */
  readonly #collections = { list: 0, set: 0, zset: 0, hash: 0, stream: 0 };
  /** Parts of sequences that are not in use any more, each with its height. */
  readonly #abandoned: (readonly [page: number, height: number])[] = [];
  /** The collection whose value was read or written last, and that value: commands about one key often follow each other. */
  #openId = NONE;
  #openValue = '';
  /** Records that stay in the heap after their deletion; true once nothing else needs them there. */
  readonly #retained = new Map<number, boolean>();

  /** The seed of the hash table is no part of the state. */
  constructor(hashSeed: number) {
    this.#index = new KeyIndex(this.heap, hashSeed);
  }

  get size(): number {
    return this.#index.size;
  }

  get sizeByType(): Record<ValueType, number> {
    const collections = Object.values(this.#collections).reduce((sum, count) => sum + count);
    return { string: this.size - collections, ...this.#collections };
  }

  /** How many have a deadline. */
  get expiring(): number {
    return this.#expiring;
  }

  /** Of those, estimated; 0 without any. */
  get meanDeadlineMs(): number {
    return this.#expiry.meanDeadlineMs;
  }

  /** The bytes of all keys and values, elements of collections included. */
  get contentBytes(): number {
    return this.#contentBytes;
  }

  /** What the indexes of all keys take. */
  get indexBytes(): number {
    return this.heap.addressBytes + this.#index.bytes + this.byKey.bytes + this.byCreation.bytes;
  }

  /** The id of the record with the earliest deadline, its own or that of a field. */
  get firstDue(): number | undefined {
    return this.#expiry.first;
  }

  get firstDueMs(): number | undefined {
    return this.#expiry.firstDueMs;
  }

  /** −1 when there is none. */
  idOf(key: string): number {
    return this.#index.find(key);
  }

  get(key: string): KeyRecord | undefined {
    const id = this.idOf(key);
    return id < 0 ? undefined : this.heap.read(id, key);
  }

  collectionValueOf(id: number): string {
    if (id !== this.#openId) {
      this.#openId = id;
      this.#openValue = this.heap.valueOf(id);
    }
    return this.#openValue;
  }

  get gainsByPrefetch(): boolean {
    return this.size >= PREFETCH_KEYS_MIN;
  }

  /** See `KeyIndex.prefetch`. */
  prefetch(keys: readonly string[]): void {
    this.#index.prefetch(keys);
  }

  /** Does some of the work that changes have left to the indexes and the heap. True when more is left. */
  tidy(): boolean {
    // The heap is last: its budget is what the indexes leave.
    return this.#index.tidy() || this.byKey.tidy() || this.byCreation.tidy() || this.heap.tidy();
  }

  /** See `KeyIndex.reserve`. */
  reserve(keys: number): void {
    this.#index.reserve(keys);
  }

  /** The key and the creation sequence must be new; in the order of keys it is the fastest. */
  add(image: RecordImage): void {
    const { key, type, value } = image;
    const id = this.#enter(image, value.length);
    this.heap.setValue(id, value);
    this.#index.add(id, this.#index.hash(key));
    if (type !== 'string') this.setType(id, type);
    const deadlines = hashDeadlines(type, value);
    if (deadlines !== undefined) this.#noteDue(id, image.expiresAtMs, deadlines.firstMs);
    this.byKey.reclaim(RECLAIMED_PER_CHANGE);
  }

  /** The same for many strings whose values lie in `source`. */
  addStrings(records: readonly LocatedRecord[], source: Buffer): void {
    const ids = records.map((record) => {
      const id = this.#enter(record, record.valueEnd - record.valueStart);
      source.copy(this.heap.locate(id), this.heap.start, record.valueStart, record.valueEnd);
      return id;
    });
    this.#index.addAll(ids);
  }

  /** Makes a record whose value is still to be written, and which the hash table does not know yet. */
  #enter(head: RecordHead, valueBytes: number): number {
    const { key, expiresAtMs, createSequence } = head;
    const hash = this.#index.hash(key);
    const id = this.heap.allocate(
      key,
      valueBytes,
      hash,
      head.createRevision,
      head.modifyRevision,
      head.version,
      expiresAtMs,
      createSequence,
    );
    this.byKey.add(key, id);
    this.byCreation.add(createSequence, id);
    this.#contentBytes += key.length + valueBytes;
    if (expiresAtMs !== 0) {
      this.#expiring += 1;
      this.#expiry.place(id, expiresAtMs);
    }
    return id;
  }

  /** The elements of a collection, which lie outside of its value, take so much more or less. */
  addElementBytes(bytes: number): void {
    this.#contentBytes += bytes;
  }

  /** The pages of a part of a sequence are given back in steps: there may be many. */
  abandon(page: number, height: number): void {
    this.#abandoned.push([page, height]);
  }

  get hasAbandoned(): boolean {
    return this.#abandoned.length > 0;
  }

  /** Gives back so many abandoned pages. No view may be open, since it may still come to them. */
  removeAbandoned(pagesMax: number): void {
    for (let left = pagesMax; left > 0; left -= 1) {
      const last = this.#abandoned.pop();
      if (last === undefined) return;
      const [page, height] = last;
      if (height > 0)
        for (const child of childPages(this.heap.valueOf(page))) this.#abandoned.push([child, height - 1]);
      this.pageHistory.keep(page);
      this.heap.remove(page);
    }
  }

  remove(id: number, key: string): void {
    this.#openId = NONE;
    this.#count(this.heap.typeOf(id), -1);
    this.#contentBytes -= key.length + this.heap.valueBytesOf(id);
    this.#index.remove(id, this.heap.hashOf(id));
    if (this.heap.expiresAtMsOf(id) !== 0) this.#expiring -= 1;
    this.#expiry.remove(id);
    this.byCreation.remove(this.heap.createSequenceOf(id), id);
    // The last one: it gives the id back.
    this.byKey.remove(key, id);
    this.byKey.reclaim(RECLAIMED_PER_CHANGE);
  }

  /** Keeps the bytes of a record that is about to be deleted readable until `release`. */
  retain(id: number): void {
    this.#retained.set(id, false);
  }

  release(id: number): void {
    if (this.#retained.get(id) === true) this.heap.remove(id);
    this.#retained.delete(id);
  }

  #free(id: number): void {
    if (this.#retained.size > 0 && this.#retained.has(id)) this.#retained.set(id, true);
    else this.heap.remove(id);
  }

  setType(id: number, type: ValueType): void {
    this.#openId = NONE;
    this.#count(this.heap.typeOf(id), -1);
    this.#count(type, 1);
    this.heap.setType(id, type);
  }

  #count(type: ValueType, change: number): void {
    if (type !== 'string') this.#collections[type] += change;
  }

  setValue(id: number, value: string): void {
    if (id === this.#openId) this.#openValue = value;
    this.#contentBytes += value.length - this.heap.valueBytesOf(id);
    this.heap.setValue(id, value);
  }

  append(id: number, tail: string): void {
    this.#contentBytes += tail.length;
    this.heap.append(id, tail);
  }

  /** 0 is no deadline. `fieldsFromMs`: the first of the fields of a hash. */
  setDeadline(id: number, expiresAtMs: number, fieldsFromMs: number): void {
    this.#expiring += Number(expiresAtMs !== 0) - Number(this.heap.expiresAtMsOf(id) !== 0);
    this.heap.setExpiresAtMs(id, expiresAtMs);
    this.#noteDue(id, expiresAtMs, fieldsFromMs);
  }

  #noteDue(id: number, expiresAtMs: number, fieldsFromMs: number): void {
    const dueMs =
      expiresAtMs === 0 || fieldsFromMs === 0
        ? Math.max(expiresAtMs, fieldsFromMs)
        : Math.min(expiresAtMs, fieldsFromMs);
    if (dueMs === 0) this.#expiry.remove(id);
    else this.#expiry.place(id, dueMs);
  }
}
