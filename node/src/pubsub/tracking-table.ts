/**
 * Tracks which keys each client of this replica may have cached. A key is added when its read is answered,
 * before the next command runs. It is removed with an invalidation when it changes, when the table is full,
 * or when this replica can no longer tell whether it has changed.
 */
import type { Effect } from '../kv/database/changes/effects.ts';
import { CUT_OFF_MS, ENTRY_BYTES, TRACKED_BYTES_MAX } from './limits.ts';

export interface Cache {
  /** Null means all keys. */
  invalidate(keys: readonly string[] | null): void;
  /** Whether the client may learn which keys of a database change. */
  maySeeKeysOf(database: number): boolean;
}

interface Interest {
  readonly keys: Set<string>;
  readonly prefixes: string[];
}

export class TrackingTable {
  /**
   * The client that sent the current command, if it uses `NOLOOP`. It is not notified of that command's
   * changes.
   */
  author: Cache | undefined;
  /** The number of invalidations since startup, counted once for each client. */
  invalidations = 0;
  /** A lower limit takes effect at the end of the command that sets it. */
  keysMax = Number.POSITIVE_INFINITY;
  /** A replica with little memory lowers this. */
  bytesMax = TRACKED_BYTES_MAX;
  readonly #interests = new Map<Cache, Interest>();
  /** The oldest first. */
  readonly #byKey = new Map<string, Set<Cache>>();
  readonly #byPrefix = new Map<string, Set<Cache>>();
  /** The keys that the current command has read after changing them. */
  readonly #laterReads: (readonly [Cache, readonly string[]])[] = [];
  readonly #clientsChanged: () => void;
  #bytes = 0;
  #items = 0;
  #isCutOff = false;

  constructor(clientsChanged: () => void) {
    this.#clientsChanged = clientsChanged;
  }

  get clients(): number {
    return this.#interests.size;
  }

  get keys(): number {
    return this.#byKey.size;
  }

  /** The number of tracked keys, counted once per client. */
  get items(): number {
    return this.#items;
  }

  get prefixes(): number {
    return this.#byPrefix.size;
  }

  /** True while anything that a client reads may be stale without an invalidation following. */
  get isCutOff(): boolean {
    return this.#isCutOff;
  }

  /**
   * Starts tracking for a client, or adds prefixes. The client is notified of every key with one of its
   * prefixes.
   */
  open(cache: Cache, prefixes: readonly string[]): void {
    const interest = this.#interests.get(cache) ?? { keys: new Set<string>(), prefixes: [] };
    this.#interests.set(cache, interest);
    interest.prefixes.push(...prefixes);
    for (const prefix of prefixes) addTo(this.#byPrefix, prefix, cache);
    this.#clientsChanged();
  }

  close(cache: Cache): void {
    for (const key of this.#interests.get(cache)?.keys ?? []) this.#forget(cache, key);
    for (const prefix of this.prefixesOf(cache)) removeFrom(this.#byPrefix, prefix, cache);
    this.#interests.delete(cache);
    this.#clientsChanged();
  }

  prefixesOf(cache: Cache): readonly string[] {
    return this.#interests.get(cache)?.prefixes ?? [];
  }

  /** Records that the client has read the current value of the key. */
  remember(cache: Cache, key: string): void {
    const keys = this.#interests.get(cache)?.keys;
    if (keys === undefined || keys.has(key)) return;
    keys.add(key);
    addTo(this.#byKey, key, cache);
    this.#bytes += ENTRY_BYTES + key.length;
    this.#items += 1;
    this.#evict();
  }

  /**
   * Like `remember`, for keys that the current command has read after its last change of them. That change
   * invalidates only what was read before it, so the keys are added once `takeEffects` has handled it.
   */
  rememberAfterEffects(cache: Cache, keys: readonly string[]): void {
    this.#laterReads.push([cache, keys]);
  }

  #evict(): void {
    if (this.#fits(1)) return;
    // Evict many keys at once, because finding the first entry of a map has to skip all deleted entries
    // before it.
    for (const oldest of this.#byKey.keys()) {
      if (this.#fits(0.99)) break;
      this.#invalidateKey(oldest, () => true);
    }
  }

  #fits(share: number): boolean {
    return this.#bytes <= this.bytesMax * share && this.keys <= Math.ceil(this.keysMax * share);
  }

  /** Invalidates the keys that one command of the log has changed. */
  takeEffects(effects: readonly Effect[]): void {
    const { author } = this;
    this.author = undefined;
    if (this.#interests.size > 0) this.#invalidateChanged(effects, author);
    if (this.#laterReads.length === 0) return;
    for (const [cache, keys] of this.#laterReads.splice(0)) for (const key of keys) this.remember(cache, key);
  }

  #invalidateChanged(effects: readonly Effect[], author: Cache | undefined): void {
    this.#evict();
    // The table ignores databases, as in Redis, but a client hears only of those that it may use.
    const changed = new Map<string, number[]>();
    for (const effect of effects) {
      if (effect.kind === 'cleared' || effect.kind === 'overflow') this.invalidateAll();
      else if ('key' in effect) {
        const databases = changed.get(effect.key) ?? [];
        if (!databases.includes(effect.database)) changed.set(effect.key, [...databases, effect.database]);
      }
    }
    if (changed.size === 0) return;
    const hears = (cache: Cache, key: string): boolean =>
      cache !== author && changed.get(key)?.some((database) => cache.maySeeKeysOf(database)) === true;
    for (const key of changed.keys()) this.#invalidateKey(key, hears);
    for (const [prefix, caches] of this.#byPrefix) {
      const keys = [...changed.keys()].filter((key) => key.startsWith(prefix));
      if (keys.length === 0) continue;
      for (const cache of caches) {
        const heard = keys.filter((key) => hears(cache, key));
        if (heard.length > 0) this.#notify(cache, heard);
      }
    }
  }

  invalidateAll(): void {
    this.#byKey.clear();
    this.#bytes = 0;
    this.#items = 0;
    for (const [cache, { keys }] of this.#interests) {
      keys.clear();
      this.#notify(cache, null);
    }
  }

  /** Called on each tick with the time since this replica was last known to be up to date. */
  noteStaleness(ageMs: number): void {
    const wasCutOff = this.#isCutOff;
    this.#isCutOff = ageMs > CUT_OFF_MS;
    if (this.#isCutOff && !wasCutOff) this.invalidateAll();
  }

  /** The key stays tracked for the client that wrote it, because that client may cache its own write. */
  #invalidateKey(key: string, hears: (cache: Cache, key: string) => boolean): void {
    for (const cache of this.#byKey.get(key) ?? []) {
      if (!hears(cache, key)) continue;
      this.#forget(cache, key);
      this.#notify(cache, [key]);
    }
  }

  #forget(cache: Cache, key: string): void {
    this.#interests.get(cache)?.keys.delete(key);
    removeFrom(this.#byKey, key, cache);
    this.#bytes -= ENTRY_BYTES + key.length;
    this.#items -= 1;
  }

  #notify(cache: Cache, keys: readonly string[] | null): void {
    this.invalidations += 1;
    cache.invalidate(keys);
  }
}

function addTo(index: Map<string, Set<Cache>>, name: string, cache: Cache): void {
  index.set(name, (index.get(name) ?? new Set<Cache>()).add(cache));
}

function removeFrom(index: Map<string, Set<Cache>>, name: string, cache: Cache): void {
  const caches = index.get(name);
  caches?.delete(cache);
  if (caches?.size === 0) index.delete(name);
}
