/** Converts the pods that run `paxosctl` to the observed state. */
import { type ArchiveComponent, COMPONENT_LABEL } from '../desired/labels.ts';
import { DESTINATION_ANNOTATION } from '../desired/archive/archiver.ts';
import { GENERATION_ANNOTATION } from '../desired/owned-object.ts';
import type { RestorePod } from '../plan/observed.ts';
import { RESTORE_SHARD_ANNOTATION } from '../resource/annotations.ts';
import type { ArchiveLocation } from '../resource/spec/archive-location.ts';
import type { ClusterObjects, LooseObject } from './cluster-objects.ts';
import { type ContainerStatus, statusOf } from './read-objects.ts';

/** The time allowed to schedule the pod, attach a volume and pull an image. */
const START_PATIENCE_MS = 120_000;
/** How long a pod may remain unscheduled before the scheduler's reason is reported. */
const SCHEDULING_PATIENCE_MS = 20_000;
/** `paxosctl seed` ends with advice on steps that the operator takes by itself. */
const NEXT_STEPS = /^Start its replicas.*/m;

export function archivePodsOf(
  { archivePods = [] }: ClusterObjects,
  component: ArchiveComponent,
): LooseObject[] {
  return archivePods.filter(({ metadata }) => metadata.labels?.[COMPONENT_LABEL] === component);
}

/** The newest comes first. Evicted pods remain beside their successor, and are left out. */
export function activePods(objects: ClusterObjects, component: ArchiveComponent): LooseObject[] {
  return archivePodsOf(objects, component)
    .filter((pod) => pod.metadata.deletionTimestamp === undefined)
    .filter((pod) => !['Failed', 'Succeeded'].includes(statusOf(pod).phase ?? ''))
    .toSorted((a, b) => createdAt(b).localeCompare(createdAt(a)));
}

function createdAt({ metadata }: LooseObject): string {
  return metadata.creationTimestamp ?? '';
}

export function writesTo({ metadata }: LooseObject, destination: ArchiveLocation | undefined): boolean {
  return metadata.annotations?.[DESTINATION_ANNOTATION] === JSON.stringify(destination);
}

export function isRunning(pod: LooseObject): boolean {
  return containerOf(pod)?.state?.running !== undefined;
}

/** Returns 0 until the container has ended. An injected sidecar can keep the pod running afterwards. */
export function exitCodeOf(pod: LooseObject): number {
  return containerOf(pod)?.state?.terminated?.exitCode ?? 0;
}

/** Whether a pod cannot start while the others, which have the same claim, are running. */
export function waitsForClaim(pod: LooseObject, others: readonly LooseObject[]): boolean {
  const scheduled = statusOf(pod).conditions?.find(({ type }) => type === 'PodScheduled');
  if (scheduled?.message?.includes('ReadWriteOncePod') === true) return true;
  // Only events tell that a volume is attached to another node.
  const isMounting = containerOf(pod)?.state?.waiting?.reason === 'ContainerCreating';
  return isMounting && others.some((other) => nodeOf(other) !== undefined && nodeOf(other) !== nodeOf(pod));
}

function nodeOf(pod: LooseObject): string | undefined {
  return (pod['spec'] as { nodeName?: string } | undefined)?.nodeName;
}

/** Why Kubernetes creates no pod for a Deployment: a quota, an admission policy or a missing account. */
export function creationFailureOf(deployment: LooseObject | undefined): string | undefined {
  const { conditions = [] } = deployment === undefined ? {} : statusOf(deployment);
  return conditions.find(({ type, status }) => type === 'ReplicaFailure' && status === 'True')?.message;
}

export function readRestorePod(objects: ClusterObjects, nowMs: number): RestorePod | undefined {
  const [pod] = archivePodsOf(objects, 'restore');
  if (pod === undefined) return undefined;
  const { name, uid, deletionTimestamp, annotations, ownerReferences } = pod.metadata;
  const cluster = objects.resource.metadata;
  const ended = containerOf(pod)?.state?.terminated;
  const trouble = troubleOf(pod, nowMs);
  const hasFailed = statusOf(pod).phase === 'Failed' || exitCodeOf(pod) > 0;
  return {
    name,
    uid,
    deleting: deletionTimestamp !== undefined,
    obsolete:
      statusOf(pod).phase === 'Failed' ||
      ownerReferences?.[0]?.uid !== cluster.uid ||
      annotations?.[GENERATION_ANNOTATION] !== String(cluster.generation),
    result: ended?.exitCode === 0 ? (ended.message ?? '').replace(NEXT_STEPS, '') : undefined,
    trouble,
    task: annotations?.[RESTORE_SHARD_ANNOTATION],
    failure: hasFailed ? (trouble ?? 'it was evicted') : undefined,
  };
}

/** Returns why the pod's container last failed, or why it does not start. */
export function troubleOf(pod: LooseObject, nowMs: number): string | undefined {
  const { state, lastState } = containerOf(pod) ?? {};
  const ended = state?.terminated ?? lastState?.terminated;
  if (ended?.reason === 'OOMKilled') return 'it ran out of memory: raise its limit';
  if (ended !== undefined && ended.exitCode !== 0) return ended.message ?? `exit code ${ended.exitCode}`;
  if (state?.waiting?.message !== undefined) return state.waiting.message;
  const scheduled = statusOf(pod).conditions?.find(({ type }) => type === 'PodScheduled');
  const patienceMs = scheduled?.status === 'False' ? SCHEDULING_PATIENCE_MS : START_PATIENCE_MS;
  const isYoung = nowMs - Date.parse(pod.metadata.creationTimestamp ?? '') < patienceMs;
  // Waiting does not help a pod whose claim does not exist.
  if (/persistentvolumeclaim "[^"]*" not found/.test(scheduled?.message ?? '')) return scheduled?.message;
  if (isYoung || ended !== undefined || state?.running !== undefined) return undefined;
  return scheduled?.message ?? 'it has not started: check its events';
}

/** Other controllers may have injected sidecars. */
function containerOf(pod: LooseObject): ContainerStatus | undefined {
  return statusOf(pod).containerStatuses?.find(({ name }) => name === pod.metadata.labels?.[COMPONENT_LABEL]);
}
