/**
 * The pods and their volumes. All pods start at once, since none is ready without a quorum. The operator
 * restarts them (`OnDelete`), since the StatefulSet controller does not respect quorums.
 */
import type {
  V1PersistentVolumeClaim,
  V1PersistentVolumeClaimSpec,
  V1StatefulSet,
} from '@kubernetes/client-node';
import type { RequestedStorage } from '../resource/spec/storage.ts';
import { objectLabels, podSelector } from './labels.ts';
import type { Manifest } from './manifest.ts';
import { DATA_VOLUME, peerServiceName } from './names.ts';
import { ownedMetadata, type Owned } from './owned-object.ts';
import { ifGiven, podTemplate } from './pod-template.ts';
import type { DesiredStateInput } from './desired-state-input.ts';

const REVISIONS_KEPT = 5;

/**
 * What the operator put into the claim template, with an empty string for an absent field. The template does
 * not tell, since the API server or an admission policy may have changed it.
 */
export const ASKED_STORAGE_ANNOTATIONS = {
  size: 'paxoskv.dev/storage-size',
  storageClassName: 'paxoskv.dev/storage-class',
  volumeAttributesClassName: 'paxoskv.dev/volume-attributes-class',
} as const;

export function statefulSet(input: DesiredStateInput): Owned<V1StatefulSet> {
  const { metadata, spec } = input;
  // With Delete, the StatefulSet controller writes an owner to each new claim. The claims of a shard get
  // theirs from `controller/sharding/claim-owners.ts`.
  // If it did so while the StatefulSet is replaced, the garbage collector would delete the claim.
  const retains =
    input.placingFirstPods === true || input.replacesStatefulSet === true || spec.shardOf !== undefined;
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: ownedMetadata(input, metadata.name, { annotations: askedStorage(input) }),
    spec: {
      replicas: input.podCount,
      serviceName: peerServiceName(metadata.name),
      podManagementPolicy: 'Parallel',
      updateStrategy: { type: 'OnDelete' },
      revisionHistoryLimit: REVISIONS_KEPT,
      persistentVolumeClaimRetentionPolicy: {
        whenDeleted: retains ? 'Retain' : spec.storage.retentionPolicy.whenDeleted,
        // Otherwise, scaling the StatefulSet by hand could delete the volumes of members.
        whenScaled: input.surplusVolumesGo ? spec.storage.retentionPolicy.whenScaled : 'Retain',
      },
      selector: { matchLabels: podSelector(metadata.name) },
      template: podTemplate(input),
      volumeClaimTemplates: [claimTemplate(input)],
    },
  };
}

function askedStorage({ spec, templateStorage }: DesiredStateInput): Record<string, string> {
  const {
    size,
    storageClassName = '',
    volumeAttributesClassName = '',
  } = templateStorage?.asked ?? spec.storage;
  return {
    [ASKED_STORAGE_ANNOTATIONS.size]: size,
    [ASKED_STORAGE_ANNOTATIONS.storageClassName]: storageClassName,
    [ASKED_STORAGE_ANNOTATIONS.volumeAttributesClassName]: volumeAttributesClassName,
  };
}

/**
 * The claim template is immutable: see `plan/storage/claim-template.ts`. It must be the same in every release,
 * or the StatefulSet could not be updated after a rollback of the operator. That is why `retained-objects.ts`
 * removes a label from the claims instead of the template.
 */
function claimTemplate({
  metadata,
  spec,
  templateStorage,
}: DesiredStateInput): Manifest<V1PersistentVolumeClaim> {
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: DATA_VOLUME, labels: objectLabels(metadata.name) },
    spec: claimSpec(templateStorage ?? spec.storage),
  };
}

export function claimSpec({
  size,
  storageClassName,
  volumeAttributesClassName,
}: RequestedStorage): Manifest<V1PersistentVolumeClaimSpec> {
  return {
    accessModes: ['ReadWriteOnce'],
    volumeMode: 'Filesystem',
    ...ifGiven('storageClassName', storageClassName),
    ...ifGiven('volumeAttributesClassName', volumeAttributesClassName),
    resources: { requests: { storage: size } },
  };
}
