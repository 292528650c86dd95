/** Where clients outside of Kubernetes reach the Services. */
import type { ServiceSettings } from '../resource/spec/service.ts';
import type { PaxosClusterSpec } from '../resource/spec/spec.ts';
import { PORTS } from './ports.ts';

export type ExternalAddress = Required<NonNullable<ServiceSettings['external']>>;

export function externalAddress(service: ServiceSettings | undefined): ExternalAddress | undefined {
  if (service?.external === undefined) return undefined;
  const { redis, cluster } = { ...PORTS, ...(service.type === 'NodePort' ? service.nodePorts : {}) };
  return { redisPort: redis, clusterPort: cluster, ...service.external };
}

/** Undefined unless the spec gives the host, and the port of a NodePort Service. */
export function externalGatewayAddress({
  gateway,
}: PaxosClusterSpec): Omit<ExternalAddress, 'clusterPort'> | undefined {
  const { host, type, nodePorts } = gateway?.externalService ?? {};
  const redisPort = type === 'NodePort' ? nodePorts?.redis : PORTS.redis;
  return host === undefined || redisPort === undefined ? undefined : { host, redisPort };
}

/**
 * Replicas announce the first. The Service of all pods comes first, since its endpoints do not depend on the
 * operator.
 */
export function externalAddresses({
  service,
  writeService,
  readService,
}: PaxosClusterSpec): ExternalAddress[] {
  return [service, writeService, readService].flatMap((each) => externalAddress(each) ?? []);
}
