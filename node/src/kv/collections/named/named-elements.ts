/**
 * The elements of a hash or a set during a command, in either representation. A small collection is packed
 * into the value of its record in insertion order, as in Redis. A large one is converted to a sequence, and
 * is never converted back.
 *
 *     const hash = new NamedElements(keyspace, key, HASH_RULES);
 *     hash.set('field', 'value');
 *     hash.save();
 */
import type { Keyspace } from '../../keyspace/keyspace.ts';
import type { Taken } from '../../keyspace/popped-elements.ts';
import { CollectionRecord, type Opening } from '../collection-record.ts';
import type { ElementRules } from './element-rules.ts';
import { LargeElements } from './large-elements.ts';
import type { NamedEntry } from '../../pages/named-entries.ts';
import { PackedElements } from './packed-elements.ts';

export class NamedElements {
  readonly #record: CollectionRecord;
  readonly #rules: ElementRules;
  readonly #atMs: number;
  #elements: PackedElements | LargeElements;

  /** A missing key is an empty collection. Fields that have expired at `atMs` are treated as missing. */
  constructor(
    keyspace: Keyspace,
    key: string,
    rules: ElementRules,
    opening: Opening = 'present',
    atMs = keyspace.expiryCutoffMs,
  ) {
    const record = new CollectionRecord(keyspace, key, rules.type, opening);
    this.#record = record;
    this.#rules = rules;
    this.#atMs = atMs;
    this.#elements =
      record.places === undefined
        ? new PackedElements(rules, record.packed, atMs, keyspace.collections.meter)
        : new LargeElements(record, atMs);
    this.#elements.isChanged = opening === 'new';
  }

  /** The size of a large collection's elements, as counted in the data size. */
  get bytes(): number {
    return this.#elements instanceof PackedElements ? 0 : this.#elements.bytes;
  }

  get length(): number {
    return this.#elements.length;
  }

  /** The name of the encoding that Redis would use. */
  get encoding(): string {
    return this.#elements instanceof PackedElements ? this.#elements.encoding : 'hashtable';
  }

  /** The number of expired fields that a large hash still holds. A random choice has to look them up. */
  get expiredCount(): number {
    return this.#elements instanceof PackedElements ? 0 : this.#elements.expiredCount;
  }

  /**
   * Returns at most `bytesMax` bytes of the payload, or undefined when there is no such element. An element
   * without payload has an empty one.
   */
  get(name: string, bytesMax = Infinity): string | undefined {
    const payload = this.#elements.get(name);
    return typeof payload === 'string' && payload.length <= bytesMax ? payload : payload?.slice(0, bytesMax);
  }

  /** Returns the length of the payload without reading a long one, or undefined if it is missing. */
  payloadBytesOf(name: string): number | undefined {
    return this.#elements.get(name)?.length;
  }

  has(name: string): boolean {
    return this.#elements.has(name);
  }

  /** Returns the length of the payload that the element had; undefined when it is new. */
  set(name: string, payload = '', keepsExpiry?: 'keeps expiry'): number | undefined {
    if (!this.#canPack(name, payload)) this.#spread();
    const before = this.#elements.set(name, payload, keepsExpiry !== undefined);
    if (before === undefined && this.#elements instanceof PackedElements && this.#elements.isFull)
      this.#spread();
    return before;
  }

  /** Returns the length of the payload that the element had; undefined when there was none. */
  remove(name: string): number | undefined {
    return this.#elements.remove(name);
  }

  /** Returns the element at a position below `length`, for random selection. */
  at(position: number): NamedEntry {
    return this.#elements.at(position);
  }

  /** Iterates over the elements in order. The collection must not change during the iteration. */
  all(): Iterable<NamedEntry> {
    return this.#elements.all();
  }

  /** Returns the elements in the range [from, to). These positions also count the `expiredCount` fields. */
  slice(from: number, to: number): NamedEntry[] {
    return (this.#elements instanceof PackedElements ? this.#elements.all() : this.#elements).slice(from, to);
  }

  /** Returns the approximate size of the elements that `slice` returns, or 0 for a small collection. */
  bytesBetween(from: number, to: number): number {
    return this.#elements instanceof PackedElements ? 0 : this.#elements.bytesBetween(from, to);
  }

  *names(): Generator<string> {
    for (const { name } of this.all()) yield name;
  }

  /** See `NamedEntries.scan`. A small collection is returned whole, as in Redis. */
  scan(cursor: number, count: number): { readonly cursor: number; readonly entries: readonly NamedEntry[] } {
    if (this.#elements instanceof PackedElements) return { cursor: 0, entries: this.#elements.all() };
    return this.#elements.scan(cursor, count);
  }

  /** Returns the expiry time of an existing element, or 0 if it has none. */
  expiryOf(name: string): number {
    return this.#elements.expiryOf(name);
  }

  /** Sets the expiry time of an existing element. 0 removes the expiry time. */
  setExpiry(name: string, expiryMs: number): void {
    this.#elements.setExpiry(name, expiryMs);
  }

  /** Deletes expired fields, at most `countMax` from a large hash, and returns their number. */
  removeExpired(countMax: number): number {
    if (!(this.#elements instanceof PackedElements)) return this.#elements.removeExpired(countMax);
    this.#elements.isChanged = true;
    return this.#elements.expiredCount;
  }

  /** Makes a new small collection keep its elements in insertion order, even if they are integers. */
  keepOrder(): void {
    if (this.#elements instanceof PackedElements) this.#elements.keepOrder();
  }

  /** See `KeyDeliveries.notePop`. */
  notePop(taken: Taken): void {
    this.#record.notePop(taken);
  }

  /**
   * Writes the changes, or deletes the key if no element is left. This is the last call on the collection.
   */
  save(): void {
    const elements = this.#elements;
    if (!elements.isChanged) return;
    const isEmpty = elements instanceof PackedElements ? elements.isEmpty : elements.length === 0;
    if (!isEmpty) return this.#record.save(elements.contents);
    if (elements instanceof LargeElements) elements.abandon();
    this.#record.remove();
  }

  /** A long payload is packed while the whole hash is short, because every change copies the hash. */
  #canPack(name: string, payload: string): boolean {
    const { packedBytesMax } = this.#rules;
    if (name.length > packedBytesMax) return false;
    if (payload.length <= packedBytesMax) return true;
    const elements = this.#elements;
    const { shortHashBytesMax } = this.#record.keyspace.rules;
    return elements instanceof PackedElements && elements.bytes + payload.length <= shortHashBytesMax;
  }

  /** Converts a packed collection to the large representation. */
  #spread(): void {
    const packed = this.#elements;
    if (!(packed instanceof PackedElements)) return;
    this.#record.keyspace.collections.meter.changed(packed.length / 4);
    const large = new LargeElements(this.#record, this.#atMs);
    for (const { name, payload } of packed.all()) {
      large.set(name, payload, false);
      const expiryMs = packed.expiryOf(name);
      if (expiryMs !== 0) large.setExpiry(name, expiryMs);
    }
    this.#elements = large;
  }
}
