/**
 * Runs the body of a library, which registers its functions. This happens at `FUNCTION LOAD` and again in
 * each `FCALL`, because local variables that persisted between calls would be missing on a replica that
 * starts from a snapshot.
 */
import { pinAllocated, spendSteps } from '../lua/budget.ts';
import { call } from '../lua/calls.ts';
import { toText } from '../lua/numbers.ts';
import type { Chunk } from '../lua/compiler/compiler.ts';
import {
  type Library,
  LuaFunction,
  LuaTable,
  type LuaValue,
  NO_RESULTS,
  type Results,
  tableOf,
} from '../lua/values.ts';
import { BASIC_FIELDS, raise } from './redis-library.ts';
import { runningClient } from './run-script.ts';
import { flagNamed, INVALID_NAME, NAME_PATTERN, SCRIPT_FLAGS, type ScriptFlag } from './shebang.ts';

export interface FunctionInfo {
  readonly name: string;
  readonly description: string | null;
  readonly flags: readonly ScriptFlag[];
}

interface Registration extends FunctionInfo {
  readonly callback: LuaFunction;
}

const REGISTER_STEPS = 50;
const NAMED_ARGUMENTS = new Set<LuaValue>(['function_name', 'callback', 'description', 'flags']);

/** Set while a body runs. */
let registered: Map<string, Registration> | undefined;
let isLoggingOn = true;

export const LOADING_FIELDS: Library = {
  ...BASIC_FIELDS,
  log: (args) => (isLoggingOn ? BASIC_FIELDS.log(args) : NO_RESULTS),
  register_function: register,
};

/**
 * Returns the functions by lower-case name. A body cannot read data, the time or random numbers, so it
 * registers the same functions each time, until the cluster version changes.
 */
export function runBody(chunk: Chunk, occasion: 'load' | 'call'): ReadonlyMap<string, Registration> {
  const { whileLoading, afterLoading } = runningClient().store.rules.scriptGlobals;
  const environment = readOnly(new LuaTable());
  environment.metatable = whileLoading;
  registered = new Map();
  isLoggingOn = occasion === 'load';
  try {
    call(chunk(environment), []);
    environment.metatable = afterLoading;
    return registered;
  } finally {
    registered = undefined;
    isLoggingOn = true;
  }
}

/** Returns the metatable of an environment that has these variables. */
export function inheriting(globals: LuaTable): LuaTable {
  return readOnly(tableOf({ __index: globals }));
}

function readOnly(table: LuaTable): LuaTable {
  table.isReadOnly = true;
  return table;
}

function register(args: LuaValue[]): Results {
  if (registered === undefined)
    raise('ERR redis.register_function can only be called on FUNCTION LOAD command');
  if (args.length === 0 || args.length > 2) raise('ERR wrong number of arguments to redis.register_function');
  const registration = args.length === 1 ? parseNamed(args[0]) : parsePositional(args);
  spendSteps(REGISTER_STEPS + registration.name.length + (registration.description?.length ?? 0));
  if (!NAME_PATTERN.test(registration.name)) raise(INVALID_NAME);
  const name = registration.name.toLowerCase();
  if (registered.has(name)) raise('ERR Function already exists in the library');
  registered.set(name, registration);
  pinAllocated();
  return NO_RESULTS;
}

function parsePositional([first, callback]: LuaValue[]): Registration {
  const name = toText(first) ?? raise('ERR first argument to redis.register_function must be a string');
  if (!(callback instanceof LuaFunction))
    raise('ERR second argument to redis.register_function must be a function');
  return { name, description: null, flags: [], callback };
}

function parseNamed(table: LuaValue): Registration {
  if (!(table instanceof LuaTable)) {
    raise(
      'ERR calling redis.register_function with a single argument is only applicable to Lua table (representing named arguments).',
    );
  }
  table.forEach((_, key) => {
    if (!NAMED_ARGUMENTS.has(key)) raise('ERR unknown argument given to redis.register_function');
  });
  const name =
    namedText(table, 'function_name') ??
    raise('ERR redis.register_function must get a function name argument');
  const callback = table.get('callback') ?? raise('ERR redis.register_function must get a callback argument');
  if (!(callback instanceof LuaFunction))
    raise('ERR callback argument given to redis.register_function must be a function');
  return {
    name,
    description: namedText(table, 'description'),
    flags: parseFlags(table.get('flags')),
    callback,
  };
}

function namedText(table: LuaTable, name: string): string | null {
  const value = table.get(name);
  if (value === undefined) return null;
  return toText(value) ?? raise(`ERR ${name} argument given to redis.register_function must be a string`);
}

function parseFlags(list: LuaValue): ScriptFlag[] {
  if (list === undefined) return [];
  if (!(list instanceof LuaTable))
    raise('ERR flags argument to redis.register_function must be a table representing function flags');
  spendSteps(REGISTER_STEPS * list.elements.length);
  const given = new Set(
    list.elements.map(
      (name) => flagNamed(toText(name)?.toLowerCase() ?? '') ?? raise('ERR unknown flag given'),
    ),
  );
  return SCRIPT_FLAGS.filter((flag) => given.has(flag));
}
