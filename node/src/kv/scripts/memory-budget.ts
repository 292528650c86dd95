/** The memory that the current script may take. `MemoryAccount` has the figure of the cluster. */
import type { StoreScope } from '../scope/store-scope.ts';
import { isExemptFromBudget } from '../state/safe-quota.ts';

/** The step limit of release 0.2.0. See `stepsWithoutOverhead`. */
const EXEMPT_STEPS = 40_000_000;

/** Only one replica executes a read, so it applies its own limit if it cannot afford the agreed budget. */
export function footprintBytesMax(store: StoreScope): number {
  const { state, scripts, rules, units } = store;
  const agreed = rules.scriptFootprintBytesMax(store);
  const { affordableBytes } = scripts.host;
  const isTooSmall = scripts.isReading && affordableBytes < units.memoryBudgetBytes;
  return isTooSmall && !isExemptFromBudget(state) ? Math.min(agreed, affordableBytes) : agreed;
}

export function compilingBytesMax(store: StoreScope): number {
  return store.account.isKept ? store.account.compilingBytesMax : footprintBytesMax(store);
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
