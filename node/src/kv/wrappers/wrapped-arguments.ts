/**
 * Adds and removes the arguments that a wrapper puts before those of its command. For the few arguments of a
 * typical command, these loops are several times faster than `concat`, `slice` or a spread.
 */
import { parseInteger } from '../../../lib/redis/integer.ts';

export function withLeading(leading: readonly string[], args: readonly string[]): string[] {
  // oxlint-disable-next-line unicorn/no-new-array -- The argument is the length.
  const all = new Array<string>(leading.length + args.length);
  for (let index = 0; index < leading.length; index += 1) all[index] = leading[index] as string;
  for (let index = 0; index < args.length; index += 1) all[leading.length + index] = args[index] as string;
  return all;
}

export function withoutLeading(count: number, all: readonly string[]): string[] {
  // oxlint-disable-next-line unicorn/no-new-array -- The argument is the length.
  const args = new Array<string>(Math.max(0, all.length - count));
  for (let index = 0; index < args.length; index += 1) args[index] = all[count + index] as string;
  return args;
}

/** Reads a code or the number of a database. `Number` would call into C++ for a string that is new to it. */
export function leadingNumber(text = ''): number {
  return Number(parseInteger(text) ?? Number.NaN);
}
