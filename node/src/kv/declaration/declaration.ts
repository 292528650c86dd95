/**
 * The declaration of a command: everything that PaxosKV knows about it, next to its implementation. Arity,
 * `COMMAND`, ACL categories, keyspace notifications, routing, the version gate and the reference are derived
 * from it.
 *
 *     command({
 *       syntax: 'GETDEL key',
 *       summary: 'Return a value and delete its key',
 *       group: 'string',
 *       code: 7,
 *       flags: ['write', 'fast'],
 *       keys: [keyAt(1, 'RW access delete')],
 *       run(keyspace, [key]) { ... },
 *     })
 *
 * Replicas must apply a log entry identically, so the declaration of a released command may change only in
 * its texts. Any other change needs a new cluster version: see `kv/rules/current.ts`.
 */
import assert from 'node:assert/strict';
import type { ErrorReply, Reply } from '../../../lib/redis/reply.ts';
import type { LongWork } from '../work/long-work.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import type { WaitPlan } from '../keyspace/wait-plan.ts';
import { type Category, categoriesOfCommand, type CommandFlag, type CommandGroup } from './categories.ts';
import { countKeys } from './command-keys.ts';
import type { Command, Context, LoggedForm, Subcommand, WatchPlan } from './command.ts';
import { type KeySpec, keyRangeOf } from './key-specs.ts';
import type { Notification } from './notifications.ts';
import { type RoutingDeclaration, routingOf } from './routing.ts';
import { type ArgumentsOf, arityOf, splitSyntax } from './syntax.ts';
import { catchRefusal } from './argument-reader.ts';

/**
 * Executes a command. `args` do not include its name, and their number has been checked against the syntax.
 * Time and randomness must come from `context`. To fail, return an `ErrorReply`, or throw before the first
 * change as `ArgumentReader` and `Keyspace.findOf` do.
 */
export type Run<Args extends readonly string[] = readonly string[], Target = Keyspace> = (
  target: Target,
  args: Args,
  context: Context,
) => Reply | LongWork;

export interface CommandTexts<Syntax extends string = string> {
  /** The name in upper case, followed by the arguments in the notation of `syntax.ts`. */
  readonly syntax: Syntax;
  /** What the command does, in the imperative and without a period. */
  readonly summary: string;
  /** How the command differs from Redis 7.4, if it does. */
  readonly difference?: string;
}

/** Every command with subcommands has this one. */
export const HELP_TEXTS = { syntax: 'HELP', summary: 'Print this help' } as const;

interface SubcommandDeclaration extends CommandTexts, Pick<RoutingDeclaration, 'tips'> {
  readonly keys: readonly KeySpec[];
}

export interface Declaration<Syntax extends string, Args extends readonly string[], Target>
  extends CommandTexts<Syntax>, RoutingDeclaration {
  /** The section of the reference. It also selects the ACL category of the data type. */
  readonly group: CommandGroup;
  /**
   * Identifies the command in the log, for ever. A new command takes a code from 256 to 1023 that
   * `docs/internals/protocol.md` does not list. Reads need one too, because a read that follows an unanswered
   * write of its connection goes through the log.
   */
  readonly code: number;
  readonly flags: readonly CommandFlag[];
  /**
   * Where the keys are and what happens to them. ACL rules, redirections and client tracking depend on it.
   */
  readonly keys?: readonly KeySpec[];
  readonly run: Run<Args, Target>;

  // Most commands need none of the remaining fields.

  /** Sends the command through the log although it lacks the flag `write`. */
  readonly isLogged?: true;
  /** Replaces the ACL category of the group. Those that follow from the flags are still added. */
  readonly categories?: readonly Category[];
  /** `run` dispatches to the subcommands itself. `HELP` is implied. */
  readonly subcommands?: readonly SubcommandDeclaration[];
  /**
   * The keyspace event of each changed key. By default it is the command's name in lower case. A deleted key
   * gets only `del`, unless `pubsub/keyspace-events.ts` lists the event as one that removes elements.
   */
  readonly event?: string | ((args: Args, reply: Reply) => string);
  /** Replaces `event` where keys get different events, or several. Those of unchanged keys are dropped. */
  readonly notifications?: (args: Args) => readonly Notification[];
  /** The first key gets its event even if the command has stored the value that was already there. */
  readonly notifiesWithoutChange?: true;
  /** The reply of this write contains stored values, so a connection must expect it to be large. */
  readonly returnsValues?: true;
  /** It stores one argument as a string without reading it. This only affects how a long one is decoded. */
  readonly storesValue?: true;
  /** Replaces the flag `denyoom` where it depends on the arguments whether the data may grow. */
  readonly growsWith?: (args: Args) => boolean;
  /**
   * The command only moves data to another key. Workers take their jobs in this way, so it is allowed over
   * the quota even if it has `denyoom`. The new key takes room, so `Quota.refusesMoves` sets a bound.
   */
  readonly onlyMoves?: true;
  /**
   * Workers take or finish jobs with this command. A transaction or a script that calls it has a higher
   * ceiling (`state/data-ceilings.ts`). `onlyMoves` and `blockingWrite` imply it.
   */
  readonly takesJobs?: true;
  /**
   * Declares a pop that never blocks, and returns the most elements that it takes. It gets unchecked arguments,
   * for which it may return NaN. The command reports its elements with `notePop`.
   */
  readonly popCount?: (args: readonly string[]) => number;
  /** It can give a key a value of any type, which a search index may then have to cover. */
  readonly storesAnyType?: true;
  /** The other database into which the command writes, if its arguments name one. */
  readonly targetDatabase?: (args: readonly string[]) => number | undefined;
  /** The work that the leader assumes when it fills a batch. By default it is one unit for each key. */
  readonly expectedWork?: number;
  /** Keeps a slow read out of the log, where it would delay other clients. `walk` implies it. */
  readonly mayTakeLong?: true;
  /** Replaces `run` outside of transactions and scripts, for a read whose size is not known in advance. */
  readonly walk?: (keyspace: Keyspace, args: Args) => Reply | LongWork;
  /** What a blocking write waits for when it finds nothing. `run` never blocks. */
  readonly blockingWrite?: (args: Args) => WaitPlan | ErrorReply | undefined;
  /** What a blocking read waits for, or undefined if these arguments do not ask to block. */
  readonly blockingRead?: (args: Args) => WatchPlan | undefined;
  /** The pub/sub channels that ACL rules must allow. */
  readonly channels?: (args: Args) => readonly string[];
  /** The option by which the request reads keys that it does not name. It needs access to all keys. */
  readonly optionWithKeyPattern?: (args: Args) => string | undefined;
  /** It may use the keys of a search index, which only the store knows. It gets `Context.permissions`. */
  readonly usesIndexes?: true;
  /** Replaces this read outside of scripts, if its arguments ask for a change of the replicated state. */
  readonly loggedForm?: LoggedForm;
  /** Multiplies the steps that a script is charged, if a unit of this command's work is unusually slow. */
  readonly scriptStepFactor?: number;
  /** Memory that each call holds until its script ends, beyond what follows from its work. */
  readonly scriptOverheadBytes?: number;
}

/** Declares a command that works on keys. For the others, see `storeCommand`. */
export function command<const Syntax extends string>(
  declaration: Declaration<Syntax, ArgumentsOf<Syntax>, Keyspace>,
): Command {
  return compileCommand(declaration, 'keyspace');
}

/** `scope` must name the type that `declaration.run` takes. */
export function compileCommand<Syntax extends string, Target>(
  declaration: Declaration<Syntax, ArgumentsOf<Syntax>, Target>,
  scope: Command['scope'],
): Command {
  return compile(declaration as unknown as AnyDeclaration, scope);
}

/** The types of the arguments are erased here. Callers check the arity instead. */
type AnyDeclaration = Declaration<string, readonly string[], never>;

/** Every command gets the same fields in the same order, which keeps property accesses monomorphic. */
function compile(declaration: AnyDeclaration, scope: Command['scope']): Command {
  const { group, code, flags, keys: keySpecs = [], blockingWrite } = declaration;
  const { name, parameters } = splitSyntax(declaration.syntax);
  const isWrite = flags.includes('write') || declaration.isLogged === true;
  assert(
    isWrite || keySpecs.every(({ access }) => /^RO|^RW access$/.test(access)),
    `command-is-declared: ${name} changes keys, so it needs the flag write`,
  );
  const categories = categoriesOfCommand(group, flags, declaration.categories);
  const subcommands = subcommandsOf(declaration, categories);
  const hasMovableKeys =
    declaration.optionWithKeyPattern !== undefined || keySpecs.some(({ place }) => place.kind !== 'range');
  return {
    code,
    name,
    parameters,
    summary: declaration.summary,
    difference: declaration.difference ?? '',
    group,
    arity: arityOf(parameters),
    access: isWrite ? 'write' : 'read',
    countKeys: hasMovableKeys ? (args) => countKeys(keySpecs, args) : undefined,
    flags: hasMovableKeys ? [...flags, 'movablekeys'] : flags,
    // ACL rules apply to the subcommands, so their container has no category of its own.
    categories: subcommands.length === 0 ? categories : ['slow'],
    subcommands,
    keySpecs,
    routing: routingOf(declaration),
    keys: keyRangeOf(subcommands[0]?.keySpecs ?? keySpecs),
    scope,
    execute: declaration.run,
    grows: flags.includes('denyoom'),
    mayReplicate: flags.includes('may_replicate'),
    growsWith: declaration.growsWith,
    storesAnyType: declaration.storesAnyType === true,
    targetDatabase: declaration.targetDatabase,
    onlyMoves: declaration.onlyMoves === true,
    takesJobs:
      declaration.takesJobs === true || declaration.onlyMoves === true || blockingWrite !== undefined,
    popCount: declaration.popCount,
    notifications: notificationsOf(name, declaration),
    notifiesWithoutChange: declaration.notifiesWithoutChange === true,
    storesValue: declaration.storesValue === true,
    returnsValues: declaration.returnsValues === true,
    expectedWork: declaration.expectedWork,
    mayTakeLong: declaration.mayTakeLong === true || declaration.walk !== undefined,
    walk: declaration.walk,
    blockingWrite: blockingWrite && ((args) => catchRefusal(() => blockingWrite(args))),
    blockingRead: declaration.blockingRead,
    channels: declaration.channels,
    optionWithKeyPattern: declaration.optionWithKeyPattern,
    usesIndexes: declaration.usesIndexes === true,
    loggedForm: declaration.loggedForm,
    scriptStepFactor: declaration.scriptStepFactor ?? 1,
    scriptOverheadBytes: declaration.scriptOverheadBytes ?? 0,
  };
}

function subcommandsOf(
  { group, subcommands }: AnyDeclaration,
  categories: readonly Category[],
): Subcommand[] {
  if (subcommands === undefined) return [];
  const declared = subcommands.map(({ syntax, summary, difference = '', keys, ...routing }): Subcommand => ({
    ...splitSyntax(syntax),
    summary,
    difference,
    categories,
    keySpecs: keys,
    routing: routingOf(routing),
  }));
  const help: Subcommand = {
    ...splitSyntax(HELP_TEXTS.syntax),
    summary: HELP_TEXTS.summary,
    difference: '',
    categories: categoriesOfCommand(group, []),
    keySpecs: [],
    routing: routingOf({}),
  };
  return [...declared, help];
}

function notificationsOf(name: string, declaration: AnyDeclaration): Command['notifications'] {
  const { notifications, event = name.toLowerCase() } = declaration;
  if (notifications !== undefined) return notifications;
  return (args, reply, changedKeys) => {
    const eventName = typeof event === 'string' ? event : event(args, reply);
    return changedKeys.map((key) => [eventName, key]);
  };
}
