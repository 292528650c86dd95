/** The basic functions that Redis's sandbox provides. */
import {
  anyArgument,
  argumentError,
  type Arguments,
  functionArgument,
  integerArgument,
  optionArgument,
  stringArgument,
  tableArgument,
  VALUES_MAX,
} from '../arguments.ts';
import {
  allocatedBytes,
  keepAllocated,
  overLimit,
  pinAllocated,
  spendBytes,
  spendList,
  spendOverhead,
  spendSteps,
  spendString,
} from '../budget.ts';
import { callStack, hostError, LuaError, stackLevel, withPosition } from '../call-stack.ts';
import { call, protectedCall } from '../calls.ts';
import { compile, spendOnCompiling } from '../compiler/compiler.ts';
import { currentThread, ResumableFunction } from '../coroutines.ts';
import { NEXT, NEXT_ELEMENT } from '../iteration.ts';
import { metamethod, metatableOf } from '../metatables.ts';
import { toNumber, toText } from '../numbers.ts';
import { checkKey, checkWritable, rawEquals } from '../operators.ts';
import { perRun } from '../run.ts';
import {
  allResults,
  firstResult,
  isTruthy,
  type Library,
  LuaFunction,
  LuaOpaque,
  LuaTable,
  type LuaValue,
  NO_RESULTS,
  type Results,
  typeName,
} from '../values.ts';
import { JSON_NULL } from './json-settings.ts';
import { beforeZero, TextBuilder } from './text-builder.ts';

/** The additional native stack that the compiler may use, compared with any library function. */
const COMPILER_STACK_BYTES = 200 * 1024;
const OBJECT_BYTES = 64;
const SLOW_CONVERSION_STEPS = 30;
const UINT64_MAX = 0xffff_ffff_ffff_ffffn;
/** The results of `collectgarbage` for every option except `count`. It never collects. */
const COLLECTOR_ANSWERS: Readonly<Record<string, LuaValue>> = {
  stop: 0,
  restart: 0,
  collect: 0,
  step: true,
  setpause: 200,
  setstepmul: 200,
};
const COLLECTOR_OPTIONS = ['count', ...Object.keys(COLLECTOR_ANSWERS)];

/** Objects are numbered in the order in which a run prints them. */
const addresses = perRun(() => new Map<LuaValue, number>());

export const BASE: Library = {
  _VERSION: 'Lua 5.1',
  assert: (args) => {
    if (isTruthy(anyArgument(args, 0))) return args;
    throw hostError(beforeZero(stringArgument(args, 1, 'assertion failed!')));
  },
  collectgarbage: (args) =>
    COLLECTOR_ANSWERS[optionArgument(args, 0, COLLECTOR_OPTIONS, 'collect')] ?? kibibytesUsed(),
  error: raise,
  gcinfo: () => Math.floor(kibibytesUsed()),
  getfenv: (args) => functionOrLevel(args, 1).environment ?? currentThread().globals,
  getmetatable: (args) => metamethod(anyArgument(args, 0), '__metatable') ?? metatableOf(args[0]),
  ipairs: (args) => [NEXT_ELEMENT, tableArgument(args, 0), 0],
  load,
  loadstring: (args) => {
    const source = stringArgument(args, 0);
    return loadChunk(source, stringArgument(args, 1, source));
  },
  newproxy,
  next: NEXT,
  pairs: (args) => [NEXT, tableArgument(args, 0), undefined],
  pcall,
  rawequal: (args) => rawEquals(anyArgument(args, 0), anyArgument(args, 1)),
  rawget: (args) => tableArgument(args, 0).get(anyArgument(args, 1)),
  rawset,
  select,
  setfenv,
  setmetatable,
  tonumber,
  tostring,
  type: (args) => typeName(anyArgument(args, 0)),
  unpack,
  xpcall,
};

function kibibytesUsed(): number {
  return allocatedBytes() / 1024;
}

function raise(args: Arguments): never {
  const level = integerArgument(args, 1, 1);
  const message = level > 0 ? toText(args[0]) : undefined;
  if (message === undefined) throw new LuaError(args[0]);
  const found = stackLevel(level);
  throw new LuaError(withPosition(typeof found === 'object' ? found.site : undefined, message));
}

/** How a protected call reports success. */
export function succeeded(results: Results): Results {
  const values = allResults(results);
  spendSteps(4 + values.length);
  return [true, ...values];
}

/**
 * As in Redis 7, a caught error reply is returned as its text. Any other table is returned together with its
 * field `err`.
 */
function pcall(args: Arguments): Results {
  spendList(args.length);
  const outcome = protectedCall(anyArgument(args, 0), args.slice(1));
  if (!(outcome instanceof LuaError)) return succeeded(outcome);
  if (!(outcome.value instanceof LuaTable)) return [false, outcome.value];
  const text = outcome.value.get('err');
  return typeof text === 'string' || typeof text === 'number' ? [false, text] : [false, outcome.value, text];
}

function xpcall(args: Arguments): Results {
  const handler = anyArgument(args, 1);
  const outcome = protectedCall(args[0], []);
  if (!(outcome instanceof LuaError)) return succeeded(outcome);
  const handled = protectedCall(handler, [outcome.value]);
  return [false, handled instanceof LuaError ? 'error in error handling' : firstResult(handled)];
}

function functionOrLevel(args: Arguments, fallback?: number): LuaFunction {
  if (args[0] instanceof LuaFunction) return args[0];
  const level = integerArgument(args, 0, fallback);
  if (level < 0) throw argumentError(0, 'level must be non-negative');
  const found = stackLevel(level);
  if (found === undefined) throw argumentError(0, 'invalid level');
  if (found === 'tail call') throw hostError(`no function environment for tail call at level ${level}`);
  return found.callee;
}

function setfenv(args: Arguments): Results {
  const environment = tableArgument(args, 1);
  const target = functionOrLevel(args);
  pinAllocated();
  if (toNumber(args[0]) === 0) {
    currentThread().globals = environment;
    return NO_RESULTS;
  }
  if (target.environment === undefined)
    throw hostError("'setfenv' cannot change environment of given object");
  target.environment = environment;
  return target;
}

function load(args: Arguments): Results {
  const chunkName = stringArgument(args, 1, '=(load)');
  const reader = functionArgument(args, 0);
  const source = new TextBuilder();
  for (;;) {
    const outcome = protectedCall(reader, []);
    if (outcome instanceof LuaError) return [undefined, outcome.value];
    const piece = toText(firstResult(outcome) ?? '');
    if (piece === undefined) return [undefined, hostError('reader function must return a string').value];
    if (piece === '') return loadChunk(source.text(), chunkName);
    source.add(piece);
  }
}

function loadChunk(source: string, chunkName: string): Results {
  if ((callStack.top?.stackBytes ?? 0) + COMPILER_STACK_BYTES > callStack.bytesMax)
    return overLimit([undefined, 'stack overflow']);
  spendOnCompiling(source);
  const isResumable = callStack.top?.caller?.callee instanceof ResumableFunction;
  try {
    return compile(source, beforeZero(chunkName), isResumable, spendOverhead)(currentThread().globals);
  } catch (error) {
    if (error instanceof LuaError) return [undefined, error.value];
    throw error;
  } finally {
    // V8 frees compiled code late.
    pinAllocated();
  }
}

function newproxy([model]: Arguments): Results {
  spendBytes(OBJECT_BYTES);
  const proxy = new LuaOpaque('userdata');
  if (model === true) proxy.metatable = new LuaTable();
  else if (model instanceof LuaOpaque && model.metatable !== undefined) proxy.metatable = model.metatable;
  else if (isTruthy(model)) throw argumentError(0, 'boolean or proxy expected');
  return proxy;
}

function rawset(args: Arguments): Results {
  const table = tableArgument(args, 0);
  const key = anyArgument(args, 1);
  const value = anyArgument(args, 2);
  checkWritable(table);
  checkKey(key);
  table.set(key, value);
  keepAllocated();
  return table;
}

function select(args: Arguments): Results {
  if (typeof args[0] === 'string' && args[0].startsWith('#')) return args.length - 1;
  const given = integerArgument(args, 0);
  const start = given < 0 ? args.length + given : given;
  if (start < 1) throw argumentError(0, 'index out of range');
  return args.slice(start);
}

function setmetatable(args: Arguments): Results {
  const table = tableArgument(args, 0);
  const metatable = args[1];
  if (args.length < 2 || !(metatable === undefined || metatable instanceof LuaTable)) {
    throw argumentError(1, 'nil or table expected');
  }
  if (metamethod(table, '__metatable') !== undefined) throw hostError('cannot change a protected metatable');
  checkWritable(table);
  table.metatable = metatable;
  table.noteChange();
  keepAllocated();
  return table;
}

function tonumber(args: Arguments): Results {
  const base = args.length < 2 ? 10 : integerArgument(args, 1, 10);
  if (base === 10) return toNumber(anyArgument(args, 0));
  const text = beforeZero(stringArgument(args, 0));
  if (base < 2 || base > 36) throw argumentError(1, 'base out of range');
  spendSteps(SLOW_CONVERSION_STEPS + 10 * text.length);
  const [, sign, digits] = /^[ \t-\r]*([+-]?)([\da-z]+)[ \t-\r]*$/i.exec(text) ?? [];
  if (digits === undefined) return undefined;
  let value = 0n;
  for (const character of base === 16 ? digits.replace(/^0x(?=.)/i, '') : digits) {
    const digit = Number.parseInt(character, base);
    if (Number.isNaN(digit)) return undefined;
    if (value <= UINT64_MAX) value = value * BigInt(base) + BigInt(digit);
  }
  return Number(value > UINT64_MAX ? UINT64_MAX : BigInt.asUintN(64, sign === '-' ? -value : value));
}

function tostring(args: Arguments): Results {
  const value = anyArgument(args, 0);
  if (typeof value !== 'object') return toText(value) ?? String(value ?? 'nil');
  const handler = metamethod(value, '__tostring');
  if (handler !== undefined) return firstResult(call(handler, [value]));
  if (value === JSON_NULL) return 'userdata: (nil)';
  spendString(2 * OBJECT_BYTES);
  spendSteps(SLOW_CONVERSION_STEPS);
  const known = addresses();
  const address = known.get(value) ?? known.size + 1;
  known.set(value, address);
  pinAllocated();
  return `${typeName(value)}: 0x${address.toString(16).padStart(12, '0')}`;
}

function unpack(args: Arguments): Results {
  const table = tableArgument(args, 0);
  const first = integerArgument(args, 1, 1);
  const last = integerArgument(args, 2, table.length());
  if (last - first + 1 + args.length > VALUES_MAX) throw hostError('too many results to unpack');
  const values: LuaValue[] = [];
  for (let key = first; key <= last; key++) values.push(table.get(key));
  spendList(values.length);
  return values;
}
