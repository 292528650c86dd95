/** The options for passwords, the cluster secret and TLS, of a replica and of `npm start`. */
import type { CommandLine, OptionSpec } from '../../cli/command-line.ts';
import { InvalidInput } from '../../errors.ts';
import type { TlsFileNames } from '../../tls/tls-files.ts';

/** The names of the credential files. A credential whose file is undefined is not required. */
export interface CredentialFiles {
  /** The passwords of clients. */
  readonly password: string | undefined;
  readonly clusterSecret: string | undefined;
  readonly tls: TlsFileNames | undefined;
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
    help: 'require a password of clients: one per line, at most two',
  },
  {
    name: 'cluster-secret-file',
    value: 'FILE',
    help: 'require a secret at the peer and admin ports: one per line, at most two',
  },
  { name: 'tls-cert-file', value: 'FILE', help: 'use TLS on all ports, with this certificate (PEM)' },
  { name: 'tls-key-file', value: 'FILE', help: 'private key of the certificate' },
  {
    name: 'tls-ca-file',
    value: 'FILE',
    help: 'CA of the certificates of all replicas',
  },
  {
    name: 'tls-client-ca-file',
    value: 'FILE',
    help: 'require client certificates from this CA',
  },
];

/** Throws `InvalidInput`; the files are not read yet. */
export function parseCredentialFiles(line: CommandLine): CredentialFiles {
  return Object.freeze({
    password: line.text('password-file'),
    clusterSecret: line.text('cluster-secret-file'),
    tls: parseTls(line),
  });
}

/** Converts the file names to command-line options for a replica. */
export function credentialArguments({ password, clusterSecret, tls }: CredentialFiles): string[] {
  const values = {
    'password-file': password,
    'cluster-secret-file': clusterSecret,
    'tls-cert-file': tls?.certificate,
    'tls-key-file': tls?.key,
    'tls-ca-file': tls?.authority,
    'tls-client-ca-file': tls?.clientAuthority,
  };
  return Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}=${value}`],
  );
}

function parseTls(line: CommandLine): TlsFileNames | undefined {
  const [certificate, key, authority] = TLS_OPTIONS.map((name) => line.text(name));
  const clientAuthority = line.text('tls-client-ca-file');
  if ([certificate, key, authority, clientAuthority].every((name) => name === undefined)) return undefined;
  if (certificate === undefined || key === undefined || authority === undefined) {
    const missing = TLS_OPTIONS.find((name) => line.text(name) === undefined);
    throw new InvalidInput(`--${missing}`, undefined, 'must be given when another --tls option is');
  }
  return Object.freeze({ certificate, key, authority, clientAuthority });
}
