/** What the commands in this folder have in common: the connection answers them itself, since they are not about keys. */
import type { ClientLogin } from '../../auth/passwords.ts';
import { type Command, wrongArity } from '../../kv/declaration/command.ts';
import { quotable } from '../../kv/error-replies.ts';
import { ErrorReply, Status } from '../../redis/reply.ts';
import type { ClientReply } from '../wire/client-reply.ts';
import type { Client, ClientHandle } from '../client/client.ts';
import type { ServerContext } from '../server-context.ts';
import { MISSING_COMMANDS } from '../dispatch/missing-commands.ts';

/** The connection that has received the command, as far as a command may touch it. */
export interface Caller {
  readonly client: Client;
  readonly connection: ClientHandle;
  readonly server: ServerContext;
  /** Closes the connection when all replies up to this command's own are sent. */
  endAfterReplies(): void;
  /** RESET: ends the transaction, and forgets the client's modes and its password. */
  reset(): void;
  /** The client has authenticated. */
  admit(login: ClientLogin): void;
}

/** `args` are without the command's name; their number fits the arity. */
export type Run = (caller: Caller, args: readonly string[]) => ClientReply;

export interface ConnectionCommand {
  /** Upper case. */
  readonly name: string;
  /** Redis's convention: the name counts; −n means at least n. */
  readonly arity: number;
  readonly flags: readonly string[];
  /** Lower case. */
  readonly subcommands: readonly string[];
  /** What HELP says about them. */
  readonly help?: readonly Subcommand[];
  /** The error for an unknown subcommand or a wrong number of arguments: MULTI asks before it queues the command. */
  readonly refuse: (args: readonly string[]) => ErrorReply | undefined;
  readonly run: Run;
  /** The command of the store that executes this request, with the same arguments; undefined if `run` answers it. */
  readonly delegate?: (caller: Caller, args: readonly string[]) => Command | undefined;
}

export interface Subcommand {
  /** Upper case. */
  readonly name: string;
  /** Redis's convention, command and subcommand counted. */
  readonly arity: number;
  /** Arguments as HELP shows them. */
  readonly usage: string;
  readonly help: string;
  /** `args` start with the subcommand's name. */
  readonly run: Run;
}

export function connectionCommand(name: string, arity: number, flags: string, run: Run): ConnectionCommand {
  return { name, arity, flags: flags.split(' '), subcommands: [], refuse: () => undefined, run };
}

/** A command that has only subcommands; HELP is added to them. */
export function containerCommand(
  name: string,
  flags: string,
  subcommands: readonly Subcommand[],
): ConnectionCommand {
  const help: Subcommand = {
    name: 'HELP',
    arity: 2,
    usage: '',
    help: 'Print this help.',
    run: () => helpLines(name, all),
  };
  const all = [...subcommands, help];
  const byName = new Map(all.map((subcommand) => [subcommand.name, subcommand]));
  const find = (args: readonly string[]): Subcommand | ErrorReply => {
    const given = args[0] as string;
    const subcommand = byName.get(given.toUpperCase());
    if (subcommand === undefined) return unknownSubcommand(name, given);
    if (fitsArity(subcommand.arity, args.length)) return subcommand;
    return wrongArity(`${name}|${subcommand.name}`.toLowerCase());
  };
  return {
    name,
    arity: -2,
    flags: flags.split(' '),
    subcommands: all.map((subcommand) => subcommand.name.toLowerCase()),
    help: all,
    refuse: (args) => {
      const found = find(args);
      return found instanceof ErrorReply ? found : undefined;
    },
    run: (caller, args) => {
      const found = find(args);
      return found instanceof ErrorReply ? found : found.run(caller, args);
    },
  };
}

/** `argumentCount` is without the command's name. */
export function fitsArity(arity: number, argumentCount: number): boolean {
  const words = argumentCount + 1;
  return arity >= 0 ? words === arity : words >= -arity;
}

export function unknownSubcommand(name: string, given: string): ErrorReply {
  const advice = MISSING_COMMANDS.get(`${name}|${given}`.toLowerCase());
  if (advice !== undefined) return new ErrorReply(`ERR unknown subcommand '${given}': ${advice}`);
  return new ErrorReply(`ERR unknown subcommand '${quotable(given)}'. Try ${name} HELP.`);
}

function helpLines(name: string, subcommands: readonly Subcommand[]): Status[] {
  const lines = [`${name} <subcommand> [<arg> [value] [opt] ...]. Subcommands are:`];
  for (const subcommand of subcommands) {
    lines.push(`${subcommand.name} ${subcommand.usage}`.trimEnd(), `    ${subcommand.help}`);
  }
  return lines.map((line) => new Status(line));
}

/** The name of a request in lists and statistics, such as `get` or `client|list`. */
export function fullName(
  { name, subcommands }: Pick<ConnectionCommand, 'name' | 'subcommands'>,
  args: readonly string[],
): string {
  if (subcommands.length === 0) return name;
  const subcommand = args[0]?.toLowerCase() ?? '';
  return subcommands.includes(subcommand) ? `${name}|${subcommand}` : name;
}
