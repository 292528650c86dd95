/** A command that cannot run in steps is refused before it begins if its work exceeds the budget. */
import type { ErrorReply } from '../../../../lib/redis/reply.ts';
import { COST, refuseCost } from '../../work/long-work.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';

/** Charges the work of looking up `count` elements by name, or returns an error if they are too many. */
export function refuseLookups(keyspace: Keyspace, count: number): ErrorReply | undefined {
  return refuseCost(keyspace, count * COST.lookup);
}

/** Like `refuseLookups`, but for elements that are also removed. */
export function refuseChanges(keyspace: Keyspace, count: number): ErrorReply | undefined {
  return refuseCost(keyspace, count * COST.sortedChange);
}
