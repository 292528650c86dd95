/**
 * What a command of the log asks for in the words of the rules, and for whom. The command of a user stands inside of another:
 *
 *     user, proof, code, then the command's own arguments
 */
import type { Command } from '../command.ts';
import { decodeTxn } from '../conditional-txn.ts';
import { INTERNAL } from '../internal-codes.ts';
import { decodeTransaction, type QueuedCommand } from '../multi-exec.ts';
import { ErrorReply } from '../reply.ts';
import { commandOfOnce } from '../session-command.ts';
import { hasSubcommands } from './categories.ts';
import { denialError } from './denial.ts';
import type { Request } from './selector.ts';
import type { Login, Users } from './users.ts';

export type CommandOf = (code: number) => Command;

const NO_LONGER_OPEN = new ErrorReply(
  'NOPERM the user default was restricted meanwhile: this request was not executed',
);

export function encodeAsUser({ user, proof }: Login, code: number, args: readonly string[]): string[] {
  return [user, proof, String(code), ...args];
}

export function decodeAsUser(args: readonly string[]): Login & QueuedCommand {
  return { user: args[0] as string, proof: args[1] as string, code: Number(args[2]), args: args.slice(3) };
}

/** Judges a write at its place in the log: the replica that sent it may have been behind. */
export function refuseLogged(
  users: Users,
  commandOf: CommandOf,
  code: number,
  args: readonly string[],
): ErrorReply | undefined {
  if (code !== INTERNAL.asUser) {
    return users.isDefaultOpen || requestsIn(commandOf, { code, args }).length === 0
      ? undefined
      : NO_LONGER_OPEN;
  }
  const inner = decodeAsUser(args);
  const denial = users.denialOf(inner, requestsIn(commandOf, inner));
  return denial === undefined ? undefined : denialError(inner.user, denial);
}

/** None for what replicas send on their own behalf. */
export function requestsIn(commandOf: CommandOf, { code, args }: QueuedCommand): Request[] {
  const inner = (command: QueuedCommand): Request[] => requestsIn(commandOf, command);
  switch (code) {
    case INTERNAL.exec:
      return decodeTransaction(args).commands.flatMap(inner);
    case INTERNAL.once:
      return [{ name: 'pxkv.once', args: [] }, ...inner(commandOfOnce(args))];
    case INTERNAL.txn: {
      const { comparisons, success, failure } = decodeTxn(args);
      return [
        ...comparisons.map(({ key }) => ({ name: 'get', args: [key] })),
        ...[...success, ...failure].flatMap(inner),
      ];
    }
    case INTERNAL.get:
    case INTERNAL.elements:
      return [{ name: 'get', args }];
    case INTERNAL.put:
      return [{ name: 'set', args: args.slice(0, 1) }];
    case INTERNAL.delete:
      return [{ name: 'del', args: args.slice(0, 1) }];
    case INTERNAL.list:
      return prefixRequests(args[0] as string);
    case INTERNAL.openSession:
    case INTERNAL.endSession:
      return [{ name: 'pxkv.session', args: [code === INTERNAL.openSession ? 'open' : 'end'] }];
    default:
      return requestsByName(commandOf(code).name, args);
  }
}

/** To read all keys with a prefix, and their values. */
export function prefixRequests(prefix: string): Request[] {
  return ['scan', 'get'].map((name) => ({ name, args: [], prefix }));
}

/** An internal command such as `kv.acl.setuser` stands for that subcommand, and has its arguments. */
function requestsByName(name: string, args: readonly string[]): Request[] {
  if (!name.startsWith('kv.')) return [{ name: name.toLowerCase(), args }];
  const container = name.split('.')[1] as string;
  return hasSubcommands(container) ? [{ name: container, args }] : [];
}
