/** The memory that the current script may take. `state/script-memory.ts` holds the budget of the cluster. */
import { UNLIMITED } from '../../lua/budget.ts';
import { SINCE } from '../../paxos/cluster-version.ts';
import type { StoreScope } from '../scope/store-scope.ts';
import { agreedScriptMemory } from '../state/script-memory.ts';

/** Only one replica executes a read, so it may apply its own limit as well. */
export function footprintBytesMax({ state, scripts }: StoreScope): number {
  const agreed = state.agreedVersion < SINCE.scriptMemory ? UNLIMITED : agreedScriptMemory(state);
  return scripts.isReading ? Math.min(agreed, scripts.host.affordableBytes) : agreed;
}
