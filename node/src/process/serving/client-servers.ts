/** Builds the servers of the Sentinel, Redis, cluster and HTTP ports. */
import { CONNECTION_BYTES, SOCKET_BYTES } from '../../../lib/memory/budget.ts';
import type { ConnectionLimiter } from '../../../lib/net/connection-limits.ts';
import { REAL_LOOP } from '../../flow/event-loop.ts';
import { ClientMemory } from '../../flow/memory/client-memory.ts';
import type { AssembledReplica } from '../../replica/assemble.ts';
import type { ReplicaApi } from '../../replica/replica-api.ts';
import { HttpApiServer } from '../../servers/http/server.ts';
import { RespServer } from '../../servers/redis-port/server.ts';
import { ClusterClients } from '../../servers/resp/client/cluster-clients.ts';
import { Diagnostics } from '../../servers/resp/diagnostics/diagnostics.ts';
import { RdbTransfers } from '../../servers/resp/rdb-transfers.ts';
import { Saves } from '../../servers/resp/saves.ts';
import { REVIEW_INTERVAL_MS } from '../../servers/sentinel/limits.ts';
import { MasterAgreement } from '../../servers/sentinel/master-agreement.ts';
import { SentinelServer } from '../../servers/sentinel/server.ts';
import type { RefusalCounts } from '../../servers/sharding/refusal-counts.ts';
import { measureShard } from '../../servers/resp/commands/measure-shard.ts';
import { ShardSurvey } from '../../sharding/survey/shard-survey.ts';
import type { PollingDirectory } from '../../sharding/polling-directory.ts';
import { DiskFiles } from '../../storage/files/disk-files.ts';
import { LogPrinter } from '../../storage/log-printer.ts';
import type { Options } from '../options/options.ts';
import type { Setup } from '../setup/setup.ts';

type Needs = Pick<Setup, 'options' | 'hub' | 'events' | 'tracing' | 'memory' | 'access'>;

export interface ClientServerParts {
  readonly replica: AssembledReplica;
  /** Receives the requests of clients. */
  readonly served: ReplicaApi;
  readonly shards: PollingDirectory;
  readonly shardingRefusals: RefusalCounts;
  readonly limiter: ConnectionLimiter;
}

export function makeClientServers(
  { options, hub, events, tracing, memory: { budget }, access }: Needs,
  { replica, served, shards, shardingRefusals, limiter }: ClientServerParts,
): (RespServer | HttpApiServer | SentinelServer)[] {
  const { listenPorts, sentinel } = options;
  const { availability } = replica.clients;
  const shared = {
    replica: served,
    availability,
    replication: replica.replication,
    sharding: { replication: replica.replication, directory: shards },
    listenHost: options.listenHost,
    observer: events.observe,
    tls: access.tls,
    limiter,
  };
  const diagnostics = new Diagnostics(served, Date.now);
  events.attachDiagnostics(diagnostics);
  const redis = {
    ...shared,
    diagnostics,
    shardingRefusals,
    clusterClients: new ClusterClients(Date.now, replica.peerQueries),
    rdbTransfers: new RdbTransfers(replica.backups, events.observe),
    saves: new Saves(served, (done) => replica.snapshots.request(done), Date.now),
    passwords: access.passwords,
    memory: new ClientMemory(budget.shares.clientsBytes, REAL_LOOP),
    reserve: replica.clientReserve,
    loadBalancer: options.loadBalancer,
    clock: Date.now,
  };
  const agreement = startMasterAgreement(options, served, replica);
  const sentinelServer =
    sentinel &&
    new SentinelServer({
      ...shared,
      masterName: sentinel.masterName,
      agreement,
      portOffset: sentinel.announcedPort - options.addresses.redisPort,
      sentinels: sentinel.addresses,
      listenPort: sentinel.port,
      passwords: access.sentinelPasswords,
    });
  const httpServer = new HttpApiServer({
    ...shared,
    hub,
    memory: redis.memory,
    onCrossSlot: (user, host) => shardingRefusals.addHttpTransaction(user, host),
    traced: tracing !== undefined,
    passwords: access.passwords,
    ownHosts: options.ownHosts,
    listenPort: listenPorts.httpPort,
    crashEnabled: options.crashRoute,
    printLog: new LogPrinter(new DiskFiles(options.directory)),
  });
  for (const part of [redis.memory, httpServer])
    budget.onResize(() => part.resize(budget.shares.clientsBytes));
  const redisServer: RespServer = new RespServer({
    ...redis,
    mode: 'plain',
    arrange: agreement.arrange,
    sharding: { ...shared.sharding, survey: new ShardSurvey(shards, () => measureShard(redisServer)) },
    gateways: { sessions: replica.sessions, routing: availability },
    listenPort: listenPorts.redisPort,
  });
  const clusterServer = new RespServer({ ...redis, mode: 'cluster', listenPort: listenPorts.clusterPort });
  chargeConnections(replica, limiter, redisServer);
  return [...(sentinelServer === undefined ? [] : [sentinelServer]), redisServer, clusterServer, httpServer];
}

function chargeConnections(
  { clientReserve }: AssembledReplica,
  limiter: ConnectionLimiter,
  port: RespServer,
): void {
  const directBytes = CONNECTION_BYTES + SOCKET_BYTES;
  clientReserve.connectionsBytes = () => directBytes * limiter.open + CONNECTION_BYTES * port.streamCount;
  limiter.hasMemory = () => clientReserve.roomBytes >= directBytes;
}

function startMasterAgreement(
  { sentinel }: Options,
  served: ReplicaApi,
  { clients, peerQueries }: AssembledReplica,
): MasterAgreement {
  const agreement = new MasterAgreement({
    replica: served,
    availability: clients.availability,
    queries: peerQueries,
    sentinel,
    clock: () => performance.now(),
  });
  setInterval(() => agreement.review(), REVIEW_INTERVAL_MS).unref();
  return agreement;
}
