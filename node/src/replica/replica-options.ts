/**
 * The input of `assembleReplica`: the state recovered from disk, settings, and access to the outside world.
 */
import type { Divergence } from '../../lib/admin-api/divergence.ts';
import type { StoreListener } from '../kv/store.ts';
import type { Links } from '../link/links.ts';
import type { MemoryBudget } from '../../lib/memory/budget.ts';
import type { MemoryPressure } from '../flow/guard/pressure.ts';
import type { Restored } from '../paxos/acceptor.ts';
import type { ReplicaId } from '../paxos/ballot.ts';
import type { Addresses } from '../paxos/configuration.ts';
import type { Timing } from '../paxos/timing.ts';
import type { WriteAheadLog } from '../storage/write-ahead-log.ts';
import type { SnapshotParts } from '../storage/snapshot/parts.ts';
import type { Files } from '../storage/files/files.ts';
import type { Snapshots } from '../storage/snapshot/snapshots.ts';
import type { LogGrowth } from '../storage/snapshot/taker.ts';
import type { Applier } from './apply/applier.ts';
import type { LargeScripts } from './members/large-scripts.ts';
import type { Volume } from './members/memory-updates.ts';
import type { MemoryFigures } from './members/memory-agreement.ts';
import type { ApplyFailure } from './apply/apply-failure.ts';
import type { ReadFailed } from './apply/read-guard.ts';
import type { ForkPointStore } from './peers/fork-points.ts';
import type { ProposalOptions } from './proposals/proposer.ts';
import type { CopiedDirectory } from './health/quarantine-monitor.ts';
import type { PendingWrites } from './bundles/pending-writes.ts';
import type { SnapshotSizes } from '../storage/snapshot/keeper.ts';

export interface ReplicaOptions extends ProposalOptions {
  /** The addresses at which peers and clients reach this replica. */
  readonly addresses: Addresses;
  /** See `PeerRegistryOptions`. */
  readonly start: number;
  readonly incarnation: number;
  readonly cluster: string | undefined;
  /** Set if the data directory is a copy. The replica then starts in quarantine. */
  readonly copied?: CopiedDirectory | undefined;
  /** Without it, a restart forgets the fork points until a peer reports them. */
  readonly forkPointStore?: ForkPointStore | undefined;
  /** See `PaxosOptions.startedAtMs`. */
  readonly startedAtMs: number;
  /** The data directory. */
  readonly files: Files;
  readonly log: WriteAheadLog;
  readonly snapshots: Snapshots;
  /** The entries after the newest snapshot that were replayed at startup. */
  readonly replayed: LogGrowth;
  /** Called when the disk has failed. The process must exit. */
  readonly fatal: (error: Error) => void;
  /**
   * Called after applying has thrown and the replica has closed. Without this callback the exception
   * propagates, which the simulator relies on.
   */
  readonly halted?: ((failure: ApplyFailure) => void) | undefined;
  /**
   * Called after a quorum has outvoted this replica and it has closed. Without this callback an assertion
   * fails, which the simulator relies on.
   */
  readonly diverged?: ((divergence: Divergence) => void) | undefined;
  /** Set if an earlier process has diverged. The replica then starts closed. */
  readonly divergence?: Divergence | undefined;
  /** Receives `Paxos.supportedLeader` in each turn, before any long work, for use in pulses. */
  readonly noteLeader?: ((leader: ReplicaId | undefined) => void) | undefined;
  /** See `ReadGuard`. */
  readonly readFailed?: ReadFailed | undefined;
  readonly applier: Applier;
  readonly largeScripts: LargeScripts;
  readonly pendingWrites: PendingWrites;
  readonly restored: Restored;
  readonly links: Links;
  readonly random: () => number;
  /** Runs a callback after the I/O that is already pending, as `setImmediate` does. */
  readonly defer: (turn: () => void) => void;
  /**
   * Throttles background work: calls `resume` immediately, or after other work has had its share of the
   * processor.
   */
  readonly throttle: (resume: () => void) => void;
  /** Is notified of every change to the store, and when a snapshot replaces the store. */
  readonly storeListener?: StoreListener | undefined;
  /** The shares change in place when the container is resized. */
  readonly memory: MemoryBudget;
  /** Without one, the data must fit in memory. It changes in place when the volume is expanded. */
  readonly volume?: Volume | undefined;
  /** See `MemoryAgreementOptions`. */
  readonly sharedCeiling?: MemoryFigures | undefined;
  readonly memoryPressure: MemoryPressure;
  /** See `SnapshotParts`. */
  readonly onLoading?: SnapshotParts['onLoading'];
  /** The value of `--max-cluster-version`, if it is given. */
  readonly versionMax?: number | undefined;
  readonly timing: Timing;
  /** See `LeaderOptions`. */
  readonly lease: boolean;
  /**
   * Defaults to `APPLY_WORK_MAX`. The simulator lowers it so that its small load also takes several turns.
   */
  readonly applyWorkMax?: number;
  /** Overrides the limit that the memory budget gives. The simulator lowers it to match its small load. */
  readonly unwrittenBytesMax?: number;
  /** Defaults to `QUORUM_LOSS_TIMEOUT_MS`. With 0, clients are never disconnected. */
  readonly quorumLossTimeoutMs?: number;
  /** See `RestartGuardOptions`. The simulator lowers it to match its short runs. */
  readonly standbyNewsMs?: number | undefined;
  /** See `ContentCheckOptions`. */
  readonly verifyIntervalMs?: number;
  /** Defaults to `SNAPSHOT_SIZES`. */
  readonly snapshotSizes?: SnapshotSizes;
}
