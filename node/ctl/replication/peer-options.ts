/**
 * The options with which a command reaches the other cluster of a pair, or its archive. The peer has its own
 * credentials: it never receives those of `--endpoints`.
 */
import type { CommandLine, OptionSpec } from '../../lib/cli/command-line.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { ARCHIVE_FORMS, destinationOf, STORE_OPTIONS } from '../archive/destination-options.ts';
import type { Destination } from '../archive/destination.ts';
import { Connections } from '../client/connections.ts';

/** The option that names the peer's endpoints. The names of its other options begin with it. */
export type PeerOption = 'primary' | 'to';

export function peerAccessOptions(option: PeerOption, noun: string, secret: string): OptionSpec[] {
  return [
    { name: option, value: 'URL,...', help: `admin endpoints of the ${noun}` },
    { name: `${option}-secret-file`, value: 'FILE', help: `${secret} of the ${noun}` },
    { name: `${option}-ca-file`, value: 'FILE', help: `CA certificate of the ${noun}` },
    {
      name: `${option}-server-name`,
      value: 'NAME',
      help: 'name in its certificates (default: the host of the endpoint)',
    },
    { name: `${option}-cert-file`, value: 'FILE', help: `client certificate for the ${noun}` },
    { name: `${option}-key-file`, value: 'FILE', help: 'private key of that client certificate' },
  ];
}

/** The options of `seed`, `follow` and `promote`. */
export const PEER_OPTIONS: readonly OptionSpec[] = [
  ...peerAccessOptions('primary', 'primary', 'standby secret'),
  { name: 'archive', value: 'URL', help: `archive of the primary: ${ARCHIVE_FORMS}` },
  ...STORE_OPTIONS,
];

/**
 * The result has no endpoints unless the option was given. The caller closes it. Throws `InvalidInput`.
 */
export function peerConnections(line: CommandLine, option: PeerOption = 'primary'): Connections {
  return new Connections(line, {}, optionNames(option));
}

/** Returns undefined without `--archive`. Throws `InvalidInput`. */
export function peerArchive(line: CommandLine, signal: AbortSignal): Destination | undefined {
  return line.has('archive') ? destinationOf(line, 'archive', signal) : undefined;
}

/** Returns the failure of a request to the peer, with a hint that names the peer's options. */
export function peerFailure(failure: CommandFailure, option: PeerOption = 'primary'): CommandFailure {
  const names = optionNames(option);
  const hint = failure.hint
    ?.replace(/ \(admin port\) or --password-file .*/, ', or the password if that cluster has no secret')
    .replaceAll(/--([a-z-]+)/g, (_, name: string) => `--${names[name] ?? name}`);
  return new CommandFailure(failure.exitCode, failure.message, hint, { cause: failure });
}

function optionNames(option: PeerOption): Readonly<Record<string, string>> {
  return {
    endpoints: option,
    'cluster-secret-file': `${option}-secret-file`,
    'tls-ca-file': `${option}-ca-file`,
    'tls-cert-file': `${option}-cert-file`,
    'tls-key-file': `${option}-key-file`,
    'tls-server-name': `${option}-server-name`,
  };
}
