/** What a replica is made of: its parts, already built, and the seams to the world. */
import type { StoreListener } from '../kv/database/change-listener.ts';
import type { Links } from '../link/links.ts';
import type { Restored } from '../paxos/acceptor.ts';
import type { Addresses } from '../paxos/configuration.ts';
import type { Timing } from '../paxos/timing.ts';
import type { WriteAheadLog } from '../storage/write-ahead-log.ts';
import type { Snapshots } from '../snapshot/snapshots.ts';
import type { Applier } from './apply/applier.ts';
import type { LargeScripts } from './writes/large-scripts.ts';
import type { ApplyFailure } from './apply/apply-failure.ts';
import type { ReadFailed } from './reads/read-guard.ts';
import type { ProposalOptions } from './writes/proposer.ts';
import type { CopiedDirectory } from './members/quarantine-monitor.ts';
import type { PendingWrites } from './writes/pending-writes.ts';
import type { SnapshotSizes } from '../snapshot/keeper.ts';

export interface ReplicaOptions extends ProposalOptions {
  /** Where others reach this replica. */
  readonly addresses: Addresses;
  /** See `PeerRegistryOptions`. */
  readonly start: number;
  readonly incarnation: number;
  readonly cluster: string | undefined;
  /** Given if the directory is a copy: the replica starts in quarantine. */
  readonly copied?: CopiedDirectory | undefined;
  readonly log: WriteAheadLog;
  readonly snapshots: Snapshots;
  /** Bytes of the entries that were replayed behind the newest snapshot. */
  readonly replayedBytes: number;
  /** The disk has failed: the process has to end. */
  readonly fatal: (error: Error) => void;
  /** Applying has thrown, and the replica is closed. Without this callback the exception propagates, as the simulator needs. */
  readonly halted?: ((failure: ApplyFailure) => void) | undefined;
  /** See `ReadGuard`. */
  readonly readFailed?: ReadFailed | undefined;
  readonly applier: Applier;
  readonly largeScripts: LargeScripts;
  readonly pendingWrites: PendingWrites;
  readonly restored: Restored;
  readonly links: Links;
  readonly random: () => number;
  /** Runs a turn soon, after what has arrived already: `setImmediate`. */
  readonly defer: (turn: () => void) => void;
  /** Calls `resume` when heavy work may go on: at once, or when others have had the processor. */
  readonly rest: (resume: () => void) => void;
  /** Hears of every change from now on, and of a state that takes the place of the one before: what is replayed is the past. */
  readonly storeListener?: StoreListener | undefined;
  readonly timing: Timing;
  /** See `LeaderOptions`. */
  readonly lease: boolean;
  /** `APPLY_WORK_MAX` unless given: the simulator's load is small, and shall take several turns too. */
  readonly applyWorkMax?: number;
  /** See `DiskMonitorOptions`. */
  readonly unwrittenBytesMax?: number;
  /** See `PaxosOptions`. */
  readonly windowBytes?: number;
  /** See `ContentCheckOptions`. */
  readonly verifyIntervalMs?: number;
  /** `SNAPSHOT_SIZES` unless given. */
  readonly snapshotSizes?: SnapshotSizes;
}
