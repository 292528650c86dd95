/** Reads the objects of one cluster, from the caches or from the API server. */
import {
  CONFIG_MAP,
  DAEMON_SET,
  DEPLOYMENT,
  NETWORK_POLICY,
  PERSISTENT_VOLUME_CLAIM,
  POD,
  POD_DISRUPTION_BUDGET,
  SECRET,
  SERVICE,
  SERVICE_ACCOUNT,
  STATEFUL_SET,
} from '../kube/builtin-kinds.ts';
import type { Informer } from '../kube/informer.ts';
import type { Kind } from '../kube/kind.ts';
import type { KubeApi, Selection } from '../kube/kube-api.ts';
import type { KubeObject, Live, ObjectName } from '../kube/kube-object.ts';
import { ARCHIVE_LABEL, CLUSTER_LABEL } from '../desired/labels.ts';
import { ordersName } from '../desired/names.ts';
import { API_VERSION, KIND, PLURAL } from '../resource/release.ts';

export const PAXOS_CLUSTER: Kind = { apiVersion: API_VERSION, kind: KIND, plural: PLURAL, namespaced: true };
export const CERTIFICATE: Kind = {
  apiVersion: 'cert-manager.io/v1',
  kind: 'Certificate',
  plural: 'certificates',
  namespaced: true,
};
export const SERVICE_MONITOR: Kind = {
  apiVersion: 'monitoring.coreos.com/v1',
  kind: 'ServiceMonitor',
  plural: 'servicemonitors',
  namespaced: true,
};
export const POD_MONITOR: Kind = {
  apiVersion: 'monitoring.coreos.com/v1',
  kind: 'PodMonitor',
  plural: 'podmonitors',
  namespaced: true,
};

/** The kinds of objects that the operator creates for a cluster and watches. */
export const OWNED_KINDS: readonly Kind[] = [
  POD,
  PERSISTENT_VOLUME_CLAIM,
  STATEFUL_SET,
  DEPLOYMENT,
  DAEMON_SET,
  SERVICE,
  SECRET,
  CONFIG_MAP,
  SERVICE_ACCOUNT,
  NETWORK_POLICY,
  POD_DISRUPTION_BUDGET,
];
export const OPTIONAL_KINDS: readonly Kind[] = [CERTIFICATE, SERVICE_MONITOR, POD_MONITOR];

/** An object with unchecked fields. */
export type LooseObject = Live<KubeObject & Readonly<Record<string, unknown>>>;

export interface ClusterObjects {
  readonly resource: LooseObject;
  readonly statefulSet: LooseObject | undefined;
  readonly pods: readonly LooseObject[];
  /** The pods that run `paxosctl`: the archiver, the replicator, a restore and a promotion. */
  readonly archivePods?: readonly LooseObject[];
  readonly claims: readonly LooseObject[];
  readonly orders: LooseObject | undefined;
}

export interface ObjectSource {
  objects(name: Required<ObjectName>): Promise<ClusterObjects | undefined>;
  list(kind: Kind, selection: Selection): Promise<LooseObject[]>;
}

/** The informers of each kind. If the operator manages only some namespaces, there is one per namespace. */
export type Informers = ReadonlyMap<Kind, readonly Informer[]>;

export class CachedObjects implements ObjectSource {
  readonly #informers: Informers;

  constructor(informers: Informers) {
    this.#informers = informers;
  }

  find(kind: Kind, name: ObjectName): LooseObject | undefined {
    for (const { cache } of this.#informers.get(kind) ?? []) {
      const found = cache.get(name);
      if (found !== undefined) return found as LooseObject;
    }
    return undefined;
  }

  /** In no particular order. */
  all(kind: Kind): LooseObject[] {
    return (this.#informers.get(kind) ?? []).flatMap(({ cache }) => cache.select()) as LooseObject[];
  }

  /** The time since the API server last responded for this kind, taking the maximum over all namespaces. */
  ageMs(kind: Kind): number {
    return Math.max(0, ...(this.#informers.get(kind) ?? []).map((informer) => informer.ageMs()));
  }

  /** Objects that can outlive their cluster. */
  retained(cluster: Required<ObjectName>): LooseObject[] {
    return [PERSISTENT_VOLUME_CLAIM, SECRET].flatMap((kind) => this.#select(kind, cluster));
  }

  objects(name: Required<ObjectName>): Promise<ClusterObjects | undefined> {
    const resource = this.find(PAXOS_CLUSTER, name);
    if (resource === undefined) return Promise.resolve(undefined);
    const orders = { namespace: name.namespace, name: ordersName(name.name) };
    return Promise.resolve({
      resource,
      statefulSet: this.find(STATEFUL_SET, name),
      pods: this.#select(POD, name),
      archivePods: this.#select(POD, name, ARCHIVE_LABEL),
      claims: this.#select(PERSISTENT_VOLUME_CLAIM, name),
      orders: this.find(CONFIG_MAP, orders),
    });
  }

  #select(kind: Kind, { namespace, name }: Required<ObjectName>, label = CLUSTER_LABEL): LooseObject[] {
    return this.select(kind, { namespace, labels: { [label]: name } });
  }

  list(kind: Kind, selection: Selection): Promise<LooseObject[]> {
    return Promise.resolve(this.select(kind, selection));
  }

  select(kind: Kind, selection: Selection): LooseObject[] {
    return (this.#informers.get(kind) ?? []).flatMap(({ cache }) => cache.select(selection)) as LooseObject[];
  }
}

export class ServerObjects implements ObjectSource {
  readonly #api: KubeApi;

  constructor(api: KubeApi) {
    this.#api = api;
  }

  async list(kind: Kind, selection: Selection): Promise<LooseObject[]> {
    return (await this.#api.list(kind, selection)).items as LooseObject[];
  }

  async objects(name: Required<ObjectName>): Promise<ClusterObjects | undefined> {
    const selection = { namespace: name.namespace, labels: { [CLUSTER_LABEL]: name.name } };
    const orders = { namespace: name.namespace, name: ordersName(name.name) };
    const [resource, statefulSet, pods, archivePods, claims, ordersMap] = await Promise.all([
      this.#api.find(PAXOS_CLUSTER, name),
      this.#api.find(STATEFUL_SET, name),
      this.#api.list(POD, selection),
      this.#api.list(POD, { ...selection, labels: { [ARCHIVE_LABEL]: name.name } }),
      this.#api.list(PERSISTENT_VOLUME_CLAIM, selection),
      this.#api.find(CONFIG_MAP, orders),
    ]);
    if (resource === undefined) return undefined;
    return {
      resource: resource as LooseObject,
      statefulSet: statefulSet as LooseObject | undefined,
      pods: pods.items as LooseObject[],
      archivePods: archivePods.items as LooseObject[],
      claims: claims.items as LooseObject[],
      orders: ordersMap as LooseObject | undefined,
    };
  }
}
