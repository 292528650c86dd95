/** The search indexes of the naive store. An index is only a definition, and has no entries. */
import { ErrorReply, OK, type Reply } from '../../lib/redis/reply.ts';
import { INDEX_IS_BUILDING } from '../../src/kv/error-replies.ts';
import { type NaiveHash, withoutExpired } from './naive-hashes.ts';
import { isIndexable, type NaiveDocument, searchByScan } from './naive-search.ts';

export const INDEX_COMMANDS: ReadonlyMap<number, string> = new Map([
  [229, 'kv.buildindex'],
  [740, 'FT.CREATE'],
  [741, 'FT.SEARCH'],
  [744, 'FT.DROPINDEX'],
  [745, 'kv.purgeindex'],
]);

/** The situations that the runs with searches must reach. */
export const NO_SEARCHES = {
  'search with results': 0,
  'search in a script': 0,
  'search of an unfinished index': 0,
  'search of a paused build': 0,
  'search over an expired key': 0,
  'search over an expired field': 0,
  'search over a wrongly typed field': 0,
  'step of an index build': 0,
  'step of an index purge': 0,
  'index dropped with its documents': 0,
  'indexed write rolled back': 0,
  'indexed key evicted': 0,
};

export type SearchCounts = typeof NO_SEARCHES;

export interface NaiveIndex {
  readonly isOnJson: boolean;
  readonly prefix: string;
  /** The model does not know how many steps a build takes: see `NaiveStore.adopt`. */
  readonly isBuilding: boolean;
  /** Nor does it know whether entries of deleted documents remain. */
  readonly isPurging?: boolean;
}

interface StoredValue {
  readonly json?: string;
  readonly hash?: NaiveHash;
}

/** The selected database during one command. */
export interface IndexedDatabase {
  readonly indexes: Map<string, NaiveIndex>;
  /** They are in the order of their creation, and include expired keys. */
  readonly entries: ReadonlyMap<string, StoredValue>;
  readonly nowMs: number;
  readonly growthRefusal: Reply | undefined;
  readonly counts: SearchCounts;
  isLive(key: string): boolean;
  delete(key: string): void;
  takeRevision(): void;
}

export function covers({ isOnJson, prefix }: NaiveIndex, key: string, { json, hash }: StoredValue): boolean {
  return key.startsWith(prefix) && (isOnJson ? json : hash) !== undefined;
}

/** `FT.CREATE` is modelled only as `name ON type PREFIX 1 prefix SCHEMA …`. */
export function executeOnIndexes(command: string, args: readonly string[], database: IndexedDatabase): Reply {
  const { indexes, counts } = database;
  const [name = '', option, type, , , prefix = ''] = args;
  const index = indexes.get(name);
  if (command === 'FT.SEARCH')
    return index === undefined ? new ErrorReply(`${name}: no such index`) : search(index, args, database);
  if (command === 'FT.CREATE') {
    if (index !== undefined) return new ErrorReply('Index already exists');
    indexes.set(name, { isOnJson: type === 'JSON', prefix, isBuilding: false });
  } else if (command === 'FT.DROPINDEX') {
    if (index === undefined) return new ErrorReply('Unknown Index name');
    indexes.delete(name);
    if (option === 'DD') deleteDocuments(index, database);
  } else if (command === 'kv.purgeindex') {
    if (!indexes.values().some(({ isPurging }) => isPurging === true)) return OK;
    counts['step of an index purge'] += 1;
  } else if (indexes.values().some(({ isBuilding }) => isBuilding)) counts['step of an index build'] += 1;
  else return OK;
  database.takeRevision();
  return OK;
}

function deleteDocuments(index: NaiveIndex, database: IndexedDatabase): void {
  const documents = liveDocuments(index, database).filter(isIndexable);
  for (const key of documents.map((document) => document.key).toSorted()) database.delete(key);
  database.counts['index dropped with its documents'] += Number(documents.length > 0);
}

function search(index: NaiveIndex, args: readonly string[], database: IndexedDatabase): Reply {
  const { counts, growthRefusal, nowMs } = database;
  if (index.isBuilding) {
    counts['search of an unfinished index'] += 1;
    if (!(growthRefusal instanceof ErrorReply)) return INDEX_IS_BUILDING;
    counts['search of a paused build'] += 1;
    return new ErrorReply(
      `ERR the index ${args[0]} is incomplete, and its build has paused for lack of space: delete keys or raise the quota (${growthRefusal.message})`,
    );
  }
  const stored = storedDocuments(index, database);
  const live = liveDocuments(index, database);
  const reply = searchByScan(live, args);
  counts['search with results'] += Number((reply.resp2 as Reply[]).length > 1);
  counts['search over an expired key'] += Number(live.length < stored.length);
  counts['search over an expired field'] += Number(
    stored.some(([, { hash }]) => hash?.fields.some(({ expiryMs }) => expiryMs <= nowMs) === true),
  );
  counts['search over a wrongly typed field'] += Number(!live.every(isIndexable));
  return reply;
}

function storedDocuments(index: NaiveIndex, { entries }: IndexedDatabase): [string, StoredValue][] {
  return [...entries].filter(([key, value]) => covers(index, key, value));
}

function liveDocuments(index: NaiveIndex, database: IndexedDatabase): NaiveDocument[] {
  return storedDocuments(index, database)
    .filter(([key]) => database.isLive(key))
    .map(([key, { json, hash }]) => {
      const fields = hash === undefined ? [] : withoutExpired(hash, database.nowMs).fields;
      return { key, content: json ?? Object.fromEntries(fields.map(({ name, value }) => [name, value])) };
    });
}
