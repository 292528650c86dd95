/** Executes one action of the plan, at a replica or at the API server. */
import {
  LEADER_ROLE,
  RESIZING_LABEL,
  REVISION_LABEL,
  ROLE_LABEL,
  SERVING_LABEL,
  SPARE_LABEL,
} from '../desired/labels.ts';
import { podHost } from '../desired/names.ts';
import { PORTS } from '../desired/ports.ts';
import type { Promotion } from '../desired/standby/replicator.ts';
import { PERSISTENT_VOLUME_CLAIM, POD, STATEFUL_SET } from '../kube/builtin-kinds.ts';
import { isRefusal, NotFound, Unavailable } from '../kube/errors.ts';
import type { KubeApi } from '../kube/kube-api.ts';
import type { ObjectName } from '../kube/kube-object.ts';
import { type Action, isShardAction, type PlannedEvent, type ShardAction } from '../plan/decision.ts';
import type { ObjectIdentity } from '../plan/observed.ts';
import {
  type NewMember,
  type ReplicaClient,
  type ReplicaEndpoint,
  ReplicaFailure,
} from '../replica-client/replica-client.ts';
import type { Infrastructure } from './infrastructure.ts';
import {
  CLUSTER_ID_ANNOTATION,
  NAMESPACE_ANNOTATION,
  REMOVED_REPLICA_ID_ANNOTATION,
  REPLICA_ID_ANNOTATION,
  requestedStorage,
  RESTORED_FROM_ANNOTATION,
} from './read-claims.ts';
import { CONTAINER } from './read-objects.ts';
import { Refused } from './refusals.ts';
import type { RefusedChanges } from './refused-changes.ts';
import { unlessGone } from './retained-objects.ts';

export interface ActionContext {
  readonly api: KubeApi;
  readonly replicas: ReplicaClient;
  readonly infrastructure: Infrastructure;
  readonly refusedChanges: RefusedChanges;
  readonly cluster: Required<ObjectName>;
  recordEvent(event: PlannedEvent): void;
  /** Undefined while the pod has no IP address. */
  endpointOf(pod: string): ReplicaEndpoint | undefined;
  startRestore(): Promise<void>;
  changeShards(action: ShardAction): Promise<void>;
  startPromotion(promotion: Promotion): Promise<void>;
}

/** @throws {Refused} if a replica or a PodDisruptionBudget refuses. */
export async function executeAction(action: Action, context: ActionContext): Promise<void> {
  try {
    await (isShardAction(action) ? context.changeShards(action) : perform(action, context));
  } catch (error) {
    if (error instanceof ReplicaFailure) throw new Refused(action, error.message, { cause: error });
    throw error;
  }
}

async function perform(action: Exclude<Action, ShardAction>, context: ActionContext): Promise<void> {
  const { api, replicas, cluster } = context;
  const { namespace } = cluster;
  const at = (pod: string): ReplicaEndpoint => {
    const endpoint = context.endpointOf(pod);
    if (endpoint === undefined) throw new Refused(action, `${pod} has no IP address`);
    return endpoint;
  };
  switch (action.kind) {
    case 'recordBootstrap':
    case 'recordRecovery':
    case 'recordReplacement':
      throw new Error('intents are recorded in the status');
    case 'bootstrap': {
      const members = action.initialMembers.map(({ id, pod }) => newMember(id, pod, cluster));
      return await replicas.bootstrap(at(action.pod), action.clusterId, action.seed, members, action.version);
    }
    case 'startRestore':
      return await context.startRestore();
    case 'startPromotion':
      return await context.startPromotion(action);
    case 'logStep':
      return await replicas.logStep(at(action.leaderPod), action.clusterId, action.step);
    case 'addLearner':
      return await replicas.addLearner(at(action.leaderPod), newMember(action.id, action.pod, cluster));
    case 'promote':
      return await replicas.promote(at(action.leaderPod), action.id);
    case 'removeMember':
      return await replicas.remove(at(action.leaderPod), action.id);
    case 'transfer':
      return await replicas.transfer(at(action.leaderPod), action.to);
    case 'raiseVersion':
      return await replicas.raiseVersion(at(action.leaderPod), action.version);
    case 'disconnectClients':
      return await disconnectClients(at(action.pod), context);
    case 'takeSnapshot':
      return await replicas.takeSnapshot(at(action.pod));
    case 'deletePod':
      return await deletePod(action, context);
    case 'resizePod':
      return await resizePod(action, context);
    case 'changeClaim':
      return await changeClaim(action, context);
    case 'setReclaimPolicy':
      return await context.infrastructure.setReclaimPolicy(action.volume);
    case 'deleteClaim':
      return await unlessGone(api.delete(PERSISTENT_VOLUME_CLAIM, { ...action.claim, namespace }));
    case 'deleteStatefulSet':
      return await unlessGone(api.delete(STATEFUL_SET, { ...action.statefulSet, namespace }, 'Orphan'));
    case 'deletePendingClaim':
      return await deletePendingClaim(action, context);
    case 'labelLeader':
      if (action.leads) return await labelPod(action.pod, { [ROLE_LABEL]: LEADER_ROLE }, context);
      return await unlessGone(labelPod(action.pod, { [ROLE_LABEL]: null }, context));
    case 'labelServing':
      return await labelPod(action.pod, { [SERVING_LABEL]: String(action.serves) }, context);
    case 'labelSpare':
      return await labelPod(action.pod, { [SPARE_LABEL]: action.isSpare ? 'true' : null }, context);
    case 'labelRevision':
      return await labelPod(
        action.pod,
        { [REVISION_LABEL]: action.revision, [RESIZING_LABEL]: null },
        context,
      );
    case 'annotateVolume':
      return await annotateVolume(action, context);
  }
}

async function annotateVolume(
  action: Extract<Action, { kind: 'annotateVolume' }>,
  { api, cluster: { namespace } }: ActionContext,
): Promise<void> {
  const { name, uid, resourceVersion } = action.volume;
  const annotations = {
    [CLUSTER_ID_ANNOTATION]: action.clusterId ?? null,
    [REPLICA_ID_ANNOTATION]: action.replicaId ?? null,
    [REMOVED_REPLICA_ID_ANNOTATION]: action.removedReplicaId ?? null,
    [NAMESPACE_ANNOTATION]: namespace,
    ...(action.restoredFrom !== undefined && { [RESTORED_FROM_ANNOTATION]: action.restoredFrom }),
  };
  await api.patch(
    PERSISTENT_VOLUME_CLAIM,
    { name, namespace },
    { metadata: { uid, resourceVersion, annotations } },
  );
}

async function deletePendingClaim(
  { claim, pod }: Extract<Action, { kind: 'deletePendingClaim' }>,
  { api, cluster: { namespace } }: ActionContext,
): Promise<void> {
  await unlessGone(api.delete(PERSISTENT_VOLUME_CLAIM, { ...claim, namespace }));
  // The StatefulSet creates the new claim together with the new pod.
  if (pod !== undefined) await unlessGone(api.delete(POD, { ...pod, namespace }));
}

async function resizePod(
  { pod: { name, uid }, resources }: Extract<Action, { kind: 'resizePod' }>,
  context: ActionContext,
): Promise<void> {
  const { api, cluster, refusedChanges } = context;
  await labelPod({ name, uid }, { [RESIZING_LABEL]: 'true' }, context);
  try {
    await api.resize({ name, namespace: cluster.namespace }, CONTAINER, resources);
  } catch (error) {
    if (!isRefusal(error) && !(error instanceof NotFound)) throw error;
    refusedChanges.note({ uid, field: 'resources', value: resources, message: error.message });
  }
}

async function changeClaim(
  { claim: { name, uid }, field, value }: Extract<Action, { kind: 'changeClaim' }>,
  context: ActionContext,
): Promise<void> {
  const refuse = (message: string): void => {
    context.refusedChanges.note({ uid, field, value, message });
    const [reason, change] =
      field === 'size'
        ? (['VolumeGrowthRefused', `grow to ${value}`] as const)
        : (['VolumeModificationRefused', `get the VolumeAttributesClass "${value}"`] as const);
    context.recordEvent({ type: 'Warning', reason, message: `${name} cannot ${change}: ${message}` });
  };
  const spec = field === 'size' ? { resources: { requests: { storage: value } } } : { [field]: value };
  try {
    const identity = { name, namespace: context.cluster.namespace };
    const changed = await context.api.patch(PERSISTENT_VOLUME_CLAIM, identity, { metadata: { uid }, spec });
    if (requestedStorage(changed)[field] === undefined)
      refuse('the API server ignores this field, which needs Kubernetes 1.34 or newer');
  } catch (error) {
    if (!isRefusal(error)) throw error;
    refuse(error.message);
  }
}

async function disconnectClients(endpoint: ReplicaEndpoint, { replicas }: ActionContext): Promise<void> {
  try {
    await replicas.disconnectClients(endpoint);
  } catch (error) {
    // The member must be removed even if it has just failed.
    if (!(error instanceof ReplicaFailure)) throw error;
  }
}

async function labelPod(
  { name, uid }: ObjectIdentity,
  labels: Readonly<Record<string, string | null>>,
  { api, cluster }: ActionContext,
): Promise<void> {
  await api.patch(POD, { name, namespace: cluster.namespace }, { metadata: { uid, labels } });
}

async function deletePod(
  action: Extract<Action, { kind: 'deletePod' }>,
  { api, cluster }: ActionContext,
): Promise<void> {
  const { name, uid } = action.pod;
  const identity = { name, namespace: cluster.namespace, uid };
  try {
    if (action.forces === true) await api.forceDelete(identity);
    else await (action.evicts ? api.evict(identity) : api.delete(POD, identity));
  } catch (error) {
    if (action.evicts && error instanceof Unavailable)
      throw new Refused(action, error.message, { cause: error });
    // It is gone already.
    if (!(error instanceof NotFound)) throw error;
  }
}

function newMember(id: string, podName: string, { name, namespace }: ActionContext['cluster']): NewMember {
  return {
    id,
    host: podHost(podName, name, namespace),
    peerPort: PORTS.peer,
    redisPort: PORTS.redis,
    clusterPort: PORTS.cluster,
    httpPort: PORTS.http,
    adminPort: PORTS.admin,
  };
}
