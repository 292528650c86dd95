/**
 * Runs Lua against the store within a budget. After a Lua error the earlier writes remain, as in Redis. They
 * are rolled back if the script exceeds one of the limits of PaxosKV.
 */
import assert from 'node:assert/strict';
import { budget, BudgetExceeded, footprintBytes, limits, spendOverhead, UNLIMITED } from '../lua/budget.ts';
import { LuaError } from '../lua/call-stack.ts';
import { numberText } from '../lua/numbers.ts';
import { runLua } from '../lua/run.ts';
import { firstResult, LuaTable, type Results, typeName } from '../lua/values.ts';
import type { Context } from '../declaration/command.ts';
import { isGrowthRefusal, OVER_CEILING } from '../error-replies.ts';
import { ErrorReply, limitError, type Reply } from '../../../lib/redis/reply.ts';
import type { Runaway, ScriptBudget } from '../scope/execution-rules.ts';
import type { StoreScope } from '../scope/store-scope.ts';
import { isShardRefusal } from '../sharding/refusals.ts';
import { oneLine, replyOfLua } from './conversions.ts';
import { footprintBytesMax, stepsWithoutOverhead } from './memory-budget.ts';
import { LimitReached, ScriptClient } from './script-client.ts';
import type { ScriptFlag } from './shebang.ts';
import { STEPS_PER_WORK } from '../limits.ts';
import { workBudget } from '../work/budgets.ts';
import { allowedSteps, noteRunaway, recordRunaway, THROTTLED } from './runaways.ts';

export interface Script {
  /** The SHA-1 of a script or the name of a function, as shown in errors. */
  readonly name: string;
  /** Undefined for a script without a shebang. */
  readonly flags: readonly ScriptFlag[] | undefined;
  readonly globals: 'scripts' | 'functions';
  run(keys: LuaTable, args: LuaTable): Results;
}

type Budgeted = Pick<Script, 'name' | 'globals'> & { readonly stepsMax?: number };

export interface Invocation {
  readonly keys: string[];
  readonly args: string[];
  /** Whether the name of the command ends with `_RO`. */
  readonly isReadOnly: boolean;
}

const MAY_WRITE = new ErrorReply('ERR Can not execute a script with write flag using *_ro command.');
const CEILING_REACHED = new LimitReached(OVER_CEILING);

let running: ScriptClient | undefined;

/** Returns the client of the current script to the functions of the `redis` table, which all runs share. */
export function runningClient(): ScriptClient {
  assert(running !== undefined, 'lua-has-budget: Lua runs only within a budget');
  return running;
}

export function runScript(
  store: StoreScope,
  context: Context,
  script: Script,
  invocation: Invocation,
): Reply {
  const { flags } = script;
  const hasNoWrites = flags?.includes('no-writes') === true;
  const refusals = flags?.includes('allow-oom') === true ? undefined : store.units.growthRefusals;
  if (flags !== undefined && !hasNoWrites) {
    if (invocation.isReadOnly) return MAY_WRITE;
    const growthRefusal = refusals?.(store.keyspace.database);
    if (growthRefusal !== undefined) return growthRefusal;
  }
  store.rehearsal.beginScript(script.name, invocation.keys, context.nowMs);
  const client = new ScriptClient(store, context, hasNoWrites || invocation.isReadOnly, refusals);
  const outcome = withinBudget(client, script, context, (): Reply => {
    const reply = replyOfRun(script, invocation, client);
    if (!(reply instanceof ErrorReply) || !store.rules.rollsBackAtLimit) return reply;
    // A script may catch the error of a limit. If it fails afterwards, the failure is attributed to the
    // limit.
    if (limits.wasReached) throw new LimitReached(limitError(reply.message.replace(/\.$/, '')));
    if (client.refusedGrowth !== undefined && store.units.isInTransaction)
      throw new LimitReached(client.refusedGrowth);
    return reply;
  });
  if (!(outcome instanceof BudgetExceeded)) return outcome;
  return limitError(
    `ERR the script ${excessText(outcome)}: it has changed nothing, ${remedyText(store, outcome)}. script: ${script.name}`,
  );
}

function replyOfRun(script: Script, { keys, args }: Invocation, client: ScriptClient): Reply {
  try {
    const results = script.run(new LuaTable(keys), new LuaTable(args));
    return replyOfLua(firstResult(results), client.protocol);
  } catch (error) {
    if (!(error instanceof LuaError)) throw error;
    const place = error.site === undefined ? '' : `, on ${error.site.source}:${error.site.line}`;
    return new ErrorReply(oneLine(`${errorText(error)} script: ${script.name}${place}.`));
  }
}

/** `script.name` identifies the script if it runs away. `script.stepsMax` lowers its budget. */
export function withinBudget<Result extends Reply | object>(
  client: ScriptClient,
  script: Budgeted,
  { nowMs, random }: Context,
  body: () => Result,
): Result | ErrorReply | BudgetExceeded {
  const { store } = client;
  const { host, isReading } = store.scripts;
  const { rules } = store;
  const allowed = rules.scriptBudget(store, script.name, script.stepsMax ?? UNLIMITED, nowMs);
  const { steps, bytes, wholeSteps } = allowed;
  const settings = {
    steps,
    bytes,
    footprintBytes: footprintBytesMax(store),
    stepsWithoutOverhead: allowed.stepsWithoutOverhead,
    onFootprint: isReading ? host.onExpected : host.onFootprint,
    reclaimsGarbage: allowed.reclaimsGarbage,
    collectsGarbage: store.account.isKept,
    seed: Math.floor(random * 2 ** 31),
    globals: rules.scriptGlobals[script.globals],
  };
  let exceeded: BudgetExceeded | LimitReached | undefined;
  let usedSteps = steps;
  let usedBytes = 0;
  running = client;
  const outcome = store.units.runScript(() => {
    try {
      return runLua(settings, () => {
        try {
          spendOverhead(store.units.heldBytes);
          const result = body();
          if (!store.units.isInTransaction && store.units.exceedsCeiling) throw CEILING_REACHED;
          return result;
        } finally {
          usedSteps = budget.stepsMax - Math.max(0, budget.steps);
          usedBytes = footprintBytes();
        }
      });
    } catch (error) {
      if (!(error instanceof BudgetExceeded || error instanceof LimitReached)) throw error;
      exceeded = error;
      return undefined;
    }
  });
  running = undefined;
  host.onGarbage?.(usedBytes);
  store.work.charge(Math.max(0, usedSteps - client.storeSteps) / STEPS_PER_WORK);
  if (exceeded === undefined) return outcome as Result;
  // The script has run to its end, so it is not throttled as a runaway.
  if (exceeded === CEILING_REACHED) return OVER_CEILING;
  if (exceeded instanceof LimitReached && isShardRefusal(exceeded.reply)) return exceeded.reply;
  const cause = exceeded instanceof LimitReached ? rolledBack(exceeded.reply) : exceeded;
  return rules.endRunaway(
    store,
    { name: script.name, cause, usedSteps, isReduced: steps < wholeSteps },
    nowMs,
  );
}

export function scriptBudget(store: StoreScope, name: string, stepsMax: number, nowMs: number): ScriptBudget {
  const wholeSteps = workBudget(store.keyspace);
  return {
    steps: Math.min(stepsMax, allowedSteps(store, name, wholeSteps, nowMs)),
    wholeSteps: Math.min(stepsMax, wholeSteps),
    bytes: UNLIMITED,
    stepsWithoutOverhead: stepsWithoutOverhead(store),
    reclaimsGarbage: true,
  };
}

export function endRunaway(
  store: StoreScope,
  { name, cause, usedSteps, isReduced }: Runaway,
  nowMs: number,
): ErrorReply | BudgetExceeded {
  noteRunaway(store, name, usedSteps);
  if (!store.units.isInTransaction) recordRunaway(store, nowMs);
  return isReduced && cause instanceof BudgetExceeded && cause.resource === 'steps' ? THROTTLED : cause;
}

function rolledBack(error: ErrorReply): ErrorReply {
  if (isGrowthRefusal(error)) return error;
  return limitError(`${error.limitText}. The script was rolled back and has changed nothing.`);
}

export function excessText({ resource, limit }: BudgetExceeded): string {
  return `ran out of its budget of ${limit} ${resource === 'steps' ? 'steps' : 'bytes'}`;
}

function remedyText(store: StoreScope, { resource }: BudgetExceeded): string {
  return resource === 'steps' ? store.rules.scriptStepsRemedy : store.rules.scriptMemoryRemedy;
}

/** Returns the message of a Lua error, prefixed with an error code. */
export function errorText({ value }: LuaError): string {
  if (value instanceof LuaTable) {
    const message = value.get('err');
    return typeof message === 'string' ? message : 'ERR unknown error';
  }
  if (typeof value === 'number') return `ERR ${numberText(value)}`;
  return `ERR ${typeof value === 'string' || typeof value === 'boolean' ? value : typeName(value)}`;
}
