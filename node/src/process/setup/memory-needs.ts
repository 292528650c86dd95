/** Decides when a replica needs more than its `--memory-share`. */
import type { LiveBudget } from '../../flow/guard/live-budget.ts';
import { configuredQuotaBytes, loggedSafeQuota } from '../../kv/state/safe-quota.ts';
import { loggedScriptMemory } from '../../kv/state/script-memory.ts';
import type { Store } from '../../kv/store.ts';

/**
 * Makes room for a configured quota, and for the limits that the log has already granted. Programs rely on
 * these, and a lower quota could evict their data. On a standby, they are the limits of the primary.
 */
export function fitLimits(budget: LiveBudget, { state }: Store): void {
  budget.makeRoomFor('dataBytes', Math.max(configuredQuotaBytes(state), loggedSafeQuota(state)?.bytes ?? 0));
  budget.makeRoomFor('commandBytes', loggedScriptMemory(state) ?? 0);
}
