/** `planJoin` relies on being shown every group, and a person can easily forget the target of a split. */
import { type Handover, isInProgress, type ReplicationStatus } from '../admin-api/replication.ts';
import type { Split } from '../sharding/ownership.ts';

export interface AbsentTarget {
  readonly source: ReplicationStatus;
  readonly handover: Handover;
  readonly split: Split;
}

/** Finds a split whose target may own its range, but is not among the groups. */
export function absentTarget(groups: readonly ReplicationStatus[]): AbsentTarget | undefined {
  for (const source of groups) {
    const { handover, target, ownership, lineage } = source;
    if (target !== null || !isInProgress(handover) || handover.split === null) continue;
    const { split, phase } = handover;
    const mayHaveGiven = phase === 'given' || ownership?.needsJoin === true;
    // A restore removes the addresses. The original's target does not matter to a copy of all shards.
    const isOriginal =
      split.endpoints.length > 0 ||
      groups.some((other) => other.lineage === lineage && other.ownership?.needsJoin === false);
    if (mayHaveGiven && isOriginal && !groups.some((group) => knowsOutcome(group, handover)))
      return { source, handover, split };
  }
  return undefined;
}

/** The target of an earlier attempt, or a second one of this attempt, cannot speak for the chosen one. */
function knowsOutcome(
  { cluster, target, ownership }: ReplicationStatus,
  { number, phase, to, split }: Handover,
): boolean {
  if ((target ?? ownership)?.shard !== split?.shard) return false;
  if (target === null || target.number > number) return true;
  return target.number === number && (phase === 'open' || cluster === to || ownership?.needsJoin === true);
}
