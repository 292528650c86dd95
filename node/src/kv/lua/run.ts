/** One run of a script. No state carries over to the next run. */
import assert from 'node:assert/strict';
import { type BudgetSettings, limits, NO_BUDGET, resetBudget } from './budget.ts';
import { callStack, STACK_BYTES_MAX } from './call-stack.ts';
import { substrings } from './shared-strings.ts';
import type { LuaTable } from './values.ts';

export interface RunSettings extends BudgetSettings {
  /** The seed of `math.random`. Only its low 32 bits are used. */
  readonly seed: number;
  /** The globals of the chunks that the script loads. */
  readonly globals: LuaTable;
}

let current: RunSettings | undefined;
const cleanups: (() => void)[] = [];

export function runLua<Result>(settings: RunSettings, body: () => Result): Result {
  assert(current === undefined, 'run-is-alone: no other run is in progress');
  current = settings;
  limits.wasReached = false;
  substrings.mayHoldSource = false;
  resetBudget(settings);
  try {
    return body();
  } finally {
    current = undefined;
    resetBudget(NO_BUDGET);
    callStack.top = undefined;
    callStack.bytesMax = STACK_BYTES_MAX;
    while (cleanups.length > 0) cleanups.pop()?.();
  }
}

export function runSettings(): RunSettings {
  assert(current !== undefined, 'run-is-alone: Lua is called only inside a run');
  return current;
}

/** State that is made when a run first needs it, and dropped at its end. */
export function perRun<State extends object>(create: () => State): () => State {
  let state: State | undefined;
  const drop = (): void => {
    state = undefined;
  };
  return () => {
    if (state === undefined) cleanups.push(drop);
    return (state ??= create());
  };
}
