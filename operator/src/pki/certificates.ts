/** Reads and checks certificates and keys in PEM. Users can edit them, so any text may be damaged. */
import { createHash, createPrivateKey, createPublicKey, type KeyObject, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { allows, CLIENT_AUTH, PEM_CERTIFICATE, SERVER_AUTH } from '../../../node/lib/trust-anchors.ts';

/** The data of a Secret with the keys `tls.crt`, `tls.key` and `ca.crt`, or with `ca.crt` and `ca.key`. */
export type PemFiles = Readonly<Record<string, string>>;

const ID_DIGITS = 16;

/** Leaves out those that cannot be parsed. */
export function certificatesIn(pem = ''): X509Certificate[] {
  return (unindented(pem).match(PEM_CERTIFICATE) ?? []).flatMap(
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
 *
 * Some issuers add clientAuth to every certificate. That does not let a gateway pose as a replica or the
 * operator: whoever connects to a peer or admin port needs the cluster secret, which gateways never get. The
 * name of a replica would, because the operator sends that secret to a server that has the name.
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
  if (!allows(leaf, SERVER_AUTH)) return 'the certificate does not allow server authentication';
  if (leaf.ca && allows(leaf, CLIENT_AUTH))
    return 'the certificate is a CA that can sign those of replicas, so a gateway could pose as a replica: issue one with CA:FALSE';
  return isTrusted(files, files)
    ? undefined
    : "the certificate is not signed by a CA in the cluster's ca.crt";
}

function invalidText(leaf: X509Certificate | undefined): string {
  return leaf === undefined
    ? 'tls.crt and tls.key are not a certificate and its key in PEM format'
    : `the certificate is valid only from ${leaf.validFrom} to ${leaf.validTo}`;
}

/** Replicas accept indented lines, too. */
function unindented(pem: string): string {
  return pem.replaceAll(/^[ \t]+/gm, '');
}

function parsed<Value>(parse: () => Value): Value | undefined {
  try {
    return parse();
  } catch {
    // Callers treat a damaged value like a missing one, and say so.
    return undefined;
  }
}
