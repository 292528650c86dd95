/**
 * The two limits of a command: its work must fit the cluster's `work-budget`, and what it builds must fit the
 * memory budget. They are the same inside a script or a transaction as outside, and on every replica.
 */
import { ErrorReply, limitError, type Reply } from '../../../lib/redis/reply.ts';
import type { FixedLimit } from '../keyspace/data-rules.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import { WORK_BUDGET_SETTING } from '../limits.ts';

/** The memory that one item takes in the JavaScript heap, in addition to the bytes of its text. */
export const HEAP_BYTES = {
  /** A number in an array, with the array's spare capacity. */
  number: 16,
  /** A string in an array. */
  text: 48,
  /** A small array or object with its fields, such as a member with its score. */
  pair: 128,
  /** An entry of a stream or a result of a geo search. */
  record: 320,
} as const;

/** The memory of an element of a temporary or new collection, in addition to its bytes. */
export const PAGED_ELEMENT_BYTES = 32;

/** Less than this fits any budget, so most commands need not look it up. */
const UNCHECKED_BYTES_MAX = 1024 * 1024;

/** Every script needs the budget, and V8 parses a long number slowly. */
let parsedBudget = { text: '', steps: 0 };

/** Returns the steps that one script, transaction or command may take. */
export function workBudget(keyspace: Keyspace): number {
  const text = keyspace.setting(WORK_BUDGET_SETTING);
  if (text !== parsedBudget.text) parsedBudget = { text, steps: Number(text) };
  return parsedBudget.steps;
}

const OVER_WORK_BUDGET = 'ERR too many elements: the work exceeds the budget';

export function isOverWorkBudget(reply: Reply): boolean {
  return reply instanceof ErrorReply && reply.isLimit && reply.message.startsWith(OVER_WORK_BUDGET);
}

export function overWorkBudget(keyspace: Keyspace): ErrorReply {
  return limitError(
    `${OVER_WORK_BUDGET} of ${workBudget(keyspace)} steps; use several commands, or raise ${WORK_BUDGET_SETTING} with CONFIG SET`,
  );
}

/** Returns the part of the memory budget that the enclosing script or transaction has left. */
export function freeBytes({ atomicUnit }: Keyspace): number {
  return atomicUnit.requestBytesMax - atomicUnit.heldBytes;
}

/** Returns an error if the command may not build something of this size. */
export function refuseMemory(keyspace: Keyspace, bytes: number): ErrorReply | undefined {
  if (bytes <= UNCHECKED_BYTES_MAX) return undefined;
  if (keyspace.rules.fitsMemoryBudget(keyspace, bytes)) return void keyspace.atomicUnit.expectBytes(bytes);
  return limitError(
    `ERR too many elements: the command exceeds the memory budget of ${keyspace.atomicUnit.requestBytesMax} bytes; use several commands, or give the replicas more memory`,
  );
}

/** Checks `count` elements that take `bytes` of memory in all. */
export function refuseElements(
  keyspace: Keyspace,
  count: number,
  bytes: number,
  limit: FixedLimit | undefined,
): ErrorReply | undefined {
  return refuseCount(count, limit) ?? refuseMemory(keyspace, bytes);
}

/** Checks a count against one of `Rules.fixedLimits`, if the rules have that limit. */
export function refuseCount(count: number, limit: FixedLimit | undefined): ErrorReply | undefined {
  return limit !== undefined && count > limit.max ? limit.error(count) : undefined;
}
