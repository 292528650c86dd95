/**
 * What the current run may still spend. Every replica must end a script at the same point, so costs depend
 * only on the script and its input, and may change only with the version that the members agree on.
 *
 * Memory is counted twice. `bytes` limits what a script allocates, and is the same in every cluster. The
 * footprint adds the overhead of the host, and is limited by what the machines can afford. Cluster version 3
 * does not limit the footprint.
 */
import { noteProgress } from '../liveness/progress-counter.ts';

/** Ends a run. It is no `LuaError`, so `pcall` does not catch it. */
export class BudgetExceeded extends Error {
  readonly resource: 'steps' | 'memory';
  /** The limit of memory that the script could not have stayed within. */
  readonly bytesMax: number = Math.min(footprint.bytesMax, budget.bytes < 0 ? budget.bytesMax : UNLIMITED);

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
export const budget = { steps: UNLIMITED, bytes: UNLIMITED, bytesMax: UNLIMITED };

/** An upper estimate of the memory that the run has taken from the process so far. */
const footprint = { bytes: 0, bytesMax: UNLIMITED, nextCheckBytes: UNLIMITED };
let onGrowth: FootprintListener | undefined;

/** Called about once for each MiB, before the memory is allocated. */
export type FootprintListener = (bytes: number) => void;

/** Rare enough to cost nothing, and small against any budget. */
const CHECK_INTERVAL_BYTES = 1024 * 1024;

const STRING_HEADER_BYTES = 32;
const BYTES_PER_STEP_LOG2 = 5;
/** A place in an array of V8. */
const POINTER_BYTES = 8;
/** Shorter lists of values count as part of the frame that holds them. */
const FREE_LIST_LENGTH_MAX = 32;

/** A step is about as much work as one simple operation of the language. */
export function spendSteps(count: number): void {
  noteProgress();
  if ((budget.steps -= count) < 0) throw new BudgetExceeded('steps');
}

export function spendBytes(count: number): void {
  if ((budget.bytes -= count) < 0) throw new BudgetExceeded('memory');
  spendOverhead(count);
}

/** For memory that counts only towards the footprint. */
export function spendOverhead(count: number): void {
  if ((footprint.bytes += count) > footprint.nextCheckBytes) checkFootprint();
}

function checkFootprint(): void {
  if (footprint.bytes > footprint.bytesMax) throw new BudgetExceeded('memory');
  footprint.nextCheckBytes = Math.min(footprint.bytesMax, footprint.bytes + CHECK_INTERVAL_BYTES);
  onGrowth?.(footprint.bytes);
}

export function footprintBytes(): number {
  return footprint.bytes;
}

export function resetFootprint(bytesMax: number, listener?: FootprintListener): void {
  footprint.bytes = 0;
  footprint.bytesMax = bytesMax;
  footprint.nextCheckBytes = Math.min(bytesMax, CHECK_INTERVAL_BYTES);
  onGrowth = listener;
}

/** Whether the run has met a limit that the Lua of Redis does not have, such as a shallower stack. */
export const limits = { wasReached: false };

/**
 * Marks the error of such a limit. A script can catch it, and is rolled back if it fails afterwards, however
 * it passes the error on.
 */
export function overLimit<Failure>(failure: Failure): Failure {
  limits.wasReached = true;
  return failure;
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
