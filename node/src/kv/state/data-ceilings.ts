/**
 * As in Redis, some writes may enlarge the data although it exceeds the quota. Each kind of them stops at a
 * *ceiling* above the safe quota (invariant GrowthHasCeiling). The ceilings differ, so that scripts that have
 * reached theirs do not stop the workers that would make room.
 */
import type { Ceiling } from '../keyspace/data-rules.ts';
import type { ClusterState } from './cluster-state.ts';
import { enforcedSafeBytes } from './safe-quota.ts';

/** The share of the safe quota by which each ceiling exceeds it. */
export const CEILING_MARGINS: Readonly<Record<Ceiling, number>> = {
  general: 1 / 16,
  pendingEntries: 3 / 32,
  workers: 1 / 8,
};

/** Returns infinity unless a safe quota is enforced. */
export function ceilingBytes(state: ClusterState, ceiling: Ceiling): number {
  // A computed property name would deoptimize the callers whenever another ceiling is first used.
  const { general, pendingEntries, workers } = state.rules.ceilingMargins;
  const margin = ceiling === 'general' ? general : ceiling === 'workers' ? workers : pendingEntries;
  return enforcedSafeBytes(state) * (1 + margin);
}
