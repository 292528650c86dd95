/**
 * Builds a replica from its parts, in layers: each layer uses only the layers before it, and each part is
 * given the parts that it needs by name. The few references to later parts are assignments after the
 * construction. The loop is built last, so the parts reach it through `Turn`, which they must not call while
 * they are being constructed.
 */
import type { Pacer } from '../flow/pacing.ts';
import type { Paxos } from '../paxos/paxos.ts';
import type { Backups } from '../storage/snapshot/backup.ts';
import type { SnapshotKeeper } from '../storage/snapshot/keeper.ts';
import type { Applier } from './apply/applier.ts';
import type { ContentChecks } from './apply/content-checks.ts';
import { ClientService } from './client-service.ts';
import type { Differences } from './digests/differences.ts';
import type { FlowMonitor } from './flow-monitor.ts';
import type { Drain } from './health/drain.ts';
import { StatusReporter } from './status/status.ts';
import type { ClusterAdmin } from './members/cluster-admin.ts';
import type { ClusterVersionUpgrade } from './members/cluster-version-upgrade.ts';
import type { QuarantineMonitor } from './health/quarantine-monitor.ts';
import type { ForkGuard } from './peers/fork-guard.ts';
import type { PeerQueries } from './peers/peer-queries.ts';
import type { PeerRegistry } from './peers/peer-registry.ts';
import { PeerRouter } from './peer-router.ts';
import type { ReplicationApi, ServingGateApi } from './replica-api.ts';
import type { ReplicaOptions } from './replica-options.ts';
import { Replica } from './replica.ts';
import { GatewayExpiry } from './resumable/gateway-expiry.ts';
import type { SessionsApi } from './resumable/sessions-api.ts';
import type { Turn } from './turn.ts';
import { ClientReserve } from './members/client-reserve.ts';
import { MemoryUpdates } from './members/memory-updates.ts';
import { type Base, buildBase } from './layers/base.ts';
import { type Membership, buildMembership } from './layers/membership.ts';
import { type RequestPaths, buildRequestPaths } from './layers/request-paths.ts';
import { type StateKeeping, buildStateKeeping } from './layers/state-keeping.ts';

/** The parts of a replica that its process, or the simulator, connects to the outside world. */
export interface AssembledReplica {
  /** Receives the ticks, and stops the replica. */
  readonly loop: Pick<Replica, 'pace' | 'tick' | 'retire' | 'close'>;
  /** Receives the requests of clients. */
  readonly clients: ClientService;
  /** Receives the requests of resumable connections. */
  readonly sessions: SessionsApi;
  /** Receives the events of the links. */
  readonly router: PeerRouter;
  /** Receives the requests of operators. */
  readonly admin: ClusterAdmin;
  /** Receives the steps of replication between clusters. */
  readonly replication: ReplicationApi;
  /** Receives what the other shards say about this one. */
  readonly servingGate: ServingGateApi;
  /** For inspection only: the loop alone steps the core. */
  readonly core: Omit<Paxos, 'step' | 'applied'>;
  /** For inspection only, and much cheaper than a full status. */
  readonly applier: Pick<
    Applier,
    'applied' | 'digest' | 'store' | 'isPrimary' | 'historySlot' | 'stampMs' | 'replication' | 'onReplayed'
  >;
  readonly peerRegistry: PeerRegistry;
  readonly forkGuard: Pick<ForkGuard, 'position' | 'judge'>;
  readonly differences: Pick<Differences, 'note'>;
  readonly peerQueries: PeerQueries;
  readonly versionUpgrade: ClusterVersionUpgrade;
  readonly memoryUpdates: MemoryUpdates;
  readonly clientReserve: ClientReserve;
  readonly quarantine: Pick<QuarantineMonitor, 'awaitPeers'>;
  readonly drain: Drain;
  readonly flowMonitor: FlowMonitor;
  readonly pacer: Pick<Pacer, 'limitShare'>;
  readonly snapshots: SnapshotKeeper;
  readonly backups: Backups;
  readonly contentChecks: ContentChecks;
}

export function assembleReplica(options: ReplicaOptions): AssembledReplica {
  const { self, observe, log, applier, memory } = options;
  const turn: Turn = {
    step: (event) => loop.step(event),
    wake: () => loop.wake(),
    wakeForReads: () => loop.wakeForReads(),
    releaseStore: (header) => loop.releaseStore(header),
    installSnapshot: (header, store) => loop.installSnapshot(header, store),
    retire: (exit) => loop.retire(exit),
  };
  applier.store.scripts.onLog = (bytes) =>
    observe({ kind: 'notice', name: 'script-log', text: Buffer.from(bytes, 'latin1').toString() });
  const base = buildBase(options);
  const membership = buildMembership(options, turn, base);
  const requests = buildRequestPaths(options, turn, base, membership);
  const state = buildStateKeeping(options, turn, base, membership, requests);
  const layers = { base, membership, requests, state };
  const clients = buildClientService(options, turn, layers);
  const { core, peerQueries } = base;
  const { proposer, relay, memoryAgreement } = requests;
  state.replication.onChange(({ from }) => {
    if (from === 'primary' && !applier.isPrimary) relay.broker.leavePrimaryRole();
    proposer.noteRoleChange();
    clients.noteRoleChange();
  });
  state.replication.onOwnershipChange(() => relay.broker.noteOwnershipChange());
  const gatewayExpiry = new GatewayExpiry({ core, log, sessions: clients.sessions, applier, observe });
  const loop: Replica = buildLoop(options, layers, clients, gatewayExpiry);
  const clientReserve = new ClientReserve(memory, applier, relay.broker.subscriptions);
  return {
    loop,
    clients,
    sessions: clients.sessions,
    router: buildRouter(options, layers, loop),
    admin: membership.admin,
    replication: state.replication,
    servingGate: requests.servingGate,
    core,
    applier,
    peerRegistry: membership.peerRegistry,
    forkGuard: base.forkGuard,
    differences: base.differences,
    peerQueries,
    memoryUpdates: new MemoryUpdates({
      self,
      memory,
      volume: options.volume,
      clientReserve,
      peerQueries,
      memoryAgreement,
    }),
    clientReserve,
    versionUpgrade: base.versionUpgrade,
    quarantine: state.quarantine,
    drain: membership.drain,
    flowMonitor: requests.flowMonitor,
    pacer: requests.flow.pacer,
    snapshots: state.snapshots,
    backups: state.backups,
    contentChecks: state.contentChecks,
  };
}

interface Layers {
  readonly base: Base;
  readonly membership: Membership;
  readonly requests: RequestPaths;
  readonly state: StateKeeping;
}

function buildClientService(
  options: ReplicaOptions,
  turn: Turn,
  { base, membership, requests, state }: Layers,
): ClientService {
  const { self, clock, random, observe, links, log, applier, pendingWrites, memoryPressure } = options;
  const { core, connected, timeKeeper, lifecycle, readiness, disk, differences, versionUpgrade } = base;
  const { peerRegistry, drain, memberHealth } = membership;
  const { availability, admission, servingGate, pendingReads, waitingReads, staleReads, relay, flow } =
    requests;
  const { snapshots, contentChecks, replication } = state;
  const statusReporter = new StatusReporter({
    self,
    clock,
    links,
    log,
    snapshots,
    admission,
    waitingReads,
    connected,
    core,
    applier,
    peerRegistry,
    contentChecks,
    replication,
    differences,
    lifecycle,
    drain,
    readiness,
    disk,
    memberHealth,
    memoryPressure,
    versionUpgrade,
  });
  return new ClientService({
    clock,
    random,
    observe,
    turn,
    core,
    applier,
    timeKeeper,
    lifecycle,
    readiness,
    availability,
    admission,
    servingGate,
    pendingWrites,
    pendingReads,
    waitingReads,
    staleReads,
    broker: relay.broker,
    peerQueries: base.peerQueries,
    flow,
    statusReporter,
  });
}

function buildLoop(
  options: ReplicaOptions,
  { base, membership, requests, state }: Layers,
  clients: ClientService,
  gatewayExpiry: GatewayExpiry,
): Replica {
  const { log, links, applier, pendingWrites, largeScripts } = options;
  const { core, outbox, peerQueries, timeKeeper, forkGuard, versionUpgrade } = base;
  const { lifecycle, readiness, disk, watchdog } = base;
  const { peerRegistry, memberHealth, admin, sickDiskTransfer, drain } = membership;
  const { flowMonitor, proposer, memoryAgreement, relay } = requests;
  const { backups, applyLoop, snapshots, contentChecks, digestComparison } = state;
  const { usageExchange, replication, quarantine } = state;
  const parts = {
    core,
    log,
    links,
    outbox,
    peerQueries,
    timeKeeper,
    clients,
    gatewayExpiry,
    flowMonitor,
    pendingWrites,
    proposer,
    backups,
    memoryAgreement,
    relay,
    applier,
    applyLoop,
    snapshots,
    largeScripts,
    contentChecks,
    digestComparison,
    usageExchange,
    replication,
    peerRegistry,
    forkGuard,
    memberHealth,
    admin,
    sickDiskTransfer,
    versionUpgrade,
    quarantine,
    lifecycle,
    readiness,
    disk,
    watchdog,
    drain,
  };
  return new Replica(parts, options, options.restored.chosen);
}

function buildRouter(
  { observe, applier, largeScripts }: ReplicaOptions,
  { base, membership: { peerRegistry }, requests, state }: Layers,
  loop: Replica,
): PeerRouter {
  const { core, connected, lifecycle, versionUpgrade, peerQueries, forkGuard, disk, timeKeeper } = base;
  const { memoryAgreement, proposer, relay, flowMonitor, staleReads } = requests;
  const { applyLoop, catchUpServer, snapshots, digestComparison, usageExchange } = state;
  return new PeerRouter(loop, {
    observe,
    connected,
    core,
    applier,
    lifecycle,
    applyLoop,
    peerRegistry,
    versionUpgrade,
    memoryAgreement,
    largeScripts,
    proposer,
    catchUpServer,
    snapshots,
    relay,
    peerQueries,
    digestComparison,
    forkGuard,
    disk,
    timeKeeper,
    flowMonitor,
    staleReads,
    usageExchange,
  });
}
