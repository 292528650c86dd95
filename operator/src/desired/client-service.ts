/** The Service for clients: all ready pods. */
import type { ServiceSettings } from '../resource/spec/service.ts';
import { podSelector, ROLE_LABEL } from './labels.ts';
import { ownedMetadata, type OwnedObject } from './owned-object.ts';
import { CLIENT_PORTS, type PortName, servicePorts } from './ports.ts';
import { sentinelPorts } from './sentinel.ts';
import type { DesiredStateInput } from './desired-state-input.ts';

interface ServiceTarget {
  readonly name: string;
  /** The value of the label `paxoskv.dev/service`. */
  readonly purpose: string;
  /** Of the selected pods; undefined: all. */
  readonly role?: string | undefined;
  readonly ports?: readonly PortName[];
}

export function clientService(input: DesiredStateInput): OwnedObject {
  const ports = [...CLIENT_PORTS, ...sentinelPorts(input.spec)];
  return serviceFor(input, { name: input.metadata.name, purpose: 'clients', ports }, input.spec.service);
}

export function serviceFor(
  input: DesiredStateInput,
  { name, purpose, role, ports = CLIENT_PORTS }: ServiceTarget,
  settings: ServiceSettings,
): OwnedObject {
  const { labels, annotations, nodePorts = {}, external: _, ...asInKubernetes } = settings;
  const fixed: Partial<Record<PortName, number>> = nodePorts;
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: ownedMetadata(input, name, {
      labels: { ...labels, 'paxoskv.dev/service': purpose },
      annotations,
    }),
    spec: {
      ...asInKubernetes,
      selector: {
        ...podSelector(input.metadata.name),
        ...(role === undefined ? {} : { [ROLE_LABEL]: role }),
      },
      ports: servicePorts(ports).map((port) =>
        port.name in fixed ? { ...port, nodePort: fixed[port.name] } : port,
      ),
    },
  };
}
