/** The options for passwords, the cluster secret and TLS, of a replica and of `npm start`. */
import type { CommandLine, OptionSpec } from '../../../lib/cli/command-line.ts';
import { isLoopback } from '../../../lib/addresses.ts';
import { InvalidInput } from '../../../lib/errors.ts';
import type { TlsSettings } from '../../../lib/tls/tls.ts';

/** The names of the credential files. A credential whose file is undefined is not required. */
export interface CredentialFiles {
  /** The passwords of clients. */
  readonly password: string | undefined;
  readonly clusterSecret: string | undefined;
  /** Replicas and tools without the cluster secret are still admitted, so that it can be introduced. */
  readonly isSecretOptional?: true;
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
    name: 'cluster-secret-optional',
    help: 'also admit replicas and tools without the secret, while adding it to a running cluster',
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
  if (clusterSecret === undefined) {
    const dependents = [{ name: 'standby-secret-file' }, { name: 'cluster-secret-optional' }];
    line.refuseOptions(dependents, 'must be given together with --cluster-secret-file');
  }
  return Object.freeze({
    password: line.text('password-file'),
    clusterSecret,
    ...(line.has('cluster-secret-optional') && { isSecretOptional: true }),
    ...(standbySecret === undefined ? {} : { standbySecret }),
    tls: parseTls(line),
  });
}

/**
 * The password protects the ports of clients, and the secret the peer and admin ports. Either alone would leave
 * all data open to the network. `option` is the source of `listenHost`. Throws `InvalidInput`.
 */
export function requireProtection(option: string, listenHost: string, files: CredentialFiles): void {
  const missing = [
    ...(files.password === undefined ? ['add --password-file'] : []),
    ...(files.clusterSecret === undefined ? ['add --cluster-secret-file'] : []),
    ...(files.isSecretOptional === true ? ['remove --cluster-secret-optional'] : []),
  ];
  if (isLoopback(listenHost) || missing.length === 0) return;
  const rule =
    'must be a loopback address, because anyone who reaches this replica could read and change all data. ' +
    `To listen on a network, ${missing.join(' and ')}, or accept the risk with --no-authentication ` +
    '(see docs/operate/security.md)';
  throw new InvalidInput(option, listenHost, rule);
}

/** Converts the file names to command-line options for a replica. */
export function credentialArguments({
  password,
  clusterSecret,
  isSecretOptional,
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
  return [
    ...files,
    ...(isSecretOptional === true ? ['--cluster-secret-optional'] : []),
    ...(tls?.allowsPlaintext === true ? ['--tls-allow-plaintext'] : []),
  ];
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
