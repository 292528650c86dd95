/** Labels of all objects. They must never change, since the selector of a StatefulSet is immutable. */

export const CLUSTER_LABEL = 'paxoskv.dev/cluster';
export const ROLE_LABEL = 'paxoskv.dev/role';
/** The Services for clients select the value `true`. It is `false` while a quorum cannot reach the pod. */
export const SERVING_LABEL = 'paxoskv.dev/serving';
export const SERVING = { [SERVING_LABEL]: 'true' } as const;
/** On the additional pod that lets the others move to new volumes. */
export const SPARE_LABEL = 'paxoskv.dev/spare';
/** Set by the StatefulSet. The value names the ControllerRevision with the pod's template. */
export const REVISION_LABEL = 'controller-revision-hash';
/** Set on the generated Secret of a user. The value is the user name. */
export const USER_LABEL = 'paxoskv.dev/user';
/** The same on the binding of a user. */
export const BOUND_USER_LABEL = 'paxoskv.dev/bound-user';
/** On the pods that run `paxosctl`, such as the archiver, in place of `CLUSTER_LABEL`. */
export const ARCHIVE_LABEL = 'paxoskv.dev/archive-of';
/** On the pods of the gateways, in place of `CLUSTER_LABEL`. */
const GATEWAY_LABEL = 'paxoskv.dev/gateway-of';
/** On the Service that leads to the gateway of the client's node. */
export const GATEWAY_SERVICE = { 'paxoskv.dev/service': 'gateway' } as const;
/** On the pods and resources of shards. The value is the name of the cluster with `spec.shards`. */
export const SHARD_OF_LABEL = 'paxoskv.dev/shard-of';
export const SHARD_LABEL = 'paxoskv.dev/shard';
export const MANAGED_BY = { 'app.kubernetes.io/managed-by': 'paxoskv-operator' } as const;
export const LEADER_ROLE = 'leader';
export const FOLLOWER_ROLE = 'follower';

/**
 * By default, Argo CD tracks its objects by this label. It deletes objects that have it, have no owner and
 * are not in git.
 */
export const TRACKING_LABEL = 'app.kubernetes.io/instance';

/** For objects that are deleted with their cluster. */
export function objectLabels(cluster: string): Readonly<Record<string, string>> {
  return {
    'app.kubernetes.io/name': 'paxoskv',
    [TRACKING_LABEL]: cluster,
    'app.kubernetes.io/component': 'replica',
    'app.kubernetes.io/part-of': 'paxoskv',
    'app.kubernetes.io/managed-by': 'paxoskv-operator',
    [CLUSTER_LABEL]: cluster,
  };
}

/** For objects that can outlive their cluster. */
export function retainedLabels(cluster: string): Readonly<Record<string, string>> {
  const { [TRACKING_LABEL]: _, ...kept } = objectLabels(cluster);
  return kept;
}

/** Selects the pods, for Services, PodDisruptionBudgets and NetworkPolicies. */
export function podSelector(cluster: string): Readonly<Record<string, string>> {
  return {
    'app.kubernetes.io/name': 'paxoskv',
    'app.kubernetes.io/component': 'replica',
    [CLUSTER_LABEL]: cluster,
  };
}

/** The same as a string, for the scale subresource and for queries. */
export function podSelectorText(cluster: string): string {
  return Object.entries(podSelector(cluster))
    .map(([key, value]) => `${key}=${value}`)
    .join(',');
}

export type ArchiveComponent =
  | 'archiver'
  | 'restore'
  | 'replicator'
  | 'promote'
  | 'restore-keys'
  | 'archive-events';
export const COMPONENT_LABEL = 'app.kubernetes.io/component';

export function archivePodSelector(
  cluster: string,
  component: ArchiveComponent,
): Readonly<Record<string, string>> {
  return { [ARCHIVE_LABEL]: cluster, [COMPONENT_LABEL]: component };
}

export function gatewayPodSelector(cluster: string): Readonly<Record<string, string>> {
  return { [GATEWAY_LABEL]: cluster, [COMPONENT_LABEL]: 'gateway' };
}
