/**
 * An object of a PaxosCluster, for server-side apply. It is deleted with its owner, unless retained volumes
 * need it.
 */
import { API_VERSION, KIND } from '../resource/release.ts';
import { retainedLabels, objectLabels } from './labels.ts';
import type { DesiredStateInput } from './desired-state-input.ts';
import type { Manifest } from './manifest.ts';

export interface ObjectHeader {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: OwnedMetadata;
}

/** An object of any kind, including custom resources, for which the Kubernetes library has no types. */
export interface OwnedObject extends ObjectHeader {
  readonly [field: string]: unknown;
}

/** An object of a built-in kind, such as `Owned<V1Service>`. */
export type Owned<T> = Readonly<ObjectHeader> & Manifest<Omit<T, keyof ObjectHeader | 'status'>>;

export interface OwnedMetadata {
  readonly name: string;
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  /** Absent if the object outlives the PaxosCluster. */
  readonly ownerReferences?: readonly OwnerReference[];
}

export interface OwnerReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller: true;
  /** So that the PaxosCluster can be deleted without the operator. */
  readonly blockOwnerDeletion: false;
}

/** The generation of the spec that an object was made for, which shows whether the object is outdated. */
export const GENERATION_ANNOTATION = 'paxoskv.dev/generation';

/** An instruction to Argo CD. */
export const SYNC_OPTIONS = 'argocd.argoproj.io/sync-options';
/**
 * Keeps Argo CD from deleting an object when it syncs or deletes an Application. Argo CD deletes only objects
 * without an owner. Some of these objects never have one, and the others lose theirs after
 * `kubectl delete --cascade=orphan`. Deleting the StatefulSet may also delete the volumes.
 */
export const KEPT_BY_ARGO_CD = { [SYNC_OPTIONS]: 'Prune=false,Delete=false' };

export type InheritedMetadata = Pick<OwnedMetadata, 'labels' | 'annotations'>;

/** The metadata for every object and pod. It cannot override the protection from Argo CD. */
export function inheritedMetadata({ spec }: Pick<DesiredStateInput, 'spec'>): InheritedMetadata {
  const { [SYNC_OPTIONS]: _, ...annotations } = spec.inheritedMetadata?.annotations ?? {};
  return { labels: spec.inheritedMetadata?.labels ?? {}, annotations };
}

/** `more` holds the user's labels and annotations. */
export function ownedMetadata(
  { metadata, spec }: Pick<DesiredStateInput, 'metadata' | 'spec'>,
  name: string,
  more: {
    labels?: Readonly<Record<string, string>>;
    annotations?: Readonly<Record<string, string>> | undefined;
  } = {},
): OwnedMetadata {
  const inherited = inheritedMetadata({ spec });
  return {
    name,
    namespace: metadata.namespace,
    labels: { ...inherited.labels, ...more.labels, ...objectLabels(metadata.name) },
    annotations: { ...inherited.annotations, ...KEPT_BY_ARGO_CD, ...more.annotations },
    ownerReferences: [
      {
        apiVersion: API_VERSION,
        kind: KIND,
        name: metadata.name,
        uid: metadata.uid,
        controller: true,
        blockOwnerDeletion: false,
      },
    ],
  };
}

/** For the generated Secrets, which live as long as the volumes: retained data needs its password. */
export function retainedMetadata(
  { metadata, spec }: Pick<DesiredStateInput, 'metadata' | 'spec'>,
  name: string,
): OwnedMetadata {
  const labels = { ...inheritedMetadata({ spec }).labels, ...retainedLabels(metadata.name) };
  const owned = { ...ownedMetadata({ metadata, spec }, name), labels };
  const { ownerReferences: _, ...kept } = owned;
  return spec.storage.retentionPolicy.whenDeleted === 'Retain' ? kept : owned;
}
