/**
 * The memory budget of scripts and transactions. The leader proposes what the smallest member can afford
 * (`replica/members/memory-agreement.ts`). The budget is stored as a setting, so it is part of the digest, of
 * snapshots and of backups. Its bounds affect how logged commands apply, so they may change only with the
 * cluster version.
 */
import type { ClusterState } from './cluster-state.ts';
import { LIMIT_PREFIX, settingsReader } from './definitions.ts';

const MIB = 1024 * 1024;

/** The memory budget until the log has set one. It is what a replica with 256 MiB of memory can afford. */
export const SCRIPT_BUDGET_BYTES_DEFAULT = 32 * MIB;

/**
 * The lowest budget of a cluster that is exempt from the memory budget. It is the 256 MiB that release 0.2.0
 * allowed, plus room for the records of changed keys, which are charged more than in that release.
 */
export const SCRIPT_BUDGET_BYTES_EXEMPT = 288 * MIB;

/** The highest memory budget. A script cannot reach the largest array or map of V8 within it. */
export const SCRIPT_BUDGET_BYTES_MAX = 1024 * MIB;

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
