/** The Certificate for cert-manager: one for all replicas, which are both servers and clients. */
import { externalAddresses } from './external-addresses.ts';
import { leaderServiceName, peerServiceName, readServiceName, serviceHost, tlsSecretName } from './names.ts';
import { inheritedMetadata, ownedMetadata, type OwnedObject } from './owned-object.ts';
import type { DesiredStateInput } from './desired-state-input.ts';

const IP_ADDRESS = /^[\d.]+$|:/;

/** Undefined without TLS, with a certificate of the user, or without cert-manager. */
export function certificate(input: DesiredStateInput): OwnedObject | undefined {
  const { metadata, spec, served } = input;
  if (spec.tls?.certManager === undefined || !served.certificate) return undefined;
  const external = externalAddresses(spec).map(({ host }) => host);
  return {
    apiVersion: 'cert-manager.io/v1',
    kind: 'Certificate',
    metadata: ownedMetadata(input, tlsSecretName(metadata.name)),
    spec: {
      secretName: tlsSecretName(metadata.name),
      ...(spec.inheritedMetadata === undefined ? {} : { secretTemplate: inheritedMetadata(input) }),
      issuerRef: spec.tls.certManager.issuerRef,
      dnsNames: [
        ...new Set([...namesOnCertificate(input), ...external.filter((host) => !IP_ADDRESS.test(host))]),
      ],
      // For clients in the pod, and for forwarded ports.
      ipAddresses: [...new Set(['127.0.0.1', ...external.filter((host) => IP_ADDRESS.test(host))])],
      usages: ['digital signature', 'key encipherment', 'server auth', 'client auth'],
      privateKey: { algorithm: 'ECDSA', size: 256, rotationPolicy: 'Always' },
    },
  };
}

function namesOnCertificate({ metadata: { name: cluster, namespace }, spec }: DesiredStateInput): string[] {
  const services = [cluster, leaderServiceName(cluster)];
  if (spec.readService !== undefined) services.push(readServiceName(cluster));
  return [
    `*.${serviceHost(peerServiceName(cluster), namespace)}`,
    ...services.flatMap((service) => [serviceHost(service, namespace), `${service}.${namespace}`, service]),
    'localhost',
  ];
}
