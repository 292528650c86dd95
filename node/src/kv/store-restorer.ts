/** Fills a new store from the items of a snapshot, in small steps. The store is unusable before `finish`. */
import assert from 'node:assert/strict';
import { elementMemory, elementPlaces, placesValue } from './pages/collection-value.ts';
import type { Sequence } from './pages/sequence.ts';
import type { DatabaseHeader } from './database/database-view.ts';
import { LocalRestorer, type RunSource } from './database/local-restorer.ts';
import type { DatabaseStorage } from './database/storage.ts';
import type { StoreHeader } from './database/store-view.ts';
import type { LocatedRecord, RecordImage } from './heap/key-record.ts';
import type { WaitPlan } from './keyspace/wait-plan.ts';
import type { DefinitionImage } from './state/definitions.ts';
import { DeliveriesRestorer, type DeliveryItem } from './state/delivery-images.ts';
import { type GatewayItem, GatewaysRestorer } from './state/gateway-images.ts';
import type { SessionImage } from './state/sessions.ts';
import type { UploadImage } from './state/uploads.ts';
import type { WaitImage } from './state/waits.ts';
import type { Store } from './store.ts';
import { CURSOR_SEQUENCE, INDEX_SEQUENCES } from './keyspace/index-storage.ts';

/** In a snapshot, the sequences of a search index are numbered from here, and its name stands for a key. */
export const FIRST_INDEX_SEQUENCE = 0x40;

/** Where a piece of a long element belongs. */
interface PiecePlace {
  readonly key: string;
  readonly sequence: number;
  readonly entryBytes: number;
  readonly offset: number;
}

export class StoreRestorer {
  readonly store: Store;
  readonly #gateways: GatewaysRestorer;
  readonly #deliveries: DeliveriesRestorer;
  /** The number of elements that records have announced and that have not arrived yet. */
  #elementsMissing = 0;
  #nextPiece: PiecePlace | undefined;
  /** The database that receives the records and elements. */
  #storage: DatabaseStorage;
  /** The number of its keys, until its first record arrives and their index is allocated. */
  #unreservedKeys = 0;

  constructor(store: Store) {
    this.store = store;
    this.#gateways = new GatewaysRestorer(store.state.gateways);
    this.#deliveries = new DeliveriesRestorer(store.state.deliveries);
    this.#storage = store.storage;
  }

  /** Without an `agreedVersion`, the store keeps the newest version. */
  begin(header: StoreHeader, agreedVersion?: number): void {
    const { state, databases } = this.store;
    assert(state.revision === 0 && databases.size === 0, 'restore-into-new: only a new store is restored');
    this.beginDatabase({ index: 0, keys: header.keys, replacedAt: header.deletedAllAt });
    state.restoreCounters(header.revision, header.createSequence);
    state.digest.restore(header.digest);
    state.growth = header.growth;
    if (agreedVersion !== undefined) state.agreedVersion = agreedVersion;
  }

  /** The following records and elements belong to this database. */
  beginDatabase({ index, keys, replacedAt }: DatabaseHeader): void {
    assert(!this.isWithinElement, 'snapshot-is-whole: a long element has all its pieces');
    this.#storage = this.store.databases.open(index).storage;
    this.#storage.replacedAt = replacedAt;
    this.#unreservedKeys = keys;
  }

  /** Returns what takes the records and pages of a local snapshot for the present database. */
  beginLocal(source: RunSource): LocalRestorer {
    return new LocalRestorer(this.#reserved().records, this.store.state.revision, source);
  }

  #reserved(): DatabaseStorage {
    if (this.#unreservedKeys > 0) this.#storage.records.reserve(this.#unreservedKeys);
    this.#unreservedKeys = 0;
    return this.#storage;
  }

  /** Any order works, but key order is the fastest. The elements of a large collection follow later. */
  restoreRecord(image: RecordImage): void {
    const storage = this.#reserved();
    const places = image.type === 'string' ? undefined : elementPlaces(image.value);
    if (places === undefined) return storage.records.add(image);
    for (const { length } of places.roots) this.#elementsMissing += length;
    storage.records.addElementBytes(elementMemory(image.type, image.value));
    const value = placesValue({ ...places, roots: places.roots.map(() => storage.sequence().root) });
    storage.records.add({ ...image, value });
  }

  /** Like `restoreRecord`, for many strings whose values are in `source`. */
  restoreStrings(records: readonly LocatedRecord[], source: Buffer): void {
    this.#reserved().records.addStrings(records, source);
  }

  /** Appends elements to one of the sequences of a collection. Each entry is prefixed with its length. */
  restoreElements(key: string, sequence: number, entries: string): void {
    assert(!this.isWithinElement, 'snapshot-is-whole: a long element has all its pieces');
    this.#append(key, sequence, (restored) => restored.append(entries));
  }

  /**
   * Appends a piece of a long element. The pieces must come in order, with no other elements between them.
   */
  restorePiece(place: PiecePlace, piece: string): void {
    const { key, sequence, entryBytes, offset } = place;
    assert.deepEqual(
      place,
      this.#nextPiece ?? { ...place, offset: 0 },
      'snapshot-is-whole: the pieces of a long element follow each other',
    );
    this.#append(key, sequence, (restored) => restored.appendPiece(entryBytes, offset, piece));
    const end = offset + piece.length;
    this.#nextPiece = end < entryBytes ? { ...place, offset: end } : undefined;
  }

  /** Whether pieces of an element are missing. */
  get isWithinElement(): boolean {
    return this.#nextPiece !== undefined;
  }

  #append(key: string, sequence: number, append: (restored: Sequence) => void): void {
    if (sequence < FIRST_INDEX_SEQUENCE) this.extend(key, sequence, append);
    else this.#extendIndex(key, sequence - FIRST_INDEX_SEQUENCE, append);
  }

  /** An index has no record, so its first entries create it. */
  #extendIndex(name: string, sequence: number, append: (restored: Sequence) => void): void {
    const storage = this.#storage;
    const index = storage.records.searchIndexes.find((each) => each.name === name) ?? {
      name,
      identity: {},
      roots: Array.from({ length: INDEX_SEQUENCES }, () => storage.sequence().root),
      bytes: 0,
      cursorBytes: 0,
    };
    const root =
      index.roots[sequence] ?? (sequence === CURSOR_SEQUENCE ? storage.sequence().root : undefined);
    assert(root !== undefined, 'snapshot-is-whole: the entries of an index belong to one of its sequences');
    const restored = storage.sequence(root);
    append(restored);
    const addedBytes = restored.bytesBetween(root.length, restored.length);
    storage.records.putSearchIndex({
      ...index,
      roots: index.roots.toSpliced(sequence, 1, restored.root),
      bytes: index.bytes + addedBytes,
      cursorBytes: index.cursorBytes + (sequence === CURSOR_SEQUENCE ? addedBytes : 0),
    });
  }

  /** Opens one of the sequences of a collection for `append`, and saves it. */
  protected extend(key: string, sequence: number, append: (restored: Sequence) => void): void {
    const storage = this.#storage;
    const id = storage.records.idOf(key);
    const record = id < 0 ? undefined : storage.records.heap.read(id, key);
    const places = record === undefined ? undefined : elementPlaces(record.value);
    const root = places?.roots[sequence];
    assert(
      record !== undefined && places !== undefined && root !== undefined,
      'snapshot-is-whole: elements belong to a collection of the snapshot',
    );
    const restored = storage.sequence(root);
    append(restored);
    this.#elementsMissing -= restored.length - root.length;
    const roots = places.roots.with(sequence, restored.root);
    storage.records.setValue(record.id, placesValue({ ...places, roots }));
  }

  /** Restores one bucket of a `DeletionsImage`. */
  restoreDeletion(hash: number, newest: number, others: number): void {
    this.store.deletions.restore(hash, newest, others);
  }

  restoreSessions(images: readonly SessionImage[]): void {
    this.store.state.sessions.restore(images);
  }

  restoreWaits(images: readonly WaitImage[]): void {
    const { state, commands } = this.store;
    state.waits.restore(images, (code, args) => commands.planWait(code, args) as WaitPlan);
  }

  restoreDefinition(image: DefinitionImage): void {
    this.store.state.definitions.restore(image);
  }

  restoreUpload(image: UploadImage): void {
    this.store.state.uploads.restore(image);
  }

  restoreGatewayItem(item: GatewayItem): void {
    this.#gateways.restore(item);
  }

  restoreDeliveryItem(item: DeliveryItem): void {
    this.#deliveries.restore(item);
  }

  /** `keys` is the number of records that the header has announced. */
  finish(keys: number): void {
    assert(!this.isWithinElement, 'snapshot-is-whole: a long element has all its pieces');
    const { size } = this.store.databases;
    assert.equal(size, keys, 'snapshot-is-whole: a snapshot holds as many records as it says');
    assert.equal(
      this.#elementsMissing,
      0,
      'snapshot-is-whole: a snapshot holds the elements of each collection',
    );
  }
}
