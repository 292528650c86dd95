/** What a command is: how it is called, what it touches, and the function that executes it. */
import { COPIED_BYTES, LOGGED_KEYS_MAX, OLDER_LOGGED_KEYS_MAX, STRING_BYTES_MAX } from '../limits.ts';
import { ErrorReply, limitError } from '../../redis/reply.ts';
import type { Reply } from '../../redis/reply.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import type { Store } from '../store.ts';
import type { PlanWait } from '../state/waits.ts';
import { SINCE, versionOfCode } from '../../paxos/cluster-version.ts';
import type { LongWork } from '../execution/long-work.ts';
import { isWrapper } from '../wrappers/wrapped-commands.ts';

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

export type Execute = (store: Store, args: readonly string[], context: Context) => Reply | LongWork;

/** A read that may take long, in steps; between two of them the store may change, and the reply does not. */
export interface Walk {
  /** The reply, or undefined when there is more to do. */
  step(): Reply | undefined;
  /** Must be called where it is given up before its reply. */
  close(): void;
}

export interface Command {
  /** From 1 on, written in the log, those above 255 since version 3: never changed, never used again for another command. */
  readonly code: number;
  /** The first cluster version that has the command. */
  readonly since: number;
  /** For a command that gained arguments in a later version: the version that these arguments need. */
  readonly versionOfArguments: ((args: readonly string[]) => number) | undefined;
  /** Upper case; internal commands have a dot in their name and lower case, so no Redis client can call them. */
  readonly name: string;
  /** Redis's convention: the name counts; −n means at least n. */
  readonly arity: number;
  /** A `write` must go through the log. A `read` changes nothing, wherever it is executed. */
  readonly access: 'read' | 'write';
  /** Redis's convention: positions of keys, the name being 0; a last of −1 is the last argument, all 0 is none. */
  readonly keys: { readonly first: number; readonly last: number; readonly step: number };
  /** As `COMMAND` lists them. */
  readonly flags: readonly string[];
  /** Whether it may make the data larger, and so is refused when the quota is used up (`denyoom`). */
  readonly grows: boolean;
  /** `args` are without the name, and as many as `arity` asks for. Everything else about them is checked in here. */
  readonly execute: Execute;
  /** Of a read that may take long: begins it where it can be done in steps. `execute` does it at once, within limits. */
  readonly walk: ((keyspace: Keyspace, args: readonly string[]) => Walk) | undefined;
  /** Of a command that waits when it finds nothing: what it waits for. `execute` does not wait. */
  readonly waiting: PlanWait | undefined;
  /** Of a read that waits when it finds nothing: for changes of which keys; undefined where its arguments don't ask for that. */
  readonly watching: ((args: readonly string[]) => WatchPlan | undefined) | undefined;
}

export interface WatchPlan {
  readonly keys: readonly string[];
  /** 0 for no end. */
  readonly timeoutMs: number;
  /** The arguments to read with from now on: what came before is not asked for. */
  argsFrom(keyspace: Keyspace): readonly string[];
}

/** Makes a command: `flags` and `keys` as words, `'write denyoom fast'` and `'1 -1 2'`. */
export function command(
  code: number,
  name: string,
  arity: number,
  flags: string,
  keys: string,
  execute: Execute,
  walk?: Command['walk'],
): Command {
  const words = flags === '' ? [] : flags.split(' ');
  const [first = 0, last = 0, step = 0] = keys === '' ? [] : keys.split(' ').map(Number);
  return {
    code,
    since: versionOfCode(code),
    versionOfArguments: undefined,
    name,
    arity,
    access: words.includes('write') ? 'write' : 'read',
    keys: { first, last, step },
    flags: words,
    grows: words.includes('denyoom'),
    execute,
    walk,
    waiting: undefined,
    watching: undefined,
  };
}

/** From `EVAL` to `FCALL_RO`. */
export function runsScript(code: number): boolean {
  return code >= 576 && code <= 581;
}

/** Which argument is a key as a rule: that of a script follows its name and the number of keys. */
export function likelyKeyIndex(code: number): number {
  return runsScript(code) ? 2 : 0;
}

/** A usual script calls some commands. */
const SCRIPT_WORK = 10;

/** How many keys a command with so many arguments names; one without keys counts as one that does. */
export function keysNamed({ keys }: Command, argumentCount: number): number {
  if (keys.first === 0) return 1;
  const last = keys.last < 0 ? argumentCount + 1 + keys.last : Math.min(keys.last, argumentCount);
  return Math.max(1, Math.ceil((last - keys.first + 1) / keys.step));
}

/** Whether a read may take long, however few its arguments are: it does not go through the log, where others would have to wait for it. */
export function mayTakeLong({ name, walk }: Command): boolean {
  return walk !== undefined || name === 'SCAN';
}

/** The longest value in one piece costs this much. */
const COPY_WORK_MAX = STRING_BYTES_MAX / COPIED_BYTES;

/**
 * An `APPEND` leaves the copying of a long value to the next reader: seldom one for each, but it may come to
 * that.
 */
const APPEND_WORK = COPY_WORK_MAX / 32;

/** Commands that may copy the longest value there is to change a part of it. */
const COPIES_VALUE: ReadonlySet<string> = new Set(['SETRANGE', 'SETBIT', 'BITFIELD', 'BITOP']);

/**
 * What a command will cost about, in units of `Store.work`, as far as its arguments tell. Of a transaction each command has a code, a count
 * and an argument at least. In a session it may be any of these.
 */
export function workExpected(target: Command, argumentCount: number): number {
  if (COPIES_VALUE.has(target.name)) return COPY_WORK_MAX;
  if (runsScript(target.code)) return SCRIPT_WORK;
  if (target.name === 'APPEND') return APPEND_WORK;
  if (isWrapper(target.code)) return Math.max(1, argumentCount / 3);
  return keysNamed(target, argumentCount);
}

/** What is wrong with the number of arguments, which is without the name; `agreedVersion`: see `Store`. */
export function refuseArguments(
  target: Command,
  argumentCount: number,
  agreedVersion: number,
): ErrorReply | undefined {
  if (!arityIsRight(target, argumentCount)) return wrongArity(target.name.toLowerCase());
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

/** `argumentCount` is without the name. */
export function arityIsRight(target: Command, argumentCount: number): boolean {
  const words = argumentCount + 1;
  return target.arity >= 0 ? words === target.arity : words >= -target.arity;
}

/** `name` as Redis prints it: lower case, a subcommand behind a bar. */
export function wrongArity(name: string): ErrorReply {
  return new ErrorReply(`ERR wrong number of arguments for '${name}' command`);
}
