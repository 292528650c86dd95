/** How pods and clients use TLS. While TLS is turned on or off, this differs from `spec.tls`. */
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import { certManagerSecretName, managedCertificateName } from './names.ts';

export interface TlsSettings {
  /** The Secret with `tls.crt`, `tls.key` and `ca.crt`. */
  readonly secretName: string;
  readonly clientAuthoritySecretName: string | undefined;
  readonly allowPlaintext: boolean;
}

export interface ClusterTls {
  /** The settings of the pod template, or undefined if it has no TLS. */
  readonly pods: TlsSettings | undefined;
  /** The same once every pod accepts TLS. Until then it is undefined, and clients use plaintext. */
  readonly clients: TlsSettings | undefined;
  /** Whether applications must use TLS, because a pod refuses plaintext or is about to. */
  readonly isRequired: boolean;
  /** The authorities that clients should trust, in PEM. They are published before clients need them. */
  readonly authority: string | undefined;
  /** The names of the existing Secrets of managed TLS. */
  readonly managedSecrets: readonly string[];
}

export const NO_TLS: ClusterTls = {
  pods: undefined,
  clients: undefined,
  isRequired: false,
  authority: undefined,
  managedSecrets: [],
};

type Specified = Pick<PaxosCluster, 'spec'> & { readonly metadata: { readonly name: string } };

/** The settings that the spec asks for. */
export function wantedTls({ metadata: { name }, spec: { tls } }: Specified): TlsSettings | undefined {
  if (tls === undefined) return undefined;
  return {
    secretName:
      tls.secretName ?? (tls.managed === true ? managedCertificateName(name) : certManagerSecretName(name)),
    clientAuthoritySecretName: tls.clientAuthoritySecretName,
    allowPlaintext: tls.allowPlaintext === true,
  };
}

/** The Secret whose `ca.crt` verifies all pods, or undefined if they must be reached without TLS. */
export function trustedSecretName(cluster: PaxosCluster): string | undefined {
  const { tls } = cluster.status;
  if (tls !== undefined) return tls.enabled ? tls.secretName : undefined;
  // The operator has not seen `spec.tls` yet.
  const wanted = wantedTls(cluster);
  return wanted?.allowPlaintext === false ? wanted.secretName : undefined;
}
