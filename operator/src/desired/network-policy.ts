/**
 * Limits connections to the pods: from each other, from clients, and to the admin port from the operator and
 * monitors. Kubelets always have access.
 */
import type {
  V1NetworkPolicy,
  V1NetworkPolicyIngressRule,
  V1NetworkPolicyPeer,
} from '@kubernetes/client-node';
import { archivePodSelector, gatewayPodSelector, podSelector, SHARD_OF_LABEL } from './labels.ts';
import type { Manifest } from './manifest.ts';
import { ownedMetadata, type Owned } from './owned-object.ts';
import { ALL_PORTS, CLIENT_PORTS, PAXOSCTL_PORTS, policyPorts, type PortName } from './ports.ts';
import { sentinelPorts } from './sentinel.ts';
import type { OperatorPods, DesiredStateInput } from './desired-state-input.ts';
import { isSharded, rootName, shardsSelector } from './shard-labels.ts';

/** Kubernetes sets this label. */
const NAMESPACE_NAME_LABEL = 'kubernetes.io/metadata.name';
/** Usual labels of programs that scrape ServiceMonitors and PodMonitors. */
const SCRAPERS = {
  namespaceSelector: {},
  podSelector: {
    matchExpressions: [
      {
        key: 'app.kubernetes.io/name',
        operator: 'In',
        values: ['prometheus', 'prometheus-agent', 'vmagent', 'alloy', 'alloy-metrics'],
      },
    ],
  },
};

export function networkPolicy(input: DesiredStateInput): Owned<V1NetworkPolicy> | undefined {
  const { metadata, spec } = input;
  const { enabled, clients } = spec.networkPolicy;
  if (!enabled) return undefined;
  const pods = podSelector(metadata.name);
  const archiver = { podSelector: { matchLabels: archivePodSelector(metadata.name, 'archiver') } };
  // The pod of `kubectl paxoskv restore-keys` writes to all shards.
  const keyRestore = { podSelector: { matchLabels: archivePodSelector(rootName(input), 'restore-keys') } };
  const gateways = { podSelector: { matchLabels: gatewayPodSelector(rootName(input)) } };
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: ownedMetadata(input, metadata.name),
    spec: {
      podSelector: { matchLabels: pods },
      policyTypes: ['Ingress'],
      ingress: [
        ...allow([{ podSelector: { matchLabels: pods } }], ALL_PORTS),
        ...allow(clients, [...CLIENT_PORTS, ...sentinelPorts(spec)]),
        ...allow(spec.backup === undefined ? [] : [keyRestore], PAXOSCTL_PORTS),
        ...allow(adminPeers(input), ['admin']),
        ...allow(spec.backup === undefined ? [] : [archiver], ['admin']),
        // Without their own policy, the gateways would let every pod in.
        ...allow(input.gateways?.havePolicy === true ? [gateways] : [], ['redis']),
        ...standbyRules(input),
        ...shardRules(input),
      ],
    },
  };
}

function shardRules(input: DesiredStateInput): Manifest<V1NetworkPolicyIngressRule>[] {
  if (!isSharded(input)) return [];
  // A new pod of shard 0 does not have the labels of a shard yet.
  const replicas = [podSelector(rootName(input)), shardsSelector(input)];
  const withSeedPodsAndReplicators = { [SHARD_OF_LABEL]: rootName(input) };
  return [
    ...allow(
      replicas.map((matchLabels) => ({ podSelector: { matchLabels } })),
      PAXOSCTL_PORTS,
    ),
    ...allow([{ podSelector: { matchLabels: withSeedPodsAndReplicators } }], ['admin']),
  ];
}

function standbyRules({
  metadata,
  spec,
  isNotPrimary,
}: DesiredStateInput): Manifest<V1NetworkPolicyIngressRule>[] {
  const { source, access } = spec.standby ?? {};
  const own = (['replicator', 'promote'] as const).map((component) => ({
    podSelector: { matchLabels: archivePodSelector(metadata.name, component) },
  }));
  return [
    ...allow(source !== undefined || isNotPrimary === true ? own : [], ['admin']),
    ...allow(access === undefined ? [] : access.from, ['admin']),
    ...allow(access?.gateways === true ? (access.from ?? []) : [], ['redis']),
  ];
}

/**
 * Returns the operator and the monitors. If the operator runs outside Kubernetes, a policy cannot select it,
 * so the result is undefined, which allows all peers. Requests that change anything still require a secret.
 */
export function adminPeers({
  spec,
  operator,
}: DesiredStateInput): Manifest<V1NetworkPolicyPeer>[] | undefined {
  const { monitors = [SCRAPERS] } = spec.networkPolicy;
  return operator === undefined ? undefined : [operatorPeer(operator), ...monitors];
}

function operatorPeer({ namespace, labels }: OperatorPods): Manifest<V1NetworkPolicyPeer> {
  return {
    namespaceSelector: { matchLabels: { [NAMESPACE_NAME_LABEL]: namespace } },
    podSelector: { matchLabels: labels },
  };
}

/**
 * If `from` is undefined, all peers are allowed. An empty list produces no rule, because a rule with an empty
 * list would allow all connections.
 */
export function allow(
  from: readonly Manifest<V1NetworkPolicyPeer>[] | undefined,
  ports: readonly PortName[],
): Manifest<V1NetworkPolicyIngressRule>[] {
  if (from === undefined) return [{ ports: policyPorts(ports) }];
  return from.length === 0 ? [] : [{ from, ports: policyPorts(ports) }];
}
