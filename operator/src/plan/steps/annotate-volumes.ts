/**
 * Annotates each PersistentVolumeClaim with its namespace, cluster and replica, or with the replica that was removed.
 * The claims of a restored cluster also name the restore. The annotations outlive the `PaxosCluster`. A replica counts as removed only if a confirmed leader reports
 * this and no membership change is in progress.
 */
import type { ClusterState } from '../cluster-state.ts';
import type { Action } from '../decision.ts';
import type { Observed } from '../observed.ts';
import type { ClusterView } from '../cluster-view.ts';
import { annotateAgain, missingRestore } from './restore-record.ts';

export function annotateVolumes(observed: Observed, view: ClusterView): Action[] {
  const actions: Action[] = [];
  for (const volume of observed.volumes) {
    if (volume.deleting) continue;
    const { name, uid, resourceVersion, ordinal, clusterId, replicaId } = volume;
    const identity = { name, uid, resourceVersion };
    const owner = view.members.find((member) => member.ordinal === ordinal && member.report !== undefined);
    if (owner !== undefined) {
      const isCurrent =
        clusterId === view.clusterId && replicaId === owner.id && volume.namespace === observed.namespace;
      const restore = missingRestore(volume, observed);
      if (isCurrent && volume.removedReplicaId === undefined && restore === undefined) continue;
      const wanted = { clusterId: view.clusterId, replicaId: owner.id, removedReplicaId: undefined };
      actions.push({ kind: 'annotateVolume', volume: identity, ...wanted, ...restore });
    } else if (view.settled && replicaId !== undefined && !isMember(view, clusterId, replicaId)) {
      const wanted = { clusterId, replicaId: undefined, removedReplicaId: replicaId };
      actions.push({ kind: 'annotateVolume', volume: identity, ...wanted });
    }
  }
  return actions;
}

function isMember(view: ClusterView, clusterId: string | undefined, replicaId: string): boolean {
  return clusterId === view.clusterId && view.members.some(({ id }) => id === replicaId);
}

/** Completes the annotations of an earlier release if no leader runs, as during hibernation. */
export function completeAnnotations({ observed, view, clusterId: own, copy }: ClusterState): Action[] {
  if (view !== undefined || own === undefined || copy !== undefined) return [];
  return observed.volumes
    .filter(({ deleting, clusterId }) => !deleting && clusterId === own)
    .flatMap((volume) => {
      const restore = missingRestore(volume, observed);
      return volume.namespace === undefined || restore !== undefined ? [annotateAgain(volume, restore)] : [];
    });
}
