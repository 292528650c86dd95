/**
 * Decides what the leader of either group does about a split that is given, so that the range does not depend
 * on a replicator. Each group writes only to its own log, and takes the steps that a replicator would take.
 */
import type { ReplicationStatus, ReplicationStep } from '../../../lib/admin-api/replication.ts';
import { nextSplitStep } from './next-split-step.ts';

export interface Finishing {
  /** The step to log, if one is due. */
  readonly step: ReplicationStep | undefined;
  /** Whether to replay more of the source's log, unless the step takes effect. */
  readonly replays: boolean;
}

/** Returns the other shard of the split in which a group may be taking part. */
export function splitPartner({ target, ownership, handover }: ReplicationStatus): number | undefined {
  if (target !== null) return ownership?.shard;
  return handover?.phase === 'given' ? handover.split?.shard : undefined;
}

/**
 * Returns undefined unless the source shows that it waits for this very target. What the target has replayed
 * is not enough, because a person may have declared it lost while it was down.
 */
export function finishingOf(own: ReplicationStatus, partner: ReplicationStatus): Finishing | undefined {
  const [source, target] = own.target === null ? [own, partner] : [partner, own];
  const { handover } = source;
  if (handover?.phase !== 'given' || handover.from !== source.cluster || handover.to !== target.cluster)
    return undefined;
  // Joining the shards settles the split of a group that may have forgotten steps.
  if ([source, target].some(({ ownership }) => ownership?.needsJoin !== false)) return undefined;
  const move = nextSplitStep({
    source,
    target: { status: target, hasAllVoters: false, uncertaintyMs: Infinity },
  });
  return {
    step: move?.cluster === own.cluster ? move.step : undefined,
    replays: own === target && own.declined < handover.number,
  };
}
