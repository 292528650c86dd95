/** What `npm start` prints. */
import { suggestedCommand } from '../lib/suggested-command.ts';
import { type Ownership, rangeText } from '../lib/sharding/ownership.ts';
import type { CredentialFiles } from '../src/process/options/credential-options.ts';
import type { SentinelChoice } from '../src/process/options/sentinel-options.ts';
import type { Addresses } from '../src/paxos/configuration.ts';
import { addressesOf, type LocalOptions, shardAddresses, shardPortBase } from './options.ts';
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
export function describeCluster(
  addresses: readonly Addresses[],
  leader: number,
  access: CredentialFiles,
  sentinel?: SentinelChoice,
  gatewayPort?: number,
): string {
  const host = addresses[0]?.host ?? '';
  const rows = addresses.map((each, index) => [
    `${index}`,
    ...[each.redisPort, each.clusterPort, each.httpPort, each.adminPort, each.peerPort].map(String),
    index === leader ? 'leader' : 'follower',
  ]);
  const table = tableLines([['replica', 'redis', 'cluster', 'http', 'admin', 'peers', 'role'], ...rows], 9);
  const port = addresses[leader]?.redisPort;
  return [
    `The cluster is ready on ${host}:`,
    ...table,
    `Connect with redis-cli: redis-cli -p ${port}${redisCliOptions(access)}`,
    ...closingLines(addresses, access, sentinel, gatewayPort),
  ].join('\n');
}

/** Like `describeCluster`, with one row for each shard. `local` has the shards that this process runs. */
export function describeShards(
  shards: readonly Ownership[],
  local: readonly number[],
  options: LocalOptions,
): string {
  const { access, sentinel, gatewayPort, replicas } = options;
  const ports = (first: number): string => (replicas === 1 ? `${first}` : `${first}-${first + replicas - 1}`);
  const rows = shards
    .toSorted((one, other) => one.shard - other.shard)
    .map(({ shard, slots }) => {
      const { redisPort, clusterPort, httpPort, adminPort, peerPort } = addressesOf(
        shardPortBase(options, shard),
        0,
      );
      const cells = [redisPort, clusterPort, httpPort, adminPort, peerPort].map(ports);
      return [`${shard}`, rangeText(slots), ...(local.includes(shard) ? cells : ['(runs elsewhere)'])];
    });
  const { host, clusterPort } = addressesOf(options.portBase, 0);
  return [
    `The cluster is ready on ${host}, with ${shards.length === 1 ? 'one shard' : `${shards.length} shards`}:`,
    ...tableLines([['shard', 'hash slots', 'redis', 'cluster', 'http', 'admin', 'peers'], ...rows], 13),
    `Connect with redis-cli: redis-cli -c -p ${clusterPort}${redisCliOptions(access)}`,
    ...closingLines(shardAddresses(options, 0), access, sentinel, gatewayPort),
  ].join('\n');
}

function tableLines(rows: readonly (readonly string[])[], width: number): string[] {
  return ['', ...rows.map((row) => `  ${row.map((cell) => cell.padEnd(width)).join('')}`.trimEnd()), ''];
}

function closingLines(
  addresses: readonly Addresses[],
  access: CredentialFiles,
  sentinel: SentinelChoice | undefined,
  gatewayPort: number | undefined,
): string[] {
  const scheme = access.tls === undefined ? 'http' : 'https';
  return [
    ...(gatewayPort === undefined
      ? []
      : [`Connect through the gateway: redis-cli -p ${gatewayPort}${redisCliOptions(access)}`]),
    ...(sentinel === undefined ? [] : [describeSentinel(sentinel, addresses)]),
    `Open the console: ${scheme}://${addresses[0]?.host}:${addresses[0]?.adminPort}/console/`,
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

function describeSentinel({ port, masterName }: SentinelChoice, addresses: readonly Addresses[]): string {
  const sentinels = addresses.map(({ host }, index) => `${host}:${port + index}`);
  return `Sentinel clients ask for ${masterName} at ${sentinels.join(', ')}`;
}

/** The credentials for `redis-cli`; the password stays in its file. */
function redisCliOptions({ password, tls }: CredentialFiles): string {
  const secure = tls === undefined ? '' : ` --tls --cacert ${suggestedCommand([tls.authority])}`;
  const shown = tls?.clientAuthority === undefined ? '' : ' --cert CERTIFICATE --key KEY';
  const given = password === undefined ? '' : ` -a "$(head -n 1 ${suggestedCommand([password])})"`;
  return secure + shown + given;
}
