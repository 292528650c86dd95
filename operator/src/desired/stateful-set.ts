/**
 * The pods and their volumes. All pods start at once, since none is ready without a quorum. The operator
 * restarts them (`OnDelete`), since the StatefulSet controller does not respect quorums.
 */
import type {
  V1PersistentVolumeClaim,
  V1PersistentVolumeClaimSpec,
  V1StatefulSet,
} from '@kubernetes/client-node';
import { objectLabels, podSelector } from './labels.ts';
import type { Manifest } from './manifest.ts';
import { DATA_VOLUME, peerServiceName } from './names.ts';
import { ownedMetadata, type Owned } from './owned-object.ts';
import { podTemplate } from './pod-template.ts';
import type { DesiredStateInput } from './desired-state-input.ts';

const REVISIONS_KEPT = 5;

/**
 * The StorageClass of the spec when the StatefulSet was created, or an empty string for the default. The
 * claim template does not tell, since an admission policy may have changed it.
 */
export const STORAGE_CLASS_ANNOTATION = 'paxoskv.dev/storage-class';

export function statefulSet(input: DesiredStateInput): Owned<V1StatefulSet> {
  const { metadata, spec } = input;
  // With Delete, the StatefulSet controller writes an owner to each new claim. The claims of a shard get
  // theirs from `controller/sharding/claim-owners.ts`.
  const retains = input.placingFirstPods === true || spec.shardOf !== undefined;
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: ownedMetadata(input, metadata.name, { annotations: askedClass(input) }),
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

/** A StatefulSet of an earlier release does not get the annotation. */
function askedClass({ spec, templateStorage }: DesiredStateInput): Record<string, string> {
  const name =
    templateStorage === undefined ? (spec.storage.storageClassName ?? '') : templateStorage.askedClass;
  return name === undefined ? {} : { [STORAGE_CLASS_ANNOTATION]: name };
}

/**
 * The claim template is immutable, so the operator expands the claims directly. The template must be the same
 * in every release, or the StatefulSet could not be updated after a rollback of the operator. That is why
 * `retained-objects.ts` removes a label from the claims instead of the template.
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
}: NonNullable<DesiredStateInput['templateStorage']>): Manifest<V1PersistentVolumeClaimSpec> {
  return {
    accessModes: ['ReadWriteOnce'],
    volumeMode: 'Filesystem',
    ...(storageClassName === undefined ? {} : { storageClassName }),
    resources: { requests: { storage: size } },
  };
}
