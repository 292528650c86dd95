/** A command as the rest of PaxosKV sees it, and the checks of its number of arguments. */
import { LOGGED_KEYS_MAX, OLDER_LOGGED_KEYS_MAX } from '../limits.ts';
import { ErrorReply, limitError } from '../../redis/reply.ts';
import type { Reply } from '../../redis/reply.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import type { PlanWait } from '../keyspace/wait-plan.ts';
import { SINCE } from '../../paxos/cluster-version.ts';
import type { LongWork } from '../work/long-work.ts';
import { isWrapper } from '../wrappers/wrapped-commands.ts';
import { type Category, type CommandGroup } from './categories.ts';
import { type KeyRange, type KeySpec } from './key-specs.ts';
import { type Notification } from './notifications.ts';

/** What a command may know beside the store and its arguments: only what the log (or the reader) hands in. */
export interface Context {
  /** The batch's stamp for a write, the reader's clock for a read; whole milliseconds since 1970. */
  nowMs: number;
  /** In [0, 1): from the log for what is in the log. */
  random: number;
  /** Of the user who sent the command; undefined for one who may do everything. */
  readonly permissions?: Permissions | undefined;
  /** A script has called the command. */
  readonly isInScript?: boolean;
}

/** For what a command does beyond its arguments, which a server can't check before. */
export interface Permissions {
  /** The error if a script of this user may not call the command. `args` are without its name. */
  refuseCall(target: Command, args: readonly string[]): ErrorReply | undefined;
  /** The same without a trace in `ACL LOG`. */
  mayCall(target: Command, args: readonly string[]): boolean;
}

/** A read that may take long, in steps; between two of them the store may change, and the reply does not. */
export interface Walk {
  /** The reply, or undefined when there is more to do. */
  step(): Reply | undefined;
  /** Must be called where it is given up before its reply. */
  close(): void;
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
}

/** Made by `command()`. `declaration.ts` explains the fields that have no comment here. */
export interface Command extends Subcommand {
  readonly code: number;
  readonly since: number;
  readonly group: CommandGroup;
  /** Redis's convention: the name counts, and −n means at least n words. */
  readonly arity: number;
  /** A `write` must go through the log. A `read` changes nothing, wherever it is executed. */
  readonly access: 'read' | 'write';
  /** As `COMMAND INFO` lists them. */
  readonly flags: readonly string[];
  readonly subcommands: readonly Subcommand[];
  readonly keys: KeyRange;
  /** Whether `execute` takes the `Keyspace` or the `StoreScope`. */
  readonly scope: 'keyspace' | 'store';
  /** Only the executor can call it, because the type of the first parameter depends on `scope`. */
  readonly execute: (scope: never, args: readonly string[], context: Context) => Reply | LongWork;
  /** Whether it has the flag `denyoom`. */
  readonly grows: boolean;
  readonly growsWith: ((args: readonly string[]) => boolean) | undefined;
  readonly notifications: (
    args: readonly string[],
    reply: Reply,
    changedKeys: readonly string[],
  ) => readonly Notification[];
  readonly notifiesWithoutChange: boolean;
  readonly returnsValues: boolean;
  readonly expectedWork: number | undefined;
  readonly mayTakeLong: boolean;
  readonly walk: ((keyspace: Keyspace, args: readonly string[]) => Walk) | undefined;
  readonly waiting: PlanWait | undefined;
  readonly watching: ((args: readonly string[]) => WatchPlan | undefined) | undefined;
  readonly versionOfArguments: ((args: readonly string[]) => number) | undefined;
  readonly channels: ((args: readonly string[]) => readonly string[]) | undefined;
  readonly optionWithKeyPattern: ((args: readonly string[]) => string | undefined) | undefined;
  readonly refuseInScript: ((args: readonly string[]) => ErrorReply | undefined) | undefined;
  readonly scriptStepFactor: number;
  readonly scriptOverheadBytes: number;
}

export interface WatchPlan {
  readonly keys: readonly string[];
  /** 0 for no end. */
  readonly timeoutMs: number;
  /** The arguments to read with from now on: what came before is not asked for. */
  argsFrom(keyspace: Keyspace): readonly string[];
}

/** How many keys a command with so many arguments names; one without keys counts as one that does. */
export function keysNamed({ keys }: Command, argumentCount: number): number {
  if (keys.first === 0) return 1;
  const last = keys.last < 0 ? argumentCount + 1 + keys.last : Math.min(keys.last, argumentCount);
  return Math.max(1, Math.ceil((last - keys.first + 1) / keys.step));
}

/**
 * Estimates the work of a command from the number of its arguments. Each command inside a transaction or a session
 * takes at least three arguments: a code, a count and a key.
 */
export function workExpected(target: Command, argumentCount: number): number {
  if (target.expectedWork !== undefined) return target.expectedWork;
  if (isWrapper(target.code)) return Math.max(1, argumentCount / 3);
  return keysNamed(target, argumentCount);
}

/** Returns the error if the number of arguments, which does not count the name, is wrong or too high. */
export function refuseArguments(
  target: Command,
  argumentCount: number,
  agreedVersion: number,
): ErrorReply | undefined {
  if (!fitsArity(target.arity, argumentCount)) return wrongArity(target.name.toLowerCase());
  return agreedVersion < SINCE.boundedCommands
    ? undefined
    : refuseKeys(target, argumentCount, loggedKeysMax(agreedVersion));
}

/** How many keys a command of the log may name, under a version that has such a bound. */
export function loggedKeysMax(agreedVersion: number): number {
  return agreedVersion < SINCE.moreKeys ? OLDER_LOGGED_KEYS_MAX : LOGGED_KEYS_MAX;
}

/** Undefined unless the command names more keys than that. */
function refuseKeys(target: Command, argumentCount: number, keysMax: number): ErrorReply | undefined {
  if (argumentCount <= keysMax || keysNamed(target, argumentCount) <= keysMax) return undefined;
  // Replies are a part of what replicas agree on: an older release says just this.
  return limitError(`ERR too many keys: a command or a transaction names at most ${keysMax}`);
}

/** `argumentCount` does not include the command's name. */
export function fitsArity(arity: number, argumentCount: number): boolean {
  const words = argumentCount + 1;
  return arity >= 0 ? words === arity : words >= -arity;
}

/** `name` as Redis prints it: lower case, a subcommand behind a bar. */
export function wrongArity(name: string): ErrorReply {
  return new ErrorReply(`ERR wrong number of arguments for '${name}' command`);
}
