/**
 * Random values that the operator generates and stores in Secrets. If such a Secret is deleted while its
 * value is in use, the operator restores it or reports the loss, because a new one would lock everybody out.
 */
import { CLUSTER_LABEL } from '../desired/labels.ts';
import type { OwnedObject } from '../desired/owned-object.ts';
import { SECRET } from '../kube/builtin-kinds.ts';
import { AlreadyExists, isRefusal } from '../kube/errors.ts';
import type { KubeApi } from '../kube/kube-api.ts';
import type { ObjectName } from '../kube/kube-object.ts';
import type { PlannedEvent } from '../plan/decision.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import { ClusterMemory } from './cluster-memory.ts';
import type { CachedObjects, LooseObject } from './cluster-objects.ts';
import type { NamedSecrets } from './named-secrets.ts';
import { dataOf, lackingText, storeValues } from './secret-data.ts';

export interface SecretTools {
  readonly api: KubeApi;
  readonly cached: CachedObjects;
  readonly named: NamedSecrets;
  readonly recordEvent: (cluster: PaxosCluster, event: PlannedEvent) => void;
}

export interface GeneratedValue {
  readonly secretName: string;
  readonly key: string;
  readonly generate: () => string;
  readonly build: (value: string) => OwnedObject;
  /** Set if an earlier value may be in use. Otherwise a missing value is generated. */
  readonly inUse?: ValueInUse | undefined;
  /** Whether a generated value replaces an earlier one, which an event then reports. */
  readonly isReplacement?: boolean | undefined;
}

export interface ValueInUse {
  /** Another Secret that has the value under the same key. */
  readonly copySecretName?: string;
  /** What the user must do if the value is lost. Without this advice, a lost value is generated again. */
  readonly advice?: string | undefined;
}

/** The stored value, or why there is none. */
export interface StoredValue {
  readonly value?: string;
  readonly lacking?: string;
}

interface Replacement {
  readonly value: string;
  readonly event?: PlannedEvent;
}

export class GeneratedSecrets {
  readonly #tools: SecretTools;
  /** The last stored values, keyed by Secret name. Null means that the initial value could not be stored. */
  readonly #memory = new ClusterMemory<string | null>();

  constructor(tools: SecretTools) {
    this.#tools = tools;
  }

  forget(cluster: ObjectName): void {
    this.#memory.forget(cluster);
  }

  /** Stores a missing value, unless the cluster is paused or being deleted. */
  async valueOf(cluster: PaxosCluster, wanted: GeneratedValue): Promise<StoredValue> {
    const memory = this.#memory.of(cluster.metadata);
    const stored = await this.#readOrStore(cluster, wanted);
    if (stored.value !== undefined) memory.set(wanted.secretName, stored.value);
    else if (wanted.inUse === undefined) memory.set(wanted.secretName, null);
    return stored;
  }

  async #readOrStore(cluster: PaxosCluster, wanted: GeneratedValue): Promise<StoredValue> {
    const { api, cached, named, recordEvent } = this.#tools;
    const { namespace, deletionTimestamp } = cluster.metadata;
    const { secretName: name, key, build, inUse } = wanted;
    const known = dataOf(cached.find(SECRET, { namespace, name })) ?? named.recent(namespace, name)?.data;
    if (known?.[key] !== undefined) return { value: known[key] };
    // The cache may be stale.
    const live = await api.find<LooseObject>(SECRET, { namespace, name });
    const data = dataOf(live);
    if (data?.[key] !== undefined) {
      // A Secret without the label was created by a user and is not in the cache.
      if (live?.metadata.labels?.[CLUSTER_LABEL] === undefined) named.remember(namespace, name, data);
      return { value: data[key] };
    }
    const lacking = lackingText(name, [key], data) ?? '';
    if (cluster.spec.paused || deletionTimestamp !== undefined) return { lacking };
    const replacement = this.#replacement(cluster, wanted, lacking);
    if (replacement === undefined) return { lacking: `${lacking}, and ${inUse?.advice}` };
    const { value, event } = replacement;
    try {
      await storeValues(api, build(value), { [key]: value }, live);
    } catch (error) {
      // For example a quota or an admission policy. Everything else continues.
      if (isRefusal(error)) return { lacking: `${lacking}: ${error.message}` };
      if (!(error instanceof AlreadyExists)) throw error;
      const other = dataOf(await api.get<LooseObject>(SECRET, { namespace, name }))?.[key];
      // If the other Secret lacks the key, the next reconcile adds it.
      if (other === undefined) throw error;
      return { value: other };
    }
    if (event !== undefined) recordEvent(cluster, event);
    return { value };
  }

  /** Returns undefined if the value is lost and must not be replaced. */
  #replacement(
    { metadata }: PaxosCluster,
    { secretName, key, generate, inUse, isReplacement }: GeneratedValue,
    lacking: string,
  ): Replacement | undefined {
    if (isReplacement === true) {
      const message = `${lacking}: generated a new ${key}, which replaces the old one immediately`;
      return { value: generate(), event: { type: 'Warning', reason: 'SecretRegenerated', message } };
    }
    const remembered = this.#memory.of(metadata).get(secretName);
    if (inUse === undefined || remembered === null) return { value: generate() };
    const restored = (value: string, source: string): Replacement => {
      const message = `${lacking}: restored it with the same ${key} from ${source}`;
      return { value, event: { type: 'Warning', reason: 'SecretRestored', message } };
    };
    // During a change of the password, only the memory has both the old and the new one.
    if (remembered !== undefined) return restored(remembered, "the operator's memory");
    const { copySecretName: name, advice } = inUse;
    const copy =
      name && dataOf(this.#tools.cached.find(SECRET, { namespace: metadata.namespace, name }))?.[key];
    if (copy !== undefined) return restored(copy, `the Secret ${name}`);
    return advice === undefined ? { value: generate() } : undefined;
  }
}
