/** Decides from the digests of the peers whether this replica is the one that must stop. */
import type { ReplicaId } from '../../paxos/ballot.ts';

/** Peers that have the same digest. */
export interface Majority {
  readonly digest: string;
  readonly replicas: readonly ReplicaId[];
}

/**
 * Returns the peers that outvote the digest `own`: a quorum that agrees on another one. A sole voter is a
 * quorum too, but needs a learner to confirm its digest, because one odd replica must never stop another.
 */
export function outvotedBy(
  own: string,
  digests: ReadonlyMap<ReplicaId, string>,
  isQuorum: (replicas: ReadonlySet<ReplicaId>) => boolean,
): Majority | undefined {
  for (const [digest, replicas] of Map.groupBy(digests.keys(), (peer) => digests.get(peer) ?? own))
    if (digest !== own && replicas.length > 1 && isQuorum(new Set(replicas))) return { digest, replicas };
  return undefined;
}
