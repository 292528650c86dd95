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
import { isDeepStrictEqual } from 'node:util';
import type { ClusterView, Member } from '../cluster-view.ts';
import type { Action, Step } from '../decision.ts';
import { type Observed, type ObservedVolume, podName } from '../observed.ts';
import { removeMember } from '../steps/scale-down.ts';
import { isTemplateOutdated } from './claim-template.ts';
import { awaitsGrowth, editedClaims, type Storage, whyOutdated } from './claims.ts';
import { wantedStorage } from './wanted-storage.ts';

/** Returns the observation as the rules must see it. */
export function withSpare(observed: Observed): Observed {
  const { spec, status } = observed;
  return status.storage?.moving === true
    ? { ...observed, spec: { ...spec, replicas: spec.replicas + 1 } }
    : observed;
}

/** The number of replicas without the spare. This is also the ordinal of the spare. */
export function lastingReplicas({ spec, status }: Observed): number {
  return spec.replicas - Number(status.storage?.moving === true);
}

export function storageOf(observed: Observed, view: ClusterView | undefined): Storage {
  const wanted = wantedStorage(observed);
  const { size, storageClassName } = wanted.claim;
  const status = {
    size,
    specSize: wanted.specSize,
    ...(storageClassName !== undefined && { storageClassName }),
    ...editedClaims(observed, wanted.claim),
  };
  const storage = { ...wanted, status };
  return needsSpare(observed, view, storage) ? { ...wanted, status: { ...status, moving: true } } : storage;
}

function needsSpare(observed: Observed, view: ClusterView | undefined, storage: Storage): boolean {
  const isMoving = observed.status.storage?.moving === true;
  if (view === undefined) return isMoving;
  const count = lastingReplicas(observed);
  const volumes = observed.volumes.filter(({ ordinal }) => ordinal < count);
  const outdated = volumes.filter((volume) => whyOutdated(volume, storage, observed) !== undefined);
  if (outdated.some(({ ordinal }) => view.voters.some((voter) => voter.ordinal === ordinal))) return true;
  const voters = view.voters.filter(({ ordinal = count, volumeLost }) => ordinal < count && !volumeLost);
  // The operator forgets the refusal of an expansion when it restarts, and asks again.
  return isMoving && (voters.length < count || volumes.some((each) => awaitsGrowth(each, storage, observed)));
}

/** The scheduler must not count the spare, or the last successor could join another member on its node. */
export function labelSpare(observed: Observed): Action[] {
  const ordinal = lastingReplicas(observed);
  return observed.pods.flatMap((pod): Action[] => {
    // After the move, the spare keeps its label until it is gone, unless the cluster has been scaled up.
    const isSpare = pod.ordinal >= observed.spec.replicas ? pod.labelledSpare : pod.ordinal === ordinal;
    return pod.deleting || (isSpare === true) === (pod.labelledSpare === true)
      ? []
      : [{ kind: 'labelSpare', pod: { name: pod.name, uid: pod.uid }, isSpare: isSpare === true }];
  });
}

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
  if (!mayMove(observed, storage)) return undefined;
  const outdated = outdatedClaims(observed, storage);
  const learner = view.learners.find(({ ordinal }) => outdated.some((claim) => claim.ordinal === ordinal));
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
    isDeepStrictEqual(observed.status.storage, storage.status)
  );
}

function outdatedClaims(observed: Observed, storage: Storage): ObservedVolume[] {
  return observed.volumes.filter(
    (volume) =>
      volume.ordinal < observed.spec.replicas && whyOutdated(volume, storage, observed) !== undefined,
  );
}

/** A voter leaves only while all others, including the spare, have caught up. The leader is last. */
function nextToLeave(observed: Observed, view: ClusterView, storage: Storage): Member | undefined {
  if (observed.status.storage?.moving !== true || !mayMove(observed, storage)) return undefined;
  const count = lastingReplicas(observed);
  const isSound = ({ ordinal = Infinity, caughtUp }: Member): boolean =>
    ordinal <= count &&
    caughtUp &&
    !observed.volumes.some((each) => each.ordinal === ordinal && each.deleting);
  return outdatedClaims(observed, storage)
    .filter(({ ordinal }) => ordinal < count)
    .flatMap(({ ordinal }) => view.voters.filter((voter) => voter.ordinal === ordinal))
    .toSorted((left, right) => Number(left.leads) - Number(right.leads))
    .find((member) => view.voters.filter((other) => other !== member && isSound(other)).length >= count);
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
  // The StatefulSet creates a claim only together with a pod.
  if (pod === undefined || pod.deleting || (claim === undefined && pod.node !== undefined))
    return claim && step(`waiting until the old claim of ${name} is gone`);
  if (claim === undefined && observed.status.storage?.moving !== true) return undefined;
  return step(`deleting ${name}, so that it starts on a new volume`, {
    kind: 'deletePod',
    pod: { name, uid: pod.uid },
    why: 'Replacement',
    evicts: false,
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
