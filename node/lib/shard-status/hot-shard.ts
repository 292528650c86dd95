/** Finds the shard that gets much more than its share of the writes. */
import type { ReplicationStatus } from '../admin-api/replication.ts';

/** Below this rate, an imbalance does no harm. */
export const HOT_CHANGES_PER_SECOND = 1_000;
/** A hot shard exceeds the average of the other shards by this factor. */
export const HOT_FACTOR = 2;

export interface RevisionSample {
  readonly atMs: number;
  readonly revision: number;
  readonly replication?: Pick<ReplicationStatus, 'cluster' | 'handover'> | undefined;
}

/** Returns null across a recovery or a step of a split, which may skip revisions. */
export function changesPerSecond(from: RevisionSample, to: RevisionSample): number | null {
  if (epochOf(from) !== epochOf(to) || to.atMs <= from.atMs || to.revision < from.revision) return null;
  return Math.round((1_000 * (to.revision - from.revision)) / (to.atMs - from.atMs));
}

function epochOf({ replication }: RevisionSample): string {
  return `${replication?.cluster} ${replication?.handover?.number} ${replication?.handover?.phase}`;
}

export function hotShards<Shard extends { readonly changesPerSecond: number | null }>(
  shards: readonly Shard[],
): Shard[] {
  const rates = shards.flatMap((each) => each.changesPerSecond ?? []);
  const total = rates.reduce((sum, rate) => sum + rate, 0);
  return shards.filter(
    ({ changesPerSecond: rate }) =>
      rate !== null &&
      rate >= HOT_CHANGES_PER_SECOND &&
      rate * (rates.length - 1) > HOT_FACTOR * (total - rate),
  );
}
