/**
 * Finds the live watches that match an event. Each database has its key watches in a map, and its prefix
 * watches in a tree. A clear matches all watches of its database.
 */
import { PrefixTree } from './prefix-tree.ts';
import type { Watch } from './watch.ts';

interface DatabaseWatches {
  readonly all: Set<Watch>;
  readonly byKey: Map<string, Set<Watch>>;
  readonly byPrefix: PrefixTree<Watch>;
}

export class WatchIndex {
  readonly #byDatabase: (DatabaseWatches | undefined)[] = [];
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** The watch must be absent. */
  add(watch: Watch): void {
    const { all, byKey, byPrefix } = (this.#byDatabase[watch.database] ??= {
      all: new Set(),
      byKey: new Map(),
      byPrefix: new PrefixTree(),
    });
    all.add(watch);
    this.#size += 1;
    if (watch.isPrefix) {
      byPrefix.add(watch.key, watch);
      return;
    }
    const watches = byKey.get(watch.key);
    if (watches === undefined) byKey.set(watch.key, new Set([watch]));
    else watches.add(watch);
  }

  /** Does nothing if the watch is absent. */
  remove(watch: Watch): void {
    const indexed = this.#byDatabase[watch.database];
    if (indexed?.all.delete(watch) !== true) return;
    this.#size -= 1;
    if (watch.isPrefix) {
      indexed.byPrefix.remove(watch.key, watch);
      return;
    }
    const watches = indexed.byKey.get(watch.key);
    watches?.delete(watch);
    if (watches?.size === 0) indexed.byKey.delete(watch.key);
  }

  /** Appends each watch that matches the key once. An undefined key matches all watches of the database. */
  match(database: number, key: string | undefined, into: Watch[]): void {
    const indexed = this.#byDatabase[database];
    if (indexed === undefined) return;
    if (key === undefined) {
      for (const watch of indexed.all) into.push(watch);
      return;
    }
    const watches = indexed.byKey.get(key);
    if (watches !== undefined) for (const watch of watches) into.push(watch);
    indexed.byPrefix.match(key, into);
  }
}
