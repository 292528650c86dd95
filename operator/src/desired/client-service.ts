/** The Service for clients: all ready pods, except those that a quorum cannot reach. */
import type { V1Service } from '@kubernetes/client-node';
import type { ServiceSettings } from '../resource/spec/service.ts';
import { podSelector, ROLE_LABEL, SERVING } from './labels.ts';
import { ownedMetadata, type Owned } from './owned-object.ts';
import { CLIENT_PORTS, type ServicePort, servicePorts } from './ports.ts';
import { secondSentinelPorts, sentinelPorts } from './sentinel.ts';
import type { DesiredStateInput } from './desired-state-input.ts';

/** Kubernetes rejects the newer name `PreferSameZone` before 1.34, but accepts this one in every version. */
const SAME_ZONE = 'PreferClose';

interface ServiceTarget {
  readonly name: string;
  /** The value of the label `paxoskv.dev/service`. */
  readonly purpose: string;
  /** The role of the selected pods, or undefined for all pods. */
  readonly role?: string | undefined;
  readonly ports?: readonly ServicePort[];
}

export function clientService(input: DesiredStateInput): Owned<V1Service> {
  const ports = [
    ...servicePorts([...CLIENT_PORTS, ...sentinelPorts(input.spec)]),
    ...secondSentinelPorts(input.spec),
  ];
  return serviceFor(input, { name: input.metadata.name, purpose: 'clients', ports }, input.spec.service);
}

export function serviceFor(
  input: DesiredStateInput,
  { name, purpose, role, ports = servicePorts(CLIENT_PORTS) }: ServiceTarget,
  settings: ServiceSettings,
): Owned<V1Service> {
  const {
    labels,
    annotations,
    nodePorts = {},
    external: _,
    allowWithoutTls: __,
    trafficDistribution,
    ...asInKubernetes
  } = settings;
  const fixed: Partial<Record<string, number>> = nodePorts;
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: ownedMetadata(input, name, {
      labels: { ...labels, 'paxoskv.dev/service': purpose },
      annotations,
    }),
    spec: {
      ...asInKubernetes,
      ...(trafficDistribution !== undefined && { trafficDistribution: SAME_ZONE }),
      selector: {
        ...podSelector(input.metadata.name),
        ...SERVING,
        ...(role === undefined ? {} : { [ROLE_LABEL]: role }),
      },
      ports: ports.map((port) => (port.name in fixed ? { ...port, nodePort: fixed[port.name] } : port)),
    },
  };
}
