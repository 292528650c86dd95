/** The workload's scripts, and an independent implementation of their behavior without Lua. */
import { hash } from 'node:crypto';
import { ErrorReply, OK, type Reply } from '../../lib/redis/reply.ts';
import { inResp2 } from './naive-search.ts';
import { NaiveSubscribers } from './naive-subscribers.ts';

/**
 * Its second argument says how it ends after its writes, or that it only publishes. `table.insert` is charged
 * billions of steps before it begins, so the script exceeds any budget without spending the time.
 */
export const SCRIPT = `if ARGV[2] == 'publishes' then return {redis.call('PUBLISH', KEYS[1], ''), redis.call('SPUBLISH', KEYS[1], '')} end
local count = redis.call('INCRBY', 'n' .. KEYS[1], 1)
local length = redis.call('RPUSH', 'l' .. KEYS[1], ARGV[1])
redis.call('DEL', KEYS[1])
if ARGV[2] == 'fails' then error('failed', 0) end
if ARGV[2] == 'runs away' then string.rep('x', 2 ^ 29) end
if ARGV[2] == 'is large' then string.rep('x', 40 * 2 ^ 20) end
if ARGV[2] == 'takes long' then table.insert({}, -2 ^ 31 + 2, 0) end
if ARGV[2] == 'waits' then local stop = os.clock() + 0.0001
repeat length = server.call('MEMORY', 'USAGE', 'l' .. KEYS[1]) until os.clock() >= stop end
return {count, length}`;
export const SCRIPT_SHA = hash('sha1', SCRIPT);
export const SCRIPT_ENDINGS = [
  'returns',
  'publishes',
  'waits',
  'fails',
  'runs away',
  'is large',
  'takes long',
];

/**
 * Calls two commands. Its arguments are its ending, the length of the first command, and the words of both.
 * Its size is not modelled, because the runs that use it have no quota for the whole store.
 */
export const CALLING_SCRIPT = `redis.call('INCRBY', 'calls', 1)
local replies = {redis.pcall(unpack(ARGV, 3, ARGV[2] + 2)), redis.pcall(unpack(ARGV, ARGV[2] + 3))}
if ARGV[1] == 'runs away' then string.rep('x', 2 ^ 29) end
return replies`;
const CALLING_SCRIPT_SHA = hash('sha1', CALLING_SCRIPT);

const DEFINITION_BYTES = 96;
const MIB = 2 ** 20;
const STEPS = 4_000_000_000;
const STEPS_MIN = 1_000_000;

interface StoreFigures {
  readonly version: number;
  readonly safeQuotaBytes: number;
  readonly dataBytes: number;
  readonly argumentsBytes: number;
}

export class NaiveScripts {
  isStored = false;
  readonly subscribers = new NaiveSubscribers();
  /** The memory budget that the log has set. */
  budgetBytes = 32 * MIB;
  /** A script that runs out of steps gets fewer of them for the next 160 s. */
  #throttled = { untilMs: 0, steps: STEPS };

  readonly #store: () => StoreFigures;

  constructor(store: () => StoreFigures) {
    this.#store = store;
  }

  get bytes(): number {
    return this.isStored ? DEFINITION_BYTES + SCRIPT_SHA.length + SCRIPT.length : 0;
  }

  setBudget(bytes: number): Reply {
    this.budgetBytes = bytes;
    return OK;
  }

  flush(): Reply {
    this.isStored = false;
    return OK;
  }

  /** Takes the arguments of `EVAL` or `EVALSHA`. */
  run(
    [script, , key = '', value = '', ending]: readonly string[],
    nowMs: number,
    refuseGrowth: () => Reply | undefined,
    call: (name: string, ...args: string[]) => Reply,
  ): Reply {
    this.isStored ||= script === SCRIPT;
    if (!this.isStored) return new ErrorReply('NOSCRIPT No matching script. Please use EVAL.');
    if (ending === 'publishes') return this.subscribers.receivers(key);
    const refusal = refuseGrowth();
    if (refusal instanceof ErrorReply) return errorAt(2, refusal.message);
    const excess = this.#excess(ending, nowMs);
    if (excess !== undefined) return new ErrorReply(excess);
    const replies = [call('INCRBY', `n${key}`, '1'), call('RPUSH', `l${key}`, value)];
    call('DEL', key);
    if (ending === 'waits') return replies.with(1, call('MEMORY USAGE', `l${key}`));
    return ending === 'fails' ? errorAt(5, 'ERR failed') : replies;
  }

  /** Like `run`, for `CALLING_SCRIPT`. */
  runCalls(
    [, , ending, length, ...words]: readonly string[],
    growthRefusal: Reply | undefined,
    call: (name: string, ...args: string[]) => Reply,
  ): Reply {
    if (growthRefusal instanceof ErrorReply) return errorAt(1, growthRefusal.message, CALLING_SCRIPT_SHA);
    if (ending === 'runs away') return new ErrorReply(this.#outOfMemory(CALLING_SCRIPT_SHA));
    call('INCRBY', 'calls', '1');
    const commands = [words.slice(0, Number(length)), words.slice(Number(length))];
    return commands.map(([name = '', ...args]) => inResp2(call(name, ...args)));
  }

  /** No simulated volume has room for data. */
  get memoryBytes(): number {
    const { version, safeQuotaBytes, dataBytes, argumentsBytes } = this.#store();
    if (version < 8 || safeQuotaBytes === Infinity) return this.budgetBytes;
    return Math.min(
      1024 * MIB,
      4 * this.budgetBytes,
      this.budgetBytes + Math.max(0, safeQuotaBytes - dataBytes) - argumentsBytes,
    );
  }

  #outOfMemory(sha: string): string {
    const remedy = `${this.#store().version < 8 ? '' : 'give the replicas more memory or '}do the work in parts`;
    return overBudget(`${Math.min(500 * MIB, this.memoryBytes)} bytes`, remedy, sha);
  }

  #excess(ending: string | undefined, nowMs: number): string | undefined {
    if (ending === 'runs away') return this.#outOfMemory(SCRIPT_SHA);
    if (ending === 'is large' && this.memoryBytes <= 40 * MIB) return this.#outOfMemory(SCRIPT_SHA);
    const isThrottled = nowMs < this.#throttled.untilMs;
    const { untilMs, steps } = isThrottled ? this.#throttled : { untilMs: nowMs + 160_000, steps: STEPS };
    // The large string takes 1,300,000 steps.
    if (ending !== 'takes long' && !(ending === 'is large' && steps === STEPS_MIN)) return undefined;
    this.#throttled = { untilMs, steps: Math.max(STEPS_MIN, steps / 8) };
    return isThrottled
      ? 'BUSY another script recently ran out of its budget, so too little work budget is left for this script: it has changed nothing, try again later'
      : overBudget(`${STEPS} steps`, 'do the work in parts or raise work-budget with CONFIG SET');
  }
}

function overBudget(amount: string, remedy: string, sha = SCRIPT_SHA): string {
  return `ERR the script ran out of its budget of ${amount}: it has changed nothing, ${remedy}. script: ${sha}`;
}

function errorAt(line: number, message: string, sha = SCRIPT_SHA): Reply {
  return new ErrorReply(`${message} script: ${sha}, on @user_script:${line}.`);
}
