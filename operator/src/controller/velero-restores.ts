/** Velero restores the files of a volume while its pod waits in an init container that Velero has added. */
import type { ClusterObjects, LooseObject } from './cluster-objects.ts';
import { statusOf } from './read-objects.ts';

const WAITING_CONTAINER = 'restore-wait';

export function awaitsVelero(pod: LooseObject): boolean {
  const { initContainers = [] } = (pod['spec'] ?? {}) as { initContainers?: readonly { name: string }[] };
  const { phase, initContainerStatuses = [] } = statusOf(pod);
  const waiting = initContainerStatuses.find(({ name }) => name === WAITING_CONTAINER);
  return (
    initContainers.some(({ name }) => name === WAITING_CONTAINER) &&
    waiting?.state?.terminated?.exitCode !== 0 &&
    // The container of such a pod will never finish.
    phase !== 'Failed' &&
    pod.metadata.deletionTimestamp === undefined
  );
}

export function podsAwaitingVelero({ pods, archivePods = [] }: ClusterObjects): string[] {
  return [...pods, ...archivePods]
    .filter(awaitsVelero)
    .map(({ metadata }) => metadata.name)
    .toSorted();
}
