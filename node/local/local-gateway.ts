/** The gateway that `npm start -- --gateway-port PORT` runs in front of its cluster. */
import { bundledFile } from '../../node/bin/program-file.mjs';
import type { Addresses } from '../src/paxos/configuration.ts';
import type { TlsSettings } from '../src/tls/tls.ts';

/** Returns the arguments of Node.js. The gateway uses the certificate of the replicas on both sides. */
export function gatewayCommand(
  port: number,
  replicas: readonly Addresses[],
  tls: TlsSettings | undefined,
): string[] {
  const values = {
    endpoints: replicas.map(({ host, redisPort }) => `${host}:${redisPort}`).join(','),
    port,
    'admin-port': 0,
    'tls-cert-file': tls?.certificate,
    'tls-key-file': tls?.key,
    'tls-client-ca-file': tls?.clientAuthority,
    'cluster-ca-file': tls?.authority,
    'cluster-cert-file': tls?.certificate,
    'cluster-key-file': tls?.key,
  };
  return [
    bundledFile('gateway/main'),
    ...Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}=${value}`])),
    ...(tls?.allowsPlaintext === true ? ['--tls-allow-plaintext'] : []),
    '--exit-with-parent',
  ];
}
