/**
 * The headless Service, which gives each pod a DNS name, ready or not: replicas must find each other before
 * they are ready.
 */
import type { V1Service } from '@kubernetes/client-node';
import { podSelector } from './labels.ts';
import { meshLabels } from './mesh.ts';
import { peerServiceName } from './names.ts';
import { ownedMetadata, type Owned } from './owned-object.ts';
import { ALL_PORTS, servicePorts } from './ports.ts';
import type { DesiredStateInput } from './desired-state-input.ts';

export function peerService(input: DesiredStateInput): Owned<V1Service> {
  const { name } = input.metadata;
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: ownedMetadata(input, peerServiceName(name), {
      labels: { ...meshLabels(input.spec), 'paxoskv.dev/service': 'peers' },
    }),
    spec: {
      type: 'ClusterIP',
      clusterIP: 'None',
      publishNotReadyAddresses: true,
      selector: podSelector(name),
      ports: servicePorts(ALL_PORTS),
    },
  };
}
