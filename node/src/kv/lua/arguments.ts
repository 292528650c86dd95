/** Argument checks for host functions. Positions count from 0. An argument that has a fallback may be nil. */
import { callStack, hostError, type LuaError } from './call-stack.ts';
import { toInteger, toNumber, toText } from './numbers.ts';
import { LuaFunction, LuaTable, type LuaValue, typeName } from './values.ts';

export type Arguments = readonly LuaValue[];

/** The limit on the arguments and results of a library function combined, as in Lua. */
export const VALUES_MAX = 8000;

export function argumentError(place: number, reason: string): LuaError {
  const { kind, name } = callStack.top?.site?.left ?? { kind: 'global', name: '?' };
  if (kind === 'method' && place === 0) return hostError(`calling '${name}' on bad self (${reason})`);
  return hostError(`bad argument #${kind === 'method' ? place : place + 1} to '${name}' (${reason})`);
}

function wrongType(args: Arguments, place: number, expected: string): never {
  throw argumentError(
    place,
    `${expected} expected, got ${place < args.length ? typeName(args[place]) : 'no value'}`,
  );
}

export function anyArgument(args: Arguments, place: number): LuaValue {
  if (place >= args.length) throw argumentError(place, 'value expected');
  return args[place];
}

export function stringArgument(args: Arguments, place: number, fallback?: string): string {
  return toText(args[place] ?? fallback) ?? wrongType(args, place, 'string');
}

export function numberArgument(args: Arguments, place: number, fallback?: number): number {
  return toNumber(args[place] ?? fallback) ?? wrongType(args, place, 'number');
}

/** Converts the argument to a C `long`. */
export function longArgument(args: Arguments, place: number, fallback?: number): number {
  return toInteger(numberArgument(args, place, fallback));
}

/** Converts the argument to a C `int`. */
export function integerArgument(args: Arguments, place: number, fallback?: number): number {
  return longArgument(args, place, fallback) | 0;
}

export function tableArgument(args: Arguments, place: number): LuaTable {
  const value = args[place];
  return value instanceof LuaTable ? value : wrongType(args, place, 'table');
}

export function functionArgument(args: Arguments, place: number): LuaFunction {
  const value = args[place];
  return value instanceof LuaFunction ? value : wrongType(args, place, 'function');
}

export function optionArgument(
  args: Arguments,
  place: number,
  options: readonly string[],
  fallback?: string,
): string {
  const option = stringArgument(args, place, fallback);
  if (!options.includes(option)) throw argumentError(place, `invalid option '${option}'`);
  return option;
}
