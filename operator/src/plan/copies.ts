/**
 * Recognizes a cluster whose volumes were restored from another namespace. Their replicas have the ids and
 * the addresses of the original's members, so they must never start.
 */
import { DETACH_COPY_ANNOTATION } from '../resource/annotations.ts';
import { type Observed, type Orders, podName, type Summary } from './observed.ts';
import { retiredClusters } from './steps/orders.ts';

export interface Copy {
  /** The namespace of the original. */
  readonly origin: string;
  readonly clusterId: string;
  /** The pods whose volumes hold a member of the original. */
  readonly holders: readonly string[];
}

export function copyOf(observed: Observed): Copy | undefined {
  const { name, namespace, status, volumes, pods } = observed;
  const retired = retiredClusters(observed);
  const members = volumes
    .filter(
      ({ deleting, replicaId, clusterId = '' }) =>
        !deleting && replicaId !== undefined && !retired.includes(clusterId),
    )
    .filter(({ clusterId }) => clusterId === (status.clusterId ?? clusterId));
  // In a backup from an earlier release, only the restored pods name the namespace.
  const earlier =
    status.clusterId === undefined ? [status.copyOf, ...pods.map((pod) => pod.announcedNamespace)] : [];
  const origin = [...members.map((volume) => volume.namespace), ...earlier].find(
    (each) => each !== undefined && each !== namespace,
  );
  const clusterId = members[0]?.clusterId;
  if (origin === undefined || clusterId === undefined) return undefined;
  const holders = members
    .filter((volume) => volume.clusterId === clusterId)
    .map(({ ordinal }) => podName(name, ordinal));
  return { origin, clusterId, holders };
}

/** Keeps the replicas of a copy from starting until it is detached. */
export function copyOrder({ status: { recovery } }: Observed, copy: Copy | undefined): Partial<Orders> {
  if (copy === undefined) return {};
  const held = { fromCluster: copy.clusterId, toCluster: '', seedPod: '', survivors: copy.holders };
  if (recovery?.done !== false) return { recovery: held };
  const { toCluster, seedPod, survivors } = recovery;
  return { recovery: { ...held, toCluster, survivors, detachingPod: seedPod } };
}

/** Returns the next `status.copyOf`. */
export function originOf(
  { status, namespace, detachRequest }: Observed,
  copy: Copy | undefined,
): string | undefined {
  return copy?.origin ?? (detachRequest === namespace ? status.copyOf : undefined);
}

/** Reminds the owner of a detached copy that it has no backups, for example. */
export function ignoredFieldsWarning({
  status,
  spec: { ignoredFields = [] },
}: Observed): Summary | undefined {
  if (status.copyOf === undefined || ignoredFields.length === 0) return undefined;
  const fields = ignoredFields.map((field) => `spec.${field}`).join(', ');
  const message = `this cluster was copied from the namespace ${status.copyOf}, so the operator ignores the original's settings in ${fields}. Change them, and then remove the annotation ${DETACH_COPY_ANNOTATION}`;
  return { reason: 'DetachedCopy', message };
}
