/**
 * The EndpointSlices that make a node without a gateway refuse connections to the gateways' Service. If a
 * Service with `internalTrafficPolicy: Local` has endpoints only on other nodes, kube-proxy drops the
 * packets, and the client hangs. These slices give such a node an endpoint: a closed port of the node itself.
 */
import type { KubeObject } from '../../kube/kube-object.ts';

export const SERVICE_NAME_LABEL = 'kubernetes.io/service-name';
const MANAGER_LABEL = 'endpointslice.kubernetes.io/managed-by';
const MANAGER = 'operator.paxoskv.dev';
/** No protocol is assigned to this port, and only a privileged process can listen on it. */
const CLOSED_PORT = 4;
/** The API server's limit for one slice. */
const ENDPOINTS_MAX = 1_000;
/**
 * Proxies use such an endpoint only if the node has no ready one. A gateway therefore gets all connections as
 * soon as it is ready, even while the operator is down.
 */
const LAST_RESORT = { ready: false, serving: true, terminating: true };

interface Endpoint {
  readonly addresses: readonly string[];
  readonly nodeName?: string;
  readonly conditions?: { readonly serving?: boolean };
}

export interface EndpointSlice extends KubeObject {
  readonly addressType: string;
  readonly endpoints?: readonly Endpoint[] | null;
  readonly ports?: readonly object[] | null;
}

export interface NodeAddresses {
  readonly name: string;
  readonly addresses: readonly string[];
}

export function isRefusing({ metadata }: EndpointSlice): boolean {
  return metadata.labels?.[MANAGER_LABEL] === MANAGER;
}

/** The nodes whose gateway accepts connections, according to the slices of one Service. */
export function servedNodes(slices: readonly EndpointSlice[]): Set<string> {
  return new Set(
    slices
      .flatMap((slice) => (isRefusing(slice) ? [] : (slice.endpoints ?? [])))
      .filter(({ conditions }) => conditions?.serving !== false)
      .flatMap(({ nodeName }) => nodeName ?? []),
  );
}

/** `slices` are those of one Service. The result has the same labels, and is deleted with the Service. */
export function refusingSlices(
  slices: readonly EndpointSlice[],
  nodes: readonly NodeAddresses[],
): EndpointSlice[] {
  const served = servedNodes(slices);
  const model = slices.find((slice) => !isRefusing(slice));
  // A Service without any endpoint refuses connections by itself.
  if (model === undefined || served.size === 0) return [];
  const endpoints = nodes
    .filter(({ name }) => !served.has(name))
    .toSorted((one, other) => one.name.localeCompare(other.name))
    .flatMap(({ name, addresses }): Endpoint[] => {
      const address = addresses.find((each) => each.includes(':') === (model.addressType === 'IPv6'));
      return address === undefined ? [] : [{ addresses: [address], nodeName: name, conditions: LAST_RESORT }];
    });
  return Array.from({ length: Math.ceil(endpoints.length / ENDPOINTS_MAX) }, (_, index) =>
    sliceLike(model, index, endpoints.slice(index * ENDPOINTS_MAX, (index + 1) * ENDPOINTS_MAX)),
  );
}

function sliceLike(model: EndpointSlice, index: number, endpoints: readonly Endpoint[]): EndpointSlice {
  const { namespace = '', labels = {}, ownerReferences = [] } = model.metadata;
  return {
    apiVersion: model.apiVersion,
    kind: model.kind,
    metadata: {
      name: `${labels[SERVICE_NAME_LABEL]}-refusing-${index}`,
      namespace,
      labels: { ...labels, [MANAGER_LABEL]: MANAGER },
      // Blocking the deletion of the owner would need a further permission.
      ownerReferences: ownerReferences.map((owner) => ({ ...owner, blockOwnerDeletion: false })),
    },
    addressType: model.addressType,
    ports: [{ name: 'redis', port: CLOSED_PORT, protocol: 'TCP' }],
    endpoints,
  };
}
