/** The record of a collection during a command. Every type opens and saves its elements through it. */
import type { KeyRecord } from '../heap/key-record.ts';
import { RecordHeap } from '../heap/record-heap.ts';
import type { DocumentEdit } from '../keyspace/index-storage.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import type { Taken } from '../keyspace/popped-elements.ts';
import type { ValueType } from '../heap/value-type.ts';
import {
  type Contents,
  contentsMemory,
  type ElementPlaces,
  valueOfContents,
} from '../pages/collection-value.ts';
import { Pages } from '../pages/pages.ts';
import { Sequence, type SequenceRoot } from '../pages/sequence.ts';

/**
 * `present` opens the key's current value. `new` opens an empty collection that replaces the key's value when
 * it is saved. `temporary` opens an empty collection outside the store, which holds the result of a read and
 * is never saved.
 */
export type Opening = 'present' | 'new' | 'temporary';

export class CollectionRecord {
  /** The value, if the collection was packed when it was opened. */
  readonly packed: string | undefined;
  /** Undefined unless the collection was large when it was opened. */
  readonly places: ElementPlaces | undefined;
  /** If this is defined, every field of a large hash whose value changes must be added, for the indexes. */
  readonly changedFields: string[] | undefined;
  readonly keyspace: Keyspace;
  readonly key: string;
  readonly #type: ValueType;
  readonly #opening: Opening;
  readonly #record: KeyRecord | undefined;

  /** Refuses the command if the existing value has another type. */
  constructor(keyspace: Keyspace, key: string, type: ValueType, opening: Opening) {
    this.keyspace = keyspace;
    this.key = key;
    this.#type = type;
    this.#opening = opening;
    const record = opening === 'present' ? keyspace.findOf(type, key) : undefined;
    if (record === undefined) return;
    this.#record = record;
    const contents = keyspace.collections.read(record);
    if (typeof contents === 'string') this.packed = contents;
    else this.places = contents;
    if (type === 'hash' && this.places !== undefined && this.reportsEdits) this.changedFields = [];
  }

  get exists(): boolean {
    return this.#record !== undefined;
  }

  /** Whether search indexes can use a `DocumentEdit`. */
  get reportsEdits(): boolean {
    return this.keyspace.indexes.all.length > 0 && this.keyspace.rules.indexesOnlyChanges;
  }

  /** Opens the sequence at `root`, or creates one if no root is given. */
  sequence(root?: SequenceRoot): Sequence {
    if (this.#opening !== 'temporary') return this.keyspace.collections.sequence(root);
    // The garbage collector frees this temporary heap as a whole.
    return new Sequence(
      new Pages(
        new RecordHeap(),
        () => 0,
        () => undefined,
      ),
      () => undefined,
      undefined,
      this.keyspace.collections.meter,
    );
  }

  /** See `CollectionStorage.countChangedPages`. */
  countChangedPages(bytes: number): void {
    if (this.#record !== undefined && this.places !== undefined)
      this.keyspace.collections.countChangedPages(this.#record, this.places, bytes);
  }

  /** Stores the new value. This is the last call on the record. */
  save(contents: Contents, edit = this.#hashEdit()): void {
    const { collections } = this.keyspace;
    if (this.#record !== undefined)
      collections.update(this.#record, contents, this.places ?? (this.packed as string), edit);
    else if (this.#opening === 'new') collections.replace(this.key, this.#type, valueOfContents(contents));
    else collections.create(this.key, this.#type, valueOfContents(contents));
  }

  /** See `KeyDeliveries.notePop`. */
  notePop(taken: Taken): void {
    this.keyspace.deliveries.notePop(this.key, this.#record?.expiresAtMs ?? 0, taken);
  }

  #hashEdit(): DocumentEdit | undefined {
    if (this.#type !== 'hash' || !this.reportsEdits) return undefined;
    if (this.packed !== undefined) return { kind: 'packed', before: this.packed };
    return this.changedFields && { kind: 'fields', names: this.changedFields };
  }

  /** Deletes the key. Call it last, when no element is left and all sequences are abandoned. */
  remove(): void {
    if (this.#record !== undefined)
      return this.keyspace.collections.removeEmptied(
        this.#record,
        contentsMemory(this.#type, this.places ?? ''),
      );
    if (this.#opening === 'new' || this.keyspace.find(this.key) !== undefined) this.keyspace.delete(this.key);
  }
}
