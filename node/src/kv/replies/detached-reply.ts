/**
 * A short string in a reply may be cut from a page of the store, and then keeps the whole page in memory. A
 * string that was built piece by piece is a tree, which takes several times its length. `heapBytes` can see
 * neither, so a reply is detached before it waits for a client.
 */
import { aggregateLike, ErrorReply, isAggregate, membersOf, type Reply } from '../../../lib/redis/reply.ts';
import { detached, flattened } from '../lua/shared-strings.ts';

/** A longer string is not copied, because it is a value of its own, and no part of a page. */
const COPIED_LENGTH_MAX = 64 * 1024;

export function detachedText(text: string): string {
  return text.length > COPIED_LENGTH_MAX ? flattened(text) : detached(text);
}

/** Returns an equal reply that keeps nothing else in memory. A packed reply is a copy already. */
export function detachedReply(reply: Reply): Reply {
  if (typeof reply === 'string') return detachedText(reply);
  if (reply instanceof ErrorReply) flattened(reply.message);
  return isAggregate(reply) ? aggregateLike(reply, membersOf(reply).map(detachedReply)) : reply;
}
