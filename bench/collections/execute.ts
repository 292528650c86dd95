/** Executes commands directly on a store, without a replica. */
import type { Context } from '../../node/src/kv/declaration/command.ts';
import { commandByName } from '../../node/src/kv/execution/registry.ts';

export const CONTEXT: Context = { nowMs: 1_800_000_000_000, random: 0.5 };

export function codeOf(name: string): number {
  const command = commandByName(name);
  if (command === undefined) throw new Error(`there is no command ${name}`);
  return command.code;
}

/** Maps distinct indexes to distinct numbers in a scrambled order. */
export function scattered(index: number): number {
  return Math.imul(index, 0x9e3779b1) >>> 0;
}
