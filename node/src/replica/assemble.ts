/**
 * Builds a replica from its parts, in layers: each layer uses only the layers before it, and each part is
 * given the parts that it needs by name. The few references to later parts are assignments after the
 * construction. The loop is built last, so the parts reach it through `Turn`, which they must not call while
 * they are being constructed.
 */
import { FlowControl } from '../flow/flow-control.ts';
import { COST_BYTES, REQUEST_BYTES } from '../flow/limits.ts';
import type { Pacer } from '../flow/pacing.ts';
import type { ReplicaId } from '../paxos/ballot.ts';
import { Paxos } from '../paxos/paxos.ts';
import { Backups } from '../storage/snapshot/backup.ts';
import { SNAPSHOT_SIZES, SnapshotKeeper } from '../storage/snapshot/keeper.ts';
import type { Applier } from './apply/applier.ts';
import { ApplyLoop } from './apply/apply-loop.ts';
import { FlushReporter } from './apply/flush-reporter.ts';
import { ContentChecks } from './apply/content-checks.ts';
import { Availability } from './availability.ts';
import { WaitingReads } from './blocking/waiting-reads.ts';
import { ClientService } from './client-service.ts';
import { Differences } from './digests/differences.ts';
import { DigestComparison } from './digests/digest-comparison.ts';
import { UsageExchange } from './eviction/usage-exchange.ts';
import { FlowMonitor } from './flow-monitor.ts';
import { DiskMonitor } from './health/disk-monitor.ts';
import { DiskWatchdog } from './health/disk-watchdog.ts';
import { Drain } from './health/drain.ts';
import { Lifecycle } from './health/lifecycle.ts';
import { Readiness } from './health/readiness.ts';
import { StatusReporter } from './status/status.ts';
import { UNWRITTEN_BYTES_MAX } from './limits.ts';
import { ClusterAdmin } from './members/cluster-admin.ts';
import { ClusterVersionUpgrade } from './members/cluster-version-upgrade.ts';
import { SickDiskTransfer } from './members/sick-disk-transfer.ts';
import { MemberHealth } from './members/member-health.ts';
import { QuarantineMonitor } from './health/quarantine-monitor.ts';
import { CatchUpServer } from './peers/catch-up-server.ts';
import { ForkGuard } from './peers/fork-guard.ts';
import { Outbox } from './peers/outbox.ts';
import { PeerQueries } from './peers/peer-queries.ts';
import { ClusterIdentity, PeerRegistry } from './peers/peer-registry.ts';
import { PeerRouter } from './peer-router.ts';
import { MessageRelay } from './pubsub/message-relay.ts';
import { PendingReads } from './reads/pending-reads.ts';
import { ReadGuard } from './apply/read-guard.ts';
import { StaleReads } from './reads/stale-reads.ts';
import type { ReplicationApi, ServingGateApi } from './replica-api.ts';
import type { ReplicaOptions } from './replica-options.ts';
import { Replica } from './replica.ts';
import { GatewayExpiry } from './resumable/gateway-expiry.ts';
import type { SessionsApi } from './resumable/sessions-api.ts';
import { ServingGate } from './sharding/serving-gate.ts';
import { ReplicationService } from './standby/replication-service.ts';
import { RestartGuard } from './standby/restart-guard.ts';
import { TimeKeeper } from './time/time-keeper.ts';
import type { Turn } from './turn.ts';
import { Proposer } from './proposals/proposer.ts';
import { MemoryAgreement } from './members/memory-agreement.ts';
import { WriteAdmission } from './writes/write-admission.ts';
import { MemoryUpdates } from './members/memory-updates.ts';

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
  state.replication.onChange(() => {
    proposer.noteRoleChange();
    clients.noteRoleChange();
  });
  state.replication.onOwnershipChange((change) => relay.noteOwnershipChange(change));
  const gatewayExpiry = new GatewayExpiry({ core, log, sessions: clients.sessions, applier, observe });
  const loop: Replica = buildLoop(options, layers, clients, gatewayExpiry);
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
    memoryUpdates: new MemoryUpdates({ self, memory, peerQueries, memoryAgreement }),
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

/** The consensus core, and the state that most other parts share. */
interface Base {
  readonly core: Paxos;
  readonly outbox: Outbox;
  readonly connected: Set<ReplicaId>;
  readonly peerQueries: PeerQueries;
  readonly identity: ClusterIdentity;
  readonly timeKeeper: TimeKeeper;
  readonly versionUpgrade: ClusterVersionUpgrade;
  readonly watchdog: DiskWatchdog;
  readonly disk: DiskMonitor;
  readonly readiness: Readiness;
  readonly lifecycle: Lifecycle;
  readonly forkGuard: ForkGuard;
  readonly differences: Differences;
}

function buildBase(options: ReplicaOptions): Base {
  const { self, clock, observe, random, timing, lease, memory } = options;
  // The flow control windows of three replicas may all be waiting for the same disk.
  const { unwrittenBytesMax = Math.min(3 * memory.logBytes, UNWRITTEN_BYTES_MAX) } = options;
  const { log, links, applier, pendingWrites, forkPointStore } = options;
  const windowBytes = memory.logCacheBytes;
  const isCopy = options.copied !== undefined;
  const { startedAtMs, restored } = options;
  const core = new Paxos({ self, timing, lease, random, windowBytes, isCopy, startedAtMs }, restored);
  const outbox = new Outbox(links, observe);
  const connected = new Set<ReplicaId>();
  const watchdog = new DiskWatchdog(log, observe);
  const identity = new ClusterIdentity(log, options.cluster);
  return {
    core,
    outbox,
    connected,
    peerQueries: new PeerQueries(core, outbox, connected),
    identity,
    timeKeeper: new TimeKeeper(core, applier, outbox, { self, clock, observe }),
    versionUpgrade: new ClusterVersionUpgrade(self, core, options.versionMax),
    watchdog,
    disk: new DiskMonitor(core, outbox, { self, log, pendingWrites, unwrittenBytesMax, watchdog }),
    readiness: new Readiness(),
    lifecycle: new Lifecycle(applier, options.divergence),
    forkGuard: new ForkGuard({ self, core, applier, links, identity, isCopy, forkPointStore }),
    differences: new Differences(clock, observe),
  };
}

/** The parts that track and change the members and the leader. */
interface Membership {
  readonly peerRegistry: PeerRegistry;
  readonly memberHealth: MemberHealth;
  readonly admin: ClusterAdmin;
  readonly sickDiskTransfer: SickDiskTransfer;
  readonly drain: Drain;
}

function buildMembership(
  options: ReplicaOptions,
  turn: Turn,
  { core, identity, connected, disk, versionUpgrade }: Base,
): Membership {
  const { self, start, incarnation, addresses, timing, clock, observe } = options;
  const peerRegistry = new PeerRegistry(core, identity, { self, start, incarnation });
  const memberHealth = new MemberHealth(core, { self, timing, connected, disk, turn });
  const admin = new ClusterAdmin(core, {
    self,
    addresses,
    memberHealth,
    clock,
    versionUpgrade,
    connected,
    applier: options.applier,
    peerRegistry,
    turn,
  });
  const hasTransferTarget = (): boolean =>
    core.configurations.latest?.members.some(({ id, voter }) => voter && connected.has(id)) === true;
  const drain = new Drain(core, admin, { observe, hasTransferTarget });
  const sickDiskTransfer = new SickDiskTransfer(core, { self, disk, memberHealth, admin, observe });
  disk.succession = sickDiskTransfer;
  return { peerRegistry, memberHealth, admin, sickDiskTransfer, drain };
}

/** The parts that carry writes, reads and pub/sub messages. */
interface RequestPaths {
  readonly availability: Availability;
  readonly restartGuard: RestartGuard;
  readonly servingGate: ServingGate;
  readonly admission: WriteAdmission;
  readonly memoryAgreement: MemoryAgreement;
  readonly proposer: Proposer;
  readonly pendingReads: PendingReads;
  readonly waitingReads: WaitingReads;
  readonly staleReads: StaleReads;
  readonly relay: MessageRelay;
  readonly flow: FlowControl;
  readonly flowMonitor: FlowMonitor;
}

function buildRequestPaths(
  options: ReplicaOptions,
  { wake }: Turn,
  base: Base,
  { drain }: Membership,
): RequestPaths {
  const { self, incarnation, clock, observe, random, readFailed, links, memory } = options;
  const { applier, pendingWrites, memoryPressure, lease, quorumLossTimeoutMs, standbyNewsMs } = options;
  const { core, outbox, connected, peerQueries, timeKeeper, readiness, lifecycle, disk, watchdog } = base;
  const readGuard = new ReadGuard(readFailed);
  const pendingReads = new PendingReads(Math.floor(random() * 2 ** 46), readGuard, pendingWrites.costs);
  const queues: LaterQueues = { heldWrites: { cost: 0 }, messages: { cost: 0 } };
  const flow = buildFlowControl(options, pendingReads, queues);
  const restartGuard = new RestartGuard({ core, applier, peerQueries, clock, observe, standbyNewsMs });
  const servingGate = new ServingGate(wake);
  const availability = new Availability({
    core,
    drain,
    lifecycle,
    readiness,
    stalls: flow.stalls,
    pendingWrites,
    disk,
    watchdog,
    links,
    lease,
    quorumLossTimeoutMs,
  });
  const waitingReads = new WaitingReads({
    store: () => applier.store,
    nowMs: () => clock.nowMs(),
    guard: readGuard,
    availability,
    read: (code, args, sink, token) => pendingReads.add(code, args, sink, token, clock.nowMs()),
  });
  const admission = new WriteAdmission({
    self,
    incarnation,
    clock,
    observe,
    core,
    applier,
    pendingWrites,
    waitingReads,
    readiness,
    availability,
    lifecycle,
    memoryPressure,
    restartGuard,
    servingGate,
    queue: flow.writes,
    wake,
  });
  const relay = new MessageRelay(core, outbox, {
    self,
    incarnation,
    applier,
    clock,
    memory,
    readiness,
    connected,
    wake,
    write: (code, args, sink, token) => admission.write(code, args, sink, token),
  });
  queues.heldWrites = admission.heldWrites;
  queues.messages = relay.pending;
  const { memoryAgreement, proposer } = buildProposer(options, wake, base, flow, relay);
  return {
    availability,
    restartGuard,
    servingGate,
    admission,
    memoryAgreement,
    proposer,
    pendingReads,
    waitingReads,
    staleReads: new StaleReads(core, applier, readiness, { clock, random, time: timeKeeper, readFailed }),
    relay,
    flow,
    flowMonitor: new FlowMonitor(flow, {
      core,
      pendingWrites,
      pendingReads,
      relay,
      proposer,
      applier,
      links,
      outbox,
      connected,
      clock,
      watchdog,
    }),
  };
}

function buildProposer(
  options: ReplicaOptions,
  wake: Turn['wake'],
  { core, outbox, connected, timeKeeper }: Base,
  { pacer, round }: FlowControl,
  { broker }: MessageRelay,
): Pick<RequestPaths, 'memoryAgreement' | 'proposer'> {
  const { self, clock, after, observe, applier, pendingWrites, memory, sharedCeiling } = options;
  const own = { scriptMemory: memory.commandBytes, dataMemory: memory.dataBytes };
  const memoryAgreement = new MemoryAgreement(core, {
    self,
    own,
    sharedCeiling,
    applier,
    connected,
    observe,
  });
  const proposer = new Proposer(core, applier, pendingWrites, outbox, {
    self,
    clock,
    after,
    observe,
    batchEagerBytes: options.batchEagerBytes,
    dataQuotaBytes: options.dataQuotaBytes,
    traceHook: options.traceHook,
    time: timeKeeper,
    memoryAgreement,
    subscriptions: broker.subscriptions,
    pacer,
    round,
    wake,
  });
  return { memoryAgreement, proposer };
}

/** The queues that flow control bounds, but that are built after it because they depend on it. */
interface LaterQueues {
  heldWrites: { readonly cost: number };
  messages: { readonly cost: number };
}

function buildFlowControl(
  options: ReplicaOptions,
  pendingReads: PendingReads,
  queues: LaterQueues,
): FlowControl {
  const { applier, pendingWrites, memory, memoryPressure, defer } = options;
  const flow = new FlowControl({
    writesInFlight: () => pendingWrites.cost + queues.heldWrites.cost,
    writeBytesInFlight: () =>
      pendingWrites.bytes + REQUEST_BYTES * pendingWrites.count + COST_BYTES * queues.heldWrites.cost,
    readsInFlight: () => pendingReads.cost + queues.messages.cost,
    costs: pendingWrites.costs,
    // The log has to hold the flow control windows of several replicas at once.
    get windowBytesMax() {
      return memory.logBytes / 2;
    },
    pressure: memoryPressure,
    defer,
  });
  applier.onExecuted = (code, args, work) => flow.noteExecuted(flow.writes, code, args, work);
  pendingReads.onExecuted = (code, args, work) => flow.noteExecuted(flow.reads, code, args, work);
  return flow;
}

/** The parts that apply the log, and that save, transfer and verify the resulting state. */
interface StateKeeping {
  readonly snapshots: SnapshotKeeper;
  readonly catchUpServer: CatchUpServer;
  readonly backups: Backups;
  readonly contentChecks: ContentChecks;
  readonly digestComparison: DigestComparison;
  readonly replication: ReplicationService;
  readonly applyLoop: ApplyLoop;
  readonly quarantine: QuarantineMonitor;
  readonly usageExchange: UsageExchange;
}

function buildStateKeeping(
  options: ReplicaOptions,
  turn: Turn,
  base: Base,
  { peerRegistry }: Membership,
  { admission, proposer, relay, flow, memoryAgreement, restartGuard, servingGate }: RequestPaths,
): StateKeeping {
  const { self, clock, observe, defer, throttle, log, applier, pendingWrites, verifyIntervalMs } = options;
  const { core, outbox, connected, peerQueries, differences, timeKeeper, disk } = base;
  const snapshots = buildSnapshotKeeper(options, turn, base);
  const backups = new Backups(applier, core, () => peerRegistry.cluster, options);
  const contentChecks = new ContentChecks(
    { core, backups, write: (code, args, sink, token) => admission.write(code, args, sink, token) },
    { applier, clock, observe, defer, throttle, verifyIntervalMs },
  );
  const digestComparison = new DigestComparison({
    self,
    clock,
    core,
    applier,
    contentChecks,
    peerQueries,
    differences,
    wake: turn.wake,
  });
  applier.onReplayedCheck = (primary, { slot }) =>
    contentChecks.beginReplayed(primary, (onAbort) => backups.openReplayed(primary, slot, onAbort));
  // The log has been replayed by now, so a restart does not report its flushes again.
  applier.onFlushed = new FlushReporter(applier.store.tallies, observe).report;
  const replication = new ReplicationService({
    self,
    core,
    applier,
    admission,
    peerRegistry,
    timeKeeper,
    memoryAgreement,
    disk,
    retention: snapshots.retention,
    restartGuard,
    servingGate,
    clock,
    observe,
    memoryPressure: options.memoryPressure,
  });
  // The core's cache keeps its initial size.
  const { logCacheBytes } = options.memory;
  const applyLoop = new ApplyLoop(core, proposer, snapshots, {
    applier,
    pendingWrites,
    deliveries: relay.deliveries,
    beginCheck: () => contentChecks.begin(),
    endSlot: () => replication.review(),
    pacer: flow.pacer,
    get backlogBytesMax() {
      return options.memory.logBytes + logCacheBytes;
    },
    clock,
    observe,
    applyWorkMax: options.applyWorkMax,
    traceHook: options.traceHook,
  });
  return {
    snapshots,
    catchUpServer: new CatchUpServer(
      log,
      outbox,
      observe,
      // The peer repeats its request until the dispute is over.
      (peer, from) => digestComparison.isDisputed || snapshots.offer(peer, from),
      options.memory.logBytes,
    ),
    backups,
    contentChecks,
    digestComparison,
    replication,
    applyLoop,
    quarantine: new QuarantineMonitor(core, admission, {
      copied: options.copied,
      log,
      applier,
      clock,
      observe,
      step: turn.step,
    }),
    usageExchange: new UsageExchange({ applier, outbox, connected, clock, timeKeeper }),
  };
}

function buildSnapshotKeeper(options: ReplicaOptions, turn: Turn, base: Base): SnapshotKeeper {
  const { self, clock, observe, defer, throttle, fatal, log, snapshots, applier } = options;
  const { core, outbox, identity } = base;
  return new SnapshotKeeper({
    self,
    clock,
    observe,
    defer,
    throttle,
    fatal,
    log,
    snapshots,
    applier,
    core,
    outbox,
    files: options.files,
    after: options.after,
    connected: base.connected,
    cluster: () => identity.joined,
    sizes: options.snapshotSizes ?? SNAPSHOT_SIZES,
    replayed: options.replayed,
    memory: options.memory,
    memoryPressure: options.memoryPressure,
    onLoading: options.onLoading,
    release: turn.releaseStore,
    install: turn.installSnapshot,
    outdated: ({ message }) => turn.retire({ kind: 'outdated', reason: message }),
  });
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
    relay,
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
