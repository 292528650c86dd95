/** What `npm start` prints. */
import { suggestedCommand } from '../lib/suggested-command.ts';
import { type Ownership, rangeText } from '../lib/sharding/ownership.ts';
import type { CredentialFiles } from '../src/process/options/credential-options.ts';
import type { SentinelChoice } from '../src/process/options/sentinel-options.ts';
import type { Addresses } from '../src/paxos/configuration.ts';
import { addressesOf, LOCAL_HOST, type LocalOptions, shardAddresses, shardPortBase } from './options.ts';
import type { ReplicaProcessEvent } from './replica-process.ts';

/** Undefined for an event that needs no line. `program` names a process that is not a replica. */
export function describeEvent(event: ReplicaProcessEvent, program?: string): string | undefined {
  const name = program ?? `replica ${event.index}`;
  switch (event.kind) {
    case 'started':
      return `${name} started, pid ${event.pid}`;
    case 'line':
      return `[${program ?? event.index}] ${event.text}`;
    case 'died':
      return `${name} (pid ${event.pid}) died: ${event.how}`;
    case 'restarting':
      return event.delayMs === 0 ? undefined : `restarting ${name} in ${event.delayMs} ms`;
    case 'givenUp':
      return `not restarting ${name}: ${event.reason}`;
  }
}

/** The ports of all replicas, and how to connect. */
export function describeCluster(leader: number, options: LocalOptions): string {
  const addresses = shardAddresses(options, 0);
  const columns = portColumns(options);
  const rows = addresses.map((each, index) => [
    `${index}`,
    ...Object.values(columns).map((name) => `${each[name]}`),
    index === leader ? 'leader' : 'follower',
  ]);
  return [
    `The cluster is ready on ${LOCAL_HOST}:`,
    ...tableLines([['replica', ...Object.keys(columns), 'role'], ...rows], 9),
    ...closingLines(`-p ${addresses[leader]?.redisPort}`, options),
  ].join('\n');
}

/** Like `describeCluster`, with one row for each shard. `local` has the shards that this process runs. */
export function describeShards(
  shards: readonly Ownership[],
  local: readonly number[],
  options: LocalOptions,
): string {
  const { replicas } = options;
  const columns = portColumns(options);
  const ports = (first: number): string => (replicas === 1 ? `${first}` : `${first}-${first + replicas - 1}`);
  const rows = shards
    .toSorted((one, other) => one.shard - other.shard)
    .map(({ shard, slots }) => {
      const first = addressesOf(shardPortBase(options, shard), 0);
      const cells = Object.values(columns).map((name) => ports(first[name]));
      return [`${shard}`, rangeText(slots), ...(local.includes(shard) ? cells : ['(runs elsewhere)'])];
    });
  return [
    `The cluster is ready on ${LOCAL_HOST}, with ${shards.length === 1 ? 'one shard' : `${shards.length} shards`}:`,
    ...tableLines([['shard', 'hash slots', ...Object.keys(columns)], ...rows], 13),
    ...closingLines(`-c -p ${addressesOf(options.portBase, 0).clusterPort}`, options),
  ].join('\n');
}

/** Ports on which Redis clients would bypass the gateway are not shown. */
function portColumns({ gatewayPort }: LocalOptions): Record<string, Exclude<keyof Addresses, 'host'>> {
  return {
    ...(gatewayPort === undefined && { redis: 'redisPort', cluster: 'clusterPort' }),
    http: 'httpPort',
    admin: 'adminPort',
    peers: 'peerPort',
  };
}

function tableLines(rows: readonly (readonly string[])[], width: number): string[] {
  return ['', ...rows.map((row) => `  ${row.map((cell) => cell.padEnd(width)).join('')}`.trimEnd()), ''];
}

/** `direct` has the options with which `redis-cli` connects if there is no gateway. */
function closingLines(direct: string, options: LocalOptions): string[] {
  const { access, sentinel, gatewayPort, portBase, replicas } = options;
  const isSecure = access.tls !== undefined;
  const url = `${isSecure ? 'rediss' : 'redis'}://${LOCAL_HOST}:${gatewayPort}`;
  return [
    ...(gatewayPort === undefined ? [] : [`Applications connect to the gateway: ${url}`]),
    `Connect with redis-cli: redis-cli ${gatewayPort === undefined ? direct : `-p ${gatewayPort}`}${redisCliOptions(access)}`,
    ...(sentinel === undefined ? [] : [describeSentinel(sentinel, replicas)]),
    `Open the console: ${isSecure ? 'https' : 'http'}://${LOCAL_HOST}:${addressesOf(portBase, 0).adminPort}/console/`,
    'Press Ctrl-C to stop the cluster. The data is kept.',
  ];
}

/** The command that makes this standby the primary. It needs the full secret of the other cluster. */
export function describeSwitchover(
  primary: string,
  [own]: readonly Addresses[],
  { access, peerAccess = {} }: Pick<LocalOptions, 'access' | 'peerAccess'>,
): string {
  const values = {
    endpoints: primary.replace('http://', ''),
    'cluster-secret-file': peerAccess['primary-secret-file'] && 'SECRET_OF_THE_PRIMARY',
    'tls-ca-file': peerAccess['primary-ca-file'],
    to: `${own?.host}:${own?.adminPort}`,
    'to-secret-file': access.isSecretOptional === true ? access.password : access.clusterSecret,
    'to-ca-file': access.tls?.authority,
  };
  const options = Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, value],
  );
  return `To make it the primary: ${suggestedCommand(['paxosctl', 'switchover', ...options])}`;
}

function describeSentinel({ port, masterName }: SentinelChoice, replicas: number): string {
  const sentinels = Array.from({ length: replicas }, (_, index) => `${LOCAL_HOST}:${port + index}`);
  return `Sentinel clients ask for ${masterName} at ${sentinels.join(', ')}`;
}

/** The credentials for `redis-cli`; the password stays in its file. */
function redisCliOptions({ password, tls }: CredentialFiles): string {
  const secure = tls === undefined ? '' : ` --tls --cacert ${suggestedCommand([tls.authority])}`;
  const shown = tls?.clientAuthority === undefined ? '' : ' --cert CERTIFICATE --key KEY';
  const given = password === undefined ? '' : ` -a "$(head -n 1 ${suggestedCommand([password])})"`;
  return secure + shown + given;
}
