/** Builds the server of the admin port. */
import { setTimeout as delay } from 'node:timers/promises';
import type { ReplicaFindings } from '../../../lib/admin-api/sharding-findings.ts';
import type { ShardUpgrade } from '../../../lib/admin-api/upgrade-progress.ts';
import type { ConnectionLimiter } from '../../../lib/net/connection-limits.ts';
import { PAXOSKV_VERSION } from '../../../lib/release.ts';
import type { ReplicaStatus } from '../../replica/replica-api.ts';
import type { Started } from '../../replica/start.ts';
import { LogFeed } from '../../servers/admin/log-feed.ts';
import { LogReaders } from '../../servers/admin/log-readers.ts';
import { AdminServer } from '../../servers/admin/server.ts';
import { ShardRoutes } from '../../servers/admin/shard-routes.ts';
import { SharedRetention } from '../../servers/admin/shared-retention.ts';
import type { GatewayLinks } from '../../servers/gateway/link/gateway-links.ts';
import { RespServer } from '../../servers/redis-port/server.ts';
import { measureShard } from '../../servers/resp/commands/measure-shard.ts';
import type { PollingDirectory } from '../../sharding/polling-directory.ts';
import type { ClosableGroup } from '../closable.ts';
import type { Setup } from '../setup/setup.ts';
import { capacityOf } from './capacity-watch.ts';
import { UpgradeFinisher } from './upgrade-finisher.ts';

type Needs = Omit<Setup, 'exit' | 'hub' | 'tracing'>;

export interface AdminServerParts {
  readonly started: Started;
  readonly status: () => ReplicaStatus;
  readonly shards: PollingDirectory;
  readonly clientServers: ClosableGroup;
  readonly shardingFindings: () => ReplicaFindings;
  readonly limiter: ConnectionLimiter;
}

export function makeAdminServer(setup: Needs, parts: AdminServerParts): AdminServer {
  const { options, logger, monitor, events, access, liveness } = setup;
  const { shards, clientServers } = parts;
  const { replica, log } = parts.started;
  const feed = new LogFeed(replica);
  events.attachFeed(feed);
  const redisServer = clientServers.open
    .filter((each) => each instanceof RespServer)
    .find(({ mode }) => mode === 'plain');
  const measure = redisServer && (() => measureShard(redisServer));
  const gatewayLinks = (): GatewayLinks[] =>
    clientServers.open.flatMap((server) => (server instanceof RespServer ? (server.links ?? []) : []));
  const readers = new LogReaders();
  const finisher = new UpgradeFinisher({
    waitMs: options.finishUpgradeAfterMs,
    replica: replica.clients,
    admin: replica.admin,
    queries: replica.peerQueries,
    directory: shards,
    logReaders: () => readers.recent(),
    notice: events.notice,
  });
  const upgrade = (): ShardUpgrade | undefined => finisher.shardAnswer();
  return new AdminServer({
    replica: { status: parts.status },
    admin: replica.admin,
    replication: replica.replication,
    shardRoutes: new ShardRoutes({ directory: shards, replica: replica.clients, measure, upgrade }),
    readers,
    upgradeOf: (status) => finisher.progress(status),
    pacer: replica.pacer,
    ownHosts: options.ownHosts,
    listenHost: options.listenHost,
    listenPort: options.listenPorts.adminPort,
    secrets: access.clusterSecrets,
    isSecretOptional: options.access.isSecretOptional,
    standbySecrets: access.standbySecrets,
    passwords: access.passwords,
    tls: access.tls,
    observer: events.observe,
    limiter: parts.limiter,
    liveness,
    metrics: monitor.metrics,
    log,
    feed,
    retention: new SharedRetention(replica.snapshots.retention, replica.peerQueries),
    digests: monitor.digests,
    appliedWork: () => replica.snapshots.appliedWork,
    backups: replica.backups,
    contentChecks: replica.contentChecks,
    disconnectClients: () => disconnectClients(setup, clientServers),
    takeSnapshot: (done) => replica.snapshots.request(done),
    release: PAXOSKV_VERSION,
    capacityOf: (status) => capacityOf(setup, status),
    slowedGateways: () => gatewayLinks().flatMap(({ slowedGateways }) => slowedGateways.names),
    console: {
      shardingFindings: parts.shardingFindings,
      replica: replica.clients,
      latencies: () => monitor.metrics.latencies,
      writeUnderWayMs: () => monitor.writes.underWayMs,
      recentEvents: events.recent,
      directory: shards,
      passwords: access.passwords,
      clientsShowCertificates: options.access.tls?.clientAuthority !== undefined,
      writes: options.consoleWrites,
    },
    logger,
  });
}

/**
 * The drain time lets a load balancer drop this replica first, so that the clients reconnect to another one.
 */
async function disconnectClients(
  { options, events: { notice } }: Needs,
  clientServers: ClosableGroup,
): Promise<number> {
  await delay(options.drainMs);
  const servers = clientServers.open.filter((server) => server instanceof RespServer);
  const counts = await Promise.all(servers.map((server) => server.disconnectClients()));
  const closed = counts.reduce((sum, count) => sum + count, 0);
  notice('clients-closed', `closed connections of Redis clients at the request of the admin port: ${closed}`);
  return closed;
}
