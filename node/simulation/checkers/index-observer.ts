/**
 * Tells the naive store the two facts about search indexes that depend on their entries: whether steps
 * remain, and the size of a database with documents. They come from the real store of `EvictionChecker`.
 * The results of searches never do, so a build that ends too early is still detected.
 */
import { hasDeletedRows, isBuilding } from '../../src/kv/search/storage/search-index.ts';
import type { Store } from '../../src/kv/store.ts';
import { DOCUMENT_PREFIX } from '../clients/document-calls.ts';
import type { NaiveStore, ObservedDatabase } from '../model/naive-store.ts';

export class IndexObserver {
  readonly #store: Store;
  /** By revision. */
  readonly #observed = new Map<number, ObservedDatabase[]>();

  constructor(store: Store) {
    this.#store = store;
    // Each command, expiry and eviction begins with this call, and no other hook runs between two of them.
    const beginChange = store.state.beginChange.bind(store.state);
    store.state.beginChange = () => {
      this.observe();
      beginChange();
    };
  }

  /** Must be called after each slot. */
  observe(): void {
    const { revision } = this.#store.state;
    if (this.#observed.has(revision)) return;
    const databases = this.#store.databases.all.map(({ storage, keyspace }) => ({
      database: storage.index,
      unfinished: keyspace.indexes.all.filter(isBuilding).map(({ name }) => name),
      purging: keyspace.indexes.all.filter(hasDeletedRows).map(({ name }) => name),
      bytes: storage.usedBytes,
    }));
    this.#observed.set(revision, databases);
  }

  /** Must be called after each change of the naive store. */
  inform(model: NaiveStore): void {
    for (const observed of this.#observed.get(model.revision) ?? []) model.adopt(observed, DOCUMENT_PREFIX);
  }
}
