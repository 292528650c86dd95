/** What follows from the answers of all replicas. */
import { type CommandFailure, refused } from '../../node/src/cli/failure.ts';
import {
  compareBallotTexts,
  type MemberStatus,
  type ReplicaStatus,
} from '../../node/src/admin-api/replica-status.ts';
import { quorumOf } from '../src/plan/cluster-view.ts';
import type { Pod } from './pods.ts';

/** One that does not run has neither status nor failure. */
export interface Replica {
  /** Of its pod. */
  readonly name: string;
  readonly pod: Pod;
  readonly status?: ReplicaStatus;
  readonly failure?: CommandFailure;
}

export type Answering = Replica & { readonly status: ReplicaStatus };

/** Those that answer and belong to a cluster, the most advanced first. */
export function joined(replicas: readonly Replica[]): Answering[] {
  return replicas
    .filter((replica): replica is Answering => replica.status?.cluster !== undefined)
    .toSorted((left, right) => right.status.applied - left.status.applied);
}

/** Only if a quorum follows it: a replica that is cut off may still claim to lead. */
export function leaderOf(replicas: readonly Replica[]): Answering | undefined {
  const all = joined(replicas);
  return all.find(({ status: claim }) => {
    const voters = claim.members.filter(({ voter }) => voter).map(({ id }) => id);
    const following = all.filter(
      ({ status }) =>
        voters.includes(status.id) &&
        status.leader === claim.id &&
        compareBallotTexts(status.promised, claim.ballot) <= 0,
    );
    return claim.role === 'leader' && following.length >= quorumOf(voters.length);
  });
}

export function podOf({ addresses }: MemberStatus): string {
  return addresses.host.replace(/\..*/, '');
}

/** Why a command can't go on. If no replica could be asked, the cause says more than `message`. */
export function unavailable(replicas: readonly Replica[], cluster: string, message: string): CommandFailure {
  const cause =
    joined(replicas).length === 0
      ? replicas.find(({ failure }) => failure !== undefined)?.failure
      : undefined;
  return cause ?? refused(message, `kubectl paxoskv status ${cluster}`);
}
