/**
 * The cluster as its leader sees it. The operator trusts a leader only if a quorum of its voters confirms it
 * in the same observation: they follow it, and have promised no higher ballot. A process that was frozen may
 * still claim to lead, and report former members.
 */
import { isConfirmedLeader, newestLeader } from '../../../node/lib/admin-api/leader.ts';
import {
  type Observed,
  type ObservedPod,
  ordinalOf,
  podName,
  type ReplicaReport,
  type ReportedMember,
} from './observed.ts';

/** More slots than are in flight under full load. A voter that is further behind has not caught up. */
export const CAUGHT_UP_LAG_SLOTS_MAX = 64;

/** A member of the cluster, and its pod. */
export interface Member {
  readonly id: string;
  readonly voter: boolean;
  readonly leads: boolean;
  /** The ordinal of the pod at its address, or undefined if that is not a pod of this cluster. */
  readonly ordinal: number | undefined;
  /** The pod with that ordinal, which may run another replica by now. */
  readonly pod: ObservedPod | undefined;
  /** Undefined if the pod does not answer, or runs another replica. */
  readonly report: ReplicaReport | undefined;
  /** The pod answers with another replica id: the member has lost its volume. */
  readonly volumeLost: boolean;
  /** Whether the leader is connected to it. */
  readonly connected: boolean;
  readonly lagSlots: number | undefined;
  /** It keeps up with the writes on its disk, and its pod is not being deleted. */
  readonly caughtUp: boolean;
}

/** Exists only for a leader that a quorum confirms. */
export interface ClusterView {
  readonly clusterId: string;
  readonly leader: Member;
  /** The pod of the leader. */
  readonly leaderPod: string;
  readonly members: readonly Member[];
  readonly voters: readonly Member[];
  readonly learners: readonly Member[];
  readonly removed: ReadonlySet<string>;
  /** The leader reports that a change of members is in progress. */
  readonly changeUnderWay: boolean;
  /**
   * The leader reports that no change is in progress: only the current members are needed. During a change, a
   * quorum may depend on a previous member that is no longer in the list.
   */
  readonly settled: boolean;
}

/** `demo-1`, or the replica id if the member's address is not a pod of this cluster. */
export function memberName({ ordinal, id }: Pick<Member, 'ordinal' | 'id'>, cluster: string): string {
  return ordinal === undefined ? `replica ${id}` : podName(cluster, ordinal);
}

export function quorumOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** A restart is safe only if a quorum has caught up without this voter. */
export function mayRestart(view: ClusterView, id: string): boolean {
  return caughtUpWithout(view, id) >= quorumOf(view.voters.length);
}

/** A removal is safe only if a quorum of the remaining voters has caught up. */
export function mayRemove(view: ClusterView, id: string): boolean {
  const remaining = view.voters.filter((voter) => voter.id !== id).length;
  return remaining > 0 && caughtUpWithout(view, id) >= quorumOf(remaining);
}

function caughtUpWithout(view: ClusterView, id: string): number {
  return view.voters.filter((voter) => voter.caughtUp && voter.id !== id).length;
}

/** Reports of replicas that belong to this cluster, by pod. */
export function reportsOf(observed: Observed, clusterId: string | undefined): [string, ReplicaReport][] {
  return [...observed.reports].filter(([, report]) => report.cluster === clusterId);
}

/** Undefined without a confirmed leader. */
export function viewOf(observed: Observed, clusterId: string | undefined): ClusterView | undefined {
  if (clusterId === undefined) return undefined;
  const reports = reportsOf(observed, clusterId);
  const claim = newestLeader(reports, ([, report]) => report);
  if (claim === undefined) return undefined;
  const [leaderPod, leading] = claim;
  const statuses = reports.map(([, report]) => report);
  if (!isConfirmedLeader(leading, statuses)) return undefined;
  const members = leading.members.map((member) => memberOf(member, observed, clusterId, leading.id));
  const leader = members.find(({ leads }) => leads);
  if (leader === undefined) return undefined;
  return {
    clusterId,
    leader,
    leaderPod,
    members,
    voters: members.filter(({ voter }) => voter),
    learners: members.filter(({ voter }) => !voter),
    removed: new Set(leading.removed),
    changeUnderWay: leading.changeUnderWay === true,
    settled: leading.changeUnderWay === false,
  };
}

function memberOf(
  { id, voter, host, connected, lagSlots, caughtUp }: ReportedMember,
  observed: Observed,
  clusterId: string,
  leaderId: string,
): Member {
  const ordinal = ordinalOf(observed.name, host.split('.')[0] ?? '');
  const pod = observed.pods.find((each) => each.ordinal === ordinal);
  const answer = pod === undefined ? undefined : observed.reports.get(pod.name);
  const report = answer?.id === id && answer.cluster === clusterId ? answer : undefined;
  // With few writes, a hung disk lags by only a few slots, so the leader's verdict takes precedence.
  const isNearLeader =
    connected && (caughtUp ?? (lagSlots !== undefined && lagSlots <= CAUGHT_UP_LAG_SLOTS_MAX));
  return {
    id,
    voter,
    leads: id === leaderId,
    ordinal,
    pod,
    report,
    volumeLost: answer !== undefined && answer.id !== id,
    connected,
    lagSlots,
    // The operator cannot query a member that is not one of this cluster's pods, so it relies on the leader.
    caughtUp: isNearLeader && (ordinal === undefined || (report?.ready === true && pod?.deleting === false)),
  };
}
