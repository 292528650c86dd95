/** Suggests what to do about a failed connection, based on the error code. */
import type { Endpoint } from './endpoint.ts';

/** `code` is empty if the error has none. */
export function connectionHint(endpoint: Endpoint, code: string, message: string): string {
  if (code === 'ECONNREFUSED') {
    return 'start the replica, or pass the right admin port with --endpoints';
  }
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return 'check the host name in --endpoints';
  if (code === 'CERT_HAS_EXPIRED') return 'replace the certificate file of that replica, which reloads it';
  if (code.includes('ALTNAME')) {
    return 'use a name or address in --endpoints that its certificate contains';
  }
  if (/CERT|SELF_SIGNED|VERIFY|ISSUER/.test(code)) {
    return 'pass the CA of the certificates with --tls-ca-file';
  }
  if (/SSL|EPROTO|ECONNRESET|HPE_/.test(code) || message.includes('socket hang up')) {
    const isSecure = endpoint.startsWith('https:');
    return isSecure
      ? 'check that it is an admin port (9379 and up by default) with TLS; without TLS, the endpoint begins with http://'
      : 'check that it is an admin port (9379 and up by default) without TLS; with TLS, the endpoint begins with https://';
  }
  return 'check that this machine can reach that host';
}
