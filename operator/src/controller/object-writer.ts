/**
 * Creates, updates and deletes the objects of a cluster. It writes only those that differ from the desired
 * ones.
 */
import { holdsArchive, isBackedUp, NOT_BACKED_UP, withBackupExclusion } from '../desired/backup-exclusion.ts';
import {
  derivedSecrets,
  desiredObjects,
  type ObjectReference,
  surplusObjects,
  surplusUserSecrets,
} from '../desired/desired-objects.ts';
import { BOUND_USER_LABEL, CLUSTER_LABEL, USER_LABEL } from '../desired/labels.ts';
import { archiverName } from '../desired/names.ts';
import { inheritedMetadata } from '../desired/owned-object.ts';
import { withRestorablePods } from '../desired/restorable-pods.ts';
import type { DesiredStateInput } from '../desired/desired-state-input.ts';
import type { ServerSideApplier } from '../kube/server-side-apply.ts';
import { backoffMs, type BackoffPolicy } from '../../../node/lib/retry/backoff.ts';
import {
  DAEMON_SET,
  DEPLOYMENT,
  NETWORK_POLICY,
  PERSISTENT_VOLUME_CLAIM,
  POD,
  SECRET,
  SERVICE_ACCOUNT,
  STATEFUL_SET,
} from '../kube/builtin-kinds.ts';
import { isRefusal, NotFound } from '../kube/errors.ts';
import { canonicalJson } from '../kube/canonical-json.ts';
import type { Kind } from '../kube/kind.ts';
import type { KubeApi } from '../kube/kube-api.ts';
import { keyOf, type KubeObject, type ObjectName } from '../kube/kube-object.ts';
import { nextArchiver } from './archiver-succession.ts';
import { labelDependents } from './backup-labels.ts';
import {
  type CachedObjects,
  type ClusterObjects,
  OPTIONAL_KINDS,
  type LooseObject,
  OWNED_KINDS,
} from './cluster-objects.ts';
import { missingKeysOf, withoutImmutableFields } from './existing-secrets.ts';
import { labelFollower, podsWithoutRole } from './follower-labels.ts';
import { inheritancePatch } from './inherited-metadata.ts';
import {
  awaitsScheduler,
  labelClaim,
  hasArgoCdLabel,
  patchMetadata,
  removeArgoCdLabel,
  unlabelledClaims,
  unlessGone,
} from './retained-objects.ts';
import { awaitsVelero } from './velero-restores.ts';
import { isMounted, statusOf } from './read-objects.ts';
import type { ApplyRefusal } from './refusals.ts';
import { changedClaimOwners, setClaimOwners } from './sharding/claim-owners.ts';
import { shardLabelPatch } from './sharding/siblings.ts';

/** Pods can use objects of these kinds that a user has created. */
const SHARED_KINDS: readonly Kind[] = [SECRET, SERVICE_ACCOUNT];
/**
 * How often the operator checks user-created objects. It does not watch them, because it needs only a few
 * Secrets.
 */
const EXISTING_AGE_MS = 60_000;
/** For retries of refused objects: a quota or an admission policy may change without an event. */
const REFUSED_BACKOFF: BackoffPolicy = { initialMs: 1_000, maxMs: 60_000, jitter: 'equal' };

export interface WritingTools {
  readonly api: KubeApi;
  readonly applier: ServerSideApplier;
  readonly cached: CachedObjects;
}

export interface WriteRefusal extends ApplyRefusal {
  /** The API server has not given this message for this object before. */
  readonly isNew: boolean;
}

interface RefusedObject {
  readonly text: string;
  readonly message: string;
  readonly failures: number;
  readonly againMs: number;
}

interface ClusterRefusals {
  /** By kind and name. */
  readonly objects: Map<string, RefusedObject>;
  /** The same for objects whose labels could not be changed. */
  readonly tracked: Map<string, RefusedObject>;
  /**
   * User-created objects that pods use, keyed by kind and name, with the desired object at the last check.
   */
  readonly existing: Map<string, { readonly text: string; readonly atMs: number }>;
  /** The version of each DaemonSet and Deployment whose dependents are kept out of backups, by name. */
  readonly labelled: Map<string, string>;
}

export class ObjectWriter {
  readonly #tools: WritingTools;
  /** By the cluster's key. */
  readonly #refusals = new Map<string, ClusterRefusals>();

  constructor(tools: WritingTools) {
    this.#tools = tools;
  }

  /** To be called when the cluster is gone. */
  forget(cluster: Required<ObjectName>): void {
    this.#refusals.delete(keyOf(cluster));
  }

  /** For the retained objects of a deleted cluster. */
  async removeArgoCdLabels(cluster: Required<ObjectName>): Promise<void> {
    const { api, cached } = this.#tools;
    for (const live of cached.retained(cluster).filter(hasArgoCdLabel))
      await removeArgoCdLabel(api, kindOf(live), live);
  }

  #refusalsOf({ metadata }: DesiredStateInput): ClusterRefusals {
    const key = keyOf(metadata);
    const known = this.#refusals.get(key) ?? {
      objects: new Map(),
      tracked: new Map(),
      existing: new Map(),
      labelled: new Map(),
    };
    this.#refusals.set(key, known);
    return known;
  }

  /**
   * Returns the objects that the API server rejects. A rejection does not prevent writing the other objects.
   */
  async write(input: DesiredStateInput, objects: ClusterObjects): Promise<WriteRefusal[]> {
    const refusals: WriteRefusal[] = [];
    const note = (refusal: WriteRefusal | undefined): void => {
      if (refusal !== undefined) refusals.push(refusal);
    };
    const refused = this.#refusalsOf(input);
    const labelRefusals = await this.#updateLabels(refused, input, objects);
    for (const object of this.#wanted(input, objects)) {
      // The first pods start only after all the objects that they need, or that protect them, exist.
      const isFirst =
        kindOf(object) === STATEFUL_SET && objects.statefulSet === undefined && objects.pods.length === 0;
      if (isFirst && refusals.length > 0) continue;
      const { kind, metadata } = object;
      // Gateways start only after the policies that protect them and admit them to the replicas.
      if (kind === DAEMON_SET.kind && refusals.some((each) => each.kind === NETWORK_POLICY.kind)) continue;
      const what = { kind, name: metadata.name };
      note(
        await this.#attempt(
          refused.objects,
          what,
          object,
          async () => await this.#apply(object, input, objects),
        ),
      );
    }
    const users = this.#tools.cached
      .retained(input.metadata)
      .flatMap(({ metadata }) => metadata.labels?.[USER_LABEL] ?? metadata.labels?.[BOUND_USER_LABEL] ?? []);
    for (const reference of [...surplusObjects(input), ...surplusUserSecrets(input, users)]) {
      const { kind, name } = reference;
      const remove = async (): Promise<void> => await this.#remove(reference, input, objects);
      note(await this.#attempt(refused.objects, { kind, name }, 'removed', remove));
    }
    await this.#protectFromRestores(input, objects, note);
    return [...refusals, ...labelRefusals];
  }

  /** Labels what earlier templates have created. It removes the pods that were restored anyway. */
  async #protectFromRestores(
    input: DesiredStateInput,
    { archivePods = [] }: ClusterObjects,
    note: (refusal: WriteRefusal | undefined) => void,
  ): Promise<void> {
    const { api, cached } = this.#tools;
    const { tracked, labelled } = this.#refusalsOf(input);
    const attempt = async (
      { kind, metadata: { name } }: KubeObject,
      write: () => Promise<void>,
    ): Promise<void> => note(await this.#attempt(tracked, { kind, name }, 'protected', write));
    const selection = {
      namespace: input.metadata.namespace,
      labels: { [CLUSTER_LABEL]: input.metadata.name },
    };
    for (const workload of [DAEMON_SET, DEPLOYMENT].flatMap((kind) => cached.select(kind, selection))) {
      const { name, resourceVersion } = workload.metadata;
      if (labelled.get(name) === resourceVersion) continue;
      await attempt(workload, async () => {
        if (await labelDependents(api, workload)) labelled.set(name, resourceVersion);
      });
    }
    for (const pod of archivePods.filter(({ metadata }) => metadata.deletionTimestamp === undefined)) {
      // A restored pod has no owner. Before it runs, Velero may still be filling its volume.
      const isRestored = (pod.metadata.ownerReferences ?? []).length === 0 && holdsArchive(pod);
      if ((input.isCopy === true || isRestored) && statusOf(pod).phase === 'Running')
        await attempt(pod, async () => await unlessGone(api.delete(POD, pod.metadata)));
      else if (isBackedUp(pod.metadata) && !holdsArchive(pod))
        await attempt(pod, async () => await patchMetadata(api, POD, pod, { labels: NOT_BACKED_UP }));
    }
  }

  /** Deployments and DaemonSets also depend on what runs now. */
  #wanted(input: DesiredStateInput, objects: ClusterObjects): KubeObject[] {
    const { cached } = this.#tools;
    const { backup } = input.spec;
    return desiredObjects(input).flatMap((object) => {
      const kind = kindOf(object);
      if (kind !== DEPLOYMENT && kind !== DAEMON_SET) return object;
      if (isHeldByVelero(kind, objects)) return [];
      const { namespace, name } = object.metadata;
      const live = cached.find(kind, { namespace, name });
      const isArchiver = backup !== undefined && name === archiverName(input.metadata.name);
      const next = isArchiver ? withBackupExclusion(nextArchiver(input, backup, objects, live)) : object;
      return withRestorablePods(next, live);
    });
  }

  /**
   * Removes Argo CD's labels, propagates inherited metadata, and labels pods and user-created claims.
   * This must happen before the operator applies these objects.
   */
  async #updateLabels(
    { tracked: refused }: ClusterRefusals,
    { metadata, spec }: DesiredStateInput,
    objects: ClusterObjects,
  ): Promise<WriteRefusal[]> {
    const { api, cached } = this.#tools;
    const refusals: (WriteRefusal | undefined)[] = [];
    const retained = cached.retained(metadata).filter((live) => !awaitsScheduler(live, Date.now()));
    for (const claim of retained.filter(({ kind }) => kind === PERSISTENT_VOLUME_CLAIM.kind)) {
      const owners = changedClaimOwners({ metadata, spec }, objects.resource, claim);
      if (owners === undefined) continue;
      const own = async (): Promise<void> => await setClaimOwners(api, claim, owners);
      refusals.push(
        await this.#attempt(refused, { kind: claim.kind, name: claim.metadata.name }, owners, own),
      );
    }
    for (const live of retained.filter(hasArgoCdLabel)) {
      const what = { kind: live.kind, name: live.metadata.name };
      const stop = async (): Promise<void> => await removeArgoCdLabel(api, kindOf(live), live);
      refusals.push(await this.#attempt(refused, what, 'not tracked', stop));
    }
    for (const live of retained) {
      const patch = inheritancePatch(live.metadata, inheritedMetadata({ spec }));
      if (patch === undefined) continue;
      const inherit = async (): Promise<void> => await patchMetadata(api, kindOf(live), live, patch);
      refusals.push(
        await this.#attempt(refused, { kind: live.kind, name: live.metadata.name }, patch, inherit),
      );
    }
    for (const name of unlabelledClaims(metadata.name, objects)) {
      const what = { kind: PERSISTENT_VOLUME_CLAIM.kind, name };
      const adopt = async (): Promise<void> => await labelClaim(api, metadata, name);
      refusals.push(await this.#attempt(refused, what, 'labelled', adopt));
    }
    for (const pod of spec.readService === undefined ? [] : podsWithoutRole(metadata.name, objects.pods)) {
      const what = { kind: pod.kind, name: pod.metadata.name };
      refusals.push(
        await this.#attempt(refused, what, 'follower', async () => await labelFollower(api, pod)),
      );
    }
    for (const pod of objects.pods) {
      const patch = shardLabelPatch({ metadata, spec }, pod);
      if (patch === undefined) continue;
      const label = async (): Promise<void> => await patchMetadata(api, kindOf(pod), pod, patch);
      refusals.push(await this.#attempt(refused, { kind: pod.kind, name: pod.metadata.name }, patch, label));
    }
    return refusals.filter((refusal) => refusal !== undefined);
  }

  /** Retries a refused write when the desired object changes, or with increasing delays. */
  async #attempt(
    refused: Map<string, RefusedObject>,
    { kind, name }: { kind: string; name: string },
    desired: unknown,
    write: () => Promise<void>,
  ): Promise<WriteRefusal | undefined> {
    const key = `${kind}/${name}`;
    const last = refused.get(key);
    const isSame = last !== undefined && last.text === canonicalJson(desired);
    if (isSame && performance.now() < last.againMs)
      return { kind, name, message: last.message, isNew: false };
    try {
      await write();
      refused.delete(key);
      return undefined;
    } catch (error) {
      if (!isRefusal(error) && !(error instanceof NameTaken) && !isGone(kind, error)) throw error;
      const failures = isSame ? last.failures + 1 : 0;
      const { message } = error;
      const againMs = performance.now() + backoffMs(failures, REFUSED_BACKOFF);
      refused.set(key, { text: canonicalJson(desired), message, failures, againMs });
      return { kind, name, message, isNew: !isSame || message !== last.message };
    }
  }

  async #apply(object: KubeObject, input: DesiredStateInput, objects: ClusterObjects): Promise<void> {
    const { api, applier, cached } = this.#tools;
    const kind = kindOf(object);
    const { name, namespace = '' } = object.metadata;
    const seen = kind === STATEFUL_SET ? objects.statefulSet : cached.find(kind, { name, namespace });
    if (seen === undefined && SHARED_KINDS.includes(kind) && this.#isKnownToExist(object, input)) return;
    // The caches contain only objects with the operator's labels, so an unlabelled object with this name may
    // exist.
    const live = seen ?? (await api.find<LooseObject>(kind, { name, namespace }));
    if (live !== undefined && !belongsTo(live, input.metadata)) {
      const isShared = SHARED_KINDS.includes(kind) && !derivedSecrets(input).includes(name);
      if (!isShared || live.metadata.labels?.[CLUSTER_LABEL] !== undefined) throw new NameTaken(live);
      if (kind === SECRET) await this.#addMissingKeys(live, object);
      const existing = { text: canonicalJson(object), atMs: performance.now() };
      this.#refusalsOf(input).existing.set(`${kind.kind}/${name}`, existing);
      return;
    }
    const changed = kind === SECRET && live !== undefined ? withoutImmutableFields(object, live) : object;
    // The number of pods was decided for this version. Applied to another one, it could delete volumes.
    await applier.apply(kind, changed, live, { exactly: kind === STATEFUL_SET });
  }

  /**
   * If the values changed, the first apply removes the old ones, and only the second one adds the new ones.
   */
  async #addMissingKeys(secret: LooseObject, desired: KubeObject): Promise<void> {
    let live: LooseObject = secret;
    for (let times = 0; times < 2; times += 1) {
      const added = missingKeysOf(desired, live);
      if (added === undefined) return;
      live = (await this.#tools.applier.apply(SECRET, added, live)).object as LooseObject;
    }
  }

  /** Whether a user-created object was checked recently and the desired object has not changed since. */
  #isKnownToExist(object: KubeObject, input: DesiredStateInput): boolean {
    const last = this.#refusalsOf(input).existing.get(`${object.kind}/${object.metadata.name}`);
    return last?.text === canonicalJson(object) && performance.now() - last.atMs < EXISTING_AGE_MS;
  }

  async #remove(
    { name, ...reference }: ObjectReference,
    { metadata, spec }: DesiredStateInput,
    objects: ClusterObjects,
  ): Promise<void> {
    const { api, applier, cached } = this.#tools;
    const kind = kindOf(reference);
    const live = cached.find(kind, { name, namespace: metadata.namespace });
    if (live === undefined || !isOwnedBy(live, metadata) || live.metadata.deletionTimestamp !== undefined)
      return;
    if (isHeldByVelero(kind, objects)) return;
    const pods = [...objects.pods, ...(objects.archivePods ?? [])];
    if (kind === SECRET && isMounted(name, { ...objects, pods })) return;
    // The other objects of the gateways are deleted after the DaemonSet, and must outlast its pods.
    const propagation = kind === DAEMON_SET && spec.gateway === undefined ? 'Foreground' : 'Background';
    try {
      await api.delete(kind, { name, namespace: metadata.namespace, uid: live.metadata.uid }, propagation);
    } catch (error) {
      // The object or its kind no longer exists.
      if (!(error instanceof NotFound)) throw error;
    }
    applier.forget(kind, { name, namespace: metadata.namespace });
  }
}

/** A Deployment adopts a restored pod, and deletes it when it is updated, scaled down or deleted. */
function isHeldByVelero(kind: Kind, { archivePods = [] }: ClusterObjects): boolean {
  return kind === DEPLOYMENT && archivePods.some(awaitsVelero);
}

/** The CRD of this kind was deleted. `OptionalKinds` detects this at its next poll. */
function isGone(kind: string, error: unknown): error is NotFound {
  return error instanceof NotFound && OPTIONAL_KINDS.some((optionalKinds) => optionalKinds.kind === kind);
}

/** An object of this name exists and does not belong to the cluster. The operator leaves it unchanged. */
class NameTaken extends Error {
  override readonly name = 'NameTaken';

  constructor({ metadata }: LooseObject) {
    const cluster = metadata.labels?.[CLUSTER_LABEL];
    const owner =
      cluster === undefined ? 'does not belong to this cluster' : `belongs to the PaxosCluster ${cluster}`;
    super(`an object with this name already exists and ${owner}: delete or rename one of the two`);
  }
}

/** Every object of a cluster has its label. */
function belongsTo(live: LooseObject, { name, uid }: DesiredStateInput['metadata']): boolean {
  const cluster = live.metadata.labels?.[CLUSTER_LABEL];
  if (cluster !== undefined) return cluster === name;
  return (live.metadata.ownerReferences ?? []).some((owner) => owner.uid === uid);
}

/** An object without an owner also counts if it has the label of a cluster with this name. */
function isOwnedBy({ metadata }: LooseObject, { name, uid }: DesiredStateInput['metadata']): boolean {
  const owners = metadata.ownerReferences ?? [];
  if (owners.length === 0) return metadata.labels?.[CLUSTER_LABEL] === name;
  return owners.some((owner) => owner.uid === uid);
}

function kindOf(object: { readonly apiVersion: string; readonly kind: string }): Kind {
  const found = [...OWNED_KINDS, ...OPTIONAL_KINDS].find(
    ({ apiVersion, kind }) => apiVersion === object.apiVersion && kind === object.kind,
  );
  if (found === undefined)
    throw new Error(`${object.apiVersion} ${object.kind} is not a kind that a cluster owns`);
  return found;
}
