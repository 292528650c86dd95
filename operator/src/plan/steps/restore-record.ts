/** Records on the volume claims from which restore their cluster descends. */
import type { Action } from '../decision.ts';
import type { Observed, ObservedVolume } from '../observed.ts';

type Restore = { readonly restoredFrom: string };

/** Keeps the cluster and the replica that the claim names. */
export function annotateAgain(volume: ObservedVolume, restore: Restore | undefined): Action {
  const { name, uid, resourceVersion, clusterId, replicaId, removedReplicaId } = volume;
  const identity = { name, uid, resourceVersion };
  return { kind: 'annotateVolume', volume: identity, clusterId, replicaId, removedReplicaId, ...restore };
}

/**
 * The first claim gets the request when the restore ends, and the others copy it, since the spec can change
 * afterwards. After a restore by an earlier release, only the spec tells.
 */
export function missingRestore(
  volume: ObservedVolume,
  { volumes, spec, status }: Observed,
): Restore | undefined {
  if (volume.restoredFrom !== undefined) return undefined;
  const restoredFrom =
    volumes.find((each) => !each.deleting && each.restoredFrom !== undefined)?.restoredFrom ??
    (status.restore?.phase === 'Completed' ? spec.restoreRequest : undefined);
  return restoredFrom === undefined ? undefined : { restoredFrom };
}
