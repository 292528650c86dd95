/**
 * After expiry has failed, a new cluster must not inherit any expired key, or it would halt on the same key.
 * Expired keys are left out of its snapshot. This runs none of the code that deletes them, and loses nothing
 * that a client could read. For the same reason, the search indexes that cover these keys are not updated.
 * They are emptied, and the new cluster builds them again.
 */
import { openHash } from '../../src/kv/collections/hash.ts';
import { hashExpiries } from '../../src/kv/collections/named/hash-expiries.ts';
import { isPast } from '../../src/kv/heap/key-record.ts';
import type { RecordSource } from '../../src/kv/database/database-view.ts';
import type { Keyspace } from '../../src/kv/keyspace/keyspace.ts';
import { qualifiedKey, splitQualifiedKey } from '../../src/kv/keyspace/qualified-key.ts';
import type { Store } from '../../src/kv/store.ts';
import type { ViewContent } from '../../src/kv/database/store-view.ts';
import { coversKey, schemaOfIndex, SearchIndex } from '../../src/kv/search/storage/search-index.ts';

/** The keys are qualified: see `qualifiedKey`. */
export interface ClearedKeys {
  readonly omitted: ReadonlySet<string>;
  /** The omitted keys that had not expired: hashes whose expired fields cannot be deleted. */
  readonly unreadable: readonly string[];
  /** The qualified names of the indexes that must be built again. */
  readonly emptiedIndexes: readonly string[];
}

export function clearExpired(store: Store): ClearedKeys {
  const omitted = new Set<string>();
  const hashes: string[] = [];
  const view = store.openView();
  const { timeMs } = store.state;
  const scan = (database: number, source: RecordSource): void => {
    for (let image = source.next(); image !== undefined; image = source.next()) {
      const name = qualifiedKey(database, image.key);
      const fields = hashExpiries(image.type, image.value);
      if (isPast(image.expiresAtMs, timeMs)) omitted.add(name);
      else if (fields !== undefined && isPast(fields.firstMs, timeMs)) hashes.push(name);
    }
  };
  scan(0, view);
  for (const database of view.otherDatabases) scan(database.header.index, database);
  view.close();
  const dropped = dropIndexesOf(store, [...omitted, ...hashes]);
  const unreadable: string[] = [];
  for (const name of hashes) {
    const { database, key } = splitQualifiedKey(name);
    const keyspace = store.databases.keyspaceOf(database);
    try {
      // A hash whose fields have all expired counts as absent.
      if (keyspace.find(key) === undefined) omitted.add(name);
      else if (!removeExpiredFields(keyspace, key, timeMs)) unreadable.push(name);
    } catch {
      unreadable.push(name);
    }
  }
  for (const key of unreadable) omitted.add(key);
  for (const { keyspace, name, definition } of dropped)
    SearchIndex.create(keyspace.indexes, name, definition).save(keyspace.indexes);
  const emptiedIndexes = dropped.map(({ keyspace, name }) => qualifiedKey(keyspace.database, name));
  return { omitted, unreadable, emptiedIndexes };
}

/** Drops the indexes that cover one of the qualified keys, and returns their definitions. */
function dropIndexesOf({ databases }: Store, names: readonly string[]) {
  return names.flatMap((name) => {
    const { database, key } = splitQualifiedKey(name);
    const keyspace = databases.keyspaceOf(database);
    const { indexes } = keyspace;
    return indexes.all
      .filter((stored) => coversKey(indexes, stored, key))
      .map((stored) => {
        const { paths: _paths, ignoredWords: _words, ...definition } = schemaOfIndex(indexes, stored);
        indexes.drop(stored);
        return { keyspace, name: stored.name, definition };
      });
  });
}

function removeExpiredFields(keyspace: Keyspace, key: string, timeMs: number): boolean {
  const hash = openHash(keyspace, key, timeMs);
  const count = hash.removeExpired(Number.MAX_SAFE_INTEGER);
  hash.save();
  return count > 0;
}

/** `keys` are qualified, and must all be in the content. */
export function withoutKeys(content: ViewContent, keys: ReadonlySet<string>): ViewContent {
  const counts = Map.groupBy(keys, (name) => splitQualifiedKey(name).database);
  const filtered = (database: number, source: RecordSource): RecordSource => ({
    next() {
      let image = source.next();
      while (image !== undefined && keys.has(qualifiedKey(database, image.key))) image = source.next();
      return image;
    },
    entriesOf: (root) => source.entriesOf(root),
    searchIndexes: source.searchIndexes,
  });
  return {
    ...content,
    ...filtered(0, content),
    header: { ...content.header, keys: content.header.keys - keys.size },
    otherDatabases: content.otherDatabases.map((database) => {
      const { header } = database;
      const kept = header.keys - (counts.get(header.index)?.length ?? 0);
      return { ...filtered(header.index, database), header: { ...header, keys: kept } };
    }),
  };
}
