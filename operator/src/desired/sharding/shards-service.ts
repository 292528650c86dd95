/** The Service at which cluster clients learn the shards, whichever of them is down. */
import type { V1Service } from '@kubernetes/client-node';
import type { DesiredStateInput } from '../desired-state-input.ts';
import { SERVING } from '../labels.ts';
import { shardsServiceName } from '../names.ts';
import { type Owned, ownedMetadata } from '../owned-object.ts';
import { servicePorts } from '../ports.ts';
import { shardsSelector } from '../shard-labels.ts';

export function shardsService(input: DesiredStateInput): Owned<V1Service> | undefined {
  if (input.spec.shards === undefined) return undefined;
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: ownedMetadata(input, shardsServiceName(input.metadata.name), {
      labels: { 'paxoskv.dev/service': 'shards' },
    }),
    spec: {
      type: 'ClusterIP',
      selector: { ...shardsSelector(input), ...SERVING },
      ports: servicePorts(['cluster']),
    },
  };
}
