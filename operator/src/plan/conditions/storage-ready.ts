import type { ClusterState } from '../cluster-state.ts';
import type { Condition } from '../decision.ts';
import { type ObservedVolume, podName, refusalOfChange } from '../observed.ts';
import { pendingText, storageText } from '../storage/claim-template.ts';
import {
  growthRefusal,
  infeasibleText,
  isInfeasible,
  isTooSmall,
  outdatedClaims,
  whyOutdated,
} from '../storage/claims.ts';
import { lastingReplicas } from '../storage/spare.ts';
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
  const { storageClassName } = storage.claim;
  const other = observed.volumes.find(({ requested }) => requested.storageClassName !== storageClassName);
  const remark =
    storageClassName === undefined || other === undefined
      ? ''
      : `. ${other.name} has another StorageClass than "${storageClassName}", and keeps it until you set that field again or replace its member`;
  return {
    type,
    status: 'True',
    reason: 'AllVolumesBound',
    message: `all volumes are bound and large enough${remark}`,
  };
}

function moveProgress({ observed, view, storage }: ClusterState): Fault | undefined {
  if (storage.status.moving !== true) return undefined;
  const count = lastingReplicas(observed);
  const volumes = observed.volumes.filter(({ ordinal }) => ordinal < count);
  const outdated = outdatedClaims(observed, storage, count);
  const moved = volumes.filter(
    (volume) => !outdated.includes(volume) && view?.voters.some(({ id }) => id === volume.replicaId) === true,
  );
  const infeasible = outdated.find((volume) => isInfeasible(volume, storage));
  const example = infeasible ?? outdated[0];
  const cause = example === undefined ? '' : `. ${example.name} ${whyOutdated(example, storage, observed)}`;
  const pending = observed.volumes.find(({ ordinal, pending: is }) => ordinal <= count && is !== undefined);
  const wait = pending === undefined ? '' : `. ${pendingText(pending)}`;
  return {
    reason: infeasible === undefined ? 'MovingVolumes' : 'VolumeGrowthInfeasible',
    message: `${moved.length} of ${count} replicas have moved to volumes of ${storageText(storage.claim)}, with ${podName(observed.name, count)} as a spare${cause}${wait}`,
  };
}

function faultOf(volume: ObservedVolume, { observed, storage }: ClusterState): Fault | undefined {
  const { name, uid, requested, capacity, growthState, modification } = volume;
  const { size, volumeAttributesClassName: value } = storage.claim;
  if (volume.deleting) return { reason: 'VolumeDeleting', message: `${name} is being deleted` };
  if (!volume.bound) return { reason: 'VolumePending', message: pendingText(volume) };
  if (isInfeasible(volume, storage))
    return { reason: 'VolumeGrowthInfeasible', message: `${name} ${infeasibleText(volume)}` };
  const why = whyOutdated(volume, storage, observed);
  if (why !== undefined) return { reason: 'MovingVolumes', message: `${name} ${why}` };
  if (isTooSmall(volume, storage)) {
    const refusal = growthRefusal(volume, storage, observed);
    const detail = growthState === undefined ? '' : ` (${growthState})`;
    return refusal === undefined
      ? { reason: 'VolumeResizing', message: `${name} has ${capacity} of ${size}${detail}` }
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
