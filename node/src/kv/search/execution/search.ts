/** Runs a search. */
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { INDEX_IS_BUILDING, quotable } from '../../error-replies.ts';
import type { StoredIndex } from '../../keyspace/index-storage.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import type { LongWork, ReadSteps } from '../../work/long-work.ts';
import { beginMetered } from '../../work/metered-work.ts';
import type { SearchRequest } from '../language/request.ts';
import { isBuilding } from '../storage/search-index.ts';
import { rank } from './ranking.ts';
import { ResultReader } from './results.ts';
import { SearchContext } from './search-context.ts';
import { searchReply } from './search-reply.ts';

export function search(keyspace: Keyspace, index: StoredIndex, request: SearchRequest): Reply | LongWork {
  if (isBuilding(index)) return unfinished(keyspace, index);
  const context = new SearchContext(keyspace, index, request);
  return beginMetered(context, searchInSteps(context), () => context.view.pin());
}

function* searchInSteps(context: SearchContext): ReadSteps {
  const reader = new ResultReader(context);
  return yield* searchReply(context, reader, yield* rank(context));
}

function unfinished({ indexes: { growthRefusal } }: Keyspace, { name }: StoredIndex): ErrorReply {
  if (growthRefusal === undefined) return INDEX_IS_BUILDING;
  return new ErrorReply(
    `ERR the index ${quotable(name)} is incomplete, and its build has paused for lack of space: delete keys or raise the quota (${growthRefusal.message})`,
  );
}
