/** Commands that are done at once are refused before they begin, when they would hold up others for too long. */
import { COST, refuseCost } from '../../work/long-work.ts';
import type { ErrorReply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';

/** Accounts for looking up so many elements by name; an error when they are too many. */
export function refuseLookups(keyspace: Keyspace, count: number): ErrorReply | undefined {
  return refuseCost(keyspace, count * COST.lookup);
}

/** The same for finding and removing so many. */
export function refuseChanges(keyspace: Keyspace, count: number): ErrorReply | undefined {
  return refuseCost(keyspace, count * COST.sortedChange);
}
