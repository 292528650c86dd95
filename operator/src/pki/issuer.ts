/** Generates keys and certificates. It is imported on demand, since its library takes much memory. */
// oxlint-disable-next-line import/no-unassigned-import -- the library needs this polyfill when it is loaded
import 'reflect-metadata';
import { createPublicKey, generateKeyPairSync, type KeyObject } from 'node:crypto';
import { isIP } from 'node:net';
import * as x509 from '@peculiar/x509';
import { CLIENT_AUTH, SERVER_AUTH } from '../../../node/lib/trust-anchors.ts';
import { authorityId, type PemFiles } from './certificates.ts';
import {
  AUTHORITY_LIFETIME_MS,
  authorityName,
  CERTIFICATE_LIFETIME_MS,
  CHANGED_AT_KEY,
  type PkiChange,
  type PkiState,
} from './renewal.ts';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
/** Certificates are backdated by this much, for machines whose clocks are behind. */
const BACKDATING_MS = 3_600_000;

/** Replicas are both servers and clients of each other. A gateway must not be able to connect as one. */
const USAGES = { replica: [SERVER_AUTH, CLIENT_AUTH], gateway: [SERVER_AUTH] };

type Holder = keyof typeof USAGES;

/** Values to set in one of the two Secrets. */
export interface SecretChange {
  readonly secret: 'authority' | 'server';
  readonly files: PemFiles;
}

export async function carryOut(
  change: PkiChange,
  { hosts, nowMs }: Pick<PkiState, 'hosts' | 'nowMs'>,
  holder: Holder = 'replica',
): Promise<SecretChange> {
  const changedAt = { [CHANGED_AT_KEY]: new Date(nowMs).toISOString() };
  switch (change.kind) {
    case 'createAuthority':
    case 'replaceAuthority':
      return { secret: 'authority', files: await authorityFiles(newKey(), nowMs) };
    case 'renewAuthority':
      return { secret: 'authority', files: await authorityFiles(change.key, nowMs) };
    case 'restoreAuthority':
      return { secret: 'authority', files: change.files };
    case 'issue': {
      const files = await serverFiles(change.key, holder, hosts, nowMs);
      return { secret: 'server', files: { ...files, 'ca.crt': change.trusted, ...changedAt } };
    }
    case 'publish':
      return { secret: 'server', files: { 'ca.crt': change.trusted, ...changedAt } };
  }
}

async function authorityFiles(key: KeyObject, nowMs: number): Promise<PemFiles> {
  const certificate = await sign(key, nowMs, {
    subject: authorityName(authorityId(key)),
    key,
    lifetimeMs: AUTHORITY_LIFETIME_MS,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
    ],
  });
  return { 'ca.crt': certificate, 'ca.key': pemOf(key) };
}

async function serverFiles(
  authorityKey: KeyObject,
  holder: Holder,
  hosts: readonly string[],
  nowMs: number,
): Promise<PemFiles> {
  const key = newKey();
  const certificate = await sign(authorityKey, nowMs, {
    subject: `CN=PaxosKV ${holder}`,
    key,
    lifetimeMs: CERTIFICATE_LIFETIME_MS,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension(USAGES[holder]),
      new x509.SubjectAlternativeNameExtension(hosts.map(generalName)),
    ],
  });
  return { 'tls.crt': certificate, 'tls.key': pemOf(key) };
}

function generalName(host: string): x509.JsonGeneralName {
  if (isIP(host) === 0) return { type: 'dns', value: host };
  // The library does not read IPv6 addresses that end in dotted form. A URL writes them in hexadecimal.
  return { type: 'ip', value: isIP(host) === 4 ? host : new URL(`http://[${host}]`).hostname.slice(1, -1) };
}

interface Request {
  readonly subject: string;
  readonly key: KeyObject;
  readonly lifetimeMs: number;
  readonly extensions: readonly x509.Extension[];
}

async function sign(authorityKey: KeyObject, nowMs: number, request: Request): Promise<string> {
  const publicKey = publicKeyOf(request.key);
  const certificate = await x509.X509CertificateGenerator.create({
    subject: request.subject,
    issuer: authorityName(authorityId(authorityKey)),
    notBefore: new Date(nowMs - BACKDATING_MS),
    notAfter: new Date(nowMs + request.lifetimeMs),
    publicKey,
    signingKey: authorityKey.toCryptoKey(ALGORITHM, false, ['sign']),
    signingAlgorithm: ALGORITHM,
    extensions: [
      ...request.extensions,
      await x509.SubjectKeyIdentifierExtension.create(publicKey),
      await x509.AuthorityKeyIdentifierExtension.create(publicKeyOf(authorityKey)),
    ],
  });
  return `${certificate.toString('pem')}\n`;
}

function newKey(): KeyObject {
  return generateKeyPairSync('ec', { namedCurve: ALGORITHM.namedCurve }).privateKey;
}

function publicKeyOf(key: KeyObject): x509.PublicKey {
  return new x509.PublicKey(createPublicKey(key).export({ type: 'spki', format: 'pem' }));
}

function pemOf(key: KeyObject): string {
  return key.export({ type: 'pkcs8', format: 'pem' });
}
