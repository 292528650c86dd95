/**
 * Finds the leader among the statuses of one cluster's replicas. A leader that was frozen or cut off may not
 * know yet that it has been deposed, so a replica's own claim is not sufficient.
 */
import { compareBallotTexts, type MemberStatus, type ReplicaStatus } from './replica-status.ts';

type Claim = Pick<ReplicaStatus, 'id' | 'role' | 'ballot'> & {
  readonly members: readonly Pick<MemberStatus, 'id' | 'voter'>[];
};

/** Returns the replica that claims to lead in the highest ballot. It may have lost its quorum. */
export function newestLeader<Replica>(
  replicas: readonly Replica[],
  statusOf: (replica: Replica) => Pick<Claim, 'role' | 'ballot'>,
): Replica | undefined {
  return replicas
    .filter((replica) => statusOf(replica).role === 'leader')
    .toSorted((left, right) => compareBallotTexts(statusOf(right).ballot, statusOf(left).ballot))[0];
}

/** Whether the replica leads, and a majority of its voters follow it and have promised no higher ballot. */
export function isConfirmedLeader(
  claim: Claim,
  statuses: readonly Pick<ReplicaStatus, 'id' | 'leader' | 'promised'>[],
): boolean {
  const followers = statuses.filter(
    ({ leader, promised }) => leader === claim.id && compareBallotTexts(promised, claim.ballot) <= 0,
  );
  const voters = claim.members.filter(({ voter }) => voter);
  const confirming = voters.filter((voter) => followers.some(({ id }) => id === voter.id));
  return claim.role === 'leader' && confirming.length > voters.length / 2;
}
