/** The forms in which members of a sorted set appear in replies. */
import { Double, PairsReply, type Reply } from '../../../../lib/redis/reply.ts';
import type { SortedSet } from '../../collections/sorted-set.ts';
import type { ScoredMember } from '../../collections/sorted/sorted-members.ts';
import type { ReplyPart } from '../../keyspace/lazy-reply.ts';

export function pairReply(entry: ScoredMember): [Reply, Reply] {
  return [entry.member, new Double(entry.score)];
}

/** `from` is inclusive and `to` is exclusive. Both are ranks in ascending order, whatever the direction. */
export function rangeReply(
  set: SortedSet,
  from: number,
  to: number,
  direction: 1 | -1,
  withScores: boolean,
): ReplyPart {
  return withScores
    ? new PairsReply(set.slice(from, to, direction).map(pairReply))
    : set.names(from, to, direction);
}
