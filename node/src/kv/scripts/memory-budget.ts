/** The memory that the current script may take. `state/script-memory.ts` holds the budget of the cluster. */
import type { StoreScope } from '../scope/store-scope.ts';
import { isExemptFromBudget } from '../state/safe-quota.ts';

/** The step limit of release 0.2.0. See `stepsWithoutOverhead`. */
const EXEMPT_STEPS = 40_000_000;

/** Only one replica executes a read, so it may apply its own limit as well. */
export function footprintBytesMax({ state, scripts, rules }: StoreScope): number {
  const agreed = rules.scriptFootprintBytesMax(state);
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
  return isExemptFromBudget(state) ? EXEMPT_STEPS : 0;
}
