/**
 * The memory budget of scripts and transactions. The leader proposes what the smallest member can afford
 * (`replica/writes/memory-agreement.ts`). The budget is stored as a setting, so it is part of the digest, of
 * snapshots and of backups.
 */
import { SCRIPT_BUDGET_BYTES_DEFAULT } from '../scripts/limits.ts';
import type { ClusterState } from './cluster-state.ts';
import { LIMIT_PREFIX, settingsReader } from './definitions.ts';

/** This name is written in snapshots, so it must never change. */
const SETTING = `${LIMIT_PREFIX}script-memory`;

const readBudget = settingsReader((texts): number | undefined => {
  const text = texts.get(SETTING);
  return text === undefined ? undefined : Number(text);
});

/** Returns undefined until the log has set a budget. */
export function loggedScriptMemory({ definitions }: ClusterState): number | undefined {
  return readBudget(definitions);
}

/** The memory that one script may use. It is the same on every replica. */
export function agreedScriptMemory(state: ClusterState): number {
  return state.rules.fixedMemoryBudgetBytes ?? loggedScriptMemory(state) ?? SCRIPT_BUDGET_BYTES_DEFAULT;
}

export function setScriptMemory({ definitions }: ClusterState, bytes: number): void {
  definitions.set('setting', SETTING, String(bytes));
}
