/** The parts of the replica that are needed to take, serve and fetch snapshots. */
import type { ReplicationStatus } from '../../../lib/admin-api/replication.ts';
import type { SnapshotMessage } from '../../codec/snapshot-message.ts';
import type { Store } from '../../kv/store.ts';
import type { Observer } from '../../events/replica-events.ts';
import type { ReplicaId, Slot } from '../../paxos/ballot.ts';
import type { Message } from '../../paxos/message.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { WriteAheadLog } from '../write-ahead-log.ts';
import type { CopyLimits } from './copy-allowance.ts';
import type { ApplierState } from './format/header.ts';
import type { Snapshots } from './snapshots.ts';

/** The state after the last slot that was applied. */
export interface AppliedState {
  readonly store: Store;
  readonly applied: Slot;
  /** While this is true, `store` is ahead of `applied`, and `state` must not be read. */
  readonly isWithinSlot: boolean;
  readonly state: ApplierState;
  readonly replication?: Pick<ReplicationStatus, 'ownership' | 'handover'> | undefined;
}

/** Both methods return false if the message is lost. */
export interface SnapshotOutbox {
  send(to: ReplicaId, message: SnapshotMessage | Extract<Message, { kind: 'fetch' }>): boolean;
  /**
   * Sends the piece that starts at `PIECE_HEAD_BYTES` in `frame`. Calls `sent` when the frame may be reused.
   */
  sendPiece(to: ReplicaId, frame: Uint8Array, slot: Slot, offset: number, sent: () => void): boolean;
}

export interface SnapshotParts extends CopyLimits {
  readonly self: ReplicaId;
  readonly log: Pick<WriteAheadLog, 'full' | 'holdBack' | 'spareBytes'>;
  readonly snapshots: Snapshots;
  readonly applier: AppliedState;
  readonly core: Pick<Paxos, 'role' | 'leader' | 'leadership' | 'chosen' | 'configurations' | 'pausableMs'>;
  readonly outbox: SnapshotOutbox;
  readonly clock: { nowMs(): number };
  readonly observe: Observer;
  /** Throttles background work: calls `resume` when it may continue. */
  readonly throttle: (resume: () => void) => void;
  readonly defer: (run: () => void) => void;
  /** Gets the new store between two pieces of a snapshot that is being loaded. It may end the process. */
  readonly onLoading?: ((store: Store) => void) | undefined;
  readonly cluster: () => string | undefined;
  /**
   * Handles a failed read or write of a snapshot file. It reports a full disk, and ends the process on any
   * other error.
   */
  readonly failed: (what: string, error: Error) => void;
}
