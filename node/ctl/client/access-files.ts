/** Reads the secret and TLS files of paxosctl. */
import { readFileSync } from 'node:fs';
import type { SecureContextOptions } from 'node:tls';
import { secretLines } from '../../src/auth/secret-lines.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { trustAnchors } from '../../lib/trust-anchors.ts';
import { unreadable } from '../../lib/config-files/small-files.ts';
import { certificatesOf, keyOf, type NamedBytes, requirePair } from '../../lib/tls/pem.ts';

export interface FileName {
  /** The option or environment variable that names the file. */
  readonly field: string;
  readonly value: string;
}

/** Returns the first secret in a file, with one character per byte. Throws `InvalidInput`. */
export function readSecret(named: FileName | undefined, noun: string): string | undefined {
  if (named === undefined) return undefined;
  const { field, value } = named;
  const [first] = secretLines(field, value, read(named).bytes);
  if (first === undefined) throw new InvalidInput(field, value, `must name a file that contains a ${noun}`);
  return first.text;
}

/** Throws `InvalidInput`. */
export function readTls(names: {
  readonly authority: FileName | undefined;
  readonly certificate: FileName | undefined;
  readonly key: FileName | undefined;
}): SecureContextOptions {
  const [authority, certificate, key] = [names.authority, names.certificate, names.key].map(
    (named) => named && read(named),
  );
  const chain = certificate && certificatesOf(certificate);
  const privateKey = key && keyOf(key);
  const leaf = chain?.certificates[0];
  if (certificate !== undefined && key !== undefined && privateKey !== undefined && leaf !== undefined)
    requirePair(key, privateKey.key, leaf, certificate.field);
  return {
    ...(authority === undefined ? {} : { ca: trustAnchors(certificatesOf(authority).pem.toString()) }),
    ...(chain === undefined ? {} : { cert: chain.pem }),
    ...(privateKey === undefined ? {} : { key: privateKey.pem }),
  };
}

/** The file may also be a pipe, such as `<(pass show cluster)`. */
function read({ field, value: name }: FileName): NamedBytes {
  try {
    return { field, name, bytes: readFileSync(name) };
  } catch (cause) {
    throw unreadable(field, name, cause);
  }
}
