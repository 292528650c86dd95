/**
 * Reads the files for TLS: this replica's certificate and key, the CA of all replicas, and the CA of clients
 * that need certificates.
 */
import type { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { InvalidInput } from '../errors.ts';
import { trustAnchors } from '../trust-anchors.ts';
import { readSmallFile } from '../config-files/small-files.ts';
import { certificatesOf, keyOf, type NamedBytes, requirePair } from './pem.ts';

export interface TlsFileNames {
  /** This replica's certificate, followed by intermediate ones. PEM. */
  readonly certificate: string;
  /** PEM, without a passphrase. */
  readonly key: string;
  /** The CA certificates for replicas. PEM. */
  readonly authority: string;
  /** The CA certificates for clients, or undefined if clients need no certificate. */
  readonly clientAuthority: string | undefined;
}

/** A gateway has no peers, so its listener needs no CA for them. */
export type ListenerFileNames = Omit<TlsFileNames, 'authority'> & { readonly authority?: string };

export interface TlsMaterial extends Identity {
  readonly authority: Buffer | undefined;
  readonly clientAuthority: Buffer | undefined;
}

/** A certificate with its key. */
export interface Identity {
  readonly certificate: Buffer;
  readonly key: Buffer;
  /** Names and validity, for messages. */
  readonly text: string;
  /** The expiry time of the first certificate, in milliseconds since 1970. */
  readonly endMs: number;
}

export const TLS_VERSION_MIN = 'TLSv1.2';

/** A bundle of all public authorities has 220 KiB. */
const FILE_BYTES_MAX = 1024 * 1024;

/** Throws `InvalidInput` when a file is invalid, or the files do not belong together. */
export function readTlsFiles(names: ListenerFileNames): TlsMaterial {
  const { authority, clientAuthority } = names;
  return {
    ...readIdentity('--tls', names),
    authority: authority === undefined ? undefined : readAuthority('--tls-ca-file', authority),
    clientAuthority:
      clientAuthority === undefined ? undefined : readAuthority('--tls-client-ca-file', clientAuthority),
  };
}

/** Reads the files of the options `PREFIX-cert-file` and `PREFIX-key-file`. Throws `InvalidInput`. */
export function readIdentity(prefix: string, names: Pick<TlsFileNames, 'certificate' | 'key'>): Identity {
  const option = `${prefix}-cert-file`;
  const { certificates, pem: certificate } = certificatesOf(read(option, names.certificate));
  const leaf = certificates[0] as X509Certificate;
  const keyFile = read(`${prefix}-key-file`, names.key);
  const { key: ownKey, pem: key } = keyOf(keyFile);
  requirePair(keyFile, ownKey, leaf, option);
  try {
    createSecureContext({ cert: certificate, key, ca: [], minVersion: TLS_VERSION_MIN });
  } catch (cause) {
    const rule = `must be a certificate and key that TLS accepts (${reasonOf(cause)})`;
    throw new InvalidInput(option, names.certificate, rule, { cause });
  }
  return { certificate, key, text: describe(leaf), endMs: Date.parse(leaf.validTo) };
}

function read(field: string, name: string): NamedBytes {
  return { field, name, bytes: readSmallFile(field, name, FILE_BYTES_MAX) };
}

export function readAuthority(option: string, name: string): Buffer {
  const { certificates, pem } = certificatesOf(read(option, name));
  for (const certificate of certificates) {
    if (!certificate.ca) {
      const rule = `must contain only CA certificates, not the certificate of ${oneLine(certificate.subject)}`;
      throw new InvalidInput(option, name, rule);
    }
  }
  return Buffer.from(trustAnchors(pem.toString()));
}

function describe({ subject, subjectAltName, validFrom, validTo }: X509Certificate): string {
  const names = subjectAltName ?? oneLine(subject);
  const nowMs = Date.now();
  const state =
    nowMs > Date.parse(validTo)
      ? 'EXPIRED since'
      : nowMs < Date.parse(validFrom)
        ? `NOT VALID before ${validFrom}, until`
        : 'valid until';
  return `the certificate for ${names}, ${state} ${validTo}`;
}

function oneLine(text: string): string {
  return text.replaceAll('\n', ', ');
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
