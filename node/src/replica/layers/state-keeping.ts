/** The parts that apply the log, and that save, transfer and verify the resulting state. */
import type { ReplicaId, Slot } from '../../paxos/ballot.ts';
import { Backups } from '../../storage/snapshot/backup.ts';
import { SNAPSHOT_SIZES, SnapshotKeeper } from '../../storage/snapshot/keeper.ts';
import { ApplyLoop } from '../apply/apply-loop.ts';
import { FlushReporter } from '../apply/flush-reporter.ts';
import { ContentChecks } from '../apply/content-checks.ts';
import { DigestComparison } from '../digests/digest-comparison.ts';
import { UsageExchange } from '../eviction/usage-exchange.ts';
import { QuarantineMonitor } from '../health/quarantine-monitor.ts';
import { CatchUpServer } from '../peers/catch-up-server.ts';
import type { ReplicaOptions } from '../replica-options.ts';
import { ReplicationService } from '../standby/replication-service.ts';
import type { Turn } from '../turn.ts';
import type { Base } from './base.ts';
import type { Membership } from './membership.ts';
import type { RequestPaths } from './request-paths.ts';

export interface StateKeeping {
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

export function buildStateKeeping(
  options: ReplicaOptions,
  turn: Turn,
  base: Base,
  { peerRegistry }: Membership,
  requests: RequestPaths,
): StateKeeping {
  const { admission, memoryAgreement, restartGuard, servingGate } = requests;
  const { self, clock, observe, defer, log, applier, verifyIntervalMs } = options;
  const throttle = startFetching(options, turn);
  const { core, outbox, connected, peerQueries, differences, timeKeeper, disk } = base;
  const snapshots = buildSnapshotKeeper(options, turn, base, throttle);
  const backups = new Backups(applier, core, () => peerRegistry.cluster, options);
  const contentChecks = new ContentChecks(
    { core, backups, write: (code, args, sink, token) => admission.write(code, args, sink, token) },
    { applier, clock, observe, defer, throttle, verifyIntervalMs, cold: applier.store.mover?.tier.figures },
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
  // The peer repeats its request until the dispute is over.
  const offersSnapshot = (peer: ReplicaId, from: Slot): boolean =>
    digestComparison.isDisputed || snapshots.offer(peer, from);
  const applyLoop = buildApplyLoop(options, base, requests, { snapshots, contentChecks, replication });
  return {
    snapshots,
    catchUpServer: new CatchUpServer(log, outbox, observe, offersSnapshot, options.memory.logBytes),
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

function buildApplyLoop(
  options: ReplicaOptions,
  { core }: Base,
  { proposer, flow }: RequestPaths,
  {
    snapshots,
    contentChecks,
    replication,
  }: Pick<StateKeeping, 'snapshots' | 'contentChecks' | 'replication'>,
): ApplyLoop {
  const { applier, pendingWrites, clock, observe } = options;
  // The core's cache keeps its initial size.
  const { logCacheBytes } = options.memory;
  return new ApplyLoop(core, proposer, snapshots, {
    applier,
    pendingWrites,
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
}

/** Lets cold values be read in the background. Returns a throttle that also waits for what is read ahead. */
function startFetching({ applier, throttle }: ReplicaOptions, { wake }: Turn): ReplicaOptions['throttle'] {
  const reader = applier.store.mover?.tier.reader;
  if (reader === undefined) return throttle;
  reader.onFetched = wake;
  return (resume) => reader.afterReadingAhead(() => throttle(resume));
}

function buildSnapshotKeeper(
  options: ReplicaOptions,
  turn: Turn,
  base: Base,
  throttle: ReplicaOptions['throttle'],
): SnapshotKeeper {
  const { self, clock, observe, defer, fatal, log, snapshots, applier } = options;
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
