/**
 * Lets TLS trust an intermediate CA whose root is not given, which is what cert-manager writes to `ca.crt` if
 * its issuer does not know the root. OpenSSL ends a chain only at a self-signed certificate, or at one with
 * explicit trust settings. The option `allowPartialTrustChain` would be simpler, but servers of Node.js 26
 * ignore it.
 */
import { X509Certificate } from 'node:crypto';

/** The object identifiers of the extended key usages. */
export const SERVER_AUTH = '1.3.6.1.5.5.7.3.1';
export const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';
const USAGES_IN_DER = { [SERVER_AUTH]: '06082b06010505070301', [CLIENT_AUTH]: '06082b06010505070302' };
const SEQUENCE = 0x30;
export const PEM_CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;

/** Converts CA certificates in PEM to a value for the TLS option `ca`. */
export function trustAnchors(pem: string): string {
  const certificates = new Map(pem.match(PEM_CERTIFICATE)?.map((part) => [part, certificateOf(part)]));
  const hasIssuer = (certificate: X509Certificate): boolean =>
    certificates.values().some((issuer) => issuer !== undefined && certificate.checkIssued(issuer));
  return pem.replaceAll(PEM_CERTIFICATE, (part) => {
    const certificate = certificates.get(part);
    return certificate?.ca === true && !hasIssuer(certificate) ? withTrustSettings(certificate) : part;
  });
}

/** Node.js calls the extended key usage `keyUsage`. A certificate without it may be used for anything. */
export function allows(certificate: X509Certificate, usage: string): boolean {
  return (certificate.keyUsage as string[] | undefined)?.includes(usage) ?? true;
}

/** The format of `openssl x509 -addtrust`. These settings override the CA's usages, so they repeat them. */
function withTrustSettings(certificate: X509Certificate): string {
  const usages = Object.entries(USAGES_IN_DER).flatMap(([usage, der]) =>
    allows(certificate, usage) ? [der] : [],
  );
  const list = Buffer.from(usages.join(''), 'hex');
  const der = Buffer.concat([
    certificate.raw,
    Buffer.of(SEQUENCE, list.length + 2, SEQUENCE, list.length),
    list,
  ]);
  const lines = der.toString('base64').replaceAll(/.{1,64}/g, '$&\n');
  return `-----BEGIN TRUSTED CERTIFICATE-----\n${lines}-----END TRUSTED CERTIFICATE-----`;
}

function certificateOf(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem);
  } catch {
    // A damaged certificate stays as it is, and handshakes that need it report the error.
    return undefined;
  }
}
