/**
 * Commands whose work grows with a collection run in steps, and yield to the event loop between them. Such a
 * command opens its collections, declares its cost, and returns a generator. A read sees the collections as
 * they were when it started. A write saves them in its last step, and is invisible until then. In a
 * transaction or a script, all steps run without yielding.
 */
import type { FixedLimit } from '../keyspace/data-rules.ts';
import { STEP_COST } from '../limits.ts';
import { overWorkBudget, refuseCount } from './budgets.ts';
import type { ErrorReply, Reply } from '../../../lib/redis/reply.ts';
import { isLazy, type LazyReply } from '../keyspace/lazy-reply.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import { noteProgress } from '../../../lib/progress-counter.ts';
import { buildWhole } from './whole-reply.ts';

/**
 * The cost per element of a sequential read, a lookup by name, an insertion or removal, and an insertion or
 * removal in a sorted set. A byte costs more in a name that has to be hashed.
 */
export const COST = {
  read: 1,
  lookup: 4,
  change: 8,
  sortedChange: 16,
  byte: 1 / 256,
  hashedByte: 1 / 64,
} as const;

/** This much cost counts as one unit of work. */
export const COST_OF_WORK = 16;

/** One unit of cost takes as long as this many steps of a script. */
export const STEPS_PER_COST = 100;

export type Steps<Result = Reply> = Generator<undefined, Result, undefined>;

/** Only a read may return a lazy reply. */
export type ReadSteps = Steps<Reply | LazyReply>;

export interface Resources {
  /**
   * An upper estimate of the temporary memory that the steps need. A read holds it until its reply is sent.
   */
  readonly heldBytes?: number;
  /** Takes the place of `heldBytes` if the steps count their memory as they go. */
  readonly meter?: { readonly heldBytes: number };
  /** An upper estimate of the size of the collection that the steps create. */
  readonly storedBytes?: number;
  /** Called when a read ends or is abandoned, which may be before its first step. */
  readonly release?: (() => void) | undefined;
}

export class LongWork {
  /** The cost depends only on the data, so all replicas refuse the same commands. */
  readonly cost: number;
  readonly steps: ReadSteps;
  readonly storedBytes: number;
  readonly release: (() => void) | undefined;
  readonly #resources: Resources;

  constructor(cost: number, steps: ReadSteps, resources: Resources = {}) {
    this.cost = cost;
    this.steps = steps;
    this.#resources = resources;
    this.storedBytes = resources.storedBytes ?? 0;
    this.release = resources.release;
  }

  /** The memory that is known before the first step. Metered steps check the budget themselves. */
  get declaredBytes(): number {
    return this.#resources.heldBytes ?? 0;
  }

  get heldBytes(): number {
    return this.#resources.meter?.heldBytes ?? this.declaredBytes;
  }
}

/** Charges a cost, or returns an error if it exceeds the work budget or a fixed limit. */
export function refuseCost(
  keyspace: Keyspace,
  cost: number,
  limit: FixedLimit | undefined = keyspace.rules.fixedLimits.costAtOnce,
): ErrorReply | undefined {
  if (!fitsBudget(keyspace, cost)) return overWorkBudget(keyspace);
  const refusal = refuseCount(cost, limit);
  if (refusal !== undefined) return refusal;
  keyspace.chargeWork(cost / COST_OF_WORK);
  return undefined;
}

/** One step is always allowed, so most commands need not look the budget up. */
export function fitsBudget(keyspace: Keyspace, cost: number): boolean {
  return cost <= STEP_COST || keyspace.rules.fitsWorkBudget(keyspace, cost);
}

/** Runs all steps, and builds a lazy reply as a whole if it fits the memory budget. */
export function runAtOnce(keyspace: Keyspace, steps: ReadSteps): Reply {
  let step = steps.next();
  // The whole cost was charged in advance.
  for (; step.done !== true; step = steps.next()) noteProgress();
  const reply = step.value;
  return isLazy(reply) ? buildWhole(keyspace, reply) : reply;
}

/** Groups items into batches that each cost about `batchCost`. */
export function* inBatches<Item>(
  items: Iterable<Item>,
  costOf: (item: Item) => number,
  batchCost = STEP_COST,
): Generator<Item[]> {
  let batch: Item[] = [];
  let cost = 0;
  for (const item of items) {
    batch.push(item);
    cost += costOf(item);
    if (cost < batchCost) continue;
    yield batch;
    batch = [];
    cost = 0;
  }
  if (batch.length > 0) yield batch;
}

/**
 * A write that names its elements runs in steps only above this cost (about 5 ms), because pausing requires a
 * copy of each page that it changes.
 */
const NAMED_COST_MIN = 4 * STEP_COST;

/** Runs the steps of a write that names its elements, with pauses only if it is long. See `changeEach`. */
export function runNamedWrite(keyspace: Keyspace, cost: number, steps: Steps): Reply | LongWork {
  return cost > NAMED_COST_MIN ? new LongWork(NAMED_COST_MIN, steps) : runAtOnce(keyspace, steps);
}

/**
 * Changes a collection for each of `count` elements that a command names, and saves it. The reply is `first`
 * plus the number of elements for which `change` is true. The size of a request bounds this work, so it is
 * never refused.
 */
export function changeEach(
  collection: { save(): void },
  count: number,
  elementCost: number,
  change: (index: number) => boolean,
  first = 0,
): number | LongWork {
  const cost = count * elementCost;
  if (cost > NAMED_COST_MIN)
    return new LongWork(
      NAMED_COST_MIN,
      changeInSteps(collection, count, STEP_COST / elementCost, change, first),
    );
  const changed = countTrue(0, count, change);
  collection.save();
  return first + changed;
}

function* changeInSteps(
  collection: { save(): void },
  count: number,
  perStep: number,
  change: (index: number) => boolean,
  first: number,
): Steps {
  let reply = first;
  for (let from = 0; from < count; from += perStep) {
    reply += countTrue(from, Math.min(count, from + perStep), change);
    yield;
  }
  collection.save();
  return reply;
}

function countTrue(from: number, to: number, change: (index: number) => boolean): number {
  let count = 0;
  for (let index = from; index < to; index += 1) if (change(index)) count += 1;
  return count;
}
