/**
 * A command for a database other than 0, as the arguments of `kv.in` or `kv.in.read`:
 *
 *     database, code, then the command's own arguments
 *
 * Commands for database 0 are not wrapped. Wrappers nest in this order: user, session, database.
 */
import { INTERNAL } from './internal-codes.ts';
import type { QueuedCommand } from './multi-exec.ts';
import { leadingNumber, withLeading, withoutLeading } from './wrapped-arguments.ts';

export interface CommandInDatabase extends QueuedCommand {
  readonly database: number;
}

/** Returns the request that executes a command in a database. `access` is that of the command. */
export function inDatabase(
  database: number,
  access: 'read' | 'write',
  code: number,
  args: readonly string[],
): QueuedCommand {
  if (database === 0) return { code, args };
  return {
    code: access === 'read' ? INTERNAL.readInDatabase : INTERNAL.inDatabase,
    args: withLeading([`${database}`, `${code}`], args),
  };
}

export function namesDatabase(code: number): boolean {
  return code === INTERNAL.inDatabase || code === INTERNAL.readInDatabase;
}

export function decodeInDatabase(args: readonly string[]): CommandInDatabase {
  return { database: leadingNumber(args[0]), code: leadingNumber(args[1]), args: withoutLeading(2, args) };
}

/** Undoes `inDatabase`. */
export function withoutDatabase(code: number, args: readonly string[]): CommandInDatabase {
  return namesDatabase(code) ? decodeInDatabase(args) : { database: 0, code, args };
}

/** Like `withoutDatabase` for callers that need only the code, which does not copy the arguments. */
export function codeInDatabase(code: number, args: readonly string[]): number {
  return namesDatabase(code) ? leadingNumber(args[1]) : code;
}
