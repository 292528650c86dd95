/**
 * The label by which the Service for reads selects its pods. A Service cannot select by the absence of the
 * leader's label.
 */
import { FOLLOWER_ROLE, ROLE_LABEL } from '../desired/labels.ts';
import { POD } from '../kube/builtin-kinds.ts';
import { Conflict } from '../kube/errors.ts';
import type { KubeApi } from '../kube/kube-api.ts';
import { ordinalOf } from '../plan/observed.ts';
import type { LooseObject } from './cluster-objects.ts';
import { isReady } from './read-objects.ts';
import { patchMetadata } from './retained-objects.ts';

function servesAs(pod: LooseObject, role: string | undefined): boolean {
  const { labels, deletionTimestamp } = pod.metadata;
  return labels?.[ROLE_LABEL] === role && deletionTimestamp === undefined && isReady(pod);
}

export function isFollowerKnown(pods: readonly LooseObject[], servingFollowers: readonly string[]): boolean {
  return pods.some((pod) => servesAs(pod, FOLLOWER_ROLE) && servingFollowers.includes(pod.metadata.name));
}

export function podsWithoutRole(cluster: string, pods: readonly LooseObject[]): LooseObject[] {
  return pods.filter(
    (pod) => ordinalOf(cluster, pod.metadata.name) !== undefined && servesAs(pod, undefined),
  );
}

/** Patches only this version of the pod, because a newer version may have the leader label. */
export async function labelFollower(api: KubeApi, pod: LooseObject): Promise<void> {
  const { resourceVersion } = pod.metadata;
  try {
    await patchMetadata(api, POD, pod, { resourceVersion, labels: { [ROLE_LABEL]: FOLLOWER_ROLE } });
  } catch (error) {
    // The change of the pod causes another reconcile.
    if (!(error instanceof Conflict)) throw error;
  }
}
