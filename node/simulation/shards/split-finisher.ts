/** The leader of a source or a target after `give`. It logs steps only in its own group. */
import type { ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { finishingOf } from '../../src/replication/plan/finishing.ts';
import { Replicator, type Observed, type PlannedStep } from '../groups/replicator.ts';

export class SplitFinisher extends Replicator {
  #hasSentStep = false;

  protected peerOf({ target, handover }: ReplicationStatus): string | undefined {
    if (target !== null) return handover?.from;
    return handover?.phase === 'given' ? handover.to : undefined;
  }

  protected plan({ group, status }: Observed, partner: Observed): PlannedStep | undefined {
    const { step, replays } = (status && partner.status && finishingOf(status, partner.status)) ?? {};
    // A replica replays after each step that was refused.
    this.#hasSentStep = step !== undefined && !(this.#hasSentStep && replays === true);
    return step !== undefined && this.#hasSentStep ? { group, step } : undefined;
  }
}
