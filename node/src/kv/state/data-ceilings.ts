/**
 * As in Redis, some writes may enlarge the data although it exceeds the quota. Each kind of them stops at a
 * *ceiling* above the capacity (invariant GrowthHasCeiling). The ceilings differ, so that scripts that have
 * reached theirs do not stop the workers that would make room.
 */
import type { Ceiling } from '../keyspace/data-rules.ts';

/** The share of `Quota.capacityBytes` by which each ceiling exceeds it. */
export const CEILING_MARGINS: Readonly<Record<Ceiling, number>> = {
  general: 1 / 16,
  pendingEntries: 3 / 32,
  workers: 1 / 8,
};

/** A computed property name would deoptimize the callers whenever another ceiling is first used. */
export function shareAt(shares: Readonly<Record<Ceiling, number>>, ceiling: Ceiling): number {
  const { general, pendingEntries, workers } = shares;
  return ceiling === 'general' ? general : ceiling === 'workers' ? workers : pendingEntries;
}

/** No ceiling lets the data exceed a quota by more than this factor. */
export const QUOTA_OVERSHOOT = 5 / 4;
