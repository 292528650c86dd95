/**
 * What the current run may still spend. Every replica must end a script at the same point, so costs depend
 * only on the script and its input, and may change only with the version that the members agree on.
 */

/** Ends a run. It is no `LuaError`, so `pcall` does not catch it. */
export class BudgetExceeded extends Error {
  readonly resource: 'steps' | 'memory';

  constructor(resource: 'steps' | 'memory') {
    super(`the script has used up its budget of ${resource}`);
    this.resource = resource;
  }
}

/** Below the longest string of V8, so that the budget is always reached first. */
export const BUDGET_BYTES_MAX = 500 * 1024 * 1024;

/** Outside of a run, for the libraries that are built at the start. */
export const UNLIMITED = Number.POSITIVE_INFINITY;

/** What is left. Bytes are never given back: when garbage is collected differs between replicas. */
export const budget = { steps: UNLIMITED, bytes: UNLIMITED };

const STRING_HEADER_BYTES = 32;
const BYTES_PER_STEP_LOG2 = 5;
/** A place in an array of V8. */
const POINTER_BYTES = 8;
/** Shorter lists of values count as part of the frame that holds them. */
const FREE_LIST_LENGTH_MAX = 32;

/** A step is about as much work as one simple operation of the language. */
export function spendSteps(count: number): void {
  if ((budget.steps -= count) < 0) throw new BudgetExceeded('steps');
}

export function spendBytes(count: number): void {
  if ((budget.bytes -= count) < 0) throw new BudgetExceeded('memory');
}

/** For bytes that are compared or copied in one piece. */
export function spendScan(length: number): void {
  spendSteps(length >>> BYTES_PER_STEP_LOG2);
}

/** To be called before a string of this length is made. */
export function spendString(length: number): void {
  spendBytes(STRING_HEADER_BYTES + length);
  spendScan(length);
}

/** For arguments or results. */
export function spendList(length: number): void {
  spendSteps(length);
  if (length > FREE_LIST_LENGTH_MAX) spendBytes(POINTER_BYTES * length);
}
