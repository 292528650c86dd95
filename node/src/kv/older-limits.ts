/**
 * The limits that `SINCE.budgets` has replaced. They apply to the logs of earlier cluster versions, and while
 * a member runs an older release. Replicas must agree on replies, so no value or text here may ever change.
 */
import { type ErrorReply, limitError } from '../redis/reply.ts';

/** A limit on the number of elements that one command handles. */
export interface CountLimit {
  readonly max: number;
  readonly error: ErrorReply;
}

function countLimit(max: number, message: (max: number) => string): CountLimit {
  return { max, error: limitError(`ERR ${message(max)}`) };
}

export const OLDER_COUNTS = {
  listElements: countLimit(
    262_144,
    (max) => `too many elements: a command about a list finds or takes at most ${max}, use several commands`,
  ),
  sortedElements: countLimit(65_536, (max) => `too many elements: SORT sorts at most ${max}`),
  sortResults: countLimit(262_144, (max) => `SORT answers with at most ${max} values: use LIMIT`),
  randomElements: countLimit(1_000_000, (max) => `value is out of range, at most ${max} elements at a time`),
  places: countLimit(
    131_072,
    (max) => `too many elements: a search finds at most ${max}, search a smaller area`,
  ),
  mergedCounters: countLimit(512, (max) => `too many keys: at most ${max} are merged at a time`),
  streamEntries: countLimit(
    32_768,
    (max) => `too many entries: at most ${max} are read at a time, use COUNT`,
  ),
  visitedKeys: countLimit(50_000, (max) => `KEYS in a transaction visits at most ${max} keys, use SCAN`),
} as const;

/** The cost of a command that does not pause, of a write that pauses, and of a read that pauses. */
export const OLDER_COSTS = { atOnce: 524_288, write: 2_097_152, read: 16_777_216 } as const;

export function olderTooCostly(cost: number, costMax: number): ErrorReply {
  return limitError(
    `ERR too many elements: the command costs as much as reading ${Math.ceil(cost)}, and the limit here is ${costMax}; use several commands`,
  );
}

/** The elements in a payload of `DUMP`. */
export const OLDER_DUMP_ROWS_MAX = 120_000;

/** The entries that one command delivers to a consumer. The next command gets the rest. */
export const OLDER_DELIVERED_ENTRIES_MAX = 2_000;

/** The pending entries that `XPENDING` visits in a whole group, and among those of one consumer. */
export const OLDER_PENDING_VISITS = { group: 262_144, consumer: 32_768 } as const;

/** The keys of a logged command, and the keys and commands of a transaction. */
export const OLDER_LOGGED_KEYS = { version2: 10_000, version3: 262_144 } as const;

/** The work after which a transaction skips its remaining commands. Version 3 adds the other two figures. */
export const OLDER_TRANSACTION_WORK = { base: 16_000, ofKey: 2, ofScripts: 80_000 } as const;

/** The steps of a script, and the bytes that it may allocate, add to the data and hold for rollback. */
export const OLDER_SCRIPT_BUDGET = { steps: 40_000_000, bytes: 256 * 1024 * 1024 } as const;

/** The blocking commands that scripts may not call, as in Redis 7.0. */
export const OLDER_NOT_IN_SCRIPTS: ReadonlySet<string> = new Set([
  'BLPOP',
  'BRPOP',
  'BLMOVE',
  'BRPOPLPUSH',
  'BZPOPMIN',
  'BZPOPMAX',
]);

/** Each runaway script of a batch divides the budget of the following ones by the next of these numbers. */
export const OLDER_BUDGET_DIVISORS = [1, 8, 64, 512] as const;

export const OLDER_AFTER_RUNAWAY = limitError(
  'BUSY a script just before this one ran out of its budget, which left too little for this one: it has changed nothing, try again',
);
