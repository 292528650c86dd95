/**
 * Declares the commands that a connection answers itself, because they are not about keys. The declarations
 * have the same shape as those of the state machine in `kv/declaration/declaration.ts`.
 */
import { type Command, wrongArity, fitsArity } from '../../../kv/declaration/command.ts';
import { unknownSubcommand } from '../../../kv/error-replies.ts';
import { ErrorReply, Status } from '../../../../lib/redis/reply.ts';
import type { CommandResult } from '../wire/client-reply.ts';
import type { Caller } from '../client/caller.ts';
import { type CommandFlag, type CommandGroup } from '../../../kv/declaration/categories.ts';
import { type CommandTexts, HELP_TEXTS } from '../../../kv/declaration/declaration.ts';
import { type Routing, type RoutingDeclaration, routingOf } from '../../../kv/declaration/routing.ts';
import { type ArgumentsOf, arityOf, splitSyntax } from '../../../kv/declaration/syntax.ts';
import { catchRefusal } from '../../../kv/declaration/argument-reader.ts';

/** `args` do not include the command's name, and their number fits the arity. */
export type Run<Args extends readonly string[] = readonly string[]> = (
  caller: Caller,
  args: Args,
) => CommandResult;

/** Returns the command of the state machine that executes this request, or undefined if `run` answers it. */
type Delegate<Args extends readonly string[] = readonly string[]> = (
  caller: Caller,
  args: Args,
) => Command | undefined;

interface Declaration<Syntax extends string> extends CommandTexts<Syntax>, RoutingDeclaration {
  readonly group: CommandGroup;
  readonly flags: readonly CommandFlag[];
  /** Only where the arity of Redis does not follow from the syntax. */
  readonly arity?: number;
  /** The command runs at once between MULTI and EXEC, too. */
  readonly isUnqueued?: true;
  /** `ClientAccess` checks the command even for a client that may do everything. */
  readonly isGuarded?: true;
  /** The earlier requests of the connection that must have been answered before the command runs. */
  readonly waitsFor?: 'writes' | 'all';
}

interface SubcommandDeclaration<Syntax extends string> extends CommandTexts<Syntax>, RoutingDeclaration {
  readonly arity?: number;
  /** The arguments begin with the name of the subcommand. */
  readonly run: Run<ArgumentsOf<`CONTAINER ${Syntax}`>>;
  readonly delegate?: Delegate<ArgumentsOf<`CONTAINER ${Syntax}`>>;
}

/** What the reference and `COMMAND` say about a command or a subcommand. */
export interface Description {
  /** Upper case. */
  readonly name: string;
  readonly parameters: string;
  readonly summary: string;
  readonly difference: string;
  /** Redis's convention: the names count, and −n means at least n words. */
  readonly arity: number;
  readonly routing: Routing;
}

/** What is known about a command, however it is answered. */
export interface CommandFacts extends Description {
  readonly group: CommandGroup;
  readonly flags: readonly string[];
  readonly subcommands: readonly Description[];
  readonly isUnqueued?: true | undefined;
  readonly isGuarded?: true | undefined;
  readonly waitsFor?: 'writes' | 'all' | undefined;
}

export interface ConnectionCommand extends CommandFacts {
  /**
   * The error for an unknown subcommand or a wrong number of arguments. MULTI asks before it queues the
   * command.
   */
  readonly refuse: (args: readonly string[]) => ErrorReply | undefined;
  readonly run: Run;
  readonly delegate?: Delegate | undefined;
}

export interface Subcommand extends Description {
  readonly run: Run;
  readonly delegate: Delegate | undefined;
}

/** `nameWords` is 2 for a subcommand. */
export function describe(
  declaration: CommandTexts & RoutingDeclaration & { arity?: number },
  nameWords: 1 | 2,
): Description {
  const { syntax, summary, difference = '', arity } = declaration;
  const { name, parameters } = splitSyntax(syntax);
  return {
    name,
    parameters,
    summary,
    difference,
    arity: arity ?? arityOf(parameters, nameWords),
    routing: routingOf(declaration),
  };
}

/** For commands that the dispatcher answers in a way of their own, such as EXEC. */
export function commandFacts(
  declaration: Declaration<string>,
  subcommands: readonly Description[] = [],
): CommandFacts {
  const { group, flags, isUnqueued, isGuarded, waitsFor } = declaration;
  return { ...describe(declaration, 1), group, flags, subcommands, isUnqueued, isGuarded, waitsFor };
}

export function connectionCommand<const Syntax extends string>(
  declaration: Declaration<Syntax> & { readonly run: Run<ArgumentsOf<Syntax>> },
): ConnectionCommand {
  return {
    ...commandFacts(declaration),
    refuse: () => undefined,
    run: withRefusalsAsReplies(declaration.run),
  };
}

export function subcommand<const Syntax extends string>(
  declaration: SubcommandDeclaration<Syntax>,
): Subcommand {
  const { run, delegate } = declaration;
  return {
    ...describe(declaration, 2),
    run: withRefusalsAsReplies(run),
    delegate: delegate as Delegate | undefined,
  };
}

/** The cast is safe because the dispatcher has checked the arity. */
function withRefusalsAsReplies<Args extends readonly string[]>(run: Run<Args>): Run {
  return (caller, args) => catchRefusal(() => run(caller, args as Args));
}

/** Declares a command that consists of subcommands. HELP is added to them. */
export function containerCommand(
  declaration: Declaration<string> & { readonly subcommands: readonly Subcommand[] },
): ConnectionCommand {
  const help = subcommand({ ...HELP_TEXTS, run: () => helpLines(facts) });
  const all = [...declaration.subcommands, help];
  const facts: CommandFacts = commandFacts(declaration, all);
  const byName = new Map(all.map((each) => [each.name, each]));
  const find = (args: readonly string[]): Subcommand | ErrorReply => {
    const [given = ''] = args;
    const found = byName.get(given.toUpperCase());
    if (found === undefined) return unknownSubcommand(facts.name, given);
    return fitsArity(found.arity, args.length)
      ? found
      : wrongArity(`${facts.name}|${found.name}`.toLowerCase());
  };
  const delegate: Delegate = (caller, args) => {
    const found = find(args);
    return found instanceof ErrorReply ? undefined : found.delegate?.(caller, args);
  };
  return {
    ...facts,
    refuse: (args) => {
      const found = find(args);
      return found instanceof ErrorReply ? found : undefined;
    },
    run: (caller, args) => {
      const found = find(args);
      return found instanceof ErrorReply ? found : found.run(caller, args);
    },
    delegate: all.some((each) => each.delegate !== undefined) ? delegate : undefined,
  };
}

export function helpLines({ name, subcommands }: CommandFacts): Status[] {
  const lines = subcommands.flatMap((each) => [
    `${each.name} ${each.parameters}`.trimEnd(),
    `    ${each.summary}.`,
  ]);
  return [`${name} <subcommand> [<arg> [value] [opt] ...]. Subcommands are:`, ...lines].map(
    (line) => new Status(line),
  );
}

/** The name of a request in lists and statistics, such as `get` or `client|list`. */
export function fullName(
  { name, subcommands }: { readonly name: string; readonly subcommands: readonly string[] },
  args: readonly string[],
): string {
  if (subcommands.length === 0) return name;
  const given = args[0]?.toLowerCase() ?? '';
  return subcommands.includes(given) ? `${name}|${given}` : name;
}
