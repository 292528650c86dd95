/**
 * Scales down: the member with the highest ordinal transfers leadership, disconnects its clients and is
 * removed from the cluster; then its volume is annotated, and the StatefulSet deletes its pod and, depending
 * on its policy, the volume. Each step waits for the previous one.
 */
import type { Step } from '../decision.ts';
import type { Observed } from '../observed.ts';
import { type ClusterView, type Member, mayRemove, memberName } from '../cluster-view.ts';

export function removeTopMember(observed: Observed, view: ClusterView): Step | undefined {
  const { replicas } = observed.spec;
  const surplus = view.members
    .filter(({ ordinal }) => ordinal !== undefined && ordinal >= replicas)
    .toSorted(
      (left, right) => (right.ordinal ?? 0) - (left.ordinal ?? 0) || Number(left.voter) - Number(right.voter),
    );
  const [highest] = surplus;
  if (highest === undefined) return undefined;
  // A member whose claim is being deleted still votes, but the smaller cluster must not depend on it.
  if (observed.volumes.some(({ uid, deleting }) => deleting && uid === observed.status.replacement?.claimUid))
    return undefined;
  // A member with a lower ordinal that lost its volume may have to be removed first. The smaller quorum may
  // then allow removing the highest member.
  const top = surplus.find((member) => !member.voter || mayRemove(view, member.id));
  if (top === undefined) {
    return {
      reason: 'WaitingForQuorum',
      message: `waiting for a quorum of the other voters to catch up before removing ${observed.name}-${highest.ordinal}`,
      actions: [],
    };
  }
  // A lower ordinal still lacks its voter, as after an interrupted move to new volumes.
  if (top.voter && top.caughtUp && view.voters.length <= replicas) return undefined;
  return removeMember(top, observed, view);
}

/** Takes the next step to remove a member that the quorum does not need. */
export function removeMember(member: Member, observed: Observed, view: ClusterView): Step {
  const pod = memberName(member, observed.name);
  if (member.leads) {
    // The spare of a move has the highest ordinal, and would have to transfer leadership again.
    const target = view.voters
      .toSorted((left, right) => (left.ordinal ?? 0) - (right.ordinal ?? 0))
      .find(
        ({ leads, caughtUp, ordinal = Infinity }) => !leads && caughtUp && ordinal < observed.spec.replicas,
      );
    if (target === undefined) {
      return {
        reason: 'WaitingForHeir',
        message: `waiting for a remaining voter to catch up before transferring leadership from ${pod}`,
        actions: [],
      };
    }
    // After several failures, the operator removes the leader without a transfer.
    if (observed.transferFailures < TRANSFERS_MAX) {
      return {
        reason: 'TransferringLead',
        message: `transferring leadership from ${pod} to ${memberName(target, observed.name)}`,
        actions: [{ kind: 'transfer', leaderPod: view.leaderPod, to: target.id }],
      };
    }
  }
  return {
    reason: 'RemovingMember',
    message: `removing ${pod} (replica ${member.id}) from the cluster`,
    actions: [
      ...(member.report === undefined ? [] : [{ kind: 'disconnectClients', pod } as const]),
      { kind: 'removeMember', leaderPod: view.leaderPod, id: member.id },
    ],
    event: {
      type: 'Normal',
      reason: 'MemberRemoved',
      message: `removing ${pod} (replica ${member.id}) from the cluster`,
    },
  };
}

/** A transfer only spares clients an election, so the operator does not insist on it. */
export const TRANSFERS_MAX = 3;
