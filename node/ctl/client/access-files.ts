/** Reads the secret and TLS files of paxosctl. */
import { readFileSync } from 'node:fs';
import type { SecureContextOptions } from 'node:tls';
import { secretLines } from '../../src/auth/secret-lines.ts';
import { InvalidInput } from '../../src/errors.ts';
import { unreadable } from '../../src/config-files/small-files.ts';
import { certificatesOf, keyOf, type NamedBytes, requirePair } from '../../src/tls/pem.ts';

export interface FileName {
  /** The option or the variable. */
  readonly field: string;
  readonly value: string;
}

/**
 * The first secret of a file, one character per byte. Keeps a byte order mark: older releases take it for a part of the secret, and newer ones
 * ignore it. Throws `InvalidInput`.
 */
export function readSecret(named: FileName | undefined, noun: string): string | undefined {
  if (named === undefined) return undefined;
  const { field, value } = named;
  const [first] = secretLines(field, value, read(named).bytes);
  if (first === undefined) throw new InvalidInput(field, value, `must name a file with a ${noun} in it`);
  return first.written;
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
  const shown = certificate && certificatesOf(certificate);
  const own = key && keyOf(key);
  const leaf = shown?.certificates[0];
  if (certificate !== undefined && key !== undefined && own !== undefined && leaf !== undefined)
    requirePair(key, own.key, leaf, certificate.field);
  return {
    ...(authority === undefined ? {} : { ca: certificatesOf(authority).pem }),
    ...(shown === undefined ? {} : { cert: shown.pem }),
    ...(own === undefined ? {} : { key: own.pem }),
  };
}

/** Also reads pipes, such as `<(pass show cluster)`. */
function read({ field, value: name }: FileName): NamedBytes {
  try {
    return { field, name, bytes: readFileSync(name) };
  } catch (cause) {
    throw unreadable(field, name, cause);
  }
}
