/**
 * The memory budget of scripts. The leader proposes what the smallest member can afford (`replica/writes/script-budget.ts`). The budget is
 * stored as a setting, so it is part of the digest, of snapshots and of backups.
 */
import { type FootprintListener, UNLIMITED } from '../../lua/budget.ts';
import { SINCE } from '../../paxos/cluster-version.ts';
import { LIMIT_PREFIX } from '../state/definitions.ts';
import { OK, type Reply } from '../../redis/reply.ts';
import type { Store } from '../store.ts';
import { SCRIPT_BUDGET_BYTES_DEFAULT, SCRIPT_BUDGET_BYTES_MAX, SCRIPT_MEMORY_BYTES_MAX } from './limits.ts';

/** Written in snapshots: never renamed. */
const SETTING = `${LIMIT_PREFIX}script-memory`;

/** The process in which a store runs its scripts. It is not part of the state, and never affects the result of an entry. */
export interface ScriptHost {
  /** The largest budget that this process can afford. */
  readonly affordableBytes: number;
  /** Hears how much memory a script of the log is taking. */
  readonly onFootprint?: FootprintListener;
  /** A script has ended or has been compiled, and no longer needs this much memory. */
  readonly onGarbage?: ((bytes: number) => void) | undefined;
}

export const LARGE_HOST: ScriptHost = { affordableBytes: SCRIPT_BUDGET_BYTES_MAX };

/** Undefined until the log has set a budget. */
export function loggedScriptMemory({ definitions }: Store): number | undefined {
  const text = definitions.get('setting', SETTING);
  return text === undefined ? undefined : Number(text);
}

export function agreedScriptMemory(store: Store): number {
  if (store.agreedVersion < SINCE.scriptMemory) return SCRIPT_MEMORY_BYTES_MAX;
  return loggedScriptMemory(store) ?? SCRIPT_BUDGET_BYTES_DEFAULT;
}

/** The limit of the footprint for the current command. Only one replica executes a read, so it may apply its own limit too. */
export function footprintBytesMax(store: Store): number {
  const agreed = store.agreedVersion < SINCE.scriptMemory ? UNLIMITED : agreedScriptMemory(store);
  return store.isReading ? Math.min(agreed, store.scriptHost.affordableBytes) : agreed;
}

/** budget in bytes → `OK`. */
export function setScriptMemory(store: Store, args: readonly string[]): Reply {
  store.definitions.set('setting', SETTING, String(Number(args[0])));
  return OK;
}
