/**
 * Finds the live watches that match an event: key watches in a map, and prefix watches in a tree. A clear
 * matches all watches.
 */
import { PrefixTree } from './prefix-tree.ts';
import type { Watch } from './watch.ts';

export class WatchIndex {
  readonly #all = new Set<Watch>();
  readonly #byKey = new Map<string, Set<Watch>>();
  readonly #byPrefix = new PrefixTree<Watch>();

  get size(): number {
    return this.#all.size;
  }

  add(watch: Watch): void {
    this.#all.add(watch);
    if (watch.isPrefix) {
      this.#byPrefix.add(watch.key, watch);
      return;
    }
    const watches = this.#byKey.get(watch.key);
    if (watches === undefined) this.#byKey.set(watch.key, new Set([watch]));
    else watches.add(watch);
  }

  /** Does nothing if the watch is absent. */
  remove(watch: Watch): void {
    if (!this.#all.delete(watch)) return;
    if (watch.isPrefix) {
      this.#byPrefix.remove(watch.key, watch);
      return;
    }
    const watches = this.#byKey.get(watch.key);
    watches?.delete(watch);
    if (watches?.size === 0) this.#byKey.delete(watch.key);
  }

  /** Appends each watch that matches the key once. An undefined key matches all watches. */
  match(key: string | undefined, into: Watch[]): void {
    if (key === undefined) {
      for (const watch of this.#all) into.push(watch);
      return;
    }
    const watches = this.#byKey.get(key);
    if (watches !== undefined) for (const watch of watches) into.push(watch);
    this.#byPrefix.match(key, into);
  }
}
