/**
 * The elements of a hash or a set while a command works with them, whichever form they have. A small collection is packed into the value of its
 * record, in the order in which its elements came, as Redis keeps it; a large one goes into a sequence, and stays there.
 *
 *     const hash = new NamedElements(keyspace, key, HASH_RULES);
 *     hash.set('field', 'value');
 *     hash.save();
 */
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { CollectionRecord, type Opening } from '../collection-record.ts';
import type { ElementRules } from './element-rules.ts';
import { LargeElements } from './large-elements.ts';
import type { NamedEntry } from './named-entries.ts';
import { PackedElements } from './packed-elements.ts';

export class NamedElements {
  readonly #record: CollectionRecord;
  readonly #rules: ElementRules;
  readonly #atMs: number;
  #elements: PackedElements | LargeElements;

  /** An absent key is an empty collection. Fields whose deadline has come at `atMs` are absent. */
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
        ? new PackedElements(rules, record.value, atMs)
        : new LargeElements(record, atMs);
    this.#elements.isChanged = opening === 'new';
  }

  /** What the elements of a large collection count as in the size of the data. */
  get bytes(): number {
    return this.#elements instanceof PackedElements ? 0 : this.#elements.bytes;
  }

  get length(): number {
    return this.#elements.length;
  }

  /** As Redis calls the form that it would have there. */
  get encoding(): string {
    return this.#elements instanceof PackedElements ? this.#elements.encoding : 'hashtable';
  }

  /** The number of expired fields that a large hash still holds. A random choice has to look them up. */
  get endedCount(): number {
    return this.#elements instanceof PackedElements ? 0 : this.#elements.endedCount;
  }

  /** Undefined when there is no such element; an element without payload has an empty one. */
  get(name: string): string | undefined {
    return this.#elements.get(name);
  }

  has(name: string): boolean {
    return this.#elements.has(name);
  }

  /** Returns the payload that the element had; undefined when it is new. */
  set(name: string, payload = '', keepsDeadline?: 'keeps deadline'): string | undefined {
    if (Math.max(name.length, payload.length) > this.#rules.packedBytesMax) this.#spread();
    const before = this.#elements.set(name, payload, keepsDeadline !== undefined);
    if (before === undefined && this.#elements instanceof PackedElements && this.#elements.isFull)
      this.#spread();
    return before;
  }

  /** Returns the payload that the element had; undefined when there was none. */
  remove(name: string): string | undefined {
    return this.#elements.remove(name);
  }

  /** The element at a position below `length`: for a choice by chance. */
  at(position: number): NamedEntry {
    return this.#elements.at(position);
  }

  /** In their order. Nothing may change meanwhile. */
  all(): Iterable<NamedEntry> {
    return this.#elements.all();
  }

  /** Those from one position up to another, which is not among them. Here positions count the `endedCount` fields, too. */
  slice(from: number, to: number): NamedEntry[] {
    return (this.#elements instanceof PackedElements ? this.#elements.all() : this.#elements).slice(from, to);
  }

  *names(): Generator<string> {
    for (const { name } of this.all()) yield name;
  }

  /** See `NamedEntries.scan`. All of a small collection comes at once, as in Redis. */
  scan(cursor: number, count: number): { readonly cursor: number; readonly entries: readonly NamedEntry[] } {
    if (this.#elements instanceof PackedElements) return { cursor: 0, entries: this.#elements.all() };
    return this.#elements.scan(cursor, count);
  }

  /** Of an element that is there. 0 for none. */
  deadlineOf(name: string): number {
    return this.#elements.deadlineOf(name);
  }

  /** The same; 0 takes it away. */
  setDeadline(name: string, deadlineMs: number): void {
    this.#elements.setDeadline(name, deadlineMs);
  }

  /** Deletes fields whose deadline has come, at most `countMax` of a large hash; returns how many. */
  removeExpired(countMax: number): number {
    if (!(this.#elements instanceof PackedElements)) return this.#elements.removeExpired(countMax);
    this.#elements.isChanged = true;
    return this.#elements.endedCount;
  }

  /** A small collection that begins keeps its elements in the order in which they come, integers too. */
  keepOrder(): void {
    if (this.#elements instanceof PackedElements) this.#elements.keepOrder();
  }

  /** Ends the work: writes what has changed, and deletes the key when nothing is left. */
  save(): void {
    const elements = this.#elements;
    if (!elements.isChanged) return;
    const isEmpty = elements instanceof PackedElements ? elements.isEmpty : elements.length === 0;
    if (!isEmpty) return this.#record.save(elements.value);
    if (elements instanceof LargeElements) elements.abandon();
    this.#record.remove();
  }

  /** The collection becomes large, unless it is. */
  #spread(): void {
    const packed = this.#elements;
    if (!(packed instanceof PackedElements)) return;
    const large = new LargeElements(this.#record, this.#atMs);
    for (const { name, payload } of packed.all()) {
      large.set(name, payload, false);
      const deadlineMs = packed.deadlineOf(name);
      if (deadlineMs !== 0) large.setDeadline(name, deadlineMs);
    }
    this.#elements = large;
  }
}
