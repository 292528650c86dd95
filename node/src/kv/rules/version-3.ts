/**
 * How cluster version 3 (release 0.2.0) differs from version 4. Logs and archives are replayed by these
 * rules, so no value or text here may ever change.
 */
import { type BudgetExceeded, spendBytes, UNLIMITED } from '../lua/budget.ts';
import { tableOf } from '../lua/values.ts';
import { integerOf, parseInteger } from '../../../lib/redis/integer.ts';
import { ErrorReply, limitError, OK, type Reply } from '../../../lib/redis/reply.ts';
import { NESTED, STOP_ON_ERROR, STOPPED } from '../commands/internal/exec.ts';
import { transactionKeys } from '../commands/internal/transaction-bounds.ts';
import { batchesOf } from '../commands/support/random-choice.ts';
import { ArgumentReader, flag, readText } from '../declaration/argument-reader.ts';
import { type Command, keysNamed } from '../declaration/command.ts';
import { asKeyword } from '../declaration/keyword.ts';
import { NO_SUCH_DATABASE, NOT_AN_INTEGER, TRANSACTION_TOO_LONG } from '../error-replies.ts';
import type { Choosable, FixedLimit, FixedLimits, ReplyContent } from '../keyspace/data-rules.ts';
import { COPIED_BYTES, MATCH_STEPS_MAX, REPLY_BYTES_MAX, STEP_COST, STRING_BYTES_MAX } from '../limits.ts';
import type { Runaway, ScriptBudget, ScriptCaller, SessionErrors } from '../scope/execution-rules.ts';
import type { StoreRules, StoreScope } from '../scope/store-scope.ts';
import { createScriptGlobals } from '../scripts/script-globals.ts';
import { LazyList, type ReplyPart } from '../keyspace/lazy-reply.ts';
import type { ReadSteps } from '../work/long-work.ts';
import { INTERNAL, runsScript } from '../wrappers/internal-codes.ts';
import type { Commands } from '../wrappers/multi-exec.ts';
import { REDIS_72_FIELDS } from './version-5.ts';
import { KEY_BYTES_MAX_7 } from './version-7.ts';
import { textBytes } from '../replies/reply-bytes.ts';

const FIXED_LIMITS: FixedLimits = {
  costAtOnce: costLimit(524_288),
  pausedWriteCost: costLimit(2_097_152),
  pausedReadCost: costLimit(16_777_216),
  listElements: limit(
    262_144,
    (max) => `too many elements: a command about a list finds or takes at most ${max}, use several commands`,
  ),
  sortedElements: limit(65_536, (max) => `too many elements: SORT sorts at most ${max}`),
  sortResults: limit(262_144, (max) => `SORT answers with at most ${max} values: use LIMIT`),
  randomElements: limit(1_000_000, (max) => `value is out of range, at most ${max} elements at a time`),
  places: limit(131_072, (max) => `too many elements: a search finds at most ${max}, search a smaller area`),
  mergedCounters: limit(512, (max) => `too many keys: at most ${max} are merged at a time`),
  streamEntries: limit(32_768, (max) => `too many entries: at most ${max} are read at a time, use COUNT`),
  pendingOfGroup: pendingLimit(262_144),
  pendingOfConsumer: pendingLimit(32_768),
  visitedKeys: limit(50_000, (max) => `KEYS in a transaction visits at most ${max} keys, use SCAN`),
  scriptCallBytes: limit(
    2 * STRING_BYTES_MAX,
    (max) => `the arguments of a command take at most ${max} bytes`,
  ),
};

const REPLY_TOO_LARGE: Readonly<Record<ReplyContent, ErrorReply>> = {
  values: limitError(
    `ERR the reply is too large: the limit is ${REPLY_BYTES_MAX} bytes, request it in parts`,
  ),
  elements: limitError(
    `ERR the elements are too long for one reply, which has at most ${REPLY_BYTES_MAX} bytes: use several commands`,
  ),
  entries: limitError(
    `ERR the entries are too long: at most ${REPLY_BYTES_MAX} bytes are read at a time, use COUNT`,
  ),
  names: limitError(`ERR the names are over the limit of ${REPLY_BYTES_MAX} bytes, use SCAN`),
};

const SESSION_ERRORS: SessionErrors = {
  noSession: new ErrorReply(
    'NOSESSION there is no such session: it was never opened, has ended, or was evicted; what it had asked for may have been done',
  ),
  otherRequest: new ErrorReply(
    'OTHERREQUEST this sequence number was used for another request: nothing was done now',
  ),
  oldSequence: (sequence, last) =>
    new ErrorReply(
      `OLDSEQUENCE the session has gone on to sequence ${last}, which is above ${sequence}: nothing was done now`,
    ),
  replyNotKept: (bytesMax) =>
    new ErrorReply(`REPLYNOTKEPT it was done, but its reply was over ${bytesMax} bytes and is not kept`),
};

const VALUE_RULE = `a value has at most ${STRING_BYTES_MAX} bytes`;
const STRING_TOO_LONG = limitError(
  'ERR string exceeds maximum allowed size (proto-max-bulk-len)',
  VALUE_RULE,
);

/** The elements in a payload of `DUMP`. */
const DUMP_ROWS_MAX = 120_000;

/** The steps of a script, and the bytes that it may allocate, add to the data and hold for rollback. */
const SCRIPT_BUDGET = { steps: 40_000_000, bytes: 256 * 1024 * 1024 } as const;

export const VERSION_3: Partial<StoreRules> = {
  // Commands have fixed limits instead of a work budget and a memory budget.
  fitsWorkBudget: () => true,
  fitsMemoryBudget: () => true,
  fixedLimits: FIXED_LIMITS,
  pausedReadsBytesMax: () => Infinity,
  elementPageBudgetBytes: () => 0,
  keysMatching: { keyStepsMax: Infinity, sliceStepsMax: Infinity, walkStepsMax: MATCH_STEPS_MAX },
  deliveredEntriesMax: () => 2_000,
  deliveredBytesMax: () => REPLY_BYTES_MAX / 2,
  dumpRowsMax: DUMP_ROWS_MAX,
  dumpTooLarge: limitError(
    `ERR the value is too large: a DUMP payload holds at most ${DUMP_ROWS_MAX} elements and ${STRING_BYTES_MAX} bytes, read it in parts`,
  ),

  // Replies have a fixed maximum size.
  streamsReplies: false,
  refuseLargeReply: (_keyspace, bytes, content) =>
    bytes > REPLY_BYTES_MAX ? REPLY_TOO_LARGE[content] : undefined,
  poppedReplyBytes: framedBytes,
  readChoice: readWithinLimit,

  // Only the keys at fixed positions count towards the limit of a request.
  commandKeysMax: 262_144,
  transactionKeysMax: 262_144,
  keysCounted: (target, args) => keysNamed(target, args.length),

  // Strings are shorter. Neither they nor the elements of collections are stored in pieces.
  stringBytesMax: STRING_BYTES_MAX,
  extendedStringBytesMax: STRING_BYTES_MAX,
  streamEntryBytesMax: STRING_BYTES_MAX,
  stringTooLong: STRING_TOO_LONG,
  extendedStringTooLong: STRING_TOO_LONG,
  bitOffsetTooHigh: limitError('ERR bit offset is not an integer or out of range', VALUE_RULE),
  wholeStringBytesMax: Infinity,
  relabeledStringBytesMax: Infinity,
  patchedStringBytesMax: Infinity,
  splitsLongElements: false,

  // Commands are charged for whole values, not for the bytes that they touch.
  chargesBytes: false,
  extraStringWork: (length) => length / COPIED_BYTES,
  extraAppendWork: (previousLength, length) =>
    isCopyDue(previousLength, length) ? length / COPIED_BYTES : 0,
  bitOperationWork,
  skippedBytesMax: Infinity,
  omittedValueBytes: (valueBytes) => valueBytes,

  // A limit fails single commands of a transaction or a script, and the others take effect.
  rollsBackAtLimit: false,
  transactionWorkMax,
  runTransaction: executeUntilLimit(textBytes),
  runTxnBranch: ({ executor }, branch, context) =>
    branch.map(({ code, args }) => executor.executeWithin(code, args, context)),

  // Moves and lock renewals get no special treatment when there is no space.
  isMoveGrowth: (move) => move.grows,
  movesMarginShare: Infinity,
  isAllowedWhenFull: () => false,

  // Scripts have a fixed budget, which does not include the overhead of the host.
  fixedMemoryBudgetBytes: SCRIPT_BUDGET.bytes,
  scriptFootprintBytesMax: () => UNLIMITED,
  scriptBudget,
  endRunaway,
  executeInScript,
  scriptStepsRemedy: 'do the work in parts',

  // Scripts have neither `server` nor `os`, may not call blocking commands, and see no subscribers.
  scriptGlobals: createScriptGlobals((fields) => ({
    api: { redis: tableOf({ ...fields, ...REDIS_72_FIELDS }) },
    libraries: {},
  })),
  isAllowedInScript: ({ name }) => !NOT_IN_SCRIPTS.has(name),
  refuseScriptOptions: refuseBlockOption,
  countReceivers: () => 0,

  // There is only database 0.
  databasesMax: 1,
  selectInScript: ([index]) => selectFirst(index as string),

  // The options of Redis 8 and Valkey 9 are unknown, and so are the payloads of Redis and Valkey.
  readSetOptions: (args) => new ArgumentReader(args, 2).options(SET_OPTIONS, SET_RULES),
  bitOperations: ['AND', 'OR', 'XOR', 'NOT'],
  isTrimPolicy: () => false,
  isRedisPayload: () => false,
  openRedisLibraries: () => undefined,

  // Integers in replies may exceed 64 bits.
  expiryReply: integerOf,
  estimateReply: (estimate) => estimate,

  // An unknown subcommand of a forbidden command is denied, and the errors of sessions have other texts.
  errorInsteadOf: () => undefined,
  sessionErrors: SESSION_ERRORS,
};

// Limits and replies.

function limit(max: number, message: (max: number, count: number) => string): FixedLimit {
  return { max, error: (count) => limitError(`ERR ${message(max, count)}`) };
}

function costLimit(costMax: number): FixedLimit {
  return limit(
    costMax,
    (max, cost) =>
      `too many elements: the command costs as much as reading ${Math.ceil(cost)}, and the limit here is ${max}; use several commands`,
  );
}

function pendingLimit(visitedMax: number): FixedLimit {
  return limit(
    visitedMax,
    (max) => `too many entries: XPENDING looks at ${max} at most, use a narrower range or XAUTOCLAIM`,
  );
}

/** The maximum RESP overhead of a popped element: lengths, line endings and a score. */
const FRAMING_BYTES = 64;

/** Popped elements must fit into a reply together with their framing and the key. */
function framedBytes(count: number, bytes: number): number {
  return bytes + KEY_BYTES_MAX_7 + (count + 1) * FRAMING_BYTES;
}

/** Reads all elements first, so that an error can replace a reply that is too large. */
function* readWithinLimit<Element>(source: Choosable<Element>, positions: IteratorObject<number>): ReadSteps {
  const parts: ReplyPart[] = [];
  let bytes = 0;
  let length = 0;
  for (const batch of batchesOf(source, positions, STEP_COST)) {
    for (const element of batch) bytes += source.bytesOf(element);
    if (bytes > REPLY_BYTES_MAX) return REPLY_TOO_LARGE.elements;
    length += batch.length;
    parts.push(source.reply(batch));
    yield;
  }
  return new LazyList(length, [...parts, source.reply([])]);
}

// Strings and bitmaps.

const SET_OPTIONS = {
  NX: flag,
  XX: flag,
  GET: flag,
  KEEPTTL: flag,
  EX: readText,
  PX: readText,
  EXAT: readText,
  PXAT: readText,
};
const SET_RULES = {
  exclusive: [
    ['NX', 'XX'],
    ['KEEPTTL', 'EX', 'PX', 'EXAT', 'PXAT'],
  ],
} as const;

/** The interval of `isCopyDue` is this share of the length, but at least this minimum. */
const COPY_INTERVAL_BYTES_MIN = 4096;
const COPY_INTERVAL_SHARE = 1 / 32;

/**
 * `APPEND` is charged for a copy of the whole value whenever the length crosses a multiple of an interval.
 * The interval grows with the length. It is a power of two, so that its multiples rarely move.
 */
function isCopyDue(previousLength: number, length: number): boolean {
  const interval = Math.max(COPY_INTERVAL_BYTES_MIN, 2 ** (31 - Math.clz32(length * COPY_INTERVAL_SHARE)));
  return Math.floor(length / interval) !== Math.floor(previousLength / interval);
}

/** The maximum total size of the sources of `BITOP`. */
const COMBINED_BYTES_MAX = 4 * STRING_BYTES_MAX;
const SOURCES_TOO_LONG = limitError(
  `ERR the source values are too long: the limit is ${COMBINED_BYTES_MAX} bytes together`,
);

function bitOperationWork(lengths: readonly number[], longest: number): number | ErrorReply {
  if (lengths.reduce((sum, each) => sum + each, 0) > COMBINED_BYTES_MAX) return SOURCES_TOO_LONG;
  return (longest * lengths.length) / COPIED_BYTES + lengths.length / 8;
}

// Transactions.

/** The work after which a transaction skips its remaining commands. */
const TRANSACTION_WORK = { base: 16_000, ofKey: 2, ofScripts: 80_000 } as const;

function transactionWorkMax(store: StoreScope, commands: Commands): number {
  const { base, ofKey, ofScripts } = TRANSACTION_WORK;
  const hasScripts = Iterator.from(commands).some(({ code }) => runsScript(code));
  return base + (hasScripts ? ofScripts : 0) + ofKey * transactionKeys(store, commands);
}

function refuseGrowth(store: StoreScope, code: number, args: readonly string[]): ErrorReply | undefined {
  return store.admission.refuseGrowth(code, args);
}

/** `bytesOf` returns the bytes of a reply that count as work. `refuse` is called before each command. */
export function executeUntilLimit(
  bytesOf: (reply: Reply) => number,
  refuse: typeof refuseGrowth = refuseGrowth,
): StoreRules['runTransaction'] {
  return (store, commands, workMax, context) => {
    const replies: Reply[] = [];
    let stopsOnError = false;
    for (const { code, args } of commands) {
      if (stopsOnError && replies.at(-1) instanceof ErrorReply) replies.push(STOPPED);
      else if (code === INTERNAL.exec) replies.push(NESTED);
      else if (store.work.counted > workMax) replies.push(TRANSACTION_TOO_LONG);
      else if (code === STOP_ON_ERROR.code) {
        stopsOnError = true;
        replies.push(OK);
      } else {
        const reply = refuse(store, code, args) ?? store.executor.executeWithin(code, args, context);
        store.work.charge(bytesOf(reply) / COPIED_BYTES);
        replies.push(reply);
      }
    }
    return replies;
  };
}

// Scripts.

/** Each runaway script of a batch divides the budget of the following ones by the next of these numbers. */
const BUDGET_DIVISORS = [1, 8, 64, 512] as const;

const AFTER_RUNAWAY = limitError(
  'BUSY a script just before this one ran out of its budget, which left too little for this one: it has changed nothing, try again',
);

function scriptBudget({ scripts }: StoreScope): ScriptBudget {
  const { steps, bytes } = SCRIPT_BUDGET;
  const divisor = BUDGET_DIVISORS[Math.min(scripts.runaways, BUDGET_DIVISORS.length - 1)] as number;
  return {
    steps: steps / divisor,
    wholeSteps: steps,
    bytes: bytes / divisor,
    stepsWithoutOverhead: 0,
    reclaimsGarbage: false,
  };
}

function endRunaway({ scripts }: StoreScope, { cause, isReduced }: Runaway): ErrorReply | BudgetExceeded {
  if (cause instanceof ErrorReply) return cause;
  scripts.countRunaway();
  return isReduced ? AFTER_RUNAWAY : cause;
}

/** A script pays for the growth of the data, and for the copies that a rollback needs. */
function executeInScript(caller: ScriptCaller<StoreScope>, command: Command, args: readonly string[]): Reply {
  const { quota, units } = caller.store;
  const { usedBytes } = quota;
  const { undoBytes } = units;
  const reply = caller.executeAndSpendSteps(command, args);
  spendBytes(Math.max(0, quota.usedBytes - usedBytes) + units.undoBytes - undoBytes);
  return reply;
}

/** The blocking commands that scripts may not call, as in Redis 7.0. */
const NOT_IN_SCRIPTS = new Set(['BLPOP', 'BRPOP', 'BLMOVE', 'BRPOPLPUSH', 'BZPOPMIN', 'BZPOPMAX']);

/** This check precedes the parsing of the arguments, so it must tolerate any. */
function refuseBlockOption({ name }: Command, args: readonly string[]): ErrorReply | undefined {
  if (name !== 'XREAD' && name !== 'XREADGROUP') return undefined;
  for (let index = 0; index < args.length; index += 1) {
    const option = asKeyword(args[index]);
    if (option === 'STREAMS') break;
    if (option === 'GROUP') index += 2;
    if (option === 'BLOCK')
      return new ErrorReply(
        `ERR ${name.toLowerCase()} command is not allowed with BLOCK option from scripts`,
      );
  }
  return undefined;
}

function selectFirst(text: string): Reply {
  const index = parseInteger(text);
  if (index === undefined) return NOT_AN_INTEGER;
  return index === 0 ? OK : NO_SUCH_DATABASE;
}
