/** Converts objects of the API server to the observed state. */
import { LEADER_ROLE, REVISION_LABEL, ROLE_LABEL, SERVING_LABEL, SPARE_LABEL } from '../desired/labels.ts';
import { ORDERS_KEY } from '../desired/orders.ts';
import {
  type ContainerFailure,
  type Observed,
  type ObservedPod,
  ordinalOf,
  type Orders,
  type Resources,
} from '../plan/observed.ts';
import { bytesOf } from '../resource/quantity.ts';
import { statusMessage } from '../resource/status/message.ts';
import type { ClusterObjects, LooseObject } from './cluster-objects.ts';
import { type PodSpec, podSpec } from './pod-specs.ts';
import { readVolume } from './read-claims.ts';

/** The container that runs the replica. */
export const CONTAINER = 'node';
/** The container that runs before it, with the same resources. */
export const INIT_CONTAINER = 'prepare';

interface PodStatus {
  readonly phase?: string;
  /** Why the kubelet has evicted or rejected the pod. */
  readonly reason?: string;
  readonly message?: string;
  readonly startTime?: string;
  readonly podIP?: string;
  readonly conditions?: readonly {
    readonly type: string;
    readonly status: string;
    readonly reason?: string;
    readonly message?: string;
    readonly lastTransitionTime?: string;
    readonly observedGeneration?: number;
  }[];
  readonly initContainerStatuses?: readonly ContainerStatus[];
  readonly containerStatuses?: readonly ContainerStatus[];
}

export interface ContainerStatus {
  readonly name: string;
  readonly started?: boolean;
  readonly ready?: boolean;
  readonly restartCount?: number;
  /** Kubernetes reports this if it can resize the container. */
  readonly resources?: Resources;
  readonly state?: ContainerState;
  readonly lastState?: ContainerState;
}

interface ContainerState {
  readonly running?: { readonly startedAt?: string };
  readonly waiting?: { readonly reason?: string; readonly message?: string };
  readonly terminated?: {
    readonly exitCode?: number;
    readonly reason?: string;
    readonly message?: string;
    readonly finishedAt?: string;
  };
}

/** Undefined for a pod that does not belong to the StatefulSet. */
function readPod(cluster: string, pod: LooseObject): ObservedPod | undefined {
  const { metadata } = pod;
  const ordinal = ordinalOf(cluster, metadata.name);
  if (ordinal === undefined) return undefined;
  const status = statusOf(pod);
  const container = status.containerStatuses?.find(({ name }) => name === CONTAINER);
  const ended = container?.state?.terminated ?? container?.lastState?.terminated;
  const running = container?.state?.running !== undefined;
  return {
    name: metadata.name,
    uid: metadata.uid,
    ordinal,
    revision: metadata.labels?.[REVISION_LABEL] ?? '',
    deleting: metadata.deletionTimestamp !== undefined,
    ...placementOf(pod),
    ...announcedNamespaceOf(pod),
    ...imageOf(pod),
    ...(running && container?.started === false ? { loading: true } : {}),
    ready: isReady(pod),
    running,
    ...(running ? { waitingReason: sidecarTrouble(status) } : whyWaiting(status, container)),
    exitCode: ended?.exitCode,
    lastFailure: lastFailure(status),
    sidecars: runningSidecars(status),
    createdMs: Date.parse(metadata.creationTimestamp ?? ''),
    labelledLeader: metadata.labels?.[ROLE_LABEL] === LEADER_ROLE,
    labelledServing: metadata.labels?.[SERVING_LABEL] === 'true',
    ...(metadata.labels?.[SPARE_LABEL] !== undefined && { labelledSpare: true }),
    ...(running && { resources: resourcesOf(pod) }),
  };
}

export function resourcesOf(pod: LooseObject): NonNullable<ObservedPod['resources']> {
  const { conditions = [], containerStatuses = [] } = statusOf(pod);
  const asked = replicaResources(podSpec(pod));
  const initial = podSpec(pod).initContainers?.find(({ name }) => name === INIT_CONTAINER);
  const failure = conditions.find(
    ({ type, reason, observedGeneration = Infinity }) =>
      (type === 'PodResizePending' || (type === 'PodResizeInProgress' && reason === 'Error')) &&
      observedGeneration >= (pod.metadata.generation ?? 0),
  );
  return {
    asked,
    limit: memoryLimitOf(containerStatuses.find(({ name }) => name === CONTAINER)?.resources ?? asked),
    initialLimit: memoryLimitOf(initial?.resources ?? asked),
    ...(failure && { obstacle: statusMessage(`${failure.reason}: ${failure.message}`) }),
  };
}

export function replicaResources({ containers = [] }: PodSpec): Resources {
  return containers.find(({ name }) => name === CONTAINER)?.resources ?? {};
}

/** In bytes, or Infinity without a limit. */
export function memoryLimitOf({ limits }: Resources): number {
  return limits?.memory === undefined ? Infinity : bytesOf(limits.memory);
}

function imageOf(pod: LooseObject): Pick<ObservedPod, 'image'> {
  const image = podSpec(pod).containers?.find(({ name }) => name === CONTAINER)?.image;
  return image === undefined ? {} : { image };
}

function announcedNamespaceOf(pod: LooseObject): Pick<ObservedPod, 'announcedNamespace'> {
  const args = podSpec(pod).containers?.find(({ name }) => name === CONTAINER)?.args ?? [];
  const [, announcedNamespace] =
    /\.([^.]+)\.svc$/.exec(args.find((arg) => arg.startsWith('--host=')) ?? '') ?? [];
  return announcedNamespace === undefined ? {} : { announcedNamespace };
}

function placementOf(pod: LooseObject): Pick<ObservedPod, 'node' | 'deletionDeadlineMs'> {
  const { nodeName } = (pod['spec'] ?? {}) as { readonly nodeName?: string };
  const { deletionTimestamp } = pod.metadata;
  return {
    ...(nodeName === undefined ? {} : { node: nodeName }),
    ...(deletionTimestamp === undefined ? {} : { deletionDeadlineMs: Date.parse(deletionTimestamp) }),
  };
}

function whyWaiting(
  { initContainerStatuses = [], conditions = [] }: PodStatus,
  container: ContainerStatus | undefined,
): Pick<ObservedPod, 'waitingReason' | 'waitingMessage' | 'neverStarted'> {
  const init = initContainerStatuses.find(({ state }) => state?.waiting !== undefined);
  const unscheduled = conditions.find(({ type, status }) => type === 'PodScheduled' && status === 'False');
  const { reason = 'Pending', message } =
    init?.state?.waiting ?? container?.state?.waiting ?? container?.state?.terminated ?? unscheduled ?? {};
  const [first] = initContainerStatuses;
  return {
    neverStarted: first?.state?.waiting !== undefined && first.lastState?.terminated === undefined,
    waitingReason: reason,
    waitingMessage: message === undefined ? undefined : statusMessage(message),
  };
}

function lastFailure({
  initContainerStatuses = [],
  containerStatuses = [],
}: PodStatus): ContainerFailure | undefined {
  const failures = [...initContainerStatuses, ...containerStatuses].flatMap(({ name, state, lastState }) => {
    const {
      exitCode = 0,
      reason = 'Error',
      finishedAt = '',
    } = state?.terminated ?? lastState?.terminated ?? {};
    const endedMs = Date.parse(finishedAt);
    return exitCode === 0 || Number.isNaN(endedMs) ? [] : [{ container: name, reason, exitCode, endedMs }];
  });
  return failures.toSorted((left, right) => right.endedMs - left.endedMs)[0];
}

function runningSidecars({
  initContainerStatuses = [],
  containerStatuses = [],
}: PodStatus): NonNullable<ObservedPod['sidecars']> {
  return [...initContainerStatuses, ...containerStatuses].flatMap(({ name, state, restartCount = 0 }) => {
    const startedAt = state?.running?.startedAt;
    return name === CONTAINER || startedAt === undefined
      ? []
      : [{ startedMs: Date.parse(startedAt), restarted: restartCount > 0 }];
  });
}

/** A sidecar that does not run keeps its pod from being ready. */
function sidecarTrouble({
  initContainerStatuses = [],
  containerStatuses = [],
}: PodStatus): string | undefined {
  const waiting = [...initContainerStatuses, ...containerStatuses].find(
    ({ state }) => state?.waiting !== undefined,
  );
  const failing = waiting ?? containerStatuses.find(({ state }) => state?.terminated !== undefined);
  if (failing === undefined) return undefined;
  const { reason = 'Pending' } = failing.state?.waiting ?? failing.state?.terminated ?? {};
  return `${reason} of the container ${failing.name}`;
}

/**
 * The pods and volumes of a cluster, by ordinal. The cache and the API server list them in different orders,
 * and an action is executed only if both lead to the same action.
 */
export function readPodsAndVolumes(
  cluster: string,
  { pods, claims }: Pick<ClusterObjects, 'pods' | 'claims'>,
): Pick<Observed, 'pods' | 'volumes'> {
  return {
    pods: pods
      .map((pod) => readPod(cluster, pod))
      .filter((pod) => pod !== undefined)
      .toSorted(byOrdinal),
    volumes: claims
      .map((claim) => readVolume(cluster, claim))
      .filter((volume) => volume !== undefined)
      .toSorted(byOrdinal),
  };
}

function byOrdinal(left: { readonly ordinal: number }, right: { readonly ordinal: number }): number {
  return left.ordinal - right.ordinal;
}

/** Its IP address, once it has one. */
export function podAddress(pod: LooseObject): string | undefined {
  return statusOf(pod).podIP;
}

export function isReady(pod: LooseObject): boolean {
  return statusOf(pod).conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') ?? false;
}

export function statusOf(pod: LooseObject): PodStatus {
  return pod['status'] ?? {};
}

/** Undefined if there are none or they are invalid. */
export function readOrders(configMap: LooseObject | undefined): Orders | undefined {
  const text = (configMap?.['data'] as Record<string, string> | undefined)?.[ORDERS_KEY];
  if (text === undefined) return undefined;
  let orders: unknown;
  try {
    orders = JSON.parse(text);
  } catch {
    // A user has changed them. The operator overwrites them.
    return undefined;
  }
  const { removedReplicas, retiredClusters, recovery, restoredCluster, volumeClaims, pods } = (orders ??
    {}) as Partial<Orders>;
  if (!Array.isArray(removedReplicas) || !Array.isArray(retiredClusters)) return undefined;
  return {
    removedReplicas,
    retiredClusters,
    recovery,
    ...(restoredCluster !== undefined && { restoredCluster }),
    ...(volumeClaims && { volumeClaims }),
    ...(pods && { pods }),
  };
}

interface PodFields {
  readonly volumes?: readonly { readonly secret?: { readonly secretName?: string } }[];
}

/** Whether a pod mounts the Secret, or may mount it after a restart. */
export function isMounted(
  secretName: string,
  { statefulSet, pods }: Pick<ClusterObjects, 'statefulSet' | 'pods'>,
): boolean {
  const mounts = (spec: unknown): boolean =>
    ((spec ?? {}) as PodFields).volumes?.some(({ secret }) => secret?.secretName === secretName) ?? false;
  if (pods.some((pod) => mounts(pod['spec']))) return true;
  if (statefulSet === undefined) return false;
  const { template } = (statefulSet['spec'] ?? {}) as { template?: { spec?: unknown } };
  const { observedGeneration = 0 } = (statefulSet['status'] ?? {}) as { observedGeneration?: number };
  return mounts(template?.spec) || observedGeneration < (statefulSet.metadata.generation ?? 0);
}

/**
 * Whether the StatefulSet may use `whenScaled: Delete` now. This is safe only while surplus pods exist, and
 * only if each of their volumes belongs to a removed replica or was never provisioned. At other times, the
 * policy could delete the volumes of members, or volumes that were retained earlier.
 */
export function surplusVolumesGo(
  podCount: number,
  { pods, volumes }: Pick<Observed, 'pods' | 'volumes'>,
): boolean {
  // A hibernated cluster keeps all volumes, including those whose pods are missing from a stale cache.
  if (podCount === 0) return false;
  const leaving = pods.filter(({ ordinal }) => ordinal >= podCount);
  const spare = volumes.filter(
    ({ bound, clusterId, replicaId, removedReplicaId }) =>
      replicaId === undefined && (removedReplicaId !== undefined || (!bound && clusterId === undefined)),
  );
  return leaving.length > 0 && leaving.every((pod) => spare.some(({ ordinal }) => ordinal === pod.ordinal));
}
