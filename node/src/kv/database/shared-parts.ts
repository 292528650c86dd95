import type { ClusterState } from '../state/cluster-state.ts';
import type { MemoryAccount } from '../state/memory-account.ts';
import type { WorkMeter } from '../metering/work-meter.ts';
import type { ChangeFeed } from './changes/change-feed.ts';
import type { Effects } from './changes/effects.ts';
import type { DeletionHistory } from './deletion-history.ts';
import type { ColdHost } from '../heap/record-heap.ts';
import type { IndexUpdater } from '../keyspace/index-storage.ts';

/** The parts of a store that a database uses but does not own. */
export interface SharedParts {
  readonly state: ClusterState;
  readonly account: MemoryAccount;
  readonly work: WorkMeter;
  /** See `Databases`. */
  readonly databases: { readonly cursorBytes: number };
  /** Undefined if all values stay in memory. */
  readonly mover: ColdHost | undefined;
  readonly effects: Effects;
  readonly changes: ChangeFeed;
  readonly deletions: DeletionHistory;
  readonly updateIndexes: IndexUpdater;
  /** `isReading` means that the outermost command is a read, which only this replica executes. */
  readonly scripts: { readonly isReading: boolean };
  /** An argument of the current command whose bytes are faster to copy than its text. */
  readonly longArgument: { readonly text: string; readonly bytes: Uint8Array } | undefined;
}
