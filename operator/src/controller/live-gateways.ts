/** Reads the gateways of one cluster, and finds out whether they can get the settings of the spec. */
import type { GatewayRollout, GatewayState } from '../desired/desired-state-input.ts';
import { SOURCE_AUTHORITY_KEY } from '../desired/gateway/gateway-tls.ts';
import { CLUSTER_LABEL } from '../desired/labels.ts';
import { ALLOW_PLAINTEXT_OPTION, CERTIFICATE_OPTION } from '../desired/mounts.ts';
import { gatewayAuthorityName, gatewayBindingName, gatewayName } from '../desired/names.ts';
import { GENERATION_ANNOTATION } from '../desired/owned-object.ts';
import type { TlsObstacle } from '../desired/tls-transition.ts';
import { DAEMON_SET, NETWORK_POLICY, SECRET } from '../kube/builtin-kinds.ts';
import type { Observed, ObservedGateways } from '../plan/observed.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import { bindingObstacle, type BindingSources } from './binding-obstacle.ts';
import { type CachedObjects, type LooseObject, PAXOS_CLUSTER } from './cluster-objects.ts';
import type { GatewayCertificates } from './gateway-certificates.ts';
import { examineNodes, type NodeFindings } from './gateway-nodes.ts';
import type { GatewayPods } from './gateway-pods.ts';
import { nodeTraits } from './node-traits.ts';
import type { PodRejections } from './pod-rejections.ts';
import { templateSpec } from './pod-specs.ts';
import { isReady } from './read-objects.ts';
import type { RefusingSliceController } from './refusing-slice-controller.ts';
import { dataOf } from './secret-data.ts';
import { rootName } from '../desired/shard-labels.ts';

type Obstacle = ObservedGateways['obstacle'];

interface DaemonSetStatus {
  readonly observedGeneration?: number;
  readonly desiredNumberScheduled?: number;
  readonly currentNumberScheduled?: number;
  readonly numberMisscheduled?: number;
  readonly numberReady?: number;
  readonly updatedNumberScheduled?: number;
}

const NO_REPLICAS: Obstacle = {
  status: 'Unknown',
  reason: 'WaitingForReplicas',
  message: 'the gateways start when the replicas respond',
};

const ROLLING_REPLICAS: Obstacle = {
  ...NO_REPLICAS,
  message: 'the gateways start when all replicas are ready and have the current settings',
};

export interface GatewaySources extends BindingSources {
  readonly gatewayPods: GatewayPods;
  readonly podRejections: PodRejections;
  readonly clockMs: () => number;
  readonly refusingSlices: Pick<RefusingSliceController, 'isForbidden' | 'countServedNodes'>;
}

export async function observeGateways(
  sources: GatewaySources,
  cluster: PaxosCluster,
  reports: Observed['reports'],
  { fault, managedSecret, sourceAuthority }: GatewayCertificates,
): Promise<{ readonly state: GatewayState; readonly observed?: ObservedGateways }> {
  const { cached, refusingSlices } = sources;
  const { name, namespace } = cluster.metadata;
  const daemonSet = cached.find(DAEMON_SET, { namespace, name: gatewayName(name) });
  const exist = daemonSet !== undefined;
  const policy = cached.find(NETWORK_POLICY, { namespace, name: gatewayName(rootName(cluster)) });
  const havePolicy = policy?.metadata.labels?.[CLUSTER_LABEL] === rootName(cluster);
  if (cluster.spec.gateway === undefined) return { state: { exist, havePolicy } };
  const { bind } = cluster.spec.gateway;
  const obstacle =
    certificateObstacle(fault) ??
    // Gateways that exist can be changed during an outage, too.
    (exist ? undefined : replicasObstacle(cluster, reports));
  const misscheduledNodes = daemonSet === undefined ? 0 : await countMisscheduled(sources, daemonSet);
  const { rejection, ...findings } = await examineUnready(sources, cluster, daemonSet);
  const { status, isCurrent } = readDaemonSet(daemonSet, cluster, misscheduledNodes, findings);
  const published = dataOf(cached.find(SECRET, { namespace, name: gatewayAuthorityName(name) }));
  const isUpdating =
    exist && (obstacle !== undefined || !isCurrent || status.updatedNodes < status.nodes + misscheduledNodes);
  const bound = isUpdating
    ? dataOf(cached.find(SECRET, { namespace, name: gatewayBindingName(name) }))
    : undefined;
  return {
    observed: {
      status,
      isCurrent,
      mayRefuse: !refusingSlices.isForbidden,
      obstacle,
      rejection,
      areBound: bind === true,
      pendingBinding:
        bind === undefined ? { obstacle: await bindingObstacle(sources, cluster, daemonSet) } : undefined,
    },
    state: {
      exist,
      havePolicy,
      managedSecret,
      sourceAuthority: sourceAuthority ?? published?.[SOURCE_AUTHORITY_KEY],
      rollout: obstacle === undefined ? await rolloutOf(sources, cluster, daemonSet) : undefined,
      outdated: bound && {
        acceptsTls: 'tls-uri' in bound,
        acceptsPlaintext: bound['uri']?.startsWith('rediss:') !== true,
      },
    },
  };
}

async function rolloutOf(
  { infrastructure }: GatewaySources,
  cluster: PaxosCluster,
  daemonSet: LooseObject | undefined,
): Promise<GatewayRollout | undefined> {
  const clusterId = pinnedId(cluster);
  if (clusterId === undefined) return undefined;
  const nodes = infrastructure.isForbidden ? undefined : await infrastructure.recentNodes('healthy');
  return {
    clusterId,
    generation: cluster.metadata.generation,
    nodeTraits: nodeTraits(cluster, daemonSet, nodes),
  };
}

/** The `--cluster-id` of the gateways. A change restarts them. */
function pinnedId({ spec, status }: PaxosCluster): string | undefined {
  // With the lineage, a gateway accepts the other cluster even if its own has never answered.
  if (spec.standby?.source?.gatewayEndpoints !== undefined) return status.standby?.lineage;
  // It also accepts a restored or recovered shard 0.
  return status.shards?.lineage ?? status.clusterId;
}

/** Says why the replicas must keep accepting both TLS and plaintext, although the spec asks for only one. */
export function gatewayTlsObstacle(
  cached: CachedObjects,
  { metadata, spec }: PaxosCluster,
): TlsObstacle | undefined {
  const live = cached.find(DAEMON_SET, {
    namespace: metadata.namespace,
    name: gatewayName(rootName({ metadata, spec })),
  });
  if (live === undefined || (spec.gateway ?? spec.shardOf) === undefined) return undefined;
  const status: DaemonSetStatus = live['status'] ?? {};
  const root = cached.find(PAXOS_CLUSTER, {
    namespace: metadata.namespace,
    name: rootName({ metadata, spec }),
  });
  const recorded = root?.['status'] as PaxosCluster['status'] | undefined;
  const isRolledOut =
    status.observedGeneration === live.metadata.generation &&
    (status.updatedNumberScheduled ?? 0) + (recorded?.gateway?.outdatedDownNodes ?? 0) >=
      (status.desiredNumberScheduled ?? 0) + (recorded?.gateway?.misscheduledNodes ?? 0);
  const args = templateSpec(live).containers?.[0]?.args ?? [];
  const hasTls = args.some((arg) => arg.startsWith(`--${CERTIFICATE_OPTION}=`));
  const canFollow = args.includes(ALLOW_PLAINTEXT_OPTION) || hasTls === (spec.tls !== undefined);
  if (isRolledOut && canFollow) return undefined;
  const message =
    'the replicas accept both TLS and plaintext until all gateways do: see the condition GatewaysReady';
  return { message, needsPerson: false };
}

/** Kubernetes also taints a node that is down, but its gateway serves nobody and must hold up nothing. */
async function countMisscheduled(
  { gatewayPods, refusingSlices }: GatewaySources,
  daemonSet: LooseObject,
): Promise<number> {
  const { numberMisscheduled = 0, numberReady = 0 }: DaemonSetStatus = daemonSet['status'] ?? {};
  if (numberMisscheduled === 0) return 0;
  // The pods cost more to read than the cached slices, but need no optional permission.
  const servedNodes =
    refusingSlices.countServedNodes(daemonSet.metadata) ??
    (await gatewayPods.of(daemonSet))?.filter(
      (pod) => isReady(pod) && pod.metadata.deletionTimestamp === undefined,
    ).length ??
    Infinity;
  return Math.max(0, Math.min(numberMisscheduled, servedNodes - numberReady));
}

/** Reads nothing while all gateways are ready. */
async function examineUnready(
  { gatewayPods, podRejections, infrastructure, clockMs }: GatewaySources,
  cluster: PaxosCluster,
  daemonSet: LooseObject | undefined,
): Promise<Partial<NodeFindings> & Pick<ObservedGateways, 'rejection'>> {
  const status: DaemonSetStatus = daemonSet?.['status'] ?? {};
  const {
    desiredNumberScheduled: desired = 0,
    currentNumberScheduled: current = 0,
    numberReady = 0,
  } = status;
  if (daemonSet === undefined || numberReady >= desired) return {};
  const [pods, nodes] = await Promise.all([gatewayPods.of(daemonSet), infrastructure.recentNodes()]);
  if (pods === undefined) return {};
  const rejection = current < desired ? await podRejections.latest(daemonSet, pods) : undefined;
  const nowMs = clockMs();
  const condition = cluster.status.conditions?.find(({ type }) => type === 'GatewaysReady');
  const missingSinceMs = condition?.status === 'False' ? Date.parse(condition.lastTransitionTime) : nowMs;
  return { rejection, ...examineNodes({ daemonSet, pods, nodes, rejection, missingSinceMs, nowMs }) };
}

/** A DaemonSet that tolerates all taints also counts the nodes that are down, which the result leaves out. */
function readDaemonSet(
  live: LooseObject | undefined,
  { metadata, spec }: PaxosCluster,
  misscheduledNodes: number,
  findings: Partial<NodeFindings>,
): Pick<ObservedGateways, 'status' | 'isCurrent'> {
  const status: DaemonSetStatus = live?.['status'] ?? {};
  const {
    desiredNumberScheduled: desired = 0,
    numberReady = 0,
    updatedNumberScheduled: updated = 0,
  } = status;
  // The findings may be older than the status.
  const downNodes = Math.min(findings.downNodes ?? 0, Math.max(0, desired - numberReady));
  const outdatedDownNodes = Math.min(findings.outdatedDownNodes ?? 0, downNodes);
  const { missing = [] } = findings;
  return {
    status: {
      nodes: desired - downNodes,
      readyNodes: numberReady,
      updatedNodes: Math.max(0, updated - (downNodes - outdatedDownNodes)),
      ...(misscheduledNodes > 0 && { misscheduledNodes }),
      ...(downNodes > 0 && { downNodes, outdatedDownNodes }),
      ...(missing.length > 0 && { missing }),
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

function replicasObstacle({ spec, status }: PaxosCluster, reports: Observed['reports']): Obstacle {
  const isServing = reports.values().some(({ cluster, ready }) => ready && cluster === status.clusterId);
  if (!isServing) return NO_REPLICAS;
  // Under a ResourceQuota, a gateway could take the place of a replica that is restarting.
  const isRolling = status.conditions?.some(
    ({ type, status: is }) => (type === 'MembersReady' || type === 'MembersUpdated') && is !== 'True',
  );
  return spec.gateway?.bind === undefined && isRolling === true ? ROLLING_REPLICAS : undefined;
}
