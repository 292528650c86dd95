/** The only way in which the parts of a replica call back into its loop. `Replica` implements it. */
import type { Store } from '../kv/store.ts';
import type { Event } from '../paxos/message.ts';
import type { SnapshotHeader } from '../storage/snapshot/format/header.ts';
import type { PermanentExit } from './peers/peer-registry.ts';

export interface Turn {
  /** Steps the core with this event now, and performs what it asks for. */
  readonly step: (event: Event) => void;
  /** Schedules a full turn. */
  readonly wake: () => void;
  /** Schedules a turn that only needs to serve reads. */
  readonly wakeForReads: () => void;
  /**
   * Continues after the slot of a peer's snapshot, and frees the data until `installSnapshot` replaces it.
   */
  readonly releaseStore: (header: SnapshotHeader) => void;
  /** Replaces the state with a peer's snapshot, which is already durable here. */
  readonly installSnapshot: (header: SnapshotHeader, store: Store) => void;
  /** Stops the replica permanently: it no longer answers or votes, and its process must exit. */
  readonly retire: (exit: PermanentExit) => void;
}
