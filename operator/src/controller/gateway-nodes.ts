/** Explains, without I/O, why some of the nodes that a DaemonSet selects have no ready gateway. */
import { mayRunOn, type SchedulablePod } from '../desired/node-selection.ts';
import { type GatewayStatus, MISSING_GATEWAYS_MAX, type MissingGateway } from '../resource/status/gateway.ts';
import { statusMessage } from '../resource/status/message.ts';
import type { LooseObject } from './cluster-objects.ts';
import type { KnownNode } from './infrastructure.ts';
import { templateSpec } from './pod-specs.ts';
import { isReady, statusOf } from './read-objects.ts';
import { kubectlCommand } from '../resource/kubectl-command.ts';

/** A new node may take this long to pull the image and to start its gateway. */
const MISSING_MS = 60_000;
/** A kubelet that runs reports a new pod within seconds. */
const UNREPORTED_MS = 30_000;
/** Kubernetes adds these tolerations to the pods of every DaemonSet. */
const BUILT_IN_TOLERATIONS = [
  ...['not-ready', 'unreachable'].map((name) => ({ name, effect: 'NoExecute' })),
  ...['disk-pressure', 'memory-pressure', 'pid-pressure', 'unschedulable'].map((name) => ({
    name,
    effect: 'NoSchedule',
  })),
].map(({ name, effect }) => ({ key: `node.kubernetes.io/${name}`, operator: 'Exists', effect }));
const UNREACHABLE = { key: 'node.kubernetes.io/unreachable', effect: 'NoSchedule' };

export interface GatewayFacts {
  readonly daemonSet: LooseObject;
  readonly pods: readonly LooseObject[];
  /** Undefined if the operator may not read them. */
  readonly nodes: readonly KnownNode[] | undefined;
  /** Why Kubernetes cannot create pods. */
  readonly rejection: string | undefined;
  /** Since when some gateway has been missing. */
  readonly missingSinceMs: number;
  readonly nowMs: number;
}

export type NodeFindings = Required<Pick<GatewayStatus, 'downNodes' | 'outdatedDownNodes' | 'missing'>>;

interface SelectedNode {
  readonly name: string;
  /** Undefined if the node is down. */
  readonly upSinceMs: number | undefined;
  /** The oldest comes first. */
  readonly pods: readonly LooseObject[];
}

export function examineNodes(facts: GatewayFacts): NodeFindings {
  const unserved = selectedNodes(facts).filter(({ pods }) => !pods.some(isReady));
  const down = unserved.filter(({ upSinceMs }) => upSinceMs === undefined);
  const generation = facts.daemonSet.metadata.annotations?.['deprecated.daemonset.template.generation'];
  // Kubernetes judges a node by its oldest pod, which cannot stop while the node is down.
  const isOutdated = ({ pods: [oldest] }: SelectedNode): boolean =>
    oldest === undefined || oldest.metadata.labels?.['pod-template-generation'] !== generation;
  return {
    downNodes: down.length,
    outdatedDownNodes: down.filter(isOutdated).length,
    missing: unserved
      .toSorted((one, other) => one.name.localeCompare(other.name))
      .flatMap((node) => missingGateway(node, facts) ?? [])
      .slice(0, MISSING_GATEWAYS_MAX),
  };
}

export function isSelected(daemonSet: LooseObject, node: KnownNode): boolean {
  return mayRunOn(podOf(daemonSet), {
    ...node,
    taints: node.taints.filter(({ effect }) => effect !== 'PreferNoSchedule'),
  });
}

function podOf(daemonSet: LooseObject): Partial<SchedulablePod> {
  const template = templateSpec(daemonSet) as Partial<SchedulablePod>;
  return { ...template, tolerations: [...(template.tolerations ?? []), ...BUILT_IN_TOLERATIONS] };
}

function selectedNodes({ daemonSet, pods, nodes, nowMs }: GatewayFacts): SelectedNode[] {
  const byNode = Map.groupBy(
    pods.toSorted((one, other) => createdMs(one) - createdMs(other)),
    nodeOf,
  );
  if (nodes !== undefined) {
    return nodes
      .filter((node) => isSelected(daemonSet, node))
      .map(({ name, readySinceMs }) => ({ name, upSinceMs: readySinceMs, pods: byNode.get(name) ?? [] }));
  }
  const { tolerations = [] } = podOf(daemonSet);
  const selectsDownNodes = mayRunOn({ tolerations }, { name: '', labels: {}, taints: [UNREACHABLE] });
  return [...byNode]
    .map(([name, own]) => ({
      name,
      upSinceMs: own.some((pod) => isAbandoned(pod, nowMs)) ? undefined : 0,
      pods: own,
    }))
    .filter(({ upSinceMs }) => upSinceMs !== undefined || selectsDownNodes);
}

/** Until a pod is scheduled, only its affinity names its node. */
function nodeOf(pod: LooseObject): string {
  const { nodeName, affinity } = pod['spec'] as SchedulablePod;
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  return nodeName ?? terms?.[0]?.matchFields?.[0]?.values?.[0] ?? '';
}

/** Whether the kubelet has never reported the pod, or Kubernetes has overruled its last report. */
function isAbandoned(pod: LooseObject, nowMs: number): boolean {
  const { startTime, containerStatuses = [] } = statusOf(pod);
  if (startTime !== undefined)
    return containerStatuses.length > 0 && containerStatuses.every(({ ready }) => ready === true);
  return (pod['spec'] as SchedulablePod).nodeName !== undefined && nowMs - createdMs(pod) >= UNREPORTED_MS;
}

function missingGateway(
  { name: node, upSinceMs, pods }: SelectedNode,
  { daemonSet, rejection, missingSinceMs, nowMs }: GatewayFacts,
): MissingGateway | undefined {
  const pod = pods.findLast(({ metadata }) => metadata.deletionTimestamp === undefined);
  const sinceMs =
    pod === undefined || statusOf(pod).phase === 'Failed' ? missingSinceMs : unreadySinceMs(pod);
  if (upSinceMs === undefined || nowMs - Math.max(upSinceMs, sinceMs) < MISSING_MS) return undefined;
  const { reason, message } = pod === undefined ? absence(daemonSet, rejection) : troubleOf(pod);
  return { node, reason, message: statusMessage(message) };
}

type Cause = Omit<MissingGateway, 'node'>;

function absence({ metadata }: LooseObject, rejection: string | undefined): Cause {
  return rejection === undefined
    ? {
        reason: 'NoPod',
        message: `"${kubectlCommand(metadata, 'describe', 'daemonset', metadata.name)}" shows why no pod exists`,
      }
    : { reason: 'FailedCreate', message: rejection };
}

function troubleOf(pod: LooseObject): Cause {
  const status = statusOf(pod);
  const { conditions = [], initContainerStatuses = [], containerStatuses = [] } = status;
  const describe = kubectlCommand(pod.metadata, 'describe', 'pod', pod.metadata.name);
  const unscheduled = conditions.find((each) => each.type === 'PodScheduled' && each.status === 'False');
  const waiting = [...initContainerStatuses, ...containerStatuses].find(
    ({ state }) => state?.waiting !== undefined,
  )?.state?.waiting;
  const { reason = 'NotReady', message = `"${describe}" and the pod's log show why` } =
    (status.reason === undefined ? undefined : status) ?? unscheduled ?? waiting ?? {};
  // The kubelet alternates between these two reasons, which would restart the alert.
  return { reason: reason === 'ErrImagePull' ? 'ImagePullBackOff' : reason, message };
}

function unreadySinceMs(pod: LooseObject): number {
  const time = statusOf(pod).conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime;
  return time === undefined ? createdMs(pod) : Date.parse(time);
}

function createdMs({ metadata }: LooseObject): number {
  return Date.parse(metadata.creationTimestamp ?? '');
}
