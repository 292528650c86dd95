/** The parts that carry writes, reads and pub/sub messages. */
import { FlowControl } from '../../flow/flow-control.ts';
import { COST_BYTES, REQUEST_BYTES } from '../../flow/limits.ts';
import { Availability } from '../availability.ts';
import { WaitingReads } from '../blocking/waiting-reads.ts';
import { FlowMonitor } from '../flow-monitor.ts';
import type { Drain } from '../health/drain.ts';
import { MessageRelay } from '../pubsub/message-relay.ts';
import { PendingReads } from '../reads/pending-reads.ts';
import { ReadGuard } from '../apply/read-guard.ts';
import { StaleReads } from '../reads/stale-reads.ts';
import type { ReplicaOptions } from '../replica-options.ts';
import { ServingGate } from '../sharding/serving-gate.ts';
import { RestartGuard } from '../standby/restart-guard.ts';
import type { Turn } from '../turn.ts';
import { Proposer } from '../proposals/proposer.ts';
import { MemoryAgreement } from '../members/memory-agreement.ts';
import { WriteAdmission } from '../writes/write-admission.ts';
import type { Base } from './base.ts';
import type { Membership } from './membership.ts';

export interface RequestPaths {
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

export function buildRequestPaths(
  options: ReplicaOptions,
  { wake }: Turn,
  base: Base,
  { drain }: Membership,
): RequestPaths {
  const { self, incarnation, clock, observe, random, readFailed } = options;
  const { applier, pendingWrites, memoryPressure, standbyNewsMs } = options;
  const { core, peerQueries, timeKeeper, readiness, lifecycle } = base;
  const readGuard = new ReadGuard(readFailed);
  const pendingReads = new PendingReads(Math.floor(random() * 2 ** 46), readGuard, pendingWrites.costs);
  const queues: LaterQueues = { heldWrites: { cost: 0 } };
  const flow = buildFlowControl(options, pendingReads, queues);
  const restartGuard = new RestartGuard({ core, applier, peerQueries, clock, observe, standbyNewsMs });
  const servingGate = new ServingGate(wake);
  const availability = buildAvailability(options, base, drain, flow);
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
  const relay = buildRelay(options, wake, base, admission);
  queues.heldWrites = admission.heldWrites;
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
    flowMonitor: buildFlowMonitor(options, base, { flow, pendingReads, proposer }),
  };
}

function buildAvailability(
  { pendingWrites, links, lease, quorumLossTimeoutMs }: ReplicaOptions,
  { core, lifecycle, readiness, disk, watchdog }: Base,
  drain: Drain,
  { stalls }: FlowControl,
): Availability {
  return new Availability({
    core,
    drain,
    lifecycle,
    readiness,
    stalls,
    pendingWrites,
    disk,
    watchdog,
    links,
    lease,
    quorumLossTimeoutMs,
  });
}

function buildRelay(
  { applier, clock, memory }: ReplicaOptions,
  wake: Turn['wake'],
  { core, outbox, readiness, connected, versionUpgrade }: Base,
  admission: WriteAdmission,
): MessageRelay {
  return new MessageRelay(core, outbox, {
    applier,
    clock,
    memory,
    readiness,
    connected,
    supports: versionUpgrade.supports,
    wake,
    write: (code, args, sink, token) => admission.write(code, args, sink, token),
  });
}

function buildFlowMonitor(
  { pendingWrites, applier, links, clock }: ReplicaOptions,
  { core, outbox, connected, watchdog }: Base,
  { flow, pendingReads, proposer }: Pick<RequestPaths, 'flow' | 'pendingReads' | 'proposer'>,
): FlowMonitor {
  return new FlowMonitor(flow, {
    core,
    pendingWrites,
    pendingReads,
    proposer,
    applier,
    links,
    outbox,
    connected,
    clock,
    watchdog,
  });
}

function buildProposer(
  options: ReplicaOptions,
  wake: Turn['wake'],
  { core, outbox, connected, timeKeeper }: Base,
  { pacer, round }: FlowControl,
  { broker }: MessageRelay,
): Pick<RequestPaths, 'memoryAgreement' | 'proposer'> {
  const { self, clock, after, observe, applier, pendingWrites, memory, sharedCeiling } = options;
  const own = {
    scriptMemory: memory.commandBytes,
    dataMemory: memory.dataBytes,
    dataVolume: options.volume?.quotaBytes ?? 0,
  };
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
    broker,
    pacer,
    round,
    wake,
  });
  return { memoryAgreement, proposer };
}

/** The queues that flow control bounds, but that are built after it because they depend on it. */
interface LaterQueues {
  heldWrites: { readonly cost: number };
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
    readsInFlight: () => pendingReads.cost,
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
