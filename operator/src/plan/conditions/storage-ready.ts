import { kubectlCommand } from '../../resource/kubectl-command.ts';
import type { ClusterState } from '../cluster-state.ts';
import type { Condition } from '../decision.ts';
import { type ObservedVolume, podName, refusalOfChange } from '../observed.ts';
import { storageText } from '../storage/claim-template.ts';
import { growthRefusal, isInfeasible, isTooSmall, whyOutdated } from '../storage/claims.ts';
import { lastingReplicas } from '../storage/move-volumes.ts';
import { postponeShrinking } from '../storage/wanted-storage.ts';

type Fault = Pick<Condition, 'reason' | 'message'>;

/** Whether each pod has a bound volume of the wanted size and classes. */
export function storageReady(state: ClusterState): Condition {
  const { observed, storage } = state;
  const type = 'StorageReady';
  const faults = Array.from({ length: observed.spec.replicas }, (_, ordinal): Fault | undefined => {
    const volume = observed.volumes.find((each) => each.ordinal === ordinal);
    return volume === undefined
      ? { reason: 'VolumeMissing', message: `${podName(observed.name, ordinal)} has no volume yet` }
      : faultOf(volume, state);
  });
  const fault = moveProgress(state) ?? faults.find(Boolean) ?? postponeShrinking(storage);
  if (fault !== undefined) return { type, status: 'False', reason: fault.reason, message: fault.message };
  return {
    type,
    status: 'True',
    reason: 'AllVolumesBound',
    message: 'all volumes are bound and large enough',
  };
}

export function pendingText({ name, pending, requested }: ObservedVolume): string {
  if (pending === undefined) return `${name} is not bound to a volume`;
  return `${name} is waiting for a volume of ${storageText(requested)}. If this persists, check with "${kubectlCommand({}, 'get', 'storageclass')}" that the class exists, and read the events of the claim`;
}

function moveProgress({ observed, view, storage }: ClusterState): Fault | undefined {
  if (storage.status.moving !== true) return undefined;
  const count = lastingReplicas(observed);
  const volumes = observed.volumes.filter(({ ordinal }) => ordinal < count);
  const outdated = volumes.filter((volume) => whyOutdated(volume, storage, observed) !== undefined);
  const moved = volumes.filter(
    (volume) => !outdated.includes(volume) && view?.voters.some(({ id }) => id === volume.replicaId) === true,
  );
  const infeasible = outdated.find((volume) => isInfeasible(volume, storage));
  const example = infeasible ?? outdated[0];
  const cause = example === undefined ? '' : `. ${example.name} ${whyOutdated(example, storage, observed)}`;
  return {
    reason: infeasible === undefined ? 'MovingVolumes' : 'VolumeGrowthInfeasible',
    message: `${moved.length} of ${count} replicas have moved to volumes of ${storageText(storage.claim)}, with ${podName(observed.name, count)} as a spare${cause}`,
  };
}

function faultOf(volume: ObservedVolume, { observed, storage }: ClusterState): Fault | undefined {
  const { name, uid, requested, capacity, modification } = volume;
  const { size, volumeAttributesClassName: value } = storage.claim;
  if (volume.deleting) return { reason: 'VolumeDeleting', message: `${name} is being deleted` };
  if (!volume.bound) return { reason: 'VolumePending', message: pendingText(volume) };
  const why = whyOutdated(volume, storage, observed);
  if (why !== undefined) {
    const reason = isInfeasible(volume, storage) ? 'VolumeGrowthInfeasible' : 'MovingVolumes';
    return { reason, message: `${name} ${why}` };
  }
  if (isTooSmall(volume, storage)) {
    const refusal = growthRefusal(volume, storage, observed);
    return refusal === undefined
      ? { reason: 'VolumeResizing', message: `${name} has ${capacity} of ${size}` }
      : { reason: 'VolumeTooSmall', message: `${name} cannot grow to ${size}: ${refusal}` };
  }
  if (value === undefined || (requested.volumeAttributesClassName === value && modification === undefined))
    return undefined;
  const wanted = `the VolumeAttributesClass "${value}"`;
  const refusal =
    refusalOfChange(observed, { uid, field: 'volumeAttributesClassName', value }) ??
    (modification === 'Infeasible' ? 'the storage has declared that infeasible' : undefined);
  return refusal === undefined
    ? {
        reason: 'VolumeModifying',
        message: `${name} is waiting for ${wanted}. If this persists, check that the class exists, and read the events of the claim`,
      }
    : { reason: 'VolumeModificationRefused', message: `${name} cannot get ${wanted}: ${refusal}` };
}
