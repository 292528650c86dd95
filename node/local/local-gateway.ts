/** The gateway that `npm start -- --gateway-port PORT` runs in front of its cluster. */
import { bundledFile } from '../../node/bin/program-file.mjs';
import type { Addresses } from '../src/paxos/configuration.ts';
import { peerEndpointsFile } from './cluster-directory.ts';
import type { LocalOptions } from './options.ts';
import { givenArguments } from './paxosctl-arguments.ts';

/** Returns the arguments of Node.js. The gateway uses the certificate of the replicas on both sides. */
export function gatewayCommand(
  port: number,
  replicas: readonly Addresses[],
  {
    access: { tls },
    directory,
    memory,
    peerAccess = {},
  }: Pick<LocalOptions, 'access' | 'directory' | 'memory' | 'peerAccess'>,
): string[] {
  const values = {
    endpoints: replicas.map(({ host, redisPort }) => `${host}:${redisPort}`).join(','),
    port,
    'admin-port': 0,
    'memory-limit': memory?.gatewayBytes,
    'tls-cert-file': tls?.certificate,
    'tls-key-file': tls?.key,
    'tls-client-ca-file': tls?.clientAuthority,
    'cluster-ca-file': tls?.authority,
    'cluster-cert-file': tls?.certificate,
    'cluster-key-file': tls?.key,
    'standby-endpoints-file': peerEndpointsFile(directory),
    'standby-ca-file': peerAccess['primary-ca-file'],
    'standby-server-name': peerAccess['primary-server-name'],
    'standby-cert-file': peerAccess['primary-cert-file'],
    'standby-key-file': peerAccess['primary-key-file'],
  };
  return [
    bundledFile('gateway/main'),
    ...givenArguments(values),
    ...(tls?.allowsPlaintext === true ? ['--tls-allow-plaintext'] : []),
    '--exit-with-parent',
  ];
}
