/** Everything that compiled code can refer to. */
import {
  captured,
  kept,
  keptCaptured,
  luaBytes,
  reclaimGarbage,
  spendBytes,
  spendContext,
  spendList,
  spendSteps,
} from './budget.ts';
import { errorAt } from './call-stack.ts';
import type { Site } from './site.ts';
import { call, requestCall, tailCall } from './calls.ts';
import { Generation } from './collector.ts';
import { type ResumableBody, ResumableFunction } from './coroutines.ts';
import { Iteration } from './iteration.ts';
import { toNumber } from './numbers.ts';
import {
  arithmetic,
  assign,
  checkKey,
  concat,
  equals,
  field,
  index,
  lengthOf,
  lessOrEqual,
  lessThan,
  modulo,
} from './operators.ts';
import {
  allResults,
  firstResult,
  type FunctionBody,
  LuaFunction,
  LuaTable,
  type LuaValue,
  NO_RESULTS,
  type Results,
} from './values.ts';

/** The approximate memory that V8 uses for a function and its context. */
const CLOSURE_BYTES = 128;
/** V8 makes a prototype and a hidden class for each generator function. */
const RESUMABLE_CLOSURE_BYTES = 512;
const RESUMABLE_CLOSURE_STEPS = 200;

export const RUNTIME = {
  Generation,
  Iteration,
  LuaTable,
  NO_RESULTS,
  ResumableFunction,
  allResults,
  arithmetic,
  assign,
  call,
  captured,
  closure,
  concat,
  countedTable,
  equals,
  field,
  firstResult,
  index,
  kept,
  keptCaptured,
  lengthOf,
  lessOrEqual,
  lessThan,
  loopNumber,
  luaBytes,
  modulo,
  reclaimGarbage,
  requestCall,
  resumableClosure,
  setElements,
  setField,
  spendContext,
  spendSteps,
  tailCall,
  withResults,
} as const;

function closure(body: FunctionBody, environment: LuaTable, frameBytes: number): LuaFunction {
  spendBytes(CLOSURE_BYTES);
  return new LuaFunction(body, environment, frameBytes);
}

function resumableClosure(body: ResumableBody, environment: LuaTable, frameBytes: number): LuaFunction {
  spendBytes(RESUMABLE_CLOSURE_BYTES);
  spendSteps(RESUMABLE_CLOSURE_STEPS);
  return new ResumableFunction(body, environment, frameBytes);
}

function withResults(list: LuaValue[], results: Results): LuaValue[] {
  if (!Array.isArray(results)) {
    if (list.length === 0) return [results as LuaValue];
    list.push(results as LuaValue);
    return list;
  }
  spendList(results.length);
  // Unlike `push`, this reserves no spare places, which a table `{...}` would keep.
  if (list.length === 0) return (results as LuaValue[]).slice();
  for (const value of results as LuaValue[]) list.push(value);
  return list;
}

/** Used by a table constructor that has set `count` elements so far. */
function setElements(table: LuaTable, count: number, results: Results): void {
  let place = count;
  for (const value of allResults(results)) {
    if (place < table.elements.length) table.elements[place] = value;
    else table.append(value);
    place++;
  }
  table.noteChange();
  spendSteps(place - count);
}

/** For a constructor. Unlike `assign`, it keeps nothing, because no script can reach the table yet. */
function setField(table: LuaTable, key: LuaValue, value: LuaValue, site: Site): void {
  checkKey(key, site);
  table.set(key, value);
}

function countedTable(values: LuaValue[]): LuaTable {
  const table = new LuaTable(values);
  table.set('n', values.length);
  return table;
}

function loopNumber(value: LuaValue, what: string, site: Site): number {
  const number = toNumber(value);
  if (number === undefined) throw errorAt(site, `'for' ${what} must be a number`);
  return number;
}
