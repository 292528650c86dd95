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
 * Returns the number of steps during which the host's overhead is not charged. Release 0.2.0 did not count
 * this overhead, which can double the size of small tables. A larger budget would also admit the scripts of
 * that release, but would let a script that builds strings use twice as much memory as before. Beyond that
 * release's step limit the overhead is charged, because it could otherwise grow a hundredfold.
 */
export function stepsWithoutOverhead({ state }: StoreScope): number {
  return state.agreedVersion >= SINCE.scriptMemory && isExemptFromBudget(state)
    ? OLDER_SCRIPT_BUDGET.steps
    : 0;
}
