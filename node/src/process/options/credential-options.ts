/** The options for passwords, the cluster secret and TLS, of a replica and of `npm start`. */
import type { CommandLine, OptionSpec } from '../../../lib/cli/command-line.ts';
import { InvalidInput } from '../../../lib/errors.ts';
import type { TlsSettings } from '../../../lib/tls/tls.ts';

/** The names of the credential files. A credential whose file is undefined is not required. */
export interface CredentialFiles {
  /** The passwords of clients. */
  readonly password: string | undefined;
  readonly clusterSecret: string | undefined;
  /** The secret with which a standby cluster reads from the admin port. */
  readonly standbySecret?: string;
  readonly tls: TlsSettings | undefined;
}

export const NO_CREDENTIALS: CredentialFiles = Object.freeze({
  password: undefined,
  clusterSecret: undefined,
  tls: undefined,
});

/** These options must be given together or not at all. */
const TLS_OPTIONS = ['tls-cert-file', 'tls-key-file', 'tls-ca-file'] as const;

export const CREDENTIAL_SPECS: readonly OptionSpec[] = [
  {
    name: 'password-file',
    value: 'FILE',
    help: 'file with the client password (at most two, one per line)',
  },
  {
    name: 'cluster-secret-file',
    value: 'FILE',
    help: 'file with the secret for the peer and admin ports (at most two, one per line)',
  },
  {
    name: 'standby-secret-file',
    value: 'FILE',
    help: 'file with a read-only secret of the admin port, for a standby cluster',
  },
  { name: 'tls-cert-file', value: 'FILE', help: 'use TLS on all ports, with this certificate (PEM)' },
  { name: 'tls-key-file', value: 'FILE', help: 'private key of the certificate' },
  {
    name: 'tls-ca-file',
    value: 'FILE',
    help: 'CA that issued the certificates of all replicas',
  },
  {
    name: 'tls-client-ca-file',
    value: 'FILE',
    help: 'require client certificates from this CA',
  },
  { name: 'tls-allow-plaintext', help: 'also accept plaintext connections, while migrating to or from TLS' },
];

/** Throws `InvalidInput`; the files are not read yet. */
export function parseCredentialFiles(line: CommandLine): CredentialFiles {
  const clusterSecret = line.text('cluster-secret-file');
  const standbySecret = line.text('standby-secret-file');
  if (standbySecret !== undefined && clusterSecret === undefined) {
    const rule =
      'must be given together with --cluster-secret-file, without which the admin port is open to all';
    throw new InvalidInput('--standby-secret-file', standbySecret, rule);
  }
  return Object.freeze({
    password: line.text('password-file'),
    clusterSecret,
    ...(standbySecret === undefined ? {} : { standbySecret }),
    tls: parseTls(line),
  });
}

/** Converts the file names to command-line options for a replica. */
export function credentialArguments({
  password,
  clusterSecret,
  standbySecret,
  tls,
}: CredentialFiles): string[] {
  const values = {
    'password-file': password,
    'cluster-secret-file': clusterSecret,
    'standby-secret-file': standbySecret,
    'tls-cert-file': tls?.certificate,
    'tls-key-file': tls?.key,
    'tls-ca-file': tls?.authority,
    'tls-client-ca-file': tls?.clientAuthority,
  };
  const files = Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}=${value}`],
  );
  return tls?.allowsPlaintext === true ? [...files, '--tls-allow-plaintext'] : files;
}

function parseTls(line: CommandLine): TlsSettings | undefined {
  const [certificate, key, authority] = TLS_OPTIONS.map((name) => line.text(name));
  const clientAuthority = line.text('tls-client-ca-file');
  const allowsPlaintext = line.has('tls-allow-plaintext');
  if ([certificate, key, authority, clientAuthority].every((name) => name === undefined)) {
    if (!allowsPlaintext) return undefined;
    const rule =
      'must be given with --tls-allow-plaintext, and so must --tls-key-file and --tls-ca-file. ' +
      'For a replica without TLS, leave out --tls-allow-plaintext';
    throw new InvalidInput('--tls-cert-file', undefined, rule);
  }
  if (certificate === undefined || key === undefined || authority === undefined) {
    const missing = TLS_OPTIONS.find((name) => line.text(name) === undefined);
    throw new InvalidInput(`--${missing}`, undefined, 'is required with the other --tls options');
  }
  return Object.freeze({
    certificate,
    key,
    authority,
    clientAuthority,
    ...(allowsPlaintext ? { allowsPlaintext } : {}),
  });
}
