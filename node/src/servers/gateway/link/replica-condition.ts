/** What a gateway needs to know about this replica in order to prefer it to the leader. */
import type { ReplicaCondition } from '../../../../lib/gateway-protocol/frames.ts';
import type { ReplicaStatus, RoutingApi } from '../../../replica/replica-api.ts';
import { FIT_AGE_MS_MAX } from './limits.ts';

/** With more voters, the votes of a follower and of its leader are not a quorum. */
const VOTERS_MAX = 3;

/** `ageMs` is that of `Staleness`. */
export function conditionOf(status: ReplicaStatus, ageMs: number, routing: RoutingApi): ReplicaCondition {
  const voters = status.members.filter(({ voter }) => voter);
  const lacksMemory = status.refusal?.cause === 'memory';
  return {
    isFit: status.ready && !routing.hasSickDisk && !lacksMemory && ageMs <= FIT_AGE_MS_MAX,
    isQuorumWithLeader: voters.length <= VOTERS_MAX && voters.some(({ id }) => id === status.id),
    usesLease: routing.usesLease,
    applied: status.applied,
    voters: voters.flatMap(({ id }) => {
      const roundTripMs = id === status.id ? undefined : routing.shortestRoundTripMs(id);
      return roundTripMs === undefined ? [] : { id, roundTripMicroseconds: Math.round(1_000 * roundTripMs) };
    }),
  };
}
