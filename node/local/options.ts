/** The options of `npm start`, and where each replica of a local cluster listens. */
import { endpointOf, isSameEndpoint, parseEndpoints } from '../ctl/client/endpoint.ts';
import {
  CREDENTIAL_SPECS,
  type CredentialFiles,
  parseCredentialFiles,
} from '../src/process/options/credential-options.ts';
import { HELP_OPTIONS, CommandLine, type OptionSpec, parseInteger } from '../lib/cli/command-line.ts';
import {
  parseSentinelChoice,
  SENTINEL_SPECS,
  type SentinelChoice,
} from '../src/process/options/sentinel-options.ts';
import { InvalidInput } from '../lib/errors.ts';
import { type Environment, refuseOptionsOfNpm } from '../lib/cli/npm-options.ts';
import { SHARDS_MAX } from '../lib/sharding/layout.ts';
import type { Addresses } from '../src/paxos/configuration.ts';
import { replicasIn } from './cluster-directory.ts';
import type { MemoryShares } from './memory-shares.ts';
import { readShardGoal, shardsIn } from './shard-directories.ts';

export interface LocalOptions {
  readonly replicas: number;
  /** The number of shards to reach. If it is undefined, the cluster keeps the shards that it has. */
  readonly shards?: number;
  /** Holds one directory for each replica. */
  readonly directory: string;
  /** The first Redis port; every other port follows from it. */
  readonly portBase: number;
  readonly verbose: boolean;
  /** Undefined: no replica is killed on purpose. */
  readonly crashEveryMs: number | undefined;
  /** Whether to restart replicas that exit. */
  readonly restart: boolean;
  readonly crashRoute: boolean;
  /** The consoles of the replicas can change keys. */
  readonly consoleWrites: boolean;
  /** Passed on to the replicas. */
  readonly access: CredentialFiles;
  /** In the syntax of the replica's option. Undefined for no quota. */
  readonly dataQuota: string | undefined;
  /** Its port is that of the first replica; the others use the ports after it. */
  readonly sentinel?: SentinelChoice | undefined;
  /** Undefined if no gateway runs. */
  readonly gatewayPort?: number | undefined;
  /** By default, each process may use all memory. */
  readonly memory?: MemoryShares;
  /** The admin endpoints of the primary from which an empty directory is seeded. */
  readonly standbyOf?: string;
  /** The credentials for the other cluster of a pair, by the name of their option. */
  readonly peerAccess?: Readonly<Record<string, string | undefined>>;
}

export const LOCAL_HOST = '127.0.0.1';

/** Seven replicas tolerate the loss of three; with more, every write waits for more disks. */
const REPLICAS_MAX = 7;
/** Within this range, the ports of all replicas are valid and unprivileged. */
const PORT_BASE_MIN = 2_100;
const PORT_BASE_MAX = 62_000;

/** These are passed on to the replicator. A primary needs them after a switchover. */
const PEER_ACCESS_SPECS: readonly OptionSpec[] = [
  { name: 'primary-secret-file', value: 'FILE', help: 'standby secret of the other cluster, in either role' },
  { name: 'primary-ca-file', value: 'FILE', help: 'CA certificate of the other cluster' },
  { name: 'primary-server-name', value: 'NAME', help: 'name in its certificates (default: its host)' },
  { name: 'primary-cert-file', value: 'FILE', help: 'client certificate for the other cluster' },
  { name: 'primary-key-file', value: 'FILE', help: 'private key of that client certificate' },
];

const SPECS: readonly OptionSpec[] = [
  { name: 'replicas', value: 'N', help: 'number of replicas: 1, 3, 5 or 7', fallback: '3' },
  {
    name: 'shards',
    value: 'N',
    help: `split the data into N shards with --replicas each, up to ${SHARDS_MAX}`,
  },
  { name: 'dir', value: 'DIR', help: 'data directory', fallback: './data' },
  {
    name: 'port-base',
    value: 'PORT',
    help: 'first Redis port; all other ports move with it',
    fallback: '6379',
  },
  {
    name: 'gateway-port',
    value: 'PORT',
    help: 'port of the gateway for applications (default: --port-base)',
  },
  { name: 'no-gateway', help: 'start no gateway; a retried write can then run twice' },
  { name: 'standby-of', value: 'HOST:PORT', help: 'start as a standby of the cluster with this admin port' },
  { name: 'verbose', help: 'log every message between the replicas' },
  { name: 'crash-every', value: 'TIME', help: 'kill a random replica at this interval, such as 10s' },
  { name: 'no-restart', help: 'do not restart replicas that exit' },
  { name: 'data-quota', value: 'SIZE', help: 'limit for all keys and values, such as 512MiB' },
  { name: 'enable-crash-route', help: 'let GET /crash on the HTTP port crash the replica' },
  { name: 'console-writes', help: 'let the console change keys' },
  ...CREDENTIAL_SPECS,
  ...PEER_ACCESS_SPECS,
  ...SENTINEL_SPECS,
  ...HELP_OPTIONS,
];

/** Returns the help text if it was requested. Throws `InvalidInput`. */
export function parseLocalOptions(
  argv: readonly string[],
  environment: Environment = {},
): LocalOptions | string {
  refuseOptionsOfNpm('start', SPECS, environment);
  const line = new CommandLine(SPECS, argv);
  const answer = line.helpOrVersion(
    'paxoskv',
    'Starts a PaxosKV cluster on this machine: paxoskv [options], or in a checkout npm start -- [options]',
  );
  if (answer !== undefined) return answer;
  const directory = line.text('dir') ?? '';
  const replicas = parseReplicas(line.text('replicas'), directory);
  const portBase = line.integer('port-base', PORT_BASE_MIN, PORT_BASE_MAX);
  const shards = parseShards(line, directory);
  const all = replicasOfAllShards({ ...shards, directory, replicas });
  const sentinel = parseSentinelChoice(line);
  const gatewayPort = parseGatewayPort(line, portBase, all);
  if (sentinel !== undefined) requireSentinelPorts(sentinel.port, replicas, portBase, all, gatewayPort);
  return Object.freeze({
    ...(sentinel === undefined ? {} : { sentinel }),
    ...shards,
    ...parsePeer(line, portBase, replicas),
    replicas,
    directory,
    portBase,
    gatewayPort,
    verbose: line.has('verbose'),
    crashEveryMs: line.durationMs('crash-every'),
    restart: !line.has('no-restart'),
    crashRoute: line.has('enable-crash-route'),
    consoleWrites: line.has('console-writes'),
    access: parseCredentialFiles(line),
    dataQuota: parseDataQuota(line),
  });
}

function parseShards(line: CommandLine, directory: string): Pick<LocalOptions, 'shards'> {
  const present = shardsIn(directory).length;
  if (present > 1 && replicasIn(directory) === 0)
    throw new InvalidInput(
      '--dir',
      directory,
      'must hold the replicas of shard 0, since it holds other shards',
    );
  const unfinished = readShardGoal(directory);
  const shards = line.has('shards') ? line.integer('shards', 1, SHARDS_MAX) : unfinished;
  if (line.has('standby-of') && (shards !== undefined || present > 1))
    throw new InvalidInput(
      '--standby-of',
      line.text('standby-of'),
      'must not be given for a cluster with shards',
    );
  if (shards === undefined) return {};
  // Between two splits, only the running shards can tell which numbers are possible.
  if (shards < present || (unfinished === undefined && shards % present !== 0)) {
    const rule = `must be a multiple of ${unfinished ?? present}, the number of shards in ${directory}, or choose another --dir`;
    throw new InvalidInput('--shards', shards, rule);
  }
  return { shards };
}

function parsePeer(
  line: CommandLine,
  portBase: number,
  replicas: number,
): Pick<LocalOptions, 'standbyOf' | 'peerAccess'> {
  const given = PEER_ACCESS_SPECS.filter(({ name }) => line.has(name));
  const peerAccess = Object.fromEntries(given.map(({ name }) => [name, line.text(name)]));
  const access = given.length === 0 ? {} : { peerAccess };
  const standbyOf = line.text('standby-of');
  if (standbyOf === undefined) return access;
  const own = Array.from({ length: replicas }, (_, index) => addressesOf(portBase, index));
  for (const endpoint of parseEndpoints('--standby-of', standbyOf)) {
    if (!own.some((each) => isSameEndpoint(endpoint, endpointOf(endpoint, each, each.adminPort)))) continue;
    const rule =
      'must not be an admin port of this cluster, so give the standby its own --port-base and --dir';
    throw new InvalidInput('--standby-of', standbyOf, rule);
  }
  return { ...access, standbyOf };
}

function requireSentinelPorts(
  first: number,
  replicas: number,
  portBase: number,
  all: number,
  gatewayPort: number | undefined,
): void {
  const taken = [gatewayPort, ...portsOfReplicas(portBase, all, gatewayPort)];
  const overlaps = taken.some((port) => port !== undefined && port >= first && port < first + replicas);
  if (overlaps || first + replicas - 1 > 65_535) {
    const rule = `must be the first of ${replicas} valid ports that the cluster does not use for anything else`;
    throw new InvalidInput('--sentinel-port', first, rule);
  }
}

function parseGatewayPort(line: CommandLine, portBase: number, all: number): number | undefined {
  if (!line.has('gateway-port')) return line.has('no-gateway') ? undefined : portBase;
  const port = line.integer('gateway-port', 1, 65_535);
  if (line.has('no-gateway'))
    throw new InvalidInput('--gateway-port', port, 'must not be given with --no-gateway');
  if (portsOfReplicas(portBase, all, port).includes(port))
    throw new InvalidInput('--gateway-port', port, 'must differ from the ports of the replicas');
  return port;
}

function portsOfReplicas(portBase: number, replicas: number, gatewayPort: number | undefined): number[] {
  return Array.from({ length: replicas }, (_, index) =>
    portsOf(addressesOf(portBase, index, gatewayPort)),
  ).flat();
}

export function portsOf({ redisPort, clusterPort, peerPort, httpPort, adminPort }: Addresses): number[] {
  return [redisPort, clusterPort, peerPort, httpPort, adminPort];
}

function parseReplicas(text: string | undefined, directory: string): number {
  const replicas = parseInteger('--replicas', text, 1, REPLICAS_MAX);
  if (replicas % 2 === 0) {
    throw new InvalidInput(
      '--replicas',
      replicas,
      `must be odd, since ${replicas} replicas tolerate no more failures than ${replicas - 1}`,
    );
  }
  const present = replicasIn(directory);
  if (present !== 0 && present !== replicas) {
    throw new InvalidInput(
      '--replicas',
      replicas,
      `must be ${present}, the number of replicas in ${directory}, or choose another --dir`,
    );
  }
  return replicas;
}

/** Checked here, since otherwise each replica would start and refuse it. */
function parseDataQuota(line: CommandLine): string | undefined {
  return line.bytes('data-quota', Number.MAX_SAFE_INTEGER) === undefined
    ? undefined
    : line.text('data-quota');
}

/** The number of replicas that need ports. Those of each shard follow those of the previous one. */
export function replicasOfAllShards({
  shards = 1,
  directory,
  replicas,
}: Pick<LocalOptions, 'shards' | 'directory' | 'replicas'>): number {
  return replicas * Math.max(shards, ...shardsIn(directory).map((shard) => shard + 1));
}

export function shardPortBase({ portBase, replicas }: LocalOptions, shard: number): number {
  return portBase + shard * replicas;
}

export function shardAddresses(options: LocalOptions, shard: number): Addresses[] {
  return Array.from({ length: options.replicas }, (_, index) =>
    addressesOf(shardPortBase(options, shard), index, options.gatewayPort),
  );
}

/**
 * Where replica `index` of a local cluster listens. If the gateway has the first Redis port, the first
 * replica takes the port below it, because those above belong to further replicas and shards.
 */
export function addressesOf(portBase: number, index: number, gatewayPort?: number): Addresses {
  return {
    host: LOCAL_HOST,
    redisPort: index === 0 && gatewayPort === portBase ? portBase - 1 : portBase + index,
    clusterPort: portBase - 1_000 + index,
    peerPort: portBase + 1_000 + index,
    httpPort: portBase + 2_000 + index,
    adminPort: portBase + 3_000 + index,
  };
}
