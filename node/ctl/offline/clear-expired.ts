/**
 * After expiry has failed, a new cluster must not inherit any expired key, or it would halt on the same key.
 * Expired keys are left out of its snapshot. This runs none of the code that deletes them, and loses nothing
 * that a client could read.
 */
import { openHash } from '../../src/kv/collections/hash.ts';
import { hashDeadlines } from '../../src/kv/collections/named/hash-deadlines.ts';
import { isPast } from '../../src/kv/heap/key-record.ts';
import type { Store } from '../../src/kv/store.ts';
import type { ViewContent } from '../../src/kv/database/store-view.ts';

export interface ClearedKeys {
  readonly omitted: ReadonlySet<string>;
  /** The omitted keys that had not expired: hashes whose expired fields cannot be deleted. */
  readonly unreadable: readonly string[];
}

export function clearExpired(store: Store): ClearedKeys {
  const omitted = new Set<string>();
  const hashes: string[] = [];
  const view = store.openView();
  for (let image = view.next(); image !== undefined; image = view.next()) {
    const fields = hashDeadlines(image.type, image.value);
    if (isPast(image.expiresAtMs, store.state.timeMs)) omitted.add(image.key);
    else if (fields !== undefined && isPast(fields.firstMs, store.state.timeMs)) hashes.push(image.key);
  }
  view.close();
  const unreadable: string[] = [];
  for (const key of hashes) {
    try {
      // A hash whose fields have all expired counts as absent.
      if (store.keyspace.find(key) === undefined) omitted.add(key);
      else if (!removeExpiredFields(store, key)) unreadable.push(key);
    } catch {
      unreadable.push(key);
    }
  }
  for (const key of unreadable) omitted.add(key);
  return { omitted, unreadable };
}

function removeExpiredFields(store: Store, key: string): boolean {
  const hash = openHash(store.keyspace, key, store.state.timeMs);
  const count = hash.removeExpired(Number.MAX_SAFE_INTEGER);
  hash.save();
  return count > 0;
}

/** `keys` must all be in the content. */
export function withoutKeys(content: ViewContent, keys: ReadonlySet<string>): ViewContent {
  return {
    ...content,
    header: { ...content.header, keys: content.header.keys - keys.size },
    next() {
      let image = content.next();
      while (image !== undefined && keys.has(image.key)) image = content.next();
      return image;
    },
  };
}
