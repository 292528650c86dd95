/**
 * Reads a backup as the items of an RDB file, without loading it as a whole. A backup has the elements of
 * large values after all records of their database, so those values are assembled in a store that keeps most of
 * them in temporary files.
 */
import { tmpdir } from 'node:os';
import { elementPlaces } from '../../src/kv/pages/collection-value.ts';
import type { DatabaseHeader } from '../../src/kv/database/database-view.ts';
import type { OpenSequence } from '../../src/kv/dump/stored-value.ts';
import type { LocatedRecord, RecordImage } from '../../src/kv/heap/key-record.ts';
import { itemsOfDatabase, keyItem, libraryItems, type StoredKey } from '../../src/kv/rdb-items.ts';
import type { DefinitionImage } from '../../src/kv/state/definitions.ts';
import { FIRST_INDEX_SEQUENCE, StoreRestorer } from '../../src/kv/store-restorer.ts';
import { Store } from '../../src/kv/store.ts';
import type { FileItem } from '../../lib/redis/rdb/encoder/file.ts';
import { KIND_DATABASE } from '../../src/storage/snapshot/format/database-marker.ts';
import { KIND_ELEMENTS } from '../../src/storage/snapshot/format/elements-section.ts';
import type { SnapshotHeader } from '../../src/storage/snapshot/format/header.ts';
import { KIND_RECORDS } from '../../src/storage/snapshot/format/records-section.ts';
import { readSection, SnapshotVerifier } from '../../src/storage/snapshot/format/snapshot.ts';
import { KIND_DEFINITIONS } from '../../src/storage/snapshot/format/texts-sections.ts';
import { scratchTier } from '../offline/scratch-tier.ts';
import type { IndexCollector } from './index-collector.ts';

const EXPORTED_KINDS: ReadonlySet<number> = new Set([
  KIND_DATABASE,
  KIND_RECORDS,
  KIND_ELEMENTS,
  KIND_DEFINITIONS,
]);

/** The values are written and read in order, so more memory would hardly make that faster. */
const VALUE_MEMORY = { dataBytes: 32 * 1024 * 1024 };

/** Yields the items in batches. A batch is valid until the next one is requested. Throws `Corruption`. */
export async function* backupItems(
  bytes: AsyncIterable<Buffer> | Iterable<Buffer>,
  indexes: IndexCollector,
): AsyncGenerator<Iterable<FileItem>> {
  const verifier = new SnapshotVerifier();
  let collector: ItemCollector | undefined;
  for await (const part of bytes) {
    verifier.push(part);
    for (let chunk = verifier.next(); chunk !== undefined; chunk = verifier.next()) {
      const header = verifier.header as SnapshotHeader;
      collector ??= new ItemCollector(header, indexes);
      if (chunk.kind === KIND_DATABASE) yield* collector.endDatabase();
      if (EXPORTED_KINDS.has(chunk.kind)) readSection(chunk, header, collector);
    }
    yield collector?.items.splice(0) ?? [];
  }
  verifier.finish();
  yield* collector?.endDatabase() ?? [];
}

/** Its store holds the large values of the current database, in database 0. */
class ItemCollector extends StoreRestorer {
  /** The items that need no store. */
  readonly items: FileItem[] = [];
  readonly #atMs: number;
  readonly #indexes: IndexCollector;
  #database = 0;

  constructor({ applier, store }: SnapshotHeader, indexes: IndexCollector) {
    super(new Store(undefined, undefined, scratchTier(tmpdir(), VALUE_MEMORY)));
    this.store.state.restoreCounters(store.revision, store.createSequence);
    this.#atMs = applier.replication?.data.timeMs ?? applier.stampMs;
    this.#indexes = indexes;
  }

  override beginDatabase({ index }: DatabaseHeader): void {
    this.#database = index;
  }

  *endDatabase(): Generator<Iterable<FileItem>> {
    const { store } = this;
    this.finish(store.databases.size);
    this.#indexes.add(this.#database, store.keyspace);
    yield this.items.splice(0);
    const view = store.openView();
    for (const database of view.databases) yield itemsOfDatabase(database, this.#database, this.#atMs);
    view.close();
    store.keyspace.clear();
    // This closes the temporary files.
    while (store.reclaimer.reclaim());
  }

  /** Of a search index, only the first sequence is loaded, which has its definition. */
  override restoreElements(key: string, sequence: number, entries: string): void {
    if (sequence <= FIRST_INDEX_SEQUENCE) super.restoreElements(key, sequence, entries);
  }

  override restorePiece(...[place, piece]: Parameters<StoreRestorer['restorePiece']>): void {
    if (place.sequence <= FIRST_INDEX_SEQUENCE) super.restorePiece(place, piece);
  }

  override restoreStrings(records: readonly LocatedRecord[], source: Buffer): void {
    for (const { key, type, expiresAtMs, valueStart, valueEnd } of records)
      this.#add({ key, type, expiresAtMs, value: source.latin1Slice(valueStart, valueEnd) });
  }

  override restoreRecord(image: RecordImage): void {
    if (elementPlaces(image.value) === undefined) this.#add(image);
    else super.restoreRecord(image);
  }

  override restoreDefinition(image: DefinitionImage): void {
    // The index collector reads the default dialect from the settings.
    if (image[0] === 'setting') super.restoreDefinition(image);
    this.items.push(...libraryItems([image]));
  }

  #add(stored: StoredKey): void {
    this.items.push(keyItem(this.#database, stored, this.#open, this.#atMs));
  }

  readonly #open: OpenSequence = (root) => this.store.storage.sequence(root);
}
