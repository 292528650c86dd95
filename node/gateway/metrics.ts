/** The metrics of the gateway. They are formatted here, because a library would cost megabytes. */
import { SLOW_PIPELINE_WAITS } from '../lib/gateway-protocol/shard-rules.ts';
import { PAXOSKV_VERSION } from '../lib/release.ts';
import { CLOSE_REASONS, type GatewayEvent, MOVE_REASONS } from './core/gateway-io.ts';
import type { Gateway } from './core/gateway.ts';
import type { Link } from './core/link.ts';

export class Counters {
  connections = 0;
  refusedConnections = 0;
  receivedBytes = 0;
  sentBytes = 0;
  dividedCommands = 0;
  slowedPipelines = 0;
  refusedRetries = 0;
  readonly moved: Record<string, number> = Object.fromEntries(MOVE_REASONS.map((reason) => [reason, 0]));
  readonly closed: Record<string, number> = Object.fromEntries(CLOSE_REASONS.map((reason) => [reason, 0]));

  observe(event: GatewayEvent): void {
    if (event.kind === 'divided') this.dividedCommands += 1;
    if (event.kind === 'retry') this.refusedRetries += 1;
    if (event.kind === 'slowed') this.slowedPipelines += 1;
    if (event.kind !== 'moved' && event.kind !== 'closed') return;
    const counts = this[event.kind];
    counts[event.reason] = (counts[event.reason] ?? 0) + 1;
  }
}

export interface MetricSources {
  readonly gateway: Gateway;
  readonly counters: Counters;
  readonly isReady: boolean;
  readonly unreachable: number;
  /** The expiry times of the gateway's certificates. */
  readonly certificateEndsMs: readonly number[];
}

export interface GatewayMetric {
  readonly name: string;
  readonly type: 'counter' | 'gauge';
  readonly help: string;
  readonly labelNames: readonly string[];
  /** A metric with a label returns a number for each value of the label. */
  readonly read: (sources: MetricSources) => number | Readonly<Record<string, number>> | undefined;
}

export const GATEWAY_METRICS: readonly GatewayMetric[] = [
  metric(
    'build_info',
    'Always 1. The label is the release of the gateway.',
    () => ({ [PAXOSKV_VERSION]: 1 }),
    'version',
  ),
  metric('ready', '1 if the readiness probe succeeds, and 0 otherwise.', ({ isReady }) => Number(isReady)),
  metric(
    'available',
    '1 if a serving replica of the primary with a quorum can be reached in every shard, and 0 otherwise.',
    ({ gateway }) => Number(gateway.isAvailable),
  ),
  metric(
    'shard_available',
    '1 if a serving replica of the shard with a quorum can be reached, and 0 otherwise. Absent without shards.',
    ({ gateway: { shards } }) =>
      shards.count === 0
        ? undefined
        : Object.fromEntries(shards.needed.map((shard) => [shard.number, Number(shard.isAvailable)])),
    'shard',
  ),
  metric(
    'replicas',
    'Known replicas, by state: serving, standby, unavailable (connected, but not usable) or unreachable (counted by address).',
    ({ gateway: { shards, links }, unreachable }) => {
      const serving = new Set(shards.all.flatMap(({ replicas }) => replicas.usable));
      const standby = new Set(shards.all.flatMap(({ replicas }) => replicas.standingBy));
      return {
        serving: countReplicas(serving),
        standby: countReplicas(standby),
        unavailable: countReplicas(links.keys().filter((link) => !serving.has(link) && !standby.has(link))),
        unreachable,
      };
    },
    'state',
  ),
  metric(
    'preferred_replica',
    'Always 1. The label is the replica that new connections use. Each available shard has one.',
    ({ gateway: { shards } }) =>
      Object.fromEntries(
        shards.all.flatMap(({ replicas: { preferred } }) =>
          preferred ? [[preferred.socket.address, 1]] : [],
        ),
      ),
    'address',
  ),
  metric(
    'round_trip_seconds',
    'The shortest recent round-trip time to a replica. Absent until it is known.',
    ({ gateway }) =>
      Object.fromEntries(
        [...gateway.links.keys()].flatMap(({ socket, distance: { roundTripMs } }) =>
          roundTripMs === undefined ? [] : [[socket.address, roundTripMs / 1_000]],
        ),
      ),
    'address',
  ),
  metric('connections', 'Open connections of applications.', ({ gateway }) => gateway.connections.size),
  metric(
    'waiting_connections',
    'Connections that are waiting for a replica with a quorum.',
    ({ gateway }) => [...gateway.connections].filter((connection) => connection.isWaiting).length,
  ),
  metric(
    'connections_total',
    'Connections accepted from applications.',
    ({ counters }) => counters.connections,
  ),
  metric(
    'refused_connections_total',
    'Connections refused at the connection limit.',
    ({ counters }) => counters.refusedConnections,
  ),
  metric(
    'moves_total',
    'Moves of connections, by reason: failure (of the replica), detached (at its request), leader, nearest (to a follower that is nearer) or redirected (to another shard).',
    ({ counters }) => counters.moved,
    'reason',
  ),
  metric(
    'closed_connections_total',
    `Closed connections, by reason: ${CLOSE_REASONS.join(', ')}.`,
    ({ counters }) => counters.closed,
    'reason',
  ),
  metric(
    'refused_retries_total',
    'Writes that were refused with UNKNOWNOUTCOME, because a client had abandoned the same write.',
    ({ counters }) => counters.refusedRetries,
  ),
  metric(
    'divided_commands_total',
    'Commands such as MGET and DEL that were divided by hash slot.',
    ({ counters }) => counters.dividedCommands,
  ),
  metric(
    'slowed_pipelines_total',
    `Pipelines that were slow because pipeline-order is connection. A pipeline counts once for every ${SLOW_PIPELINE_WAITS} times that it waits to change shards.`,
    ({ counters }) => counters.slowedPipelines,
  ),
  metric(
    'received_bytes_total',
    'Bytes received from applications.',
    ({ counters }) => counters.receivedBytes,
  ),
  metric('sent_bytes_total', 'Bytes sent to applications.', ({ counters }) => counters.sentBytes),
  metric(
    'buffered_bytes',
    'Memory of unanswered requests and undelivered replies.',
    ({ gateway }) => gateway.budget.usedBytes,
  ),
  metric(
    'buffer_limit_bytes',
    'The limit for buffered requests and replies.',
    ({ gateway }) => gateway.budget.limitBytes,
  ),
  metric('resident_memory_bytes', 'Resident memory of the process.', () => process.memoryUsage.rss()),
  metric('cpu_seconds_total', 'User and system CPU time of the process.', () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1e6;
  }),
  metric(
    'tls_certificate_expiry_timestamp_seconds',
    "The Unix time at which the first of the gateway's certificates expires. Absent if it has none.",
    ({ certificateEndsMs }) =>
      certificateEndsMs.length === 0 ? undefined : Math.min(...certificateEndsMs) / 1_000,
  ),
];

/** Returns all metrics in the text format of Prometheus. */
export function metricsText(sources: MetricSources): string {
  return GATEWAY_METRICS.map(({ name, type, help, labelNames, read }) => {
    const value = read(sources) ?? {};
    const samples =
      typeof value === 'number'
        ? [`${name} ${value}\n`]
        : Object.entries(value).map(([label, each]) => `${name}{${labelNames[0]}="${label}"} ${each}\n`);
    return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${samples.join('')}`;
  }).join('');
}

function metric(suffix: string, help: string, read: GatewayMetric['read'], label?: string): GatewayMetric {
  const type = suffix.endsWith('_total') ? 'counter' : 'gauge';
  return {
    name: `paxoskv_gateway_${suffix}`,
    type,
    help,
    labelNames: label === undefined ? [] : [label],
    read,
  };
}

/** The address of a Service or a load balancer adds a second link to one of the replicas. */
function countReplicas(links: Iterable<Link>): number {
  return new Set(
    Array.from(links, (link) =>
      link.lastStatus?.cluster ? `${link.lastStatus.cluster} ${link.lastStatus.id}` : link,
    ),
  ).size;
}
