/** The options of the gateway, parsed and checked once. */
import { hostname } from 'node:os';
import { CommandLine, HELP_OPTIONS, type OptionSpec } from '../lib/cli/command-line.ts';
import { withVariables } from '../lib/cli/option-variables.ts';
import { InvalidInput } from '../lib/errors.ts';
import {
  LOG_OPTIONS,
  type LoggingOptions,
  loggingOptions,
  type Surroundings,
} from '../lib/logging/logging-options.ts';
import { QUORUM_TIMEOUT_MS_MAX } from '../lib/gateway-protocol/limits.ts';
import { endpointOf, requireHost } from '../src/process/options/address-options.ts';
import type { Endpoint } from '../src/servers/sentinel/named-master.ts';
import type { ListenerTlsSettings } from '../lib/tls/tls.ts';
import type { ClusterTlsSettings } from './cluster-tls.ts';
import { type Preference, PREFERENCES } from './core/gateway-io.ts';
import { parseEndpoints, REDIS_PORT } from './endpoints.ts';
import type { LingerSettings } from './linger.ts';
import { MEMORY_LIMIT_BYTES_MIN } from './memory-plan.ts';

export interface ClusterOptions {
  /** The option that lists the endpoints. */
  readonly option: string;
  readonly endpoints: readonly Endpoint[] | { readonly file: string };
  readonly tls: ClusterTlsSettings | undefined;
}

export interface Options {
  /** One cluster, or a primary and its standby in either order. */
  readonly clusters: readonly ClusterOptions[];
  readonly listen: Endpoint;
  /** Undefined if the admin port is off. */
  readonly admin: Endpoint | undefined;
  readonly name: string;
  readonly clusterId: string | undefined;
  readonly preference: Preference;
  readonly quorumTimeoutMs: number;
  readonly linger: LingerSettings;
  readonly drainMs: number;
  readonly memoryLimitBytes: number | undefined;
  readonly tls: ListenerTlsSettings | undefined;
  readonly log: LoggingOptions;
  readonly exitWithParent: boolean;
}

const STANDBY_LISTS = ['standby-endpoints', 'standby-endpoints-file'] as const;
/** A shorter timeout would close connections during an ordinary election. */
const QUORUM_TIMEOUT_MS_MIN = 1_000;
/** This is longer than any load balancer needs to notice that a gateway is unready. */
const DRAIN_MS_MAX = 600_000;
/** This is longer than any machine takes to shut down. */
const LINGER_MS_MAX = 3_600_000;
const ADMIN_PORT = 9379;
const OPTION_VARIABLES = {
  '--prefer': 'PAXOSKV_PREFER',
  '--linger-time': 'PAXOSKV_LINGER_TIME',
  '--successor': 'PAXOSKV_SUCCESSOR',
};

export const GATEWAY_SPECS: readonly OptionSpec[] = [
  {
    name: 'endpoints',
    value: 'LIST',
    help: 'HOST[:REDISPORT],... of the replicas; every address of a name is used (required)',
  },
  {
    name: 'standby-endpoints',
    value: 'LIST',
    help: 'the same for a standby; the gateway uses whichever cluster is the primary',
  },
  {
    name: 'standby-endpoints-file',
    value: 'FILE',
    help: 'read that list from a file, which may appear or change later',
  },
  { name: 'port', value: 'PORT', help: 'Redis port for applications', fallback: String(REDIS_PORT) },
  { name: 'listen-host', value: 'HOST', help: 'address to bind to', fallback: '127.0.0.1' },
  {
    name: 'admin-port',
    value: 'PORT',
    help: 'health and metrics, over plain HTTP; 0: none',
    fallback: String(ADMIN_PORT),
  },
  { name: 'admin-host', value: 'HOST', help: 'address to bind the admin port to (default: --listen-host)' },
  {
    name: 'name',
    value: 'NAME',
    help: 'name by which the replicas know this gateway (default: the host name)',
  },
  {
    name: 'cluster-id',
    value: 'ID',
    help: 'use only this cluster and its lineage (default: the only one at the endpoints)',
  },
  {
    name: 'prefer',
    value: 'REPLICA',
    help: 'nearest: use a nearer replica if that is faster; leader: always use the leader; or $PAXOSKV_PREFER',
    fallback: 'nearest',
  },
  {
    name: 'quorum-timeout',
    value: 'TIME',
    help: 'close a connection that has waited this long for a quorum, from 1s to 60m',
    fallback: '30s',
  },
  {
    name: 'linger-time',
    value: 'TIME',
    help: 'how long to put off SIGTERM while applications use the gateway, at most 60m; or $PAXOSKV_LINGER_TIME',
    fallback: '0s',
  },
  {
    name: 'successor',
    value: 'ADDRESS',
    help: 'stop lingering once another gateway is ready at this HOST[:ADMINPORT]; or $PAXOSKV_SUCCESSOR',
  },
  {
    name: 'drain-time',
    value: 'TIME',
    help: 'how long to keep serving after SIGTERM while reporting not ready, at most 10m',
    fallback: '0s',
  },
  {
    name: 'memory-limit',
    value: 'SIZE',
    help: 'memory that the gateway may use, at least 128MiB (default: the cgroup limit or machine memory)',
  },
  { name: 'tls-cert-file', value: 'FILE', help: 'use TLS for applications, with this certificate (PEM)' },
  { name: 'tls-key-file', value: 'FILE', help: 'private key of that certificate' },
  { name: 'tls-client-ca-file', value: 'FILE', help: 'require client certificates from this CA' },
  { name: 'tls-allow-plaintext', help: 'also accept plaintext connections, while migrating to or from TLS' },
  { name: 'cluster-ca-file', value: 'FILE', help: 'use TLS to the replicas, and verify them with this CA' },
  { name: 'cluster-cert-file', value: 'FILE', help: 'client certificate to present to the replicas' },
  { name: 'cluster-key-file', value: 'FILE', help: 'private key of that certificate' },
  {
    name: 'cluster-server-name',
    value: 'NAME',
    help: "name to expect in the replicas' certificates (default: the host connected to)",
  },
  { name: 'cluster-allow-plaintext', help: 'also use replicas without TLS, while migrating to or from TLS' },
  { name: 'standby-ca-file', value: 'FILE', help: 'CA for --standby-endpoints (default: --cluster-ca-file)' },
  {
    name: 'standby-cert-file',
    value: 'FILE',
    help: 'client certificate for --standby-endpoints (default: --cluster-cert-file)',
  },
  { name: 'standby-key-file', value: 'FILE', help: 'private key of that certificate' },
  {
    name: 'standby-server-name',
    value: 'NAME',
    help: "name to expect in the standby's certificates (default: the host connected to)",
  },
  { name: 'exit-with-parent', help: 'exit when standard input closes' },
  LOG_OPTIONS.format,
  LOG_OPTIONS.level,
  ...HELP_OPTIONS,
];

/** The first option of each row needs one of the others. */
const REQUIREMENTS = [
  ['successor', 'linger-time'],
  ['tls-cert-file', 'tls-key-file'],
  ['tls-key-file', 'tls-cert-file'],
  ['tls-client-ca-file', 'tls-cert-file'],
  ['tls-allow-plaintext', 'tls-cert-file'],
  ['cluster-cert-file', 'cluster-key-file'],
  ['cluster-key-file', 'cluster-cert-file'],
  ['cluster-cert-file', 'cluster-ca-file'],
  ['cluster-server-name', 'cluster-ca-file'],
  ['cluster-allow-plaintext', 'cluster-ca-file', 'standby-ca-file'],
  ['standby-ca-file', ...STANDBY_LISTS],
  ['standby-cert-file', ...STANDBY_LISTS],
  ['standby-server-name', ...STANDBY_LISTS],
  ['standby-cert-file', 'standby-key-file'],
  ['standby-key-file', 'standby-cert-file'],
  ['standby-cert-file', 'standby-ca-file', 'cluster-ca-file'],
  ['standby-server-name', 'standby-ca-file', 'cluster-ca-file'],
] as const;

/** Throws `InvalidInput`. Returns the text to print instead of the options if help is requested. */
export function parseOptions(argv: readonly string[], surroundings: Surroundings): Options | string {
  const line = new CommandLine(GATEWAY_SPECS, withVariables(argv, OPTION_VARIABLES, surroundings.env));
  const about = 'Runs a gateway, which keeps the connections of Redis clients alive when replicas fail.';
  const answer = line.helpOrVersion('paxoskv-gateway', about);
  if (answer !== undefined) return answer;
  for (const [given, ...needed] of REQUIREMENTS) {
    if (line.has(given) && !needed.some((name) => line.has(name)))
      throw new InvalidInput(`--${needed[0]}`, undefined, `must be given with --${given}`);
  }
  const listen = {
    host: requireHost('--listen-host', line.text('listen-host')),
    port: line.integer('port', 1, 65_535),
  };
  return {
    clusters: parseClusters(line, listen),
    listen,
    admin: parseAdmin(line, listen),
    name:
      matching(
        line,
        'name',
        /^[!-~]{1,255}$/,
        'must be 1 to 255 printable ASCII characters without spaces',
      ) ??
      (hostname().replaceAll(/[^!-~]/g, '-') || 'gateway'),
    clusterId: matching(line, 'cluster-id', /^[\da-f]{32}$/, 'must be 32 lower-case hexadecimal digits'),
    preference: parsePreference(line),
    quorumTimeoutMs: parseQuorumTimeout(line),
    linger: parseLinger(line),
    drainMs: line.durationMs('drain-time', 0, DRAIN_MS_MAX) ?? 0,
    memoryLimitBytes: parseMemoryLimit(line),
    tls: parseTls(line),
    log: loggingOptions({ format: line.text('log-format'), level: line.text('log-level') }, surroundings),
    exitWithParent: line.has('exit-with-parent'),
  };
}

function parseClusters(line: CommandLine, listen: Endpoint): ClusterOptions[] {
  if (!line.has('endpoints')) throw new InvalidInput('--endpoints', undefined, 'must be given');
  return ['endpoints', ...STANDBY_LISTS].flatMap((name) => {
    const [option, text] = [`--${name}`, line.text(name)];
    if (text === undefined) return [];
    const endpoints = name.endsWith('-file') ? { file: text } : parseEndpoints(option, text, listen);
    return { option, endpoints, tls: parseClusterTls(line, name === 'endpoints' ? 'cluster' : 'standby') };
  });
}

function parseAdmin(line: CommandLine, listen: Endpoint): Endpoint | undefined {
  const port = line.integer('admin-port', 0, 65_535);
  if (port === listen.port) throw new InvalidInput('--admin-port', port, 'must differ from --port');
  const host = requireHost('--admin-host', line.text('admin-host') ?? listen.host);
  return port === 0 ? undefined : { host, port };
}

function matching(line: CommandLine, name: string, pattern: RegExp, rule: string): string | undefined {
  const text = line.text(name);
  if (text !== undefined && !pattern.test(text)) throw new InvalidInput(`--${name}`, text, rule);
  return text;
}

function parsePreference(line: CommandLine): Preference {
  const text = line.text('prefer');
  const preference = PREFERENCES.find((each) => each === text);
  if (preference === undefined)
    throw new InvalidInput('--prefer', text, `must be ${PREFERENCES.join(' or ')}`);
  return preference;
}

function parseQuorumTimeout(line: CommandLine): number {
  const timeoutMs = line.durationMs('quorum-timeout', 0, QUORUM_TIMEOUT_MS_MAX) ?? 0;
  if (timeoutMs < QUORUM_TIMEOUT_MS_MIN)
    throw new InvalidInput('--quorum-timeout', line.text('quorum-timeout'), 'must be at least 1s');
  return timeoutMs;
}

function parseLinger(line: CommandLine): LingerSettings {
  const successor = line.text('successor');
  return {
    timeMs: line.durationMs('linger-time', 0, LINGER_MS_MAX) ?? 0,
    successor: successor === undefined ? undefined : endpointOf('--successor', successor, ADMIN_PORT),
  };
}

function parseMemoryLimit(line: CommandLine): number | undefined {
  const bytes = line.bytes('memory-limit', Number.MAX_SAFE_INTEGER);
  if (bytes !== undefined && bytes < MEMORY_LIMIT_BYTES_MIN)
    throw new InvalidInput('--memory-limit', line.text('memory-limit'), 'must be at least 128MiB');
  return bytes;
}

function parseTls(line: CommandLine): ListenerTlsSettings | undefined {
  const certificate = line.text('tls-cert-file');
  const key = line.text('tls-key-file');
  if (certificate === undefined || key === undefined) return undefined;
  return {
    certificate,
    key,
    clientAuthority: line.text('tls-client-ca-file'),
    allowsPlaintext: line.has('tls-allow-plaintext'),
  };
}

function parseClusterTls(line: CommandLine, prefix: string): ClusterTlsSettings | undefined {
  const file = (kind: string): string | undefined =>
    line.text(`${prefix}-${kind}-file`) ?? line.text(`cluster-${kind}-file`);
  const authority = file('ca');
  if (authority === undefined) return undefined;
  const certificate = file('cert');
  const key = file('key');
  const serverName = line.text(`${prefix}-server-name`);
  return {
    prefix,
    authority,
    identity: certificate === undefined || key === undefined ? undefined : { certificate, key },
    serverName: serverName === undefined ? undefined : requireHost(`--${prefix}-server-name`, serverName),
    allowsPlaintext: line.has('cluster-allow-plaintext'),
  };
}
