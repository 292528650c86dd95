/** Proposes the steps that delete the keys of other shards. */
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import type { QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import type { ReplicationState } from '../../replication/state.ts';
import { encodeStep } from '../../replication/step-command.ts';
import type { Applier } from '../apply/applier.ts';
import { StepwiseProposer } from '../bundles/stepwise-proposer.ts';

export class SweepProposer extends StepwiseProposer<Applier> {
  protected hasWork(): boolean {
    const ownership = this.applier.replication?.ownership;
    return ownership?.isSweeping === true && !ownership.needsJoin;
  }

  protected nextSteps(): QueuedCommand[] {
    const { lineage } = this.applier.replication as ReplicationState;
    // This step cannot reach the wrong cluster, and does not use the ID, so the lineage stands in for it.
    return [{ code: INTERNAL.replicate, args: encodeStep(lineage, { step: 'sweep' }) }];
  }
}
