/** Loads and saves the collections of one database, and accounts for the memory of their elements. */
import { type Contents, contentsMemory, elementMemory, encodedBytes } from '../pages/collection-value.ts';
import type { Sequence, SequenceRoot } from '../pages/sequence.ts';
import type { KeyRecord } from '../heap/key-record.ts';
import type { ValueType } from '../heap/value-type.ts';
import type { DocumentEdit } from '../keyspace/index-storage.ts';
import type { CollectionStorage } from '../keyspace/keyspace.ts';
import { COPIED_BYTES, COPIED_PAGE_BYTES } from '../limits.ts';
import { FIRST_ID } from '../collections/stream/stream-id.ts';
import type { Waits } from '../state/waits.ts';
import { ElementMeter } from '../metering/element-meter.ts';
import type { WorkMeter } from '../metering/work-meter.ts';
import type { ChangeFeed } from './changes/change-feed.ts';
import type { Quota } from './quota.ts';
import type { RecordWriter } from './record-writer.ts';
import type { SharedParts } from './shared-parts.ts';
import type { DatabaseStorage } from './storage.ts';

export class StoredCollections implements CollectionStorage {
  readonly meter: ElementMeter;
  readonly #waits: Waits;
  readonly #work: WorkMeter;
  readonly #storage: DatabaseStorage;
  readonly #writer: RecordWriter;
  readonly #changes: ChangeFeed;
  readonly #quota: Quota;
  /** The work that had been counted when a collection was last opened. */
  #workAtRead = 0;

  constructor(
    { state, work, changes }: SharedParts,
    storage: DatabaseStorage,
    writer: RecordWriter,
    quota: Quota,
  ) {
    this.meter = new ElementMeter(work, state);
    this.#waits = state.waits;
    this.#work = work;
    this.#storage = storage;
    this.#writer = writer;
    this.#changes = changes;
    this.#quota = quota;
  }

  get roomBytes(): number {
    return this.#quota.roomAfterEviction(this.#storage);
  }

  prepareGrowth(bytes: number): void {
    const pages = Math.floor(bytes / COPIED_PAGE_BYTES);
    if (pages > 0) this.#storage.freeUnusedPages(pages, this.#changes.forgottenThrough);
  }

  countChangedPages(record: KeyRecord, before: Contents, bytes: number): void {
    this.#storage.journal?.countPages(record, contentsMemory(record.type, before), bytes);
  }

  read(record: KeyRecord): Contents {
    this.meter.copied(record.valueBytes);
    this.#workAtRead = this.#work.counted;
    return this.#storage.records.contentsOf(record.id);
  }

  sequence(root?: SequenceRoot): Sequence {
    return this.#storage.sequence(root, this.meter);
  }

  copyOf(sequence: Sequence): Generator<number, SequenceRoot> {
    return sequence.copy(this.#storage.pages);
  }

  update(found: KeyRecord, contents: Contents, before: Contents, edit?: DocumentEdit): void {
    const { records } = this.#storage;
    const { heap } = records;
    const record = heap.versionOf(found.id) === found.version ? found : records.read(found.id, found.key);
    this.#work.charge(1 + encodedBytes(contents) / COPIED_BYTES);
    if (typeof contents !== 'string' || typeof before !== 'string') {
      const sizeBytes = contentsMemory(record.type, before);
      const grownBytes = contentsMemory(record.type, contents) - sizeBytes;
      this.#countCopiedPages(record, sizeBytes, grownBytes);
      records.addElementBytes(grownBytes);
    }
    const concernsReads = (this.#waits.watched?.size ?? 0) > 0 && mayHaveNewEntries(record, contents, before);
    this.#waits.noteChange(this.#storage.index, record.key, concernsReads);
    this.#writer.update(record, contents, before, edit);
  }

  /** A unit of work changes about one page, which a transaction or a script must copy for its rollback. */
  #countCopiedPages(record: KeyRecord, sizeBytes: number, grownBytes: number): void {
    const { journal } = this.#storage;
    if (journal === undefined) return;
    if (grownBytes < 0) journal.countFreed(-grownBytes);
    const pages = Math.max(1, Math.floor(this.#work.counted - this.#workAtRead));
    if (sizeBytes > 0) journal.countPages(record, sizeBytes, pages * COPIED_PAGE_BYTES);
  }

  create(key: string, type: ValueType, value: string): void {
    this.#countNew(type, value);
    this.#writer.store(key, type, value, 0);
  }

  replace(key: string, type: ValueType, value: string, expiresAtMs = 0): void {
    this.#countNew(type, value);
    this.#writer.put(key, type, value, expiresAtMs);
  }

  #countNew(type: ValueType, value: string): void {
    this.#work.charge(1 + value.length / COPIED_BYTES);
    this.#storage.records.addElementBytes(elementMemory(type, value));
  }

  removeEmptied(record: KeyRecord, freedBytes: number): void {
    this.#work.charge(1);
    // Avoid adding -0. V8 stores it as a double, and would deoptimize all code that uses the totals.
    if (freedBytes !== 0) this.#storage.records.addElementBytes(-freedBytes);
    this.#storage.journal?.countFreed(freedBytes);
    this.#writer.remove(record, 'detached');
  }
}

/** The own part of a stream begins with its last ID, which each new entry raises. */
function mayHaveNewEntries({ type }: KeyRecord, contents: Contents, before: Contents): boolean {
  if (type !== 'stream') return false;
  if (typeof contents === 'string' || typeof before === 'string') return true;
  return !contents.own.startsWith(before.own.slice(0, FIRST_ID.length));
}
