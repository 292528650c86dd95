/** Decides whether the cluster has a spare replica, with which `steps/move-volumes.ts` moves the others. */
import { isDeepStrictEqual } from 'node:util';
import type { ClusterView } from '../cluster-view.ts';
import type { Action } from '../decision.ts';
import type { Observed } from '../observed.ts';
import { awaitsGrowth, editedClaims, outdatedClaims, type Storage } from './claims.ts';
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
    ...editedClaims(observed, wanted),
  };
  const isMoving = needsSpare(observed, view, { ...wanted, status, isRecorded: false });
  const next = isMoving ? { ...status, moving: true } : status;
  return { ...wanted, status: next, isRecorded: isDeepStrictEqual(observed.status.storage, next) };
}

function needsSpare(observed: Observed, view: ClusterView | undefined, storage: Storage): boolean {
  const isMoving = observed.status.storage?.moving === true;
  if (view === undefined) return isMoving;
  const count = lastingReplicas(observed);
  // A spare that finds no node must not take the node of a member that is being replaced.
  const isReplacing =
    observed.status.replacement?.phase === 'Running' ||
    view.members.some(({ id }) => id === observed.replaceRequest);
  if (isReplacing && count > 1 && view.members.every(({ ordinal }) => ordinal !== count)) return false;
  const volumes = observed.volumes.filter(({ ordinal }) => ordinal < count);
  const outdated = outdatedClaims(observed, storage, count);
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
