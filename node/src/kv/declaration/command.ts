/** A command as the rest of PaxosKV sees it, and the checks of its number of arguments. */
import { SCANNED_BYTES } from '../limits.ts';
import { ErrorReply, limitError } from '../../../lib/redis/reply.ts';
import type { Reply } from '../../../lib/redis/reply.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import type { PlanWait } from '../keyspace/wait-plan.ts';
import type { LongWork } from '../work/long-work.ts';
import { isWrapper } from '../wrappers/wrapped-commands.ts';
import { type Category, type CommandGroup } from './categories.ts';
import { type KeyRange, type KeySpec } from './key-specs.ts';
import { type Notification } from './notifications.ts';
import type { Routing } from './routing.ts';

/** The inputs of a command other than the store and its arguments. The log or the reader supplies them. */
export interface Context {
  /** Unix time in whole milliseconds: the batch's timestamp for a write, the reader's clock for a read. */
  nowMs: number;
  /** A random number in [0, 1). A command in the log takes it from the log. */
  random: number;
  /** The permissions of the user who sent the command, or undefined if that user may do everything. */
  readonly permissions?: Permissions | undefined;
  /** Whether a script called the command. */
  readonly isInScript?: boolean;
  /** The name of the command as a script has written it, for MONITOR. */
  spelling?: string;
}

/** Checks what the server cannot know from the arguments: the calls of a script, and the keys of an index. */
export interface Permissions {
  /** Returns the error if this user's script may not call the command. `args` exclude the command name. */
  refuseCall(target: Command, args: readonly string[], database: number): ErrorReply | undefined;
  /** Makes the same check as `refuseCall`, but adds no entry to `ACL LOG`. */
  mayCall(target: Command, args: readonly string[], database: number): boolean;
  /** Returns the error unless the command with this lower-case name may use all keys with these prefixes. */
  refusePrefixes(
    name: string,
    prefixes: readonly string[],
    access: 'read' | 'write',
    database: number,
  ): ErrorReply | undefined;
}

export interface Subcommand {
  /** Upper case. */
  readonly name: string;
  /** The syntax without the name. */
  readonly parameters: string;
  readonly summary: string;
  readonly difference: string;
  readonly categories: readonly Category[];
  readonly keySpecs: readonly KeySpec[];
  readonly routing: Routing;
}

/** Made by `command()`. `declaration.ts` explains the fields that have no comment here. */
export interface Command extends Subcommand {
  readonly code: number;
  readonly group: CommandGroup;
  /** Redis's convention: the name counts, and −n means at least n words. */
  readonly arity: number;
  /** A `write` must go through the log. A `read` changes nothing, wherever it is executed. */
  readonly access: 'read' | 'write';
  /** As `COMMAND INFO` lists them. */
  readonly flags: readonly string[];
  readonly subcommands: readonly Subcommand[];
  readonly keys: KeyRange;
  /** Counts the keys of a request. It is defined if some are not at the fixed positions of `keys`. */
  readonly countKeys: ((args: readonly string[]) => number) | undefined;
  /** Whether `execute` takes the `Keyspace` or the `StoreScope`. */
  readonly scope: 'keyspace' | 'store';
  /** Only the executor can call it, because the type of the first parameter depends on `scope`. */
  readonly execute: (scope: never, args: readonly string[], context: Context) => Reply | LongWork;
  /** Whether it has the flag `denyoom`. */
  readonly grows: boolean;
  /** Whether it has the flag `may_replicate`. */
  readonly mayReplicate: boolean;
  readonly growsWith: ((args: readonly string[]) => boolean) | undefined;
  readonly onlyMoves: boolean;
  readonly takesJobs: boolean;
  readonly popCount: ((args: readonly string[]) => number) | undefined;
  readonly storesAnyType: boolean;
  readonly targetDatabase: ((args: readonly string[]) => number | undefined) | undefined;
  readonly notifications: (
    args: readonly string[],
    reply: Reply,
    changedKeys: readonly string[],
  ) => readonly Notification[];
  readonly notifiesWithoutChange: boolean;
  readonly returnsValues: boolean;
  readonly storesValue: boolean;
  readonly expectedWork: number | undefined;
  readonly mayTakeLong: boolean;
  readonly walk: ((keyspace: Keyspace, args: readonly string[]) => Reply | LongWork) | undefined;
  readonly blockingWrite: PlanWait | undefined;
  readonly blockingRead: ((args: readonly string[]) => WatchPlan | undefined) | undefined;
  readonly channels: ((args: readonly string[]) => readonly string[]) | undefined;
  readonly optionWithKeyPattern: ((args: readonly string[]) => string | undefined) | undefined;
  readonly usesIndexes: boolean;
  readonly loggedForm: LoggedForm | undefined;
  readonly scriptStepFactor: number;
  readonly scriptOverheadBytes: number;
}

/** A write with the name and the syntax of a read, and with a code of its own. */
export interface LoggedForm {
  readonly command: Command;
  /** It gets unchecked arguments, and must not throw. */
  readonly isNeeded: (args: readonly string[]) => boolean;
}

/** Looks up a command by the code under which the log stores it. */
export type CommandOf = (code: number) => Command;

export interface WatchPlan {
  /** The database of the keys, if it is not 0. The wrapper `kv.in` sets it. */
  readonly database?: number;
  readonly keys: readonly string[];
  /** A timeout of 0 waits indefinitely. */
  readonly timeoutMs: number;
  /** Returns the arguments for later reads, which ask only for data that is added from now on. */
  argsFrom(keyspace: Keyspace): readonly string[];
}

/** The rules that limit the keys of a command in the log. */
export interface KeyCountRules {
  readonly commandKeysMax: number;
  readonly keysCounted: typeof keysCounted;
}

/** Returns how many keys count towards the limit on keys. A keyless command counts as one key. */
export function keysCounted(target: Command, args: readonly string[]): number {
  if (target.countKeys === undefined) return keysNamed(target, args.length);
  return Math.max(1, target.countKeys(args));
}

/** Returns how many keys a command with this many arguments has at fixed positions, or 1 if it has none. */
export function keysNamed({ keys }: Command, argumentCount: number): number {
  if (keys.first === 0) return 1;
  const last = keys.last < 0 ? argumentCount + 1 + keys.last : Math.min(keys.last, argumentCount);
  return Math.max(1, Math.ceil((last - keys.first + 1) / keys.step));
}

/**
 * Estimates the work of a command from the number of its arguments. Each command inside a transaction or a
 * session takes at least three arguments: a code, a count and a key.
 */
export function workExpected(target: Command, argumentCount: number): number {
  if (target.expectedWork !== undefined) return target.expectedWork;
  if (isWrapper(target.code)) return Math.max(1, argumentCount / 3);
  return target.countKeys === undefined ? keysNamed(target, argumentCount) : Math.max(1, argumentCount / 2);
}

/**
 * Returns the work that follows from the arguments alone: a command may hash, parse or compare any of them.
 */
export function argumentWork(args: readonly string[]): number {
  let bytes = args.length * ARGUMENT_OVERHEAD_BYTES;
  for (let index = 0; index < args.length; index += 1) bytes += (args[index] as string).length;
  return bytes / SCANNED_BYTES;
}

/** Taking an argument costs as much as scanning this many bytes. */
const ARGUMENT_OVERHEAD_BYTES = 32;

/** Returns the error if the number of arguments, which does not count the name, is wrong or too high. */
export function refuseArguments(
  target: Command,
  args: readonly string[],
  rules: KeyCountRules,
): ErrorReply | undefined {
  if (!fitsArity(target.arity, args.length)) return wrongArity(target.name.toLowerCase());
  const keysMax = rules.commandKeysMax;
  if (args.length <= keysMax || rules.keysCounted(target, args) <= keysMax) return undefined;
  return limitError(`ERR too many keys: a command or a transaction names at most ${keysMax}`);
}

/** `argumentCount` does not include the command's name. */
export function fitsArity(arity: number, argumentCount: number): boolean {
  const words = argumentCount + 1;
  return arity >= 0 ? words === arity : words >= -arity;
}

/** `name` is spelled as Redis prints it: in lower case, with `|` before a subcommand. */
export function wrongArity(name: string): ErrorReply {
  return new ErrorReply(`ERR wrong number of arguments for '${name}' command`);
}
