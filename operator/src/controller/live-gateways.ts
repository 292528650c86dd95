/** Reads the gateways of one cluster, and finds out whether they can get the settings of the spec. */
import type { GatewayState } from '../desired/desired-state-input.ts';
import { gatewayBindingName, gatewayName } from '../desired/names.ts';
import { GENERATION_ANNOTATION } from '../desired/owned-object.ts';
import { DAEMON_SET, SECRET } from '../kube/builtin-kinds.ts';
import type { Observed, ObservedGateways } from '../plan/observed.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import type { CachedObjects, LooseObject } from './cluster-objects.ts';
import type { GatewayCertificates } from './gateway-certificates.ts';
import { dataOf } from './secret-data.ts';

/** The first cluster version with resumable connections. Its images are the first with the gateway. */
const CLUSTER_VERSION_MIN = 5;

type Obstacle = ObservedGateways['obstacle'];

interface DaemonSetStatus {
  readonly observedGeneration?: number;
  readonly desiredNumberScheduled?: number;
  readonly numberReady?: number;
  readonly updatedNumberScheduled?: number;
}

const NO_PERMISSION: Obstacle = {
  status: 'False',
  reason: 'GatewayPermissionMissing',
  message:
    'the operator may not list DaemonSets: apply the roles of its current chart or install.yaml, or allow it ' +
    'to get, list, watch, create, patch and delete daemonsets in the API group apps',
};
const NO_REPLICAS: Obstacle = {
  status: 'Unknown',
  reason: 'WaitingForReplicas',
  message: 'the gateways start when the replicas respond',
};

export function observeGateways(
  cached: CachedObjects,
  cluster: PaxosCluster,
  reports: Observed['reports'],
  { fault, managedSecret }: GatewayCertificates,
): { readonly state: GatewayState; readonly observed?: ObservedGateways } {
  const { name, namespace, generation } = cluster.metadata;
  const daemonSet = cached.find(DAEMON_SET, { namespace, name: gatewayName(name) });
  const exist = daemonSet !== undefined;
  if (cluster.spec.gateway === undefined) return { state: { exist } };
  const obstacle =
    (cached.isForbidden(DAEMON_SET, namespace) ? NO_PERMISSION : undefined) ??
    certificateObstacle(fault) ??
    // Gateways that exist can be changed during an outage, too.
    (exist ? undefined : versionObstacle(cluster, reports));
  const { status, isCurrent } = readDaemonSet(daemonSet, cluster);
  const { clusterId } = cluster.status;
  const isUpdating = exist && (obstacle !== undefined || !isCurrent || status.updatedNodes < status.nodes);
  const bound = isUpdating
    ? dataOf(cached.find(SECRET, { namespace, name: gatewayBindingName(name) }))
    : undefined;
  return {
    observed: { status, isCurrent, obstacle },
    state: {
      exist,
      managedSecret,
      rollout: obstacle === undefined && clusterId !== undefined ? { clusterId, generation } : undefined,
      outdated: bound && { acceptsTls: 'tls-uri' in bound, acceptsPlaintext: bound['ssl'] !== 'true' },
    },
  };
}

function readDaemonSet(
  live: LooseObject | undefined,
  { metadata, spec }: PaxosCluster,
): Omit<ObservedGateways, 'obstacle'> {
  const status: DaemonSetStatus = live?.['status'] ?? {};
  return {
    status: {
      nodes: status.desiredNumberScheduled ?? 0,
      readyNodes: status.numberReady ?? 0,
      updatedNodes: status.updatedNumberScheduled ?? 0,
    },
    isCurrent:
      live !== undefined &&
      live.metadata.deletionTimestamp === undefined &&
      status.observedGeneration === live.metadata.generation &&
      (spec.paused || live.metadata.annotations?.[GENERATION_ANNOTATION] === String(metadata.generation)),
  };
}

function certificateObstacle(fault: string | undefined): Obstacle {
  if (fault === undefined) return undefined;
  const message = `the gateways are not started or changed, because ${fault}`;
  return { status: 'False', reason: 'GatewayCertificateUnusable', message };
}

function versionObstacle({ status: { clusterId } }: PaxosCluster, reports: Observed['reports']): Obstacle {
  const members = [...reports.values()].filter(({ cluster, ready }) => ready && cluster === clusterId);
  if (members.length === 0) return NO_REPLICAS;
  const version = Math.max(...members.map(({ clusterVersion = 1 }) => clusterVersion));
  if (version >= CLUSTER_VERSION_MIN) return undefined;
  return {
    status: 'False',
    reason: 'GatewayNeedsUpgrade',
    message:
      `gateways need cluster version ${CLUSTER_VERSION_MIN}, but the cluster has version ${version}: upgrade ` +
      'spec.image to release 0.4.0 or later, and remove spec.engine.maxClusterVersion',
  };
}
