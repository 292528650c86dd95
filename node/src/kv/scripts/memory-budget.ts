/** The memory that the current script may take. `state/script-memory.ts` holds the budget of the cluster. */
import { UNLIMITED } from '../../lua/budget.ts';
import { SINCE } from '../../paxos/cluster-version.ts';
import { OLDER_SCRIPT_BUDGET } from '../older-limits.ts';
import type { StoreScope } from '../scope/store-scope.ts';
import { isExemptFromBudget } from '../state/safe-quota.ts';
import { agreedScriptMemory } from '../state/script-memory.ts';

/** Only one replica executes a read, so it may apply its own limit as well. */
export function footprintBytesMax({ state, scripts }: StoreScope): number {
  const agreed = state.agreedVersion < SINCE.scriptMemory ? UNLIMITED : agreedScriptMemory(state);
  return scripts.isReading && !isExemptFromBudget(state)
    ? Math.min(agreed, scripts.host.affordableBytes)
    : agreed;
}

/**
 * Release 0.2.0 did not count the overhead of the host, which can double the size of small tables. A larger
 * budget would admit its scripts too, but would let one that builds strings take twice the memory it could.
 * The overhead counts beyond the steps of that release, where it could otherwise grow a hundred times more.
 */
export function stepsWithoutOverhead({ state }: StoreScope): number {
  return state.agreedVersion >= SINCE.scriptMemory && isExemptFromBudget(state)
    ? OLDER_SCRIPT_BUDGET.steps
    : 0;
}
