/** Decides what a driver does next to reach a number of shards. Only one split runs at a time. */
import { isInProgress, type ReplicationStatus } from '../../../lib/admin-api/replication.ts';
import { nextSplit, type PlannedSplit, reachableCounts } from '../../../lib/sharding/layout.ts';
import type { Ownership, SplitTarget } from '../../../lib/sharding/ownership.ts';

export type ShardStatus = Pick<ReplicationStatus, 'handover'> & { readonly ownership: Ownership };

export type Growth =
  | { readonly kind: 'continue'; readonly source: number; readonly split: SplitTarget }
  | { readonly kind: 'unreachable'; readonly counts: readonly number[] }
  /** This shard is still deleting the keys of others. */
  | { readonly kind: 'sweep'; readonly shard: number }
  | ({ readonly kind: 'split' } & PlannedSplit)
  | { readonly kind: 'done' };

/** `shards` are all that have taken a range. The default of `count` is the lowest that requires a split. */
export function nextGrowth(shards: readonly ShardStatus[], count?: number): Growth {
  for (const status of shards) {
    const split = splitInProgress(status);
    if (split !== undefined) return { kind: 'continue', source: status.ownership.shard, split };
  }
  const starts = shards.map(({ ownership: { shard, slots } }) => ({ shard, firstSlot: slots.first }));
  const counts = reachableCounts(starts);
  const goal = count ?? counts.find((each) => each > shards.length);
  if (goal === undefined || !counts.includes(goal)) return { kind: 'unreachable', counts };
  const planned = nextSplit(starts, goal);
  if (planned === undefined) return { kind: 'done' };
  const mustWait = shards.some(({ ownership }) => ownership.shard === planned.source && ownership.isSweeping);
  return mustWait ? { kind: 'sweep', shard: planned.source } : { kind: 'split', ...planned };
}

export function splitInProgress({ handover }: Pick<ReplicationStatus, 'handover'>): SplitTarget | undefined {
  if (!isInProgress(handover) || handover.split === null) return undefined;
  return { ...handover.split, number: handover.number };
}
