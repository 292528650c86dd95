/** Converts claims, and the claim template of the StatefulSet, to the observed state. */
import { TRACKING_LABEL } from '../desired/labels.ts';
import { DATA_VOLUME } from '../desired/names.ts';
import { KEPT_BY_ARGO_CD, SYNC_OPTIONS } from '../desired/owned-object.ts';
import { ifGiven } from '../desired/pod-template.ts';
import { ASKED_STORAGE_ANNOTATIONS } from '../desired/stateful-set.ts';
import { type ObservedVolume, ordinalOf } from '../plan/observed.ts';
import type { RequestedStorage, TemplateStorage } from '../resource/spec/storage.ts';
import { statusMessage } from '../resource/status/message.ts';
import type { LooseObject } from './cluster-objects.ts';

export const CLUSTER_ID_ANNOTATION = 'paxoskv.dev/cluster-id';
export const REPLICA_ID_ANNOTATION = 'paxoskv.dev/replica-id';
export const REMOVED_REPLICA_ID_ANNOTATION = 'paxoskv.dev/removed-replica-id';
/** The namespace in which the replica on a volume last ran. */
export const NAMESPACE_ANNOTATION = 'paxoskv.dev/namespace';
export const RESTORED_FROM_ANNOTATION = 'paxoskv.dev/restored-from';

interface ClaimFields {
  readonly spec?: {
    readonly storageClassName?: string;
    readonly volumeAttributesClassName?: string;
    readonly resources?: { readonly requests?: OfStorage };
    readonly volumeName?: string;
    readonly selector?: object;
    readonly dataSource?: object;
    readonly dataSourceRef?: object;
  };
  readonly status?: {
    readonly phase?: string;
    readonly capacity?: OfStorage;
    readonly allocatedResources?: OfStorage;
    readonly allocatedResourceStatuses?: OfStorage;
    readonly modifyVolumeStatus?: { readonly status?: string };
    readonly conditions?: readonly { readonly type: string; readonly message?: string }[];
  };
}

interface OfStorage {
  readonly storage?: string;
}

/** Undefined for a claim that does not belong to a pod of the StatefulSet. */
export function readVolume(cluster: string, claim: LooseObject): ObservedVolume | undefined {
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
    ...(isGenerated(claim) && { generated: true }),
    ...provisioningOf(claim),
    pending: readPendingClaim(claim),
    requested: requestedStorage(claim),
    ...ifGiven('capacity', status?.capacity?.storage),
    ...ifGiven('growthState', growthStateOf(claim as ClaimFields)),
    ...ifGiven('infeasibility', infeasibilityOf(claim as ClaimFields)),
    ...ifGiven('modification', status?.modifyVolumeStatus?.status),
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
  if (status?.phase !== 'Pending') return undefined;
  const { creationTimestamp = '' } = claim.metadata;
  const source = spec.volumeName ?? spec.selector ?? spec.dataSource ?? spec.dataSourceRef;
  return {
    createdMs: Date.parse(creationTimestamp),
    replaceable: isGenerated(claim) && source === undefined,
  };
}

/** The operator replaces this label of the claim template with the annotation. A user's claim gets neither. */
function isGenerated({ metadata: { labels = {}, annotations = {} } }: LooseObject): boolean {
  return labels[TRACKING_LABEL] !== undefined || annotations[SYNC_OPTIONS] === KEPT_BY_ARGO_CD[SYNC_OPTIONS];
}

function growthStateOf({ status: { conditions = [] } = {} }: ClaimFields): string | undefined {
  const found = conditions.findLast(({ type }) => /Resize(?:Error|Pending)$/.test(type));
  return found && statusMessage(`${found.type}: ${found.message}`);
}

function infeasibilityOf({ spec, status = {} }: ClaimFields): string | undefined {
  const state = status.allocatedResourceStatuses?.storage ?? '';
  // The verdict on an earlier request stays until the storage has seen the present one.
  const isCurrent = status.allocatedResources?.storage === spec?.resources?.requests?.storage;
  if (!isCurrent || !state.endsWith('ResizeInfeasible')) return undefined;
  const error = status.conditions?.find(({ type }) => type.endsWith('ResizeError'))?.message;
  return error === undefined ? state : statusMessage(`${state}: ${error}`);
}

/** What the claim template of the StatefulSet requests. */
export function templateStorage(statefulSet: LooseObject | undefined): TemplateStorage | undefined {
  const { volumeClaimTemplates: [template] = [] } = (statefulSet?.['spec'] ?? {}) as {
    volumeClaimTemplates?: readonly ClaimFields[];
  };
  if (template === undefined) return undefined;
  const storage = requestedStorage(template);
  const asked = (field: keyof RequestedStorage): string | undefined =>
    (statefulSet?.metadata.annotations?.[ASKED_STORAGE_ANNOTATIONS[field]] ?? storage[field]) || undefined;
  return {
    ...storage,
    asked: {
      size: asked('size') ?? storage.size,
      storageClassName: asked('storageClassName'),
      volumeAttributesClassName: asked('volumeAttributesClassName'),
    },
  };
}

export function requestedStorage(claim: object): RequestedStorage {
  const { storageClassName, volumeAttributesClassName, resources } = (claim as ClaimFields).spec ?? {};
  return {
    size: resources?.requests?.storage ?? '0',
    ...ifGiven('storageClassName', storageClassName),
    ...ifGiven('volumeAttributesClassName', volumeAttributesClassName),
  };
}
