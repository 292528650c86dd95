/**
 * A command for a database other than 0, as the arguments of `kv.in` or `kv.in.read`:
 *
 *     database, code, then the command's own arguments
 *
 * Commands for database 0 are not wrapped. Wrappers nest in this order: user, session, database.
 */
import { INTERNAL } from './internal-codes.ts';
import type { QueuedCommand } from './multi-exec.ts';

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
    args: [String(database), String(code)].concat(args),
  };
}

export function namesDatabase(code: number): boolean {
  return code === INTERNAL.inDatabase || code === INTERNAL.readInDatabase;
}

export function decodeInDatabase(args: readonly string[]): CommandInDatabase {
  return { database: Number(args[0]), code: Number(args[1]), args: args.slice(2) };
}

/** Undoes `inDatabase`. */
export function withoutDatabase(code: number, args: readonly string[]): CommandInDatabase {
  return namesDatabase(code) ? decodeInDatabase(args) : { database: 0, code, args };
}

/** Like `withoutDatabase` for callers that need only the code, which does not copy the arguments. */
export function codeInDatabase(code: number, args: readonly string[]): number {
  return namesDatabase(code) ? Number(args[1]) : code;
}
