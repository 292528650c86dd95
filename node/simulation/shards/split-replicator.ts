/** The replicator of a split target. It logs steps in both groups. */
import type { ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { nextSplitStep } from '../../src/replication/plan/next-split-step.ts';
import { Replicator, type Observed, type PlannedStep } from '../groups/replicator.ts';

export class SplitReplicator extends Replicator {
  #source: string | undefined;
  #hasSentStep = false;

  protected peerOf({ handover }: ReplicationStatus): string | undefined {
    return (this.#source ??= handover?.from);
  }

  protected plan(target: Observed, source: Observed, uncertaintyMs: number): PlannedStep | undefined {
    const move = nextSplitStep({
      source: source.status,
      target: target.status && { status: target.status, hasAllVoters: true, uncertaintyMs },
    });
    // A real replicator keeps copying while it repeats a step, which may be waiting for those entries.
    this.#hasSentStep = move !== undefined && !(this.#hasSentStep && move.step.step === 'take');
    if (move === undefined || !this.#hasSentStep) return undefined;
    return { group: (move.at === 'source' ? source : target).group, step: move.step };
  }
}
