/** Adapts the NetworkPolicies, the Services and the pods to the service mesh in `spec.mesh`. */
import type { V1NetworkPolicy } from '@kubernetes/client-node';
import type { Mesh } from '../resource/spec/mesh.ts';
import type { PaxosClusterSpec } from '../resource/spec/spec.ts';
import type { Owned, OwnedObject } from './owned-object.ts';

interface MeshNeeds {
  /** The port at which connections from meshed pods arrive, whatever port they are meant for. */
  readonly tunnelPort?: number;
  /** The source addresses that the mesh gives to the kubelet's probes. */
  readonly probeSources?: readonly string[];
  /**
   * These request a native sidecar, which starts before the init containers and stops last. An ordinary
   * sidecar stops while a gateway still lingers, and keeps a restore pod from completing.
   */
  readonly podAnnotations?: Readonly<Record<string, string>>;
  /** For the pods, and for the Services whose connections must reach a particular pod. */
  readonly labels?: Readonly<Record<string, string>>;
}

const NEEDS: Readonly<Record<Mesh, MeshNeeds>> = {
  Linkerd: {
    tunnelPort: 4143,
    // The annotation has newer names, but only this one works in all releases since 2.15.
    podAnnotations: { 'config.alpha.linkerd.io/proxy-enable-native-sidecar': 'true' },
  },
  IstioAmbient: {
    tunnelPort: 15_008,
    probeSources: ['169.254.7.127/32', 'fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128'],
    // A waypoint would lead every application to the gateway on the waypoint's own node. Between the pods of a
    // cluster, it would be a single point of failure.
    labels: { 'istio.io/use-waypoint': 'none' },
  },
  IstioSidecar: { podAnnotations: { 'sidecar.istio.io/nativeSidecar': 'true' } },
};

function needsOf({ mesh }: PaxosClusterSpec): MeshNeeds {
  return mesh === undefined ? {} : NEEDS[mesh];
}

export function meshAnnotations(spec: PaxosClusterSpec): Readonly<Record<string, string>> {
  return needsOf(spec).podAnnotations ?? {};
}

export function meshLabels(spec: PaxosClusterSpec): Readonly<Record<string, string>> {
  return needsOf(spec).labels ?? {};
}

/**
 * Opens the tunnel in a NetworkPolicy, but only to the sources that it already admits to some port. Other
 * objects are returned unchanged.
 */
export function admittingMesh(object: OwnedObject, spec: PaxosClusterSpec): OwnedObject {
  const { tunnelPort, probeSources } = needsOf(spec);
  if (object.kind !== 'NetworkPolicy' || tunnelPort === undefined) return object;
  const { spec: policy } = object as Owned<V1NetworkPolicy>;
  const tunnel = { port: tunnelPort, protocol: 'TCP' };
  const rules = (policy?.ingress ?? []).map((rule) =>
    // A rule without ports already admits all of them.
    rule.ports === undefined ? rule : { ...rule, ports: [...rule.ports, tunnel] },
  );
  // As without a mesh, the kubelet reaches every port, including those of the user's sidecars.
  const probes =
    probeSources === undefined ? [] : [{ from: probeSources.map((cidr) => ({ ipBlock: { cidr } })) }];
  return { ...object, spec: { ...policy, ingress: [...rules, ...probes] } };
}
