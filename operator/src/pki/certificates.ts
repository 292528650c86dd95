/** Reads and checks certificates and keys in PEM. Users can edit them, so any text may be damaged. */
import { createHash, createPrivateKey, createPublicKey, type KeyObject, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';

/** The data of a Secret with the keys `tls.crt`, `tls.key` and `ca.crt`, or with `ca.crt` and `ca.key`. */
export type PemFiles = Readonly<Record<string, string>>;

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;
const ID_DIGITS = 16;
/** The object identifiers of the extended key usages. */
export const SERVER_AUTH = '1.3.6.1.5.5.7.3.1';
export const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';

/** Leaves out those that cannot be parsed. */
export function certificatesIn(pem = ''): X509Certificate[] {
  return (unindented(pem).match(CERTIFICATE) ?? []).flatMap(
    (part) => parsed(() => new X509Certificate(part)) ?? [],
  );
}

export function privateKeyIn(pem = ''): KeyObject | undefined {
  return parsed(() => createPrivateKey(unindented(pem)));
}

/** Returns the first certificate of `tls.crt`, if `tls.key` is its key. */
export function leafOf(files: PemFiles | undefined): X509Certificate | undefined {
  const [leaf] = certificatesIn(files?.['tls.crt']);
  const key = privateKeyIn(files?.['tls.key']);
  return key !== undefined && leaf?.checkPrivateKey(key) === true ? leaf : undefined;
}

/** Identifies an authority by its key, which stays the same when its certificate is renewed. */
export function authorityId(key: KeyObject): string {
  const publicKey = key.type === 'public' ? key : createPublicKey(key);
  const der = publicKey.export({ type: 'spki', format: 'der' });
  return createHash('sha256').update(der).digest('hex').slice(0, ID_DIGITS);
}

export function isSignedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}

export function isValidAt({ validFromDate, validToDate }: X509Certificate, nowMs: number): boolean {
  return validFromDate.getTime() <= nowMs && nowMs < validToDate.getTime();
}

/** Whether the chain in `tls.crt` of `holder` leads to an authority in `ca.crt` of `verifier`. */
export function isTrusted(holder: PemFiles, verifier: PemFiles): boolean {
  const authorities = certificatesIn(verifier['ca.crt']);
  const chain = certificatesIn(holder['tls.crt']);
  let current = chain.shift();
  while (current !== undefined) {
    const subject = current;
    if (authorities.some((authority) => isSignedBy(subject, authority))) return true;
    const index = chain.findIndex((issuer) => isSignedBy(subject, issuer));
    current = index === -1 ? undefined : chain.splice(index, 1)[0];
  }
  return false;
}

/** Whether the certificate names these hosts and no others. */
export function hasExactly(certificate: X509Certificate, hosts: readonly string[]): boolean {
  const names = certificate.subjectAltName?.split(', ') ?? [];
  const isNamed = (host: string): boolean =>
    isIP(host) === 0 ? names.includes(`DNS:${host}`) : certificate.checkIP(host) !== undefined;
  return names.length === hosts.length && hosts.every(isNamed);
}

/** Says why replicas could not connect to `host` with these files. Returns undefined if they can. */
export function whyUnusable(files: PemFiles, host: string, nowMs: number): string | undefined {
  const leaf = leafOf(files);
  if (leaf === undefined || !isValidAt(leaf, nowMs)) return invalidText(leaf);
  if (leaf.checkHost(host) === undefined) return `the certificate is not valid for ${host}`;
  if (!allows(leaf, SERVER_AUTH) || !allows(leaf, CLIENT_AUTH))
    return 'the certificate does not allow both server and client authentication';
  return isTrusted(files, files) ? undefined : 'the certificate is not signed by a CA in ca.crt';
}

/**
 * Says why gateways must not get these files, whose `ca.crt` is that of the replicas. Without `servedHost`,
 * they are a client certificate. The hosts of all present and future replicas are below `peerDomain`.
 */
export function whyUnusableForGateway(
  files: PemFiles,
  { peerDomain, servedHost }: { readonly peerDomain: string; readonly servedHost: string | undefined },
  nowMs: number,
): string | undefined {
  const leaf = leafOf(files);
  if (leaf === undefined || !isValidAt(leaf, nowMs)) return invalidText(leaf);
  // With a leading dot, OpenSSL matches every name below the domain.
  const replicaHost = leaf.checkHost(`.${peerDomain}`);
  if (replicaHost !== undefined)
    return `the certificate is valid for ${replicaHost}, so a gateway could pose as a replica: issue one without that name`;
  if (servedHost === undefined)
    return allows(leaf, CLIENT_AUTH) ? undefined : 'the certificate does not allow client authentication';
  if (leaf.checkHost(servedHost) === undefined) return `the certificate is not valid for ${servedHost}`;
  if (allows(leaf, CLIENT_AUTH) || !allows(leaf, SERVER_AUTH))
    return 'the extended key usage must include serverAuth but not clientAuth, with which a gateway could pose as a replica';
  return isTrusted(files, files)
    ? undefined
    : "the certificate is not signed by a CA in the cluster's ca.crt";
}

function invalidText(leaf: X509Certificate | undefined): string {
  return leaf === undefined
    ? 'tls.crt and tls.key are not a certificate and its key in PEM format'
    : `the certificate is valid only from ${leaf.validFrom} to ${leaf.validTo}`;
}

/** Node.js calls the extended key usage `keyUsage`. A certificate without it may be used for anything. */
function allows(certificate: X509Certificate, usage: string): boolean {
  return (certificate.keyUsage as string[] | undefined)?.includes(usage) ?? true;
}

/** Replicas accept indented lines and a byte order mark, too. */
function unindented(pem: string): string {
  return pem.replaceAll(/^[ \t\uFEFF]+/gm, '');
}

function parsed<Value>(parse: () => Value): Value | undefined {
  try {
    return parse();
  } catch {
    // Callers treat a damaged value like a missing one, and say so.
    return undefined;
  }
}
