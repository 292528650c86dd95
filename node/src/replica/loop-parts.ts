/** The parts that the loop in `replica.ts` drives, and the options that it uses itself. */
import type { Links } from '../link/links.ts';
import type { Paxos } from '../paxos/paxos.ts';
import type { Backups } from '../storage/snapshot/backup.ts';
import type { SnapshotKeeper } from '../storage/snapshot/keeper.ts';
import type { WriteAheadLog } from '../storage/write-ahead-log.ts';
import type { Applier } from './apply/applier.ts';
import type { ApplyLoop } from './apply/apply-loop.ts';
import type { ContentChecks } from './apply/content-checks.ts';
import type { DigestComparison } from './digests/digest-comparison.ts';
import type { UsageExchange } from './eviction/usage-exchange.ts';
import type { FlowMonitor } from './flow-monitor.ts';
import type { ClientService } from './client-service.ts';
import type { DiskMonitor } from './health/disk-monitor.ts';
import type { DiskWatchdog } from './health/disk-watchdog.ts';
import type { Drain } from './health/drain.ts';
import type { Lifecycle } from './health/lifecycle.ts';
import type { Readiness } from './health/readiness.ts';
import type { ClusterAdmin } from './members/cluster-admin.ts';
import type { ClusterVersionUpgrade } from './members/cluster-version-upgrade.ts';
import type { SickDiskTransfer } from './members/sick-disk-transfer.ts';
import type { MemberHealth } from './members/member-health.ts';
import type { QuarantineMonitor } from './health/quarantine-monitor.ts';
import type { ForkGuard } from './peers/fork-guard.ts';
import type { Outbox } from './peers/outbox.ts';
import type { PeerQueries } from './peers/peer-queries.ts';
import type { PeerRegistry } from './peers/peer-registry.ts';
import type { MessageRelay } from './pubsub/message-relay.ts';
import type { ReplicaOptions } from './replica-options.ts';
import type { GatewayExpiry } from './resumable/gateway-expiry.ts';
import type { ReplicationService } from './standby/replication-service.ts';
import type { TimeKeeper } from './time/time-keeper.ts';
import type { LargeScripts } from './members/large-scripts.ts';
import type { PendingWrites } from './bundles/pending-writes.ts';
import type { Proposer } from './proposals/proposer.ts';
import type { MemoryAgreement } from './members/memory-agreement.ts';

export interface LoopParts {
  // Consensus and its input and output.
  readonly core: Paxos;
  readonly log: WriteAheadLog;
  readonly links: Pick<Links, 'flush'>;
  readonly outbox: Outbox;
  readonly peerQueries: PeerQueries;
  readonly timeKeeper: TimeKeeper;
  // From clients to the log.
  readonly clients: ClientService;
  readonly gatewayExpiry: GatewayExpiry;
  readonly flowMonitor: FlowMonitor;
  readonly pendingWrites: PendingWrites;
  readonly proposer: Proposer;
  readonly backups: Backups;
  readonly memoryAgreement: MemoryAgreement;
  readonly relay: MessageRelay;
  // From the log to the state.
  readonly applier: Applier;
  readonly applyLoop: ApplyLoop;
  readonly snapshots: SnapshotKeeper;
  readonly largeScripts: LargeScripts;
  readonly contentChecks: ContentChecks;
  readonly digestComparison: DigestComparison;
  readonly usageExchange: UsageExchange;
  readonly replication: ReplicationService;
  // Membership.
  readonly peerRegistry: PeerRegistry;
  readonly forkGuard: ForkGuard;
  readonly memberHealth: MemberHealth;
  readonly admin: ClusterAdmin;
  readonly sickDiskTransfer: SickDiskTransfer;
  readonly versionUpgrade: ClusterVersionUpgrade;
  readonly quarantine: QuarantineMonitor;
  // Health.
  readonly lifecycle: Lifecycle;
  readonly readiness: Readiness;
  readonly disk: DiskMonitor;
  readonly watchdog: DiskWatchdog;
  readonly drain: Drain;
}

export type LoopOptions = Pick<
  ReplicaOptions,
  | 'self'
  | 'clock'
  | 'observe'
  | 'defer'
  | 'throttle'
  | 'halted'
  | 'diverged'
  | 'noteLeader'
  | 'storeListener'
  | 'traceHook'
>;
