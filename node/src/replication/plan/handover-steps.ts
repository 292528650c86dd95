/** The decisions that switchovers and splits have in common. */
import type { Handover, ReplicationStatus, ReplicationStep } from '../../../lib/admin-api/replication.ts';

export function nextHandoverNumber({ handover }: ReplicationStatus): number {
  return (handover?.number ?? 0) + 1;
}

export function cancellingStep(number: number): ReplicationStep {
  return { step: 'abort', number, reason: 'it was cancelled' };
}

/**
 * Returns the step that closes a handover that is given. Only the verdict of its taker does that, and no
 * timeout. `reason` is logged if the taker has declined.
 */
export function closingStep(
  { number, to }: Handover,
  { cluster, taken, declined }: ReplicationStatus,
  reason: string,
): ReplicationStep | undefined {
  if (cluster !== to) return undefined;
  if (taken?.number === number) return { step: 'drop', number, to, receipt: taken.receipt };
  // A later verdict says nothing about this handover, which a standby may have taken and passed on.
  if (declined >= number && (taken?.number ?? 0) < number) return { step: 'reclaim', number, to, reason };
  return undefined;
}
