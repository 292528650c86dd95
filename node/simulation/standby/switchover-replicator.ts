/** The replicator of a primary or a standby. It logs steps only in its own group. */
import { isInProgress, type ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { nextStep } from '../../src/replication/plan/next-step.ts';
import { Replicator, type Observed, type PlannedStep } from '../groups/replicator.ts';

export class SwitchoverReplicator extends Replicator {
  protected peerOf({ following, handover }: ReplicationStatus): string | undefined {
    return following?.primary ?? (isInProgress(handover) ? handover.to : undefined);
  }

  protected plan(
    { group, status: own }: Observed,
    { status }: Observed,
    uncertaintyMs: number,
  ): PlannedStep | undefined {
    const step = own && nextStep({ own, peer: status && { status, hasAllVoters: true, uncertaintyMs } });
    return step && { group, step };
  }
}
