/**
 * The two limits of a command: its work must fit the cluster's `work-budget`, and what it builds must fit the
 * memory budget. They are the same inside a script or a transaction as outside, and on every replica.
 */
import { SINCE } from '../../paxos/cluster-version.ts';
import { ErrorReply, limitError, type Reply } from '../../redis/reply.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import { WORK_BUDGET_SETTING } from '../limits.ts';
import type { CountLimit } from '../older-limits.ts';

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

export function hasBudgets({ agreedVersion }: Pick<Keyspace, 'agreedVersion'>): boolean {
  return agreedVersion >= SINCE.budgets;
}

/** Returns the steps that one script, transaction or command may take. */
export function workBudget(keyspace: Keyspace): number {
  return Number(keyspace.setting(WORK_BUDGET_SETTING));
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
  return atomicUnit.memoryBudgetBytes - atomicUnit.heldBytes;
}

/** Returns an error if the command may not build something of this size. Earlier versions allow any size. */
export function refuseMemory(keyspace: Keyspace, bytes: number): ErrorReply | undefined {
  if (bytes <= UNCHECKED_BYTES_MAX || !hasBudgets(keyspace) || bytes <= freeBytes(keyspace)) return undefined;
  return limitError(
    `ERR too many elements: the command exceeds the memory budget of ${keyspace.atomicUnit.memoryBudgetBytes} bytes; use several commands, or give the replicas more memory`,
  );
}

/** Checks `count` elements that take `bytes` of memory in all. Earlier versions limit only their number. */
export function refuseElements(
  keyspace: Keyspace,
  count: number,
  bytes: number,
  older: CountLimit,
): ErrorReply | undefined {
  return refuseOlderCount(keyspace, count, older) ?? refuseMemory(keyspace, bytes);
}

export function refuseOlderCount(
  keyspace: Keyspace,
  count: number,
  older: CountLimit,
): ErrorReply | undefined {
  return count > older.max && !hasBudgets(keyspace) ? older.error : undefined;
}
