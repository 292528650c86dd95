import type { Condition } from '../decision.ts';
import type { ClusterState } from '../cluster-state.ts';
import type { ObservedVolume } from '../observed.ts';
import { classText } from '../steps/correct-storage.ts';
import { kubectlCommand } from '../../resource/kubectl-command.ts';

/** Whether each pod has a bound volume of the requested size. */
export function storageReady({ observed }: ClusterState): Condition {
  const type = 'StorageReady';
  for (let ordinal = 0; ordinal < observed.spec.replicas; ordinal += 1) {
    const volume = observed.volumes.find((each) => each.ordinal === ordinal);
    const place = `${observed.name}-${ordinal}`;
    if (volume === undefined) {
      return { type, status: 'False', reason: 'VolumeMissing', message: `${place} has no volume yet` };
    }
    if (volume.deleting) {
      return { type, status: 'False', reason: 'VolumeDeleting', message: `${volume.name} is being deleted` };
    }
    if (!volume.bound) {
      return {
        type,
        status: 'False',
        reason: 'VolumePending',
        message: pendingText(volume),
      };
    }
    if (volume.tooSmall !== undefined) {
      const { grows, message } = volume.tooSmall;
      return grows
        ? { type, status: 'False', reason: 'VolumeResizing', message: `${volume.name} ${message}` }
        : {
            type,
            status: 'False',
            reason: 'VolumeTooSmall',
            message: `${volume.name} ${message}. To expand it, its StorageClass must set allowVolumeExpansion: true, and any ResourceQuota must allow the new size`,
          };
    }
  }
  return {
    type,
    status: 'True',
    reason: 'AllVolumesBound',
    message: 'all volumes are bound and large enough',
  };
}

export function pendingText({ name, pending }: ObservedVolume): string {
  if (pending === undefined) return `${name} is not bound to a volume`;
  return `${name} is waiting for a volume of ${pending.size} from ${classText(pending)}. If this persists, check with "${kubectlCommand({}, 'get', 'storageclass')}" that the class exists, and read the events of the claim`;
}
