/**
 * The gateway of `npm start` presents the certificate of the replicas to their Redis ports. If those refused
 * it, the cluster would start, but every request of an application would wait in vain.
 */
import { duplexPair } from 'node:stream';
import { connect, createServer } from 'node:tls';
import { InvalidInput } from '../lib/errors.ts';
import { readTlsFiles } from '../lib/tls/tls-files.ts';
import type { CredentialFiles } from '../src/process/options/credential-options.ts';

/** Tries the handshake in memory, so that the rules are exactly those of TLS. Throws `InvalidInput`. */
export async function requireAcceptedCertificate({ tls }: CredentialFiles): Promise<void> {
  if (tls?.clientAuthority === undefined) return;
  const { certificate: cert, key, clientAuthority: ca } = readTlsFiles(tls);
  const [near, far] = duplexPair();
  const { promise, resolve } = Promise.withResolvers<Error | null>();
  createServer({ cert, key, ca, requestCert: true, rejectUnauthorized: false })
    .on('secureConnection', (socket) => resolve(socket.authorized ? null : socket.authorizationError))
    .on('tlsClientError', resolve)
    .emit('connection', far);
  // Only the server's verdict matters.
  const client = connect({ socket: near, cert, key, rejectUnauthorized: false }).on('error', resolve);
  const refusal = await promise;
  client.destroy();
  far.destroy();
  if (refusal === null) return;
  const rule = `must accept the certificate in --tls-cert-file, which the gateway presents to the replicas (${String(refusal)}). Add its CA to the file, or pass --no-gateway`;
  throw new InvalidInput('--tls-client-ca-file', tls.clientAuthority, rule);
}
