/** The options of one replica, parsed and checked once. */
import { endpointOf, requireHost } from './address-options.ts';
import {
  CREDENTIAL_SPECS,
  type CredentialFiles,
  parseCredentialFiles,
  requireProtection,
} from './credential-options.ts';
import { HELP_OPTIONS, CommandLine, type OptionSpec } from '../../../lib/cli/command-line.ts';
import { withSwitches, withVariables } from '../../../lib/cli/option-variables.ts';
import { InvalidInput } from '../../../lib/errors.ts';
import {
  LOG_OPTIONS,
  type LoggingOptions,
  loggingOptions,
  type Surroundings,
} from '../../../lib/logging/logging-options.ts';
import type { Addresses } from '../../paxos/configuration.ts';
import { type PeerAddress, peerText, samePeer } from '../../../lib/net/peer-address.ts';
import { requireReachable } from '../../../lib/net/reachable-host.ts';
import { readAddressFile, splitAddresses } from '../../../lib/config-files/address-list.ts';
import type { Endpoint } from '../../servers/sentinel/named-master.ts';
import { ownHostsOf } from './own-hosts.ts';
import { parsePeer } from './peer-list.ts';
import { parseSentinelChoice, SENTINEL_SPECS, type SentinelChoice } from './sentinel-options.ts';
import { parseTraces, TRACES_SPECS, type TracesSettings } from './traces-options.ts';
import { QUORUM_LOSS_TIMEOUT_MS } from '../../replica/limits.ts';
import { VERSION_OLDEST, VERSION_SERVED_MIN } from '../../paxos/cluster-version.ts';
import { HANDOVER_DELAY_MS } from '../../sharding/split-finisher.ts';

type Ports = Omit<Addresses, 'host'>;

export interface SentinelOptions extends SentinelChoice {
  /** The port that clients connect to. */
  readonly announcedPort: number;
  /** An address that leads to all replicas, to be named instead of one of them. */
  readonly masterAddress: Endpoint | undefined;
  /** The addresses to list as Sentinels instead of those of the members. */
  readonly addresses: readonly Endpoint[] | undefined;
}

export interface Options extends TracesSettings {
  /** The directory for the log and the snapshots. */
  readonly directory: string;
  /** The addresses that clients and peers use. */
  readonly addresses: Addresses;
  /** Whether an `--announce-…` option is given. */
  readonly announces: boolean;
  /** The one address at which Redis Cluster clients reach all replicas. */
  readonly loadBalancer: Pick<Addresses, 'host' | 'clusterPort'> | undefined;
  /** Undefined if the Sentinel port is off. */
  readonly sentinel: SentinelOptions | undefined;
  /** All names under which this replica is reached. */
  readonly ownHosts: readonly string[];
  /** The address that the sockets bind to. */
  readonly listenHost: string;
  readonly listenPorts: Ports;
  /**
   * The replicas of a new cluster, which need not include this one. The default is this replica alone. The
   * list is empty with `join`.
   */
  readonly peers: readonly PeerAddress[];
  /** An unjoined replica waits until it is added to a cluster or told to bootstrap one. */
  readonly join: boolean;
  /** How long the replica keeps serving clients after SIGTERM. */
  readonly drainMs: number;
  /** How long clients stay connected while the replica has no quorum, or 0 for no limit. */
  readonly quorumLossTimeoutMs: number;
  readonly handoverDelayMs: number;
  /** The cluster version does not rise above this while this replica is a member. */
  readonly versionMax: number | undefined;
  /** How long an upgrade must be free of obstacles before it finishes by itself. */
  readonly finishUpgradeAfterMs: number;
  /** Whether the leader answers reads under a lease. */
  readonly lease: boolean;
  /** The quota applies while this replica leads. 0 removes the quota, and undefined leaves it unchanged. */
  readonly dataQuotaBytes: number | undefined;
  /** Lowers the memory that the replica plans with below the limit of its cgroup or machine. */
  readonly memoryLimitBytes: number | undefined;
  readonly memoryShareBytes: number | undefined;
  /** Replaces the measured size of the disk. */
  readonly volumeBytes: number | undefined;
  /** The most log that is kept for standby clusters. */
  readonly standbyRetentionBytes: number;
  /** Inode numbers and birth times are used to detect a copy of the directory. */
  readonly checksMarks: boolean;
  /** How often this replica starts a content check while it leads. 0 disables the checks. */
  readonly verifyIntervalMs: number;
  /** Whether `GET /crash` terminates the process. */
  readonly crashRoute: boolean;
  /** Reports wrong digests, to test alerts. */
  readonly falsifiesDigests: boolean;
  /** The console can change keys. */
  readonly consoleWrites: boolean;
  readonly log: LoggingOptions;
  /** Exits when standard input closes, so that it does not outlive its parent process. */
  readonly exitWithParent: boolean;
  readonly access: CredentialFiles;
}

/** The maximum number of members in a configuration. */
const PEERS_MAX = 64;
/** More than any machine has, and still an exact integer. */
const DATA_QUOTA_BYTES_MAX = 2 ** 50;
/** Node.js and the code of a replica take nearly this much. */
const MEMORY_LIMIT_BYTES_MIN = 128 * 1024 * 1024;
/** This is longer than any load balancer needs to notice that a replica is unready. */
const DRAIN_MS_MAX = 600_000;
/** No shard serves the range in the meantime, so a long delay is useful only in drills and tests. */
const HANDOVER_DELAY_MS_MAX = 3_600_000;
/** The leader checks the obstacles ten times within a short wait, which must not keep it busy. */
const FINISH_UPGRADE_AFTER_MS_MIN = 1_000;

/**
 * A version that this release does not know is accepted, so that the option can be set ahead of an upgrade.
 */
const HELD_VERSION_MAX = 255;
const OPTION_VARIABLES = {
  '--finish-upgrade-after': 'PAXOSKV_FINISH_UPGRADE_AFTER',
  '--handover-delay': 'PAXOSKV_HANDOVER_DELAY',
  '--max-cluster-version': 'PAXOSKV_MAX_CLUSTER_VERSION',
  '--quorum-loss-timeout': 'PAXOSKV_QUORUM_LOSS_TIMEOUT',
  '--standby-secret-file': 'PAXOSKV_STANDBY_SECRET_FILE',
  '--standby-retention': 'PAXOSKV_STANDBY_RETENTION',
  '--volume-size': 'PAXOSKV_VOLUME_SIZE',
} as const;
const SWITCH_VARIABLES = {
  '--cluster-secret-optional': 'PAXOSKV_CLUSTER_SECRET_OPTIONAL',
  '--no-authentication': 'PAXOSKV_NO_AUTHENTICATION',
} as const;

const PORT_NAMES = ['redis-port', 'peer-port', 'http-port', 'admin-port', 'cluster-port'] as const;
type PortName = (typeof PORT_NAMES)[number];

const SENTINEL_ADDRESS_SPECS: readonly OptionSpec[] = [
  {
    name: 'sentinel-master-address',
    value: 'ADDRESS',
    help: "HOST[:REDISPORT] to announce to Sentinel clients instead of a replica's address",
  },
  {
    name: 'sentinel-addresses',
    value: 'LIST',
    help: 'HOST[:PORT],... to list as the Sentinels instead of the replicas',
  },
  { name: 'announce-sentinel-port', value: 'PORT', help: 'port to announce instead of --sentinel-port' },
];

const SPECS: readonly OptionSpec[] = [
  { name: 'dir', value: 'DIR', help: 'data directory (required)' },
  {
    name: 'host',
    value: 'HOST',
    help: 'address that clients and other replicas connect to',
    fallback: '127.0.0.1',
  },
  { name: 'listen-host', value: 'HOST', help: 'address to bind to (default: --host)' },
  { name: 'redis-port', value: 'PORT', help: 'Redis clients', fallback: '6379' },
  { name: 'peer-port', value: 'PORT', help: 'other replicas', fallback: '7379' },
  { name: 'http-port', value: 'PORT', help: 'HTTP clients', fallback: '8379' },
  { name: 'admin-port', value: 'PORT', help: 'status, health and metrics', fallback: '9379' },
  { name: 'cluster-port', value: 'PORT', help: 'Redis clients in cluster mode', fallback: '5379' },
  {
    name: 'announce-host',
    value: 'HOST',
    help: 'address to announce instead of --host, behind NAT or port mapping',
  },
  ...PORT_NAMES.map((name) => ({
    name: `announce-${name}`,
    value: 'PORT',
    help: `port to announce instead of --${name}`,
  })),
  {
    name: 'load-balancer',
    value: 'ADDRESS',
    help: "HOST[:CLUSTERPORT] to announce to Redis clients instead of the replicas' addresses",
  },
  {
    name: 'peers',
    value: 'LIST',
    help: 'HOST[:PEERPORT],... of all replicas of a new cluster (default: only this one)',
  },
  {
    name: 'peers-file',
    value: 'FILE',
    help: 'file with the same list, separated by commas or lines; # starts a comment',
  },
  {
    name: 'join',
    help: 'wait until paxosctl member add or paxosctl bootstrap adds this replica',
  },
  {
    name: 'data-quota',
    value: 'SIZE',
    help: 'limit for all keys and values, such as 512MiB; 0: none (default: unchanged)',
  },
  {
    name: 'memory-limit',
    value: 'SIZE',
    help: 'memory that the replica may use, such as 2GiB (default: the cgroup limit or machine memory)',
  },
  {
    name: 'memory-share',
    value: 'SIZE',
    help: 'a lower memory limit on a shared machine; it grows to fit a configured quota and earlier limits',
  },
  {
    name: 'volume-size',
    value: 'SIZE',
    help: 'disk space that the replica may use; 0: the data must fit in memory (default: its volume, or a share of a shared disk)',
  },
  {
    name: 'standby-retention',
    value: 'SIZE',
    help: 'most log to keep for a standby cluster that is behind; 0: none',
    fallback: '1GiB',
  },
  {
    name: 'drain-time',
    value: 'TIME',
    help: 'how long to keep serving after SIGTERM while reporting not ready, at most 10m',
    fallback: '0s',
  },
  {
    name: 'quorum-loss-timeout',
    value: 'TIME',
    help: 'disconnect clients after this time without a quorum; 0s: never',
    fallback: `${QUORUM_LOSS_TIMEOUT_MS / 1_000}s`,
  },
  {
    name: 'handover-delay',
    value: 'TIME',
    help: 'how long to leave the handover of a split to paxosctl before finishing it, at most 60m',
    fallback: `${HANDOVER_DELAY_MS / 1_000}s`,
  },
  {
    name: 'max-cluster-version',
    value: 'NUMBER',
    help: 'do not raise the cluster version above this, so that an upgrade can be rolled back',
  },
  {
    name: 'finish-upgrade-after',
    value: 'TIME',
    help: 'finish an upgrade, which ends its rollback, after this time without an obstacle, at least 1s',
    fallback: '24h',
  },
  {
    name: 'lease',
    help: "serve reads without a quorum round; they can be stale if a clock's rate is off by 20%",
  },
  {
    name: 'no-copy-check',
    help: 'do not detect a copied directory; for file systems whose inode numbers change',
  },
  {
    name: 'verify-interval',
    value: 'TIME',
    help: 'interval between content checks, which feed the alerts; 0s disables them',
    fallback: '60m',
  },
  ...CREDENTIAL_SPECS,
  {
    name: 'no-authentication',
    help: 'listen beyond loopback although the password or the cluster secret is missing',
  },
  ...SENTINEL_SPECS,
  ...SENTINEL_ADDRESS_SPECS,
  { name: 'enable-crash-route', help: 'let GET /crash terminate the process' },
  {
    name: 'debug-falsify-digests',
    help: 'report wrong digests, to test alerts',
  },
  { name: 'console-writes', help: 'let the console change keys' },
  { name: 'exit-with-parent', help: 'exit when standard input closes' },
  ...TRACES_SPECS,
  LOG_OPTIONS.format,
  LOG_OPTIONS.level,
  { name: 'verbose', help: 'same as --log-level trace: log every message' },
  ...HELP_OPTIONS,
];

/**
 * Throws `InvalidInput`. Returns the text to print instead of the options if, for example, help is requested.
 */
export function parseOptions(argv: readonly string[], surroundings: Surroundings): Options | string {
  const { env } = surroundings;
  const words = withSwitches(withVariables(argv, OPTION_VARIABLES, env), SWITCH_VARIABLES, env);
  const line = new CommandLine(SPECS, words);
  const answer = line.helpOrVersion('paxoskv', 'Runs one replica of PaxosKV.');
  if (answer !== undefined) return answer;

  const directory = line.text('dir');
  if (directory === undefined) throw new InvalidInput('--dir', undefined, 'must be given');
  const host = requireHost('--host', line.text('host'));
  const listenPorts = parsePorts((name) => [name, line.integer(name, 1, 65_535)]);
  const addresses = Object.freeze({ host: announcedHost(line, host), ...announcedPorts(line, listenPorts) });
  // This runs before `parsePeers`, so that giving both options reports the conflict.
  const join = parseJoin(line);
  const balancer = parseEndpoint(line, 'load-balancer', addresses.clusterPort);
  const options: Options = Object.freeze({
    directory,
    addresses,
    announces: ['host', ...PORT_NAMES].some((name) => line.text(`announce-${name}`) !== undefined),
    loadBalancer: balancer && { host: balancer.host, clusterPort: balancer.port },
    sentinel: parseSentinel(line, addresses.redisPort, balancer?.host),
    ownHosts: ownHostsOf([host, addresses.host, balancer?.host ?? host]),
    listenHost: requireHost('--listen-host', line.text('listen-host') ?? host),
    listenPorts,
    peers: parsePeers(line, addresses, listenPorts.peerPort),
    join,

    drainMs: line.durationMs('drain-time', 0, DRAIN_MS_MAX) ?? 0,
    quorumLossTimeoutMs: line.durationMs('quorum-loss-timeout', 0) ?? 0,
    handoverDelayMs: line.durationMs('handover-delay', 0, HANDOVER_DELAY_MS_MAX) ?? 0,
    versionMax: line.has('max-cluster-version')
      ? Math.max(line.integer('max-cluster-version', VERSION_OLDEST, HELD_VERSION_MAX), VERSION_SERVED_MIN)
      : undefined,
    finishUpgradeAfterMs: line.durationMs('finish-upgrade-after', FINISH_UPGRADE_AFTER_MS_MIN) ?? Infinity,
    lease: line.has('lease'),
    dataQuotaBytes: line.bytes('data-quota', DATA_QUOTA_BYTES_MAX),
    memoryLimitBytes: parseMemory(line, 'memory-limit'),
    volumeBytes: line.bytes('volume-size', Number.MAX_SAFE_INTEGER),
    memoryShareBytes: parseMemory(line, 'memory-share'),
    standbyRetentionBytes: line.bytes('standby-retention', DATA_QUOTA_BYTES_MAX) ?? 0,
    checksMarks: !line.has('no-copy-check'),
    verifyIntervalMs: line.durationMs('verify-interval', 0) ?? 0,
    crashRoute: line.has('enable-crash-route'),
    falsifiesDigests: line.has('debug-falsify-digests'),
    consoleWrites: line.has('console-writes'),
    log: parseLog(line, surroundings),
    ...parseTraces(line, surroundings),
    exitWithParent: line.has('exit-with-parent'),
    access: parseCredentialFiles(line),
  });
  if (!line.has('no-authentication'))
    requireProtection(
      line.has('listen-host') ? '--listen-host' : '--host',
      options.listenHost,
      options.access,
    );
  return options;
}

/** `of` returns a port and the option that it comes from. */
function parsePorts(of: (name: PortName) => readonly [option: string, port: number]): Ports {
  const seen = new Map<number, string>();
  const port = (name: PortName): number => {
    const [option, value] = of(name);
    const other = seen.get(value);
    if (other !== undefined) throw new InvalidInput(`--${option}`, value, `must differ from --${other}`);
    seen.set(value, option);
    return value;
  };
  return Object.freeze({
    redisPort: port('redis-port'),
    peerPort: port('peer-port'),
    httpPort: port('http-port'),
    adminPort: port('admin-port'),
    clusterPort: port('cluster-port'),
  });
}

function announcedHost(line: CommandLine, host: string): string {
  const announced = line.text('announce-host');
  if (announced === undefined) {
    const instead = `other replicas and clients use it; to listen on all addresses, set --listen-host ${host} and --host to the name of this machine`;
    return requireReachable('--host', host, instead);
  }
  return requireReachable(
    '--announce-host',
    requireHost('--announce-host', announced),
    'the name or address of this machine',
  );
}

function announcedPorts(line: CommandLine, ports: Ports): Ports {
  const own: Readonly<Record<PortName, number>> = {
    'redis-port': ports.redisPort,
    'peer-port': ports.peerPort,
    'http-port': ports.httpPort,
    'admin-port': ports.adminPort,
    'cluster-port': ports.clusterPort,
  };
  return parsePorts((name) => {
    const option = `announce-${name}`;
    return line.text(option) === undefined ? [name, own[name]] : [option, line.integer(option, 1, 65_535)];
  });
}

function parseEndpoint(line: CommandLine, name: string, defaultPort: number): Endpoint | undefined {
  const text = line.text(name);
  return text === undefined ? undefined : endpointOf(`--${name}`, text, defaultPort);
}

function parseSentinel(
  line: CommandLine,
  redisPort: number,
  balancer: string | undefined,
): Options['sentinel'] {
  const choice = parseSentinelChoice(line, SENTINEL_ADDRESS_SPECS);
  if (choice === undefined) return undefined;
  const taken = PORT_NAMES.find((name) => line.integer(name, 1, 65_535) === choice.port);
  if (taken !== undefined)
    throw new InvalidInput('--sentinel-port', choice.port, `must differ from --${taken}`);
  const isAnnounced = line.text('announce-sentinel-port') !== undefined;
  const announcedPort = isAnnounced ? line.integer('announce-sentinel-port', 1, 65_535) : choice.port;
  const listed = line.text('sentinel-addresses');
  return Object.freeze({
    ...choice,
    announcedPort,
    addresses:
      listed === undefined
        ? undefined
        : splitAddresses(listed).map((each) => endpointOf('--sentinel-addresses', each, announcedPort)),
    masterAddress:
      parseEndpoint(line, 'sentinel-master-address', redisPort) ??
      (balancer === undefined ? undefined : { host: balancer, port: redisPort }),
  });
}

function parseMemory(line: CommandLine, name: string): number | undefined {
  const bytes = line.bytes(name, DATA_QUOTA_BYTES_MAX);
  if (bytes !== undefined && bytes < MEMORY_LIMIT_BYTES_MIN)
    throw new InvalidInput(`--${name}`, line.text(name), 'must be at least 128MiB');
  return bytes;
}

function parseLog(line: CommandLine, surroundings: Surroundings): LoggingOptions {
  const level = line.text('log-level');
  if (line.has('verbose') && level !== undefined)
    throw new InvalidInput('--log-level', level, 'must not be given together with --verbose');
  const given = { format: line.text('log-format'), level: line.has('verbose') ? 'trace' : level };
  return loggingOptions(given, surroundings);
}

function parseJoin(line: CommandLine): boolean {
  if (!line.has('join')) return false;
  for (const option of ['peers', 'peers-file']) {
    const value = line.text(option);
    if (value === undefined) continue;
    throw new InvalidInput('--join', value, `must not be given together with --${option}`);
  }
  return true;
}

function parsePeers(line: CommandLine, own: Addresses, defaultPort: number): readonly PeerAddress[] {
  const file = line.text('peers-file');
  const list = line.text('peers');
  if (file !== undefined && list !== undefined) {
    throw new InvalidInput('--peers-file', file, 'must not be given together with --peers');
  }
  if (file === undefined && list === undefined) {
    const alone = [Object.freeze({ host: own.host, peerPort: own.peerPort })];
    return Object.freeze(line.has('join') ? [] : alone);
  }
  const option = file === undefined ? '--peers' : '--peers-file';
  const texts = file === undefined ? splitAddresses(list ?? '') : readAddressFile(option, file);
  const peers = texts.map((text) => parsePeer(option, text, defaultPort));

  if (peers.length === 0 || peers.length > PEERS_MAX) {
    throw new InvalidInput(option, file ?? list, `must list 1 to ${PEERS_MAX} replicas, not ${peers.length}`);
  }
  const twice = peers.find((peer, index) => peers.findIndex((each) => samePeer(each, peer)) !== index);
  if (twice !== undefined) throw new InvalidInput(option, peerText(twice), 'must list each replica once');
  return Object.freeze(peers);
}
