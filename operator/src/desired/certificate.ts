/** The Certificate for cert-manager: one for all replicas, which are both servers and clients. */
import { externalAddresses } from './external-addresses.ts';
import {
  leaderServiceName,
  peerServiceName,
  readServiceName,
  replicationName,
  serviceHost,
  shardsServiceName,
  certManagerSecretName,
} from './names.ts';
import { inheritedMetadata, ownedMetadata, type OwnedObject } from './owned-object.ts';
import type { DesiredStateInput } from './desired-state-input.ts';
import { DEFAULT_NETWORK } from './cluster-network.ts';
import { possibleShardNames } from './shard-labels.ts';

export const IP_ADDRESS = /^[\d.]+$|:/;
/** The limit of X.509. The bare name of a Service always fits. */
const COMMON_NAME_CHARACTERS_MAX = 64;
/** A larger RSA key would make every handshake several times as expensive for a replica. */
const KEY_BITS = { ECDSA: 256, RSA: 2048 };

/** Undefined unless the spec asks for cert-manager and it is installed. */
export function certificate(input: DesiredStateInput): OwnedObject | undefined {
  const { metadata, spec, served } = input;
  if (spec.tls?.certManager === undefined || !served.certificate) return undefined;
  const hosts = certificateHosts(input);
  return {
    apiVersion: 'cert-manager.io/v1',
    kind: 'Certificate',
    metadata: ownedMetadata(input, certManagerSecretName(metadata.name)),
    spec: {
      ...certificateSpec(input, metadata.name, ['server auth', 'client auth']),
      dnsNames: hosts.filter((host) => !IP_ADDRESS.test(host)),
      ipAddresses: hosts.filter((host) => IP_ADDRESS.test(host)),
    },
  };
}

/** The spec of the Certificate for a Service, without its hosts. */
export function certificateSpec(
  { metadata, spec }: DesiredStateInput,
  service: string,
  usages: readonly string[],
): object {
  const { issuerRef, setCommonName, keyAlgorithm = 'ECDSA' } = spec.tls?.certManager ?? {};
  const commonName = serviceHosts(service, metadata.namespace).find(
    ({ length }) => length <= COMMON_NAME_CHARACTERS_MAX,
  );
  return {
    secretName: certManagerSecretName(service),
    ...(setCommonName === true && { commonName }),
    ...(spec.inheritedMetadata === undefined ? {} : { secretTemplate: inheritedMetadata({ spec }) }),
    issuerRef,
    usages: ['digital signature', 'key encipherment', ...usages],
    privateKey: { algorithm: keyAlgorithm, size: KEY_BITS[keyAlgorithm], rotationPolicy: 'Always' },
  };
}

/**
 * The names and IP addresses on a certificate that the operator issues. The Certificate lacks the names with
 * the cluster domain, because adding them would make cert-manager issue it again after an upgrade.
 */
export function managedCertificateHosts(
  cluster: Pick<DesiredStateInput, 'metadata' | 'spec'>,
  clusterDomain: string,
): string[] {
  return withClusterDomain(certificateHosts(cluster), clusterDomain);
}

export function withClusterDomain(hosts: readonly string[], clusterDomain: string): string[] {
  // Earlier releases used the default domain everywhere, so clients may verify those names.
  const domains = [DEFAULT_NETWORK.domain, clusterDomain];
  const qualified = hosts
    .filter((host) => host.endsWith('.svc'))
    .flatMap((host) => domains.map((domain) => `${host}.${domain}`));
  return [...new Set([...hosts, ...qualified])];
}

function certificateHosts({ metadata, spec }: Pick<DesiredStateInput, 'metadata' | 'spec'>): string[] {
  const { name: cluster, namespace } = metadata;
  const services = [cluster, leaderServiceName(cluster)];
  if (spec.readService !== undefined) services.push(readServiceName(cluster));
  if (spec.standby?.access !== undefined) services.push(replicationName(cluster));
  if (spec.shards !== undefined) services.push(shardsServiceName(cluster));
  // With the names of all possible shards, no split has to wait for a new certificate.
  const groups = spec.shards === undefined ? [cluster] : possibleShardNames(cluster);
  const hosts = [
    ...groups.map((group) => `*.${serviceHost(peerServiceName(group), namespace)}`),
    ...services.flatMap((service) => serviceHosts(service, namespace)),
    // For clients in the pod, and for forwarded ports.
    'localhost',
    '127.0.0.1',
    ...externalAddresses(spec).map(({ host }) => host),
    ...(spec.standby?.access?.hosts ?? []),
  ];
  return [...new Set(hosts)];
}

export function serviceHosts(service: string, namespace: string): string[] {
  return [serviceHost(service, namespace), `${service}.${namespace}`, service];
}
