/** Recognizes an endpoint with `http` instead of `https` or the other way round, and suggests the right one. */
import type { Endpoint } from './endpoint.ts';
import { type CommandFailure, unreachable } from '../../src/cli/failure.ts';

/** The answers of PaxosKV, nginx and Go to plain HTTP at a TLS port. */
const WANTS_TLS = /speaks TLS|plain HTTP request was sent to HTTPS port|HTTP request to an HTTPS server/i;
/** The errors of OpenSSL when the answer is not TLS. */
const NO_TLS = /wrong version number|packet length too long|unknown protocol|http request/i;

export function wantsTls(
  endpoint: Endpoint,
  { status, body }: { readonly status: number; readonly body: Buffer },
): boolean {
  return isPlain(endpoint) && status === 400 && WANTS_TLS.test(body.toString('latin1'));
}

/** `message`: that of the error with which the connection ended. */
export function isAnsweredPlainly(endpoint: Endpoint, message: string): boolean {
  return !isPlain(endpoint) && NO_TLS.test(message);
}

export function channelMismatch(endpoint: Endpoint): CommandFailure {
  return isPlain(endpoint)
    ? unreachable(
        endpoint,
        'the port requires TLS',
        `use ${endpoint.replace('http:', 'https:')}, and pass the CA of its certificate by --tls-ca-file`,
      )
    : unreachable(
        endpoint,
        'the port does not use TLS',
        `use ${endpoint.replace('https:', 'http:')}; with --tls-ca-file or --tls-cert-file, https:// is the default`,
      );
}

function isPlain(endpoint: Endpoint): boolean {
  return endpoint.startsWith('http:');
}
