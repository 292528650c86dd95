/**
 * A log that is being applied: the cluster's own, or on a standby also that of its primary.
 *
 * Each batch is tagged with the ballot of the leader that first proposed it, and numbered within that
 * leadership. A leadership opens with its batch 1. From then on, a batch with a lower tag is ignored wherever
 * it appears: a value accepted by a minority can be chosen long after its leader is gone. A batch with the
 * current tag is ignored too if its number is not the next one, because its predecessor was lost and
 * replaced. So once the first batch of a new leadership is applied, each write submitted to an earlier one
 * has either been applied, along with all writes before it, or never will be (invariant BatchesInOrder).
 */
import type { ClusterRole } from '../../../lib/admin-api/replication.ts';
import type { BatchHeader } from '../../codec/command-batch.ts';
import { type Ballot, compareBallots, type Slot } from '../../paxos/ballot.ts';
import type { LogPosition } from '../../replication/state.ts';
import type { LoggedStep } from '../../replication/step-command.ts';
import { NotPrimary } from '../replica-api.ts';

export class AppliedLog implements LogPosition {
  readonly isOwn: boolean;
  applied: Slot;
  epoch: Ballot;
  batchNumber = 0;
  stampMs: number;
  /** The version of its newest configuration. */
  version: number;
  /** The newest slot that has asked for a content check; 0 if there was none. */
  checkSlot: Slot = 0;
  /** The outcome of its commands while its cluster is not a primary. They do not touch the store then. */
  refusal: NotPrimary | undefined;
  /** The step of the current batch that changes the role of its cluster. A batch has at most one. */
  roleStep: LoggedStep | undefined;

  constructor(owner: 'own' | 'primary', position: LogPosition, version: number, role: ClusterRole) {
    this.isOwn = owner === 'own';
    this.applied = position.applied;
    this.epoch = position.epoch;
    this.batchNumber = position.batchNumber;
    this.stampMs = position.stampMs;
    this.version = version;
    this.setRole(role);
  }

  get position(): LogPosition {
    return { applied: this.applied, epoch: this.epoch, batchNumber: this.batchNumber, stampMs: this.stampMs };
  }

  setRole(role: ClusterRole): void {
    this.refusal = role === 'primary' ? undefined : new NotPrimary(role);
  }

  /** Returns false if the batch must be ignored. Otherwise `endBatch` must follow its commands. */
  beginBatch({ tag, number, stampMs }: BatchHeader): boolean {
    const order = compareBallots(tag, this.epoch);
    if (order < 0 || number !== (order === 0 ? this.batchNumber + 1 : 1)) return false;
    this.batchNumber = number;
    this.stampMs = Math.max(this.stampMs, stampMs);
    return true;
  }

  /**
   * Returns true if the batch has opened a new leadership. The epoch changes only now, because writes that
   * were submitted to this leadership before the caller learns of it would be submitted twice.
   */
  endBatch({ tag }: BatchHeader): boolean {
    const opened = compareBallots(tag, this.epoch) > 0;
    this.epoch = tag;
    return opened;
  }
}
