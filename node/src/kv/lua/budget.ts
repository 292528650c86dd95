/**
 * What the current run may still spend. Every replica must end a script at the same point, so costs depend
 * only on the script and its input, and may change only with the version that the members agree on.
 *
 * Memory is counted in two ways. `bytes` counts everything that a script allocates, including garbage, and is
 * limited only in cluster version 3. The footprint adds the overhead of the host, and is limited by what the
 * machines can afford.
 *
 * The real garbage collector runs at different times on each replica, so the footprint follows a
 * deterministic rule: the memory that a loop iteration has allocated is subtracted when the iteration ends,
 * unless it may still be reachable. Every operation that stores a value where it outlives the iteration must
 * call `keepAllocated`. `collector.ts` finds the remaining garbage from time to time.
 */
import { noteProgress } from '../../../lib/progress-counter.ts';
import { generations, pinGenerations, resetGenerations } from './generations.ts';

/** Aborts a run. It is not a `LuaError`, so `pcall` does not catch it. */
export class BudgetExceeded extends Error {
  readonly resource: 'steps' | 'memory';
  /** The limit that the script has exceeded, in steps or bytes. */
  readonly limit: number;

  constructor(resource: 'steps' | 'memory', bytesMax: number = UNLIMITED) {
    super(`the script has used up its budget of ${resource}`);
    this.resource = resource;
    this.limit =
      resource === 'steps'
        ? budget.firstSteps
        : Math.min(bytesMax, footprint.bytesMax, budget.bytes < 0 ? budget.bytesMax : UNLIMITED);
  }
}

/** Below the longest string of V8. A longer string ends the run, whatever its budget is. */
const STRING_BYTES_MAX = 500 * 1024 * 1024;

/** The budget outside of a run, which is used to build the libraries at startup. */
export const UNLIMITED = Number.POSITIVE_INFINITY;

/** `steps` and `bytes` are what is left. `firstSteps` is `stepsMax` without extensions. */
export const budget = {
  steps: UNLIMITED,
  stepsMax: UNLIMITED,
  firstSteps: UNLIMITED,
  nextCheckSteps: 0,
  bytes: UNLIMITED,
  bytesMax: UNLIMITED,
};

/** An upper estimate of the memory that the run holds. */
const footprint = {
  bytes: 0,
  bytesMax: UNLIMITED,
  nextCheckBytes: UNLIMITED,
  /** The part of `bytes` that the host holds for the run. The rest belongs to values of Lua. */
  heldBytes: 0,
  /** The memory of Lua values that is never reclaimed. It is infinite if the run reclaims no garbage. */
  keptBytes: UNLIMITED,
  /** Overhead counts once no more than this many steps are left. */
  overheadFromSteps: UNLIMITED,
};
let onGrowth: FootprintListener | undefined;

/** Called about once for each MiB, before the memory is allocated. */
export type FootprintListener = (bytes: number) => void;

export interface BudgetSettings {
  readonly steps: number;
  readonly bytes: number;
  /** Unlimited unless given. */
  readonly footprintBytes?: number;
  /** Whether loops give their garbage back to the footprint. */
  readonly reclaimsGarbage?: boolean;
  /** Whether they also measure what is still reachable: see `collector.ts`. */
  readonly collectsGarbage?: boolean;
  /** `spendOverhead` is free until the run has taken this many steps. */
  readonly stepsWithoutOverhead?: number;
  readonly onFootprint?: FootprintListener | undefined;
}

export const NO_BUDGET: BudgetSettings = { steps: UNLIMITED, bytes: UNLIMITED };

/** A run reports its progress after this many steps, which take about a millisecond. */
const CHECK_INTERVAL_STEPS = 100_000;

/** Rare enough to cost nothing, and small against any budget. */
const CHECK_INTERVAL_BYTES = 1024 * 1024;

/** Large objects get fresh pages from the system, which takes longer than copying their bytes. */
const LARGE_GARBAGE_BYTES = 64 * 1024;
const GARBAGE_BYTES_PER_STEP = 16;

const STRING_HEADER_BYTES = 32;
const BYTES_PER_STEP_LOG2 = 5;
/** The size of one slot in a V8 array. */
const POINTER_BYTES = 8;
/** Shorter lists of values count as part of the frame that holds them. */
const FREE_LIST_LENGTH_MAX = 32;

/** A step is about as much work as one simple operation of the language. */
export function spendSteps(count: number): void {
  if ((budget.steps -= count) < budget.nextCheckSteps) checkSteps();
}

/** Raises the limit of steps by this share of the limit with which the run began. */
export function extendSteps(share: number): void {
  const count = Math.floor(share * budget.firstSteps);
  budget.steps += count;
  budget.stepsMax += count;
  budget.nextCheckSteps += count;
  footprint.overheadFromSteps += count;
}

function checkSteps(): void {
  if (budget.steps < 0) throw new BudgetExceeded('steps');
  budget.nextCheckSteps = Math.max(0, budget.steps - CHECK_INTERVAL_STEPS);
  noteProgress();
}

export function spendBytes(count: number): void {
  if ((budget.bytes -= count) < 0) throw new BudgetExceeded('memory');
  growFootprint(count);
}

/** For memory that counts only towards the footprint. */
export function spendOverhead(count: number): void {
  if (budget.steps <= footprint.overheadFromSteps) growFootprint(count);
}

function growFootprint(count: number): void {
  if ((footprint.bytes += count) > footprint.nextCheckBytes) checkFootprint();
}

/** For memory that the host holds until the run ends. It counts only towards the footprint. */
export function spendHeld(count: number): void {
  footprint.heldBytes += count;
  growFootprint(count);
}

/** Declares that everything allocated so far may stay reachable until the run ends. */
export function keepAllocated(): void {
  footprint.keptBytes = Math.max(footprint.keptBytes, footprint.bytes - footprint.heldBytes);
}

/** Like `keepAllocated`, if the host keeps a value where the collector cannot find it. */
export function pinAllocated(): void {
  keepAllocated();
  pinGenerations(luaBytes());
}

/** For the variables of a block that functions capture. Any function made in the block may keep all of them. */
export function spendContext(count: number): void {
  // The second half is for the readers that `keptCaptured` takes.
  const bytes = generations.clock === 0 ? count : 2 * count;
  generations.contextBytes += bytes;
  spendBytes(bytes);
}

/** For the first value of such a variable. */
export function captured<Value>(value: Value): Value {
  if (typeof value === 'string' || typeof value === 'object') pinGenerations(luaBytes());
  return value;
}

/** Like `kept`, for a later value of such a variable. `read` returns whatever value it has then. */
export function keptCaptured<Value>(value: Value, read: () => unknown): Value {
  if (generations.clock > 0 && (typeof value === 'string' || typeof value === 'object'))
    generations.changed.add(read);
  return kept(value);
}

/** For a value that is assigned to a variable, which may have been declared outside of the loop. */
export function kept<Value>(value: Value): Value {
  if (typeof value === 'string' || typeof value === 'object') keepAllocated();
  return value;
}

/** The memory of Lua values. Before a loop, it gives the argument for `reclaimGarbage`. */
export function luaBytes(): number {
  return footprint.bytes - footprint.heldBytes;
}

export function roomBytes(): number {
  return footprint.bytesMax - footprint.bytes;
}

/** Gives back the memory of Lua values beyond `bytes`. */
export function settleLuaBytes(bytes: number): void {
  const garbageBytes = luaBytes() - bytes;
  if (garbageBytes <= 0) return;
  footprint.bytes -= garbageBytes;
  footprint.keptBytes = bytes;
  footprint.nextCheckBytes = Math.min(footprint.bytesMax, footprint.bytes + CHECK_INTERVAL_BYTES);
  spendSteps(Math.floor(garbageBytes / GARBAGE_BYTES_PER_STEP));
}

/**
 * Gives back what an iteration has allocated since it last stored a value. The size of the largest iteration
 * stays reserved, because V8 may keep stale references in the frame. Returns the next `reservedBytes`.
 */
export function reclaimGarbage(mark: number, reservedBytes: number): number {
  const { bytes, heldBytes, keptBytes } = footprint;
  const garbageBytes = bytes - heldBytes - (mark > keptBytes ? mark : keptBytes);
  if (garbageBytes <= reservedBytes) return reservedBytes;
  const reserve = Math.max(reservedBytes, garbageBytes - reservedBytes);
  footprint.bytes = bytes - garbageBytes + reserve;
  if (garbageBytes - reserve > LARGE_GARBAGE_BYTES)
    spendSteps(Math.floor((garbageBytes - reserve) / GARBAGE_BYTES_PER_STEP));
  return reserve;
}

function checkFootprint(): void {
  if (footprint.bytes > footprint.bytesMax) throw new BudgetExceeded('memory');
  generations.copiesParts = generations.clock > 0;
  footprint.nextCheckBytes = Math.min(footprint.bytesMax, footprint.bytes + CHECK_INTERVAL_BYTES);
  onGrowth?.(footprint.bytes);
}

export function footprintBytes(): number {
  return footprint.bytes;
}

export function resetBudget(settings: BudgetSettings): void {
  budget.steps = budget.stepsMax = budget.firstSteps = settings.steps;
  budget.nextCheckSteps = Math.max(0, settings.steps - CHECK_INTERVAL_STEPS);
  budget.bytes = budget.bytesMax = settings.bytes;
  footprint.bytes = footprint.heldBytes = 0;
  footprint.keptBytes = settings.reclaimsGarbage === true ? 0 : UNLIMITED;
  footprint.bytesMax = settings.footprintBytes ?? UNLIMITED;
  footprint.nextCheckBytes = Math.min(footprint.bytesMax, CHECK_INTERVAL_BYTES);
  footprint.overheadFromSteps = settings.steps - (settings.stepsWithoutOverhead ?? 0);
  resetGenerations(settings.collectsGarbage === true, CHECK_INTERVAL_BYTES);
  onGrowth = settings.onFootprint;
}

/** What `collectgarbage` reports. */
export function allocatedBytes(): number {
  return budget.bytesMax === UNLIMITED ? luaBytes() : budget.bytesMax - budget.bytes;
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

/** Charges for bytes that are compared or copied in bulk. */
export function spendScan(length: number): void {
  spendSteps(length >>> BYTES_PER_STEP_LOG2);
}

/** Call this before creating a string of this length. */
export function spendString(length: number): void {
  // If allocations are limited, the error must report that limit instead of the string length.
  if (budget.bytesMax === UNLIMITED) checkStringLength(length);
  spendBytes(STRING_HEADER_BYTES + length);
  spendScan(length);
}

/** To be called before strings are joined to one of this length. */
export function checkStringLength(length: number): void {
  if (length > STRING_BYTES_MAX) throw new BudgetExceeded('memory', STRING_BYTES_MAX);
}

/** Charges for a list of arguments or results. */
export function spendList(length: number): void {
  spendSteps(length);
  if (length > FREE_LIST_LENGTH_MAX) spendBytes(POINTER_BYTES * length);
}
