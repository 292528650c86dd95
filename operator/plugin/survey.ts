/** Derives the state of a cluster from the responses of its replicas. */
import { type CommandFailure, refused } from '../../node/lib/cli/failure.ts';
import { isConfirmedLeader } from '../../node/lib/admin-api/leader.ts';
import type { MemberStatus, ReplicaStatus } from '../../node/lib/admin-api/replica-status.ts';
import type { Pod } from './pods.ts';
import type { Kubectl } from './kubectl.ts';

/** A replica that is not running has neither a status nor a failure. */
export interface Replica {
  /** The name of its pod. */
  readonly name: string;
  readonly pod: Pod;
  readonly status?: ReplicaStatus;
  readonly failure?: CommandFailure;
}

export type Answering = Replica & { readonly status: ReplicaStatus };

/** Returns the replicas that respond and belong to a cluster, with the most up-to-date first. */
export function joined(replicas: readonly Replica[]): Answering[] {
  return replicas
    .filter((replica): replica is Answering => replica.status?.cluster !== undefined)
    .toSorted((left, right) => right.status.applied - left.status.applied);
}

/**
 * Returns the leader only if a quorum follows it, because a partitioned replica may still claim to be the
 * leader.
 */
export function leaderOf(replicas: readonly Replica[]): Answering | undefined {
  const all = joined(replicas);
  const statuses = all.map(({ status }) => status);
  return all.find(({ status }) => isConfirmedLeader(status, statuses));
}

export function podOf({ addresses }: MemberStatus): string {
  return addresses.host.replace(/\..*/, '');
}

/**
 * Explains why a command cannot continue. If no replica was reachable, that failure is more useful than
 * `message`.
 */
export function unavailable(
  kubectl: Kubectl,
  replicas: readonly Replica[],
  cluster: string,
  message: string,
): CommandFailure {
  const cause =
    joined(replicas).length === 0
      ? replicas.find(({ failure }) => failure !== undefined)?.failure
      : undefined;
  return cause ?? refused(message, kubectl.suggestStatus(cluster));
}
