/**
 * Moves the members to new volumes without ever having fewer voters than the spec asks for:
 *
 * 1. Record the move in the status. While it is there, all rules see one more replica, the spare.
 * 2. When the spare votes, remove one member with an outdated claim from the cluster.
 * 3. Delete that claim and its pod. The StatefulSet creates both again, and the new replica joins.
 * 4. Repeat from step 2. At the end, drop the record, which scales the spare away.
 *
 * No claim of a member is deleted, so the old volumes need not be retained. The spec may change at any step.
 */
import { RECOVER_ANNOTATION } from '../../resource/annotations.ts';
import { kubectlCommand } from '../../resource/kubectl-command.ts';
import type { ClusterView, Member } from '../cluster-view.ts';
import type { Action, Step } from '../decision.ts';
import { type Observed, type ObservedVolume, podName } from '../observed.ts';
import { hasDiverged } from '../replacement/unreachable.ts';
import { isTemplateOutdated } from '../storage/claim-template.ts';
import { outdatedClaims, type Storage, whyOutdated } from '../storage/claims.ts';
import { lastingReplicas } from '../storage/spare.ts';
import { removeMember } from './scale-down.ts';

/** The ordinals of the pods that are leaving their volumes, and must get no new clients. */
export function leavingOrdinals(
  observed: Observed,
  view: ClusterView | undefined,
  storage: Storage,
): number[] {
  if (view === undefined) return [];
  const next = nextToLeave(observed, view, storage)?.ordinal;
  return outdatedClaims(observed, storage)
    .map(({ ordinal }) => ordinal)
    .filter((ordinal) => ordinal === next || view.voters.every((voter) => voter.ordinal !== ordinal));
}

/** The view must be settled. */
export function moveVolumes(observed: Observed, view: ClusterView, storage: Storage): Step | undefined {
  if (observed.recover !== undefined && storage.status.moving === true) {
    const message = `the move to new volumes would delete the directories that the recovery has set aside. Copy what you need from them, then run "${kubectlCommand(observed, 'annotate', 'paxoscluster', observed.name, `${RECOVER_ANNOTATION}-`)}"`;
    return { ...step(message), needsPerson: true };
  }
  if (!mayMove(observed, storage)) return undefined;
  const outdated = outdatedClaims(observed, storage);
  // The successor of a voter that has lost its directory must first take over.
  const learner = view.learners.find(
    ({ ordinal }) =>
      outdated.some((claim) => claim.ordinal === ordinal) &&
      view.voters.every((voter) => voter.ordinal !== ordinal),
  );
  const vacated = Array.from({ length: observed.spec.replicas }, (_, ordinal) => ordinal)
    .filter((ordinal) => view.members.every((member) => member.ordinal !== ordinal))
    .flatMap((ordinal) => renewVolume(ordinal, observed, view, storage) ?? []);
  const leaving = learner ?? nextToLeave(observed, view, storage);
  return vacated[0] ?? (leaving && removeMember(leaving, observed, view));
}

/** New claims must get the wanted storage, and the status must have recorded which claims are outdated. */
function mayMove(observed: Observed, storage: Storage): boolean {
  return (
    observed.statefulSet !== undefined &&
    !isTemplateOutdated(observed.statefulSet.claimTemplate, storage.claim) &&
    observed.status.replacement?.phase !== 'Running' &&
    observed.recover === undefined &&
    storage.isRecorded
  );
}

/**
 * A voter leaves only while all others, including the spare, have caught up. The leader is last. A voter that
 * is down or has other data is left to `replace-member.ts`, which retains its volume.
 */
function nextToLeave(observed: Observed, view: ClusterView, storage: Storage): Member | undefined {
  if (observed.status.storage?.moving !== true || !mayMove(observed, storage)) return undefined;
  const count = lastingReplicas(observed);
  const isSound = ({ ordinal = Infinity, caughtUp }: Member): boolean =>
    ordinal <= count &&
    caughtUp &&
    !observed.volumes.some((each) => each.ordinal === ordinal && each.deleting);
  return outdatedClaims(observed, storage, count)
    .flatMap(({ ordinal }) => view.voters.filter((voter) => voter.ordinal === ordinal))
    .filter((voter) => voter.connected && !hasDiverged(voter, observed))
    .toSorted((left, right) => Number(left.leads) - Number(right.leads))
    .find(
      (member) =>
        view.voters.length > count && view.voters.every((other) => other === member || isSound(other)),
    );
}

/** Gives a new volume to a pod that has no member. */
function renewVolume(
  ordinal: number,
  observed: Observed,
  view: ClusterView,
  storage: Storage,
): Step | undefined {
  const name = podName(observed.name, ordinal);
  const claim = observed.volumes.find((each) => each.ordinal === ordinal);
  const pod = observed.pods.find((each) => each.ordinal === ordinal);
  if (claim?.deleting === false) {
    const why = whyOutdated(claim, storage, observed);
    if (why === undefined || !isUnused(claim, observed, view)) return undefined;
    const message = `deleting the claim ${claim.name}, which ${why}`;
    return {
      ...step(message, { kind: 'deleteClaim', claim: { name: claim.name, uid: claim.uid } }),
      event: { type: 'Normal', reason: 'ClaimDeleted', message },
    };
  }
  // If its node has died, no kubelet completes the deletion. No other pod can get the old volume.
  const forces = claim !== undefined && observed.nowMs > (pod?.deletionDeadlineMs ?? Infinity);
  if (pod === undefined || (pod.deleting && !forces) || (claim === undefined && pod.node !== undefined))
    return claim && step(`waiting until the old claim of ${name} is gone`);
  if (claim === undefined && observed.status.storage?.moving !== true) return undefined;
  // The StatefulSet creates a claim only together with a pod.
  return step(`deleting ${name}, so that it starts on a new volume`, {
    kind: 'deletePod',
    pod: { name, uid: pod.uid },
    why: 'Replacement',
    evicts: false,
    forces,
  });
}

/** There must be evidence that the volume holds a removed replica, or one that has never joined a cluster. */
function isUnused(claim: ObservedVolume, { name, reports }: Observed, view: ClusterView): boolean {
  const report = reports.get(podName(name, claim.ordinal));
  if (report !== undefined) return report.cluster === undefined || view.removed.has(report.id);
  return claim.clusterId === view.clusterId && claim.removedReplicaId !== undefined;
}

function step(message: string, ...actions: Action[]): Step {
  return { reason: 'MovingVolumes', message, actions };
}
