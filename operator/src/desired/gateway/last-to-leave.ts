/**
 * The settings that keep a gateway on its node until the applications have stopped, so that a worker can
 * acknowledge its last job. `kubectl drain` needs none, because it never evicts the pods of a DaemonSet.
 */
import type { V1EnvVar, V1Toleration } from '@kubernetes/client-node';
import type { GatewaySpec } from '../../resource/spec/gateway.ts';
import type { DesiredStateInput } from '../desired-state-input.ts';
import type { Manifest } from '../manifest.ts';
import { gatewayName, serviceHost } from '../names.ts';
import { PORTS } from '../ports.ts';

/** The longest notice that the large clouds give before they take a spot instance away. */
const LINGER_SECONDS = 120;
/**
 * The taints of a node that an autoscaler is draining. Karpenter does not evict pods that tolerate its taint,
 * which was renamed in its version 1. With the tolerations, such a node also gets updates of its gateway.
 */
const SCALE_DOWN_TAINTS = [
  'ToBeDeletedByClusterAutoscaler',
  'karpenter.sh/disrupted',
  'karpenter.sh/disruption',
];

export interface LastToLeave {
  readonly lingerSeconds: number;
  readonly annotations: Readonly<Record<string, string>>;
  readonly tolerations: readonly Manifest<V1Toleration>[];
  readonly env: readonly Manifest<V1EnvVar>[];
}

export function lastToLeave({ metadata }: DesiredStateInput, gateway: GatewaySpec): LastToLeave {
  // External clients outlive the node, so they need a gateway that closes their connections in good time.
  const { lingerSeconds = gateway.externalService === undefined ? LINGER_SECONDS : 0 } = gateway;
  if (lingerSeconds === 0) return { lingerSeconds, annotations: {}, tolerations: [], env: [] };
  // The Service leads to the ready gateway of the same node.
  const successor = `${serviceHost(gatewayName(metadata.name), metadata.namespace)}:${PORTS.admin}`;
  return {
    lingerSeconds,
    annotations: { 'cluster-autoscaler.kubernetes.io/enable-ds-eviction': 'false' },
    tolerations: SCALE_DOWN_TAINTS.map((key) => ({ key, operator: 'Exists', effect: 'NoSchedule' })),
    // These are variables. Changing them to options would restart all gateways.
    env: [
      { name: 'PAXOSKV_LINGER_TIME', value: `${lingerSeconds}s` },
      { name: 'PAXOSKV_SUCCESSOR', value: successor },
    ].filter(({ name }) => gateway.pod?.env?.some((given) => given.name === name) !== true),
  };
}
