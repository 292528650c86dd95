/**
 * The permissions of the operator, from which `npm run generate` generates its Roles. A test runs the
 * operator and checks that none is missing or unused.
 */
import {
  CONFIG_MAP,
  CONTROLLER_REVISION,
  DAEMON_SET,
  DEPLOYMENT,
  ENDPOINT_SLICE,
  EVENT,
  LEASE,
  NAMESPACE,
  NETWORK_POLICY,
  NODE,
  PERSISTENT_VOLUME,
  PERSISTENT_VOLUME_CLAIM,
  POD,
  POD_DISRUPTION_BUDGET,
  REPLICA_SET,
  SECRET,
  SERVICE,
  SERVICE_ACCOUNT,
  STATEFUL_SET,
} from '../kube/builtin-kinds.ts';
import type { Kind } from '../kube/kind.ts';
import { CERTIFICATE, PAXOS_CLUSTER, POD_MONITOR, SERVICE_MONITOR } from './cluster-objects.ts';

export type Verb = 'get' | 'list' | 'watch' | 'create' | 'update' | 'patch' | 'delete';

export interface Permission {
  readonly kind: Kind;
  readonly subresource?: 'status' | 'eviction' | 'resize';
  readonly verbs: readonly Verb[];
}

/** For informers. A Role cannot restrict them to labels, but the operator requests only labelled objects. */
const WATCHED = ['list', 'watch'] as const;
/**
 * Server-side apply is a patch that may create. Some API servers, such as OpenShift's, also require `delete`
 * to set the owner of an existing object (OwnerReferencesPermissionEnforcement).
 */
const APPLIED = ['create', 'patch', 'delete'] as const;

/** In each managed namespace. */
export const CLUSTER_PERMISSIONS: readonly Permission[] = [
  // The operator manages the resources of shards. Of all others, it writes only the status.
  { kind: PAXOS_CLUSTER, verbs: ['get', ...WATCHED, ...APPLIED] },
  { kind: PAXOS_CLUSTER, subresource: 'status', verbs: ['patch'] },
  // The StatefulSet creates the replica pods. The operator labels and restarts them, and creates the restore
  // pod.
  { kind: POD, verbs: [...WATCHED, 'create', 'patch', 'delete'] },
  // Restarts of serving pods respect PodDisruptionBudgets.
  { kind: POD, subresource: 'eviction', verbs: ['create'] },
  // More memory needs no restart, if the pod's revision differs from the current one in nothing else.
  { kind: POD, subresource: 'resize', verbs: ['patch'] },
  { kind: CONTROLLER_REVISION, verbs: ['get'] },
  // The StatefulSet creates claims. The operator annotates and enlarges them, creates the first one for a
  // restore, and deletes those that wait for a volume of a wrong class or belong to a member that it
  // replaces.
  { kind: PERSISTENT_VOLUME_CLAIM, verbs: [...WATCHED, 'create', 'patch', 'delete'] },
  { kind: STATEFUL_SET, verbs: ['get', ...WATCHED, ...APPLIED] },
  // The archiver and the replicator.
  { kind: DEPLOYMENT, verbs: ['get', ...WATCHED, ...APPLIED] },
  // Their ReplicaSets must stay out of backups.
  { kind: REPLICA_SET, verbs: ['list', 'patch'] },
  // The gateways.
  { kind: DAEMON_SET, verbs: ['get', ...WATCHED, ...APPLIED] },
  // `get` checks whether the name is taken before the first apply.
  { kind: SERVICE, verbs: ['get', ...WATCHED, ...APPLIED] },
  { kind: SERVICE_ACCOUNT, verbs: ['get', ...WATCHED, ...APPLIED] },
  { kind: CONFIG_MAP, verbs: ['get', ...WATCHED, ...APPLIED] },
  // `get` also reads the Secrets that a spec names.
  { kind: SECRET, verbs: ['get', ...WATCHED, ...APPLIED] },
  { kind: NETWORK_POLICY, verbs: ['get', ...WATCHED, ...APPLIED] },
  { kind: POD_DISRUPTION_BUDGET, verbs: ['get', ...WATCHED, ...APPLIED] },
  // If these kinds are installed.
  { kind: CERTIFICATE, verbs: ['get', ...WATCHED, ...APPLIED] },
  { kind: SERVICE_MONITOR, verbs: ['get', ...WATCHED, ...APPLIED] },
  { kind: POD_MONITOR, verbs: ['get', ...WATCHED, ...APPLIED] },
  // Reads the user ids that OpenShift allows in the namespace.
  { kind: NAMESPACE, verbs: ['get'] },
  // `list` tells why Kubernetes cannot create a pod.
  { kind: EVENT, verbs: ['list', 'create', 'patch'] },
];

/** For replacing members. Only a ClusterRole can grant these, and everything else works without them. */
export const REPLACEMENT_PERMISSIONS: readonly Permission[] = [
  // Tells whether a node is down, and whether another one could take a replica.
  { kind: NODE, verbs: ['list'] },
  // Retains the old volume until the successor votes.
  { kind: PERSISTENT_VOLUME, verbs: ['get', 'patch'] },
];

/**
 * For refusing connections on nodes without a gateway. The administrator of a namespace can grant neither of
 * these, and everything else works without them.
 */
export const REFUSAL_PERMISSIONS: readonly Permission[] = [
  { kind: NODE, verbs: WATCHED },
  { kind: ENDPOINT_SLICE, verbs: [...WATCHED, ...APPLIED] },
];

/** In the namespace of the Lease. */
export const LEASE_PERMISSIONS: readonly Permission[] = [{ kind: LEASE, verbs: ['get', 'create', 'update'] }];
