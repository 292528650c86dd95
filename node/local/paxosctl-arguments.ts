/** The options with which paxosctl reaches a cluster on this machine. */
import { hostAndPort } from '../lib/addresses.ts';
import type { Addresses } from '../src/paxos/configuration.ts';
import type { CredentialFiles } from '../src/process/options/credential-options.ts';
import { addressesOf } from './options.ts';

export function adminEndpoints(replicas: readonly Addresses[]): string {
  return replicas.map(({ host, adminPort }) => hostAndPort(host, adminPort)).join(',');
}

export function connectionArguments(
  replicas: readonly Addresses[],
  { clusterSecret, tls }: CredentialFiles,
): string[] {
  return givenArguments({
    endpoints: adminEndpoints(replicas),
    'cluster-secret-file': clusterSecret,
    'tls-ca-file': tls?.authority,
    'tls-cert-file': tls?.certificate,
    'tls-key-file': tls?.key,
  });
}

/** The options with which `paxosctl seed` creates the replicas of a local cluster below `directory`. */
export function directoryArguments(directory: string, portBase: number, replicas: number): string[] {
  return Array.from({ length: replicas }, (_, index) => {
    const { host, peerPort } = addressesOf(portBase, index);
    return [`--dir=${directory}/replica-${index}`, `--address=${hostAndPort(host, peerPort)}`];
  }).flat();
}

/** Returns an option for each value that is defined. */
export function givenArguments(values: Readonly<Record<string, string | number | undefined>>): string[] {
  return Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}=${value}`],
  );
}
