/** Detects an endpoint with `http` instead of `https` or the reverse, and suggests the right scheme. */
import type { Endpoint } from './endpoint.ts';
import { type CommandFailure, unreachable } from '../../lib/cli/failure.ts';

/** Matches the responses of PaxosKV, nginx and Go to plain HTTP on a TLS port. */
const TLS_REQUIRED = /speaks TLS|plain HTTP request was sent to HTTPS port|HTTP request to an HTTPS server/i;

export function requiresTls(
  endpoint: Endpoint,
  { status, body }: { readonly status: number; readonly body: Buffer },
): boolean {
  return isPlain(endpoint) && status === 400 && TLS_REQUIRED.test(body.toString('latin1'));
}

export function schemeMismatch(endpoint: Endpoint): CommandFailure {
  return isPlain(endpoint)
    ? unreachable(
        endpoint,
        'the port requires TLS',
        `use ${endpoint.replace('http:', 'https:')}, and pass the CA of its certificate with --tls-ca-file`,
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
