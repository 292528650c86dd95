/**
 * Keeps the slices of `refusing-slices.ts` current. It has a queue of its own, because it must follow a new
 * node at once, whereas the reconcile of a cluster may be waiting for a replica.
 */
import {
  type EndpointSlice,
  isRefusing,
  refusingSlices,
  servedNodes,
  SERVICE_NAME_LABEL,
} from '../desired/gateway/refusing-slices.ts';
import { GATEWAY_SERVICE, MANAGED_BY } from '../desired/labels.ts';
import { ENDPOINT_SLICE, NODE } from '../kube/builtin-kinds.ts';
import { Informer } from '../kube/informer.ts';
import type { KubeApi, Selection } from '../kube/kube-api.ts';
import { keyOf, type KubeObject, type Live, nameOfKey, type ObjectName } from '../kube/kube-object.ts';
import { type Reconciled, ReconcileLoop } from '../kube/reconcile-loop.ts';
import type { RuntimeObserver } from '../kube/runtime-event.ts';
import { ServerSideApplier } from '../kube/server-side-apply.ts';

/** A new node changes the slices of all clusters with gateways. */
const CONCURRENCY = 4;

interface Node extends KubeObject {
  readonly status?: { readonly addresses?: readonly { readonly type: string; readonly address: string }[] };
}

export interface RefusingSliceOptions {
  readonly api: KubeApi;
  /** An empty list means all namespaces. */
  readonly namespaces: readonly string[];
  readonly observer: RuntimeObserver;
}

export class RefusingSliceController {
  readonly loop: ReconcileLoop;
  readonly #api: KubeApi;
  readonly #applier: ServerSideApplier;
  readonly #nodes: Informer<Node>;
  readonly #slices: readonly Informer<EndpointSlice>[];

  constructor({ api, namespaces, observer }: RefusingSliceOptions) {
    this.#api = api;
    this.#applier = new ServerSideApplier(api);
    this.loop = new ReconcileLoop({
      name: 'gateway-endpoints',
      concurrency: CONCURRENCY,
      reconcile: async (key) => await this.#reconcile(key),
      observer,
    });
    this.#nodes = new Informer<Node>({
      api,
      kind: NODE,
      trim: onlyAddresses,
      onChange: (change) => {
        const isSame =
          change.type === 'modified' &&
          addressesOf(change.previous).join() === addressesOf(change.object).join();
        if (!isSame) for (const slice of this.#select({})) this.#enqueue(slice);
      },
      observer,
      isOptional: true,
    });
    this.#slices = (namespaces.length === 0 ? [undefined] : namespaces).map(
      (namespace) =>
        new Informer<EndpointSlice>({
          api,
          kind: ENDPOINT_SLICE,
          // Kubernetes copies the labels of a Service to its slices.
          selection: { namespace, labels: { ...MANAGED_BY, ...GATEWAY_SERVICE } },
          onChange: ({ type, object }) => {
            if (type === 'deleted') this.#applier.forget(ENDPOINT_SLICE, object.metadata);
            this.#enqueue(object);
          },
          observer,
          isOptional: true,
        }),
    );
  }

  /** Whether the operator may not list Nodes or EndpointSlices. */
  get isForbidden(): boolean {
    return [this.#nodes, ...this.#slices].some(({ isForbidden }) => isForbidden);
  }

  /** The number of nodes with a working gateway, or undefined if the slices of the Service are unknown. */
  countServedNodes(service: ObjectName): number | undefined {
    const slices = this.#slicesOf(service);
    return slices.length === 0 ? undefined : servedNodes(slices).size;
  }

  /** Further calls have no effect. */
  start(): void {
    for (const part of [this.#nodes, ...this.#slices, this.loop]) part.start();
  }

  async stop(): Promise<void> {
    await Promise.all([this.#nodes, ...this.#slices, this.loop].map(async (part) => await part.stop()));
  }

  #slicesOf({ namespace, name }: ObjectName): Live<EndpointSlice>[] {
    return this.#select({ namespace, labels: { [SERVICE_NAME_LABEL]: name } });
  }

  #select(selection: Selection): Live<EndpointSlice>[] {
    return this.#slices.flatMap(({ cache }) => cache.select(selection));
  }

  #enqueue({ metadata: { namespace = '', labels } }: EndpointSlice): void {
    const name = labels?.[SERVICE_NAME_LABEL];
    if (name !== undefined) this.loop.add(keyOf({ namespace, name }));
  }

  /** The key names a Service. */
  async #reconcile(key: string): Promise<Reconciled> {
    // The first list of nodes enqueues all Services again.
    if (!this.#nodes.hasSynced) return {};
    const slices = this.#slicesOf(nameOfKey(key));
    const nodes = this.#nodes.cache
      .select()
      .map((node) => ({ name: node.metadata.name, addresses: addressesOf(node) }));
    const surplus = new Map(slices.filter(isRefusing).map((slice) => [slice.metadata.name, slice]));
    for (const slice of refusingSlices(slices, nodes)) {
      await this.#applier.apply(ENDPOINT_SLICE, slice, surplus.get(slice.metadata.name));
      surplus.delete(slice.metadata.name);
    }
    for (const { metadata } of surplus.values()) await this.#api.delete(ENDPOINT_SLICE, metadata);
    return {};
  }
}

/** Node objects are large, and a Kubernetes cluster can have thousands. */
function onlyAddresses({ apiVersion, kind, metadata, status }: Live<Node>): Live<Node> {
  const { name, uid, resourceVersion } = metadata;
  const addresses = (status?.addresses ?? []).filter(({ type }) => type === 'InternalIP');
  return { apiVersion, kind, metadata: { name, uid, resourceVersion }, status: { addresses } };
}

function addressesOf({ status }: Node): string[] {
  return (status?.addresses ?? []).map(({ address }) => address);
}
