/**
 * The records of all keys, and the indexes that find them: whatever comes, changes or goes does so in all of them at once. All of it lies
 * outside of the JavaScript heap; a record is named by its id.
 */
import { hashDeadlines } from './collections/hash-deadlines.ts';
import { PageHistory } from './collections/page-history.ts';
import { childPages } from './collections/page-layout.ts';
import { ExpiryHeap } from './expiry-heap.ts';
import { IdOrder } from './id-order.ts';
import { KeyIndex } from './key-index.ts';
import type { KeyRecord, RecordImage } from './key-record.ts';
import { RecordHeap } from './record-heap.ts';
import { CreationPlaces, KeyPlaces } from './record-places.ts';
import type { ValueType } from './value-type.ts';

/** What was kept for readers that are closed is given back in such parts: some microseconds with each change. */
const FORGOTTEN_PER_CHANGE = 4;

export class Records {
  readonly heap = new RecordHeap();
  readonly pageHistory = new PageHistory(this.heap);
  /** By key. */
  readonly byKey = new IdOrder<string>(new KeyPlaces(this.heap), (id) => this.heap.remove(id));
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

  /** The id of the record with the earliest deadline, its own or that of a field. */
  get firstDue(): number | undefined {
    return this.#expiry.first;
  }

  get firstDueMs(): number | undefined {
    return this.#expiry.firstDueMs;
  }

  /** −1 when there is none. */
  idOf(key: string): number {
    return this.#index.find(key, this.#index.hash(key));
  }

  get(key: string): KeyRecord | undefined {
    const id = this.idOf(key);
    return id < 0 ? undefined : this.heap.read(id, key);
  }

  /**
   * Brings the records of these keys into the processor's cache. To find a key among millions misses the cache three times, each miss
   * waiting for the one before. Here each step is taken for all keys in a short loop, so the processor waits for many misses at once.
   */
  prefetch(keys: readonly string[]): void {
    const ids = keys.map((key) => this.#index.hash(key));
    for (let at = 0; at < ids.length; at += 1) ids[at] = this.#index.guess(ids[at] as number);
    this.heap.prefetch(ids);
  }

  /** See `KeyIndex.reserve`. */
  reserve(keys: number): void {
    this.#index.reserve(keys);
  }

  /** The key and the creation sequence must be new; in the order of keys it is the fastest. */
  add(image: RecordImage): void {
    const { key, type, value, createRevision, modifyRevision, version, expiresAtMs, createSequence } = image;
    this.create(key, type, value, createRevision, modifyRevision, version, expiresAtMs, createSequence);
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

  create(
    key: string,
    type: ValueType,
    value: string,
    createRevision: number,
    modifyRevision: number,
    version: number,
    expiresAtMs: number,
    createSequence: number,
  ): void {
    const hash = this.#index.hash(key);
    const id = this.heap.add(
      key,
      value,
      hash,
      createRevision,
      modifyRevision,
      version,
      expiresAtMs,
      createSequence,
    );
    if (type !== 'string') this.setType(id, type);
    this.byKey.add(key, id);
    this.byCreation.add(createSequence, id);
    this.#index.add(id, hash);
    if (expiresAtMs !== 0) this.#expiring += 1;
    this.#noteDue(id, expiresAtMs, hashDeadlines(type, value)?.firstMs ?? 0);
    this.#contentBytes += key.length + value.length;
    this.byKey.forgetSome(FORGOTTEN_PER_CHANGE);
  }

  remove(id: number, key: string): void {
    this.#count(this.heap.typeOf(id), -1);
    this.#contentBytes -= key.length + this.heap.valueBytesOf(id);
    this.#index.remove(id, this.heap.hashOf(id));
    if (this.heap.expiresAtMsOf(id) !== 0) this.#expiring -= 1;
    this.#expiry.remove(id);
    this.byCreation.remove(this.heap.createSequenceOf(id), id);
    // The last one: it gives the id back.
    this.byKey.remove(key, id);
    this.byKey.forgetSome(FORGOTTEN_PER_CHANGE);
  }

  setType(id: number, type: ValueType): void {
    this.#count(this.heap.typeOf(id), -1);
    this.#count(type, 1);
    this.heap.setType(id, type);
  }

  #count(type: ValueType, change: number): void {
    if (type !== 'string') this.#collections[type] += change;
  }

  setValue(id: number, value: string): void {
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
