/**
 * The spec sets the number of pods, but a pod stays as long as it may run a member. In doubt it stays, since
 * a StatefulSet that scales down may delete the volume, too.
 */
import { shouldHibernate } from '../hibernation.ts';
import { type Observed, ordinalOf } from '../observed.ts';
import type { ClusterState } from '../cluster-state.ts';
import { reportsOf } from '../cluster-view.ts';
import { isTemplateOutdated } from '../storage/claim-template.ts';

export function podCountOf({ observed, clusterId, view, storage }: ClusterState): number {
  if (shouldHibernate(observed)) return 0;
  // Until the cluster is known, any volume may hold it, so each volume's replica must start and report. A
  // cluster can also be hibernated before its volumes are annotated.
  const isWaking = observed.statefulSet?.replicas === 0;
  const volumes = observed.volumes
    .filter(
      ({ replicaId, removedReplicaId }) =>
        replicaId !== undefined || clusterId === undefined || (isWaking && removedReplicaId === undefined),
    )
    .map(({ ordinal }) => ordinal + 1);
  const memberOrdinals =
    view === undefined ? reportedOrdinals(observed, clusterId) : view.members.map(({ ordinal }) => ordinal);
  const members = memberOrdinals.map((ordinal) => (ordinal ?? -1) + 1);
  // The pods outlive a StatefulSet that the operator replaces.
  const present = observed.statefulSet?.replicas ?? countOf(observed.pods);
  const current = view === undefined || !view.settled ? present : 0;
  // An outdated template must create no further claims.
  const wanted = isTemplateOutdated(observed.statefulSet?.claimTemplate, storage.claim)
    ? Math.min(observed.spec.replicas, Math.max(present, countOf(observed.volumes)))
    : observed.spec.replicas;
  return Math.max(wanted, current, ...volumes, ...members);
}

function countOf(objects: readonly { readonly ordinal: number }[]): number {
  return Math.max(0, ...objects.map(({ ordinal }) => ordinal + 1));
}

/** Without a leader, a reported member may be needed for a quorum although it has no pod at present. */
function reportedOrdinals(observed: Observed, clusterId: string | undefined): (number | undefined)[] {
  if (clusterId === undefined) return [];
  return reportsOf(observed, clusterId).flatMap(([, { members }]) =>
    members.map(({ host }) => ordinalOf(observed.name, host.split('.')[0] ?? '')),
  );
}
