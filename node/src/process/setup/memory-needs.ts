/** Decides when a replica needs more than its `--memory-share`. */
import type { LiveBudget } from '../../flow/guard/live-budget.ts';
import { configuredQuotaBytes, enforcedSafeBytes } from '../../kv/state/safe-quota.ts';
import { loggedScriptMemory } from '../../kv/state/script-memory.ts';
import type { Store } from '../../kv/store.ts';

/** The share grows before the data reaches it, and by so much that it rarely has to. */
const LEAST_ROOM_FACTOR = 1.25;
const NEW_ROOM_FACTOR = 2;

/**
 * Makes room for a configured quota, and for data that the cluster has allowed when it had more memory. The
 * safe quota never exceeds the share of a member, so new data cannot raise the share.
 */
export function fitData(budget: LiveBudget, { state, quota }: Store): void {
  const allowedBytes = (factor: number): number =>
    Math.min(enforcedSafeBytes(state), factor * quota.usedBytes);
  if (allowedBytes(LEAST_ROOM_FACTOR) > budget.shares.dataBytes)
    budget.makeRoomFor('dataBytes', allowedBytes(NEW_ROOM_FACTOR));
  budget.makeRoomFor('dataBytes', configuredQuotaBytes(state));
}

/** A standby stops following unless it can afford the memory budget of its primary. */
export function fitPrimary(budget: LiveBudget, { state }: Store): void {
  budget.makeRoomFor('commandBytes', loggedScriptMemory(state) ?? 0);
}
