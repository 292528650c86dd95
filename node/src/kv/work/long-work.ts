/**
 * Commands whose work grows with a collection run in steps, and yield to the event loop between them. Such a
 * command opens its collections, declares its cost, and returns a generator. A read sees the collections as
 * they were when it started. A write saves them in its last step, and is invisible until then. In a
 * transaction or a script, all steps run without yielding.
 */
import { REPLY_BYTES_MAX, STEP_COST } from '../limits.ts';
import { OLDER_COSTS, olderTooCostly } from '../older-limits.ts';
import { hasBudgets, HEAP_BYTES, overWorkBudget, refuseMemory } from './budgets.ts';
import { ErrorReply, limitError, MapReply, PairsReply, type Reply, SetReply } from '../../redis/reply.ts';
import { refuseOverBudget, textBytes } from './reply-size.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import { noteProgress } from '../../liveness/progress-counter.ts';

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
const STEPS_PER_COST = 100;

export const REPLY_TOO_LONG = limitError(
  `ERR the elements are too long for one reply, which has at most ${REPLY_BYTES_MAX} bytes: use several commands`,
);

/** Some elements of a long reply, in the same reply type as the whole. */
export type ReplyPart = readonly Reply[] | SetReply | MapReply | PairsReply;

/** A read that has yielded parts returns the last part, or an error that replaces them all. */
export type Steps<Result = Reply> = Generator<ReplyPart | undefined, Result, undefined>;

export class LongWork {
  /** The cost depends only on the data, so all replicas refuse the same commands. */
  readonly cost: number;
  readonly steps: Steps;
  /** An upper estimate of the temporary memory that the steps need. */
  readonly heldBytes: number;
  /** An upper estimate of the size of the collection that the steps create. */
  readonly storedBytes: number;

  constructor(cost: number, steps: Steps, memory?: { heldBytes?: number; storedBytes?: number }) {
    this.cost = cost;
    this.steps = steps;
    this.heldBytes = memory?.heldBytes ?? 0;
    this.storedBytes = memory?.storedBytes ?? 0;
  }
}

/** Charges a cost, or returns an error if it exceeds the work budget, or `olderMax` in earlier versions. */
export function refuseCost(
  keyspace: Keyspace,
  cost: number,
  olderMax: number = OLDER_COSTS.atOnce,
): ErrorReply | undefined {
  if (!fitsBudget(keyspace, cost)) return overWorkBudget(keyspace);
  if (cost > olderMax && !hasBudgets(keyspace)) return olderTooCostly(cost, olderMax);
  keyspace.chargeWork(cost / COST_OF_WORK);
  return undefined;
}

/** One step is always allowed, so most commands need not look the budget up. */
export function fitsBudget(keyspace: Keyspace, cost: number): boolean {
  return cost <= STEP_COST || !hasBudgets(keyspace) || cost * STEPS_PER_COST <= keyspace.atomicUnit.stepsLeft;
}

/** Takes all steps, and returns the whole reply if it fits the memory budget. */
export function runAtOnce(keyspace: Keyspace, steps: Pick<Steps, 'next'>): Reply {
  const parts: ReplyPart[] = [];
  let bytes = 0;
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) {
      return parts.length === 0 || value instanceof ErrorReply
        ? value
        : joined([...parts, value as ReplyPart]);
    }
    // The whole cost was charged in advance.
    noteProgress();
    if (value === undefined) continue;
    parts.push(value);
    const elements = elementsOf(value);
    const isNested = typeof elements[0] === 'object';
    bytes += elements.length * (isNested ? HEAP_BYTES.pair : HEAP_BYTES.text) + textBytes(value);
    const refusal = refuseMemory(keyspace, bytes);
    if (refusal !== undefined) return refusal;
  }
}

function joined(parts: readonly ReplyPart[]): ReplyPart {
  const [first] = parts;
  const elements = parts.flatMap(elementsOf);
  if (first instanceof SetReply) return new SetReply(elements);
  if (first instanceof MapReply) return new MapReply(elements as [Reply, Reply][]);
  return first instanceof PairsReply ? new PairsReply(elements as [Reply, Reply][]) : elements;
}

/** Returns the elements of a part. A pair counts as one element. */
export function elementsOf(part: ReplyPart): readonly Reply[] {
  if (part instanceof SetReply) return part.elements;
  return part instanceof MapReply || part instanceof PairsReply ? part.entries : part;
}

/** Groups items into batches that each cost about one step. */
export function* inBatches<Item>(items: Iterable<Item>, costOf: (item: Item) => number): Generator<Item[]> {
  let batch: Item[] = [];
  let cost = 0;
  for (const item of items) {
    batch.push(item);
    cost += costOf(item);
    if (cost < STEP_COST) continue;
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

/** Reads the elements of a reply in the range [from, to). */
type ReadPart = (from: number, to: number) => ReplyPart;

/** Replies with `count` elements of about `bytes` bytes in total, in steps if necessary. */
export function answerRange(
  keyspace: Keyspace,
  count: number,
  bytes: number,
  read: ReadPart,
  elementCost: number = COST.read,
): Reply | LongWork {
  const refusal = bytes > REPLY_BYTES_MAX ? REPLY_TOO_LONG : refuseOverBudget(keyspace, bytes);
  if (refusal !== undefined) return refusal;
  const cost = count * elementCost + bytes * COST.byte;
  if (cost <= STEP_COST) return refuseCost(keyspace, cost) ?? read(0, count);
  return new LongWork(cost, readInParts(count, cost, read));
}

/** Reads a reply of `count` elements in parts that each cost about one step. */
export function* readInParts(count: number, cost: number, read: ReadPart): Steps {
  const perStep = Math.ceil((count * STEP_COST) / Math.max(1, cost));
  let from = 0;
  for (; from + perStep < count; from += perStep) yield read(from, from + perStep);
  return read(from, count);
}
