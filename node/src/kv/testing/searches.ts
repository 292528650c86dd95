/** Reads the replies of searches, and runs the steps that a leader would propose. */
import assert from 'node:assert/strict';
import { ErrorReply, MapReply, ProtocolReply, type Reply } from '../../../lib/redis/reply.ts';
import { hasDeletedRows, isBuilding } from '../search/storage/search-index.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import type { Caller } from './caller.ts';

/** Returns the total, the keys and their fields as a RESP2 client gets them. */
export function searchResults(reply: Reply): Reply[] {
  assert(
    reply instanceof ProtocolReply,
    reply instanceof ErrorReply ? reply.message : 'it is no search reply',
  );
  return (reply.resp2 as Reply[]).map((each) => (each instanceof MapReply ? each.entries.flat() : each));
}

/** Returns the keys that a query finds in the index `idx`. */
export function foundKeys(caller: Caller, query: string, ...options: string[]): Reply[] {
  const reply = caller.words(
    'FT.SEARCH',
    'idx',
    query,
    ...'NOCONTENT LIMIT 0 9999 DIALECT 2'.split(' '),
    ...options,
  );
  const [total, ...keys] = searchResults(reply);
  assert.equal(total, keys.length);
  return keys;
}

/** Takes a step if an index is unfinished, and returns whether it did. */
export function takeBuildStep({ store, nowMs, random }: Caller): boolean {
  if (!store.keyspace.indexes.all.some(isBuilding)) return false;
  return !(store.executor.execute(INTERNAL.buildIndex, [], { nowMs, random }) instanceof ErrorReply);
}

/** Takes a step if an index has deleted rows, and returns whether it did. */
export function takePurgeStep({ store, nowMs, random }: Caller): boolean {
  if (!store.keyspace.indexes.all.some(hasDeletedRows)) return false;
  return !(store.executor.execute(INTERNAL.purgeIndex, [], { nowMs, random }) instanceof ErrorReply);
}
