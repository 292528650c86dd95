/** Converts objects of the API server to the observed state. */
import { LEADER_ROLE, ROLE_LABEL, SERVING_LABEL, TRACKING_LABEL } from '../desired/labels.ts';
import { DATA_VOLUME } from '../desired/names.ts';
import { ORDERS_KEY } from '../desired/orders.ts';
import { KEPT_BY_ARGO_CD, SYNC_OPTIONS } from '../desired/owned-object.ts';
import { STORAGE_CLASS_ANNOTATION } from '../desired/stateful-set.ts';
import {
  type ContainerFailure,
  type Observed,
  type ObservedPod,
  type ObservedVolume,
  ordinalOf,
  type Orders,
  type RequestedStorage,
  type TemplateStorage,
} from '../plan/observed.ts';
import { parseQuantity } from '../resource/quantity.ts';
import { statusMessage } from '../resource/status/message.ts';
import type { ClusterObjects, LooseObject } from './cluster-objects.ts';
import { podSpec } from './pod-specs.ts';

export const CLUSTER_ID_ANNOTATION = 'paxoskv.dev/cluster-id';
export const REPLICA_ID_ANNOTATION = 'paxoskv.dev/replica-id';
export const REMOVED_REPLICA_ID_ANNOTATION = 'paxoskv.dev/removed-replica-id';
/** The namespace in which the replica on a volume last ran. */
export const NAMESPACE_ANNOTATION = 'paxoskv.dev/namespace';
export const RESTORED_FROM_ANNOTATION = 'paxoskv.dev/restored-from';
const REVISION_LABEL = 'controller-revision-hash';
/** The container that runs the replica. */
export const CONTAINER = 'node';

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
  }[];
  readonly initContainerStatuses?: readonly ContainerStatus[];
  readonly containerStatuses?: readonly ContainerStatus[];
}

export interface ContainerStatus {
  readonly name: string;
  readonly started?: boolean;
  readonly ready?: boolean;
  readonly restartCount?: number;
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
  };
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
  wantedSize: string,
): Pick<Observed, 'pods' | 'volumes'> {
  return {
    pods: pods
      .map((pod) => readPod(cluster, pod))
      .filter((pod) => pod !== undefined)
      .toSorted(byOrdinal),
    volumes: claims
      .map((claim) => readVolume(cluster, claim, wantedSize))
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

interface ClaimFields {
  readonly spec?: {
    readonly storageClassName?: string;
    readonly resources?: { readonly requests?: { readonly storage?: string } };
    readonly volumeName?: string;
    readonly selector?: object;
    readonly dataSource?: object;
    readonly dataSourceRef?: object;
  };
  readonly status?: { readonly phase?: string; readonly capacity?: { readonly storage?: string } };
}

/** Undefined for a claim that does not belong to a pod of the StatefulSet. */
function readVolume(cluster: string, claim: LooseObject, wantedSize: string): ObservedVolume | undefined {
  const { metadata } = claim;
  const prefix = `${DATA_VOLUME}-`;
  const ordinal = metadata.name.startsWith(prefix)
    ? ordinalOf(cluster, metadata.name.slice(prefix.length))
    : undefined;
  if (ordinal === undefined) return undefined;
  const { status } = claim as ClaimFields;
  const annotations = metadata.annotations ?? {};
  return {
    name: metadata.name,
    uid: metadata.uid,
    resourceVersion: metadata.resourceVersion,
    ordinal,
    deleting: metadata.deletionTimestamp !== undefined,
    bound: status?.phase === 'Bound',
    ...provisioningOf(claim),
    pending: readPendingClaim(claim),
    tooSmall: shortfall(claim, wantedSize),
    clusterId: annotations[CLUSTER_ID_ANNOTATION],
    replicaId: annotations[REPLICA_ID_ANNOTATION],
    removedReplicaId: annotations[REMOVED_REPLICA_ID_ANNOTATION],
    ...(NAMESPACE_ANNOTATION in annotations && { namespace: annotations[NAMESPACE_ANNOTATION] }),
    ...(RESTORED_FROM_ANNOTATION in annotations && { restoredFrom: annotations[RESTORED_FROM_ANNOTATION] }),
  };
}

function provisioningOf(
  claim: LooseObject,
): Pick<ObservedVolume, 'volumeName' | 'provisioned' | 'selectedNode'> {
  const { volumeName } = (claim as ClaimFields).spec ?? {};
  const { annotations = {} } = claim.metadata;
  const selectedNode = annotations['volume.kubernetes.io/selected-node'];
  return {
    ...(volumeName === undefined ? {} : { volumeName }),
    ...('volume.kubernetes.io/storage-provisioner' in annotations ? { provisioned: true } : {}),
    ...(selectedNode === undefined ? {} : { selectedNode }),
  };
}

function readPendingClaim(claim: LooseObject): ObservedVolume['pending'] {
  const { spec = {}, status } = claim as ClaimFields;
  const requested = requestedStorage({ spec });
  if (status?.phase !== 'Pending' || requested === undefined) return undefined;
  const { labels = {}, annotations = {}, creationTimestamp = '' } = claim.metadata;
  // The operator replaces this label of the claim template with the annotation. A user's claim gets neither.
  const isGenerated =
    labels[TRACKING_LABEL] !== undefined || annotations[SYNC_OPTIONS] === KEPT_BY_ARGO_CD[SYNC_OPTIONS];
  const source = spec.volumeName ?? spec.selector ?? spec.dataSource ?? spec.dataSourceRef;
  return {
    ...requested,
    createdMs: Date.parse(creationTimestamp),
    replaceable: isGenerated && source === undefined,
  };
}

function shortfall(claim: LooseObject, wantedSize: string): ObservedVolume['tooSmall'] {
  const { spec, status } = claim as ClaimFields;
  const requested = spec?.resources?.requests?.storage;
  const capacity = status?.capacity?.storage;
  if (requested !== undefined && isSmaller(requested, wantedSize))
    return { grows: false, message: `requests ${requested} instead of ${wantedSize}` };
  if (capacity !== undefined && isSmaller(capacity, wantedSize))
    return { grows: true, message: `has ${capacity} of ${wantedSize}` };
  return undefined;
}

/**
 * Whether the claim requests less than the spec. The size of an unbound claim cannot change, so it grows
 * after it is bound.
 */
export function mustGrow(claim: LooseObject, wantedSize: string): boolean {
  const { spec, status } = claim as ClaimFields;
  const requested = spec?.resources?.requests?.storage;
  return (
    status?.phase === 'Bound' &&
    requested !== undefined &&
    claim.metadata.deletionTimestamp === undefined &&
    isSmaller(requested, wantedSize)
  );
}

function isSmaller(left: string, right: string): boolean {
  const [one, other] = [parseQuantity(left), parseQuantity(right)];
  return one !== undefined && other !== undefined && one < other;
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

/** What the claim template of the StatefulSet requests. */
export function templateStorage(statefulSet: LooseObject | undefined): TemplateStorage | undefined {
  const { volumeClaimTemplates } = (statefulSet?.['spec'] ?? {}) as {
    volumeClaimTemplates?: readonly ClaimFields[];
  };
  const storage = requestedStorage(volumeClaimTemplates?.[0] ?? {});
  return storage && { ...storage, askedClass: statefulSet?.metadata.annotations?.[STORAGE_CLASS_ANNOTATION] };
}

function requestedStorage({ spec }: ClaimFields): RequestedStorage | undefined {
  const { storageClassName, resources } = spec ?? {};
  const size = resources?.requests?.storage;
  return size === undefined
    ? undefined
    : { size, ...(storageClassName === undefined ? {} : { storageClassName }) };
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
