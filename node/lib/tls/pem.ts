/**
 * Reads certificates and keys in PEM, also with indented lines or a byte order mark. An error says what the
 * file holds instead, since these files are easily confused.
 */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { InvalidInput } from '../errors.ts';
import { decodeText } from '../config-files/decode-text.ts';
import { LINE_END, requireText } from '../config-files/small-files.ts';

/** A file's name, as it was given, and its content. */
export interface NamedBytes {
  /** The option or the variable that named it. */
  readonly field: string;
  readonly name: string;
  readonly bytes: Buffer;
}

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[\s\S]*?-----END CERTIFICATE-----/g;
const LABEL = /-----BEGIN ([A-Z0-9 ]+)-----/g;
/** The two formats of OpenSSL. */
const LOCKED = /-----BEGIN ENCRYPTED PRIVATE KEY|^Proc-Type: 4,ENCRYPTED/m;
/** The first byte of DER and PKCS #12. */
const SEQUENCE = 0x30;

/** Throws `InvalidInput` when the file is not PEM. */
function pemText({ field, name, bytes }: NamedBytes, noun: string): string {
  const refuse = (what: string): never => {
    throw new InvalidInput(field, name, `must contain ${noun} in PEM, but it ${what}`);
  };
  if (bytes.length === 0) refuse('is empty');
  // The text around the PEM blocks may have any encoding.
  const text = decodeText(bytes)
    .split(LINE_END)
    .map((line) => line.trim())
    .join('\n');
  if (text.includes('-----BEGIN ')) return text;
  if (bytes[0] !== SEQUENCE) {
    requireText(field, name, bytes);
    refuse('has no line that begins with -----BEGIN');
  }
  return refuse(
    'is binary: "openssl x509 -inform der -in FILE" writes a certificate as PEM, "openssl pkey -inform der -in FILE" a key, ' +
      '"openssl pkcs12 -nodes -in FILE" the content of a .pfx file',
  );
}

/** All certificates of a file, at least one, and its text as TLS can read it. */
export function certificatesOf(file: NamedBytes): { certificates: X509Certificate[]; pem: Buffer } {
  const { field, name } = file;
  const text = pemText(file, 'a certificate');
  const parts = text.match(CERTIFICATE) ?? [];
  if (parts.length === 0) {
    const what = text.includes('BEGIN CERTIFICATE-----')
      ? 'the end of its certificate is missing'
      : `it contains ${contentOf(text)}`;
    throw new InvalidInput(field, name, `must contain a certificate in PEM, but ${what}`);
  }
  const certificates = parts.map((part) => {
    try {
      return new X509Certificate(part);
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause);
      throw new InvalidInput(field, name, `must contain valid certificates (${reason})`, { cause });
    }
  });
  return { certificates, pem: Buffer.from(text) };
}

/**
 * The private key of a file, and its PEM. Errors leave out the reason of the library, which may quote the
 * key.
 */
export function keyOf(file: NamedBytes): { key: KeyObject; pem: Buffer } {
  const { field, name } = file;
  const text = pemText(file, 'a private key');
  const rule = 'must contain a private key in PEM without a passphrase, but';
  if (LOCKED.test(text)) {
    const way = '"openssl pkey -in FILE -out NEWFILE" removes it';
    throw new InvalidInput(field, name, `${rule} its key has a passphrase: ${way}`);
  }
  if (!text.includes('PRIVATE KEY-----'))
    throw new InvalidInput(field, name, `${rule} it contains ${contentOf(text)}`);
  const pem = Buffer.from(text);
  try {
    return { key: createPrivateKey(pem), pem };
  } catch {
    throw new InvalidInput(field, name, `${rule} its key is damaged`);
  }
}

/** Throws `InvalidInput` unless the key is that of the certificate. */
export function requirePair(
  { field, name }: NamedBytes,
  key: KeyObject,
  leaf: X509Certificate,
  certificateField: string,
): void {
  if (leaf.checkPrivateKey(key)) return;
  throw new InvalidInput(field, name, `must contain the key of the first certificate in ${certificateField}`);
}

/** Describes the content according to its PEM labels. */
function contentOf(text: string): string {
  const labels = [...text.matchAll(LABEL)].map(([, label = '']) => label);
  const known = labels.map((label) => {
    if (label.endsWith('PRIVATE KEY')) return 'a private key';
    if (label === 'CERTIFICATE REQUEST' || label === 'NEW CERTIFICATE REQUEST')
      return 'a certificate request, which a CA must sign first';
    return label === 'CERTIFICATE' ? 'a certificate' : `"${label}"`;
  });
  return [...new Set(known)].join(' and ') || 'something else';
}
