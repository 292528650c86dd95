/** The objects through which the other cluster of a pair reads this one. */
import type { V1Secret, V1Service } from '@kubernetes/client-node';
import { serviceFor } from '../client-service.ts';
import { base64 } from '../cluster-secret.ts';
import type { DesiredStateInput } from '../desired-state-input.ts';
import { replicationName } from '../names.ts';
import { type Owned, retainedMetadata } from '../owned-object.ts';
import { servicePorts } from '../ports.ts';

/** The Secret that the replicas mount, or undefined without `spec.standby.access`. */
export function accessSecretName({
  metadata,
  spec,
}: Pick<DesiredStateInput, 'metadata' | 'spec'>): string | undefined {
  const access = spec.standby?.access;
  return access && (access.secretName ?? replicationName(metadata.name));
}

/**
 * The generated Secret without its secret, which is written only once. It outlives the cluster, so the other
 * cluster's copy stays valid when this one is seeded again.
 */
export function accessSecret(input: Pick<DesiredStateInput, 'metadata' | 'spec' | 'tls'>): Owned<V1Secret> {
  const { authority } = input.tls;
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: retainedMetadata(input, replicationName(input.metadata.name)),
    type: 'Opaque',
    ...(authority !== undefined && { data: { 'ca.crt': base64(authority) } }),
  };
}

export function generatesAccessSecret({ standby }: DesiredStateInput['spec']): boolean {
  return standby?.access !== undefined && standby.access.secretName === undefined;
}

export function accessService(input: DesiredStateInput): Owned<V1Service> | undefined {
  const access = input.spec.standby?.access;
  if (access === undefined) return undefined;
  const ports = servicePorts(access.gateways === true ? ['admin', 'redis'] : ['admin']);
  const target = { name: replicationName(input.metadata.name), purpose: 'replication', ports };
  return serviceFor(input, target, access.service ?? { type: 'ClusterIP' });
}
