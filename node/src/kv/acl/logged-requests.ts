/** What a command of the log asks for, in the terms of ACL rules. */
import type { Command } from '../declaration/command.ts';
import type { Rules } from '../keyspace/keyspace.ts';
import { decodeTxn } from '../wrappers/conditional-txn.ts';
import { namesDatabase } from '../wrappers/in-database.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import type { QueuedCommand } from '../wrappers/multi-exec.ts';
import { ErrorReply } from '../../redis/reply.ts';
import { wrappedCommands } from '../wrappers/wrapped-commands.ts';
import { decodeAsUser } from '../wrappers/as-user-command.ts';
import { hasSubcommands } from './catalog.ts';
import { denialError } from './denial.ts';
import type { Request, Spend } from './selector.ts';
import type { Users } from './users.ts';

export type CommandOf = (code: number) => Command;

const NO_LONGER_OPEN = new ErrorReply(
  'NOPERM the user default was restricted meanwhile: this request was not executed',
);

/** Checks a write against the users at its position in the log, because its sender may have been behind. */
export function refuseLogged(
  users: Users,
  commandOf: CommandOf,
  code: number,
  args: readonly string[],
  spend: Spend,
  rules: Rules,
): ErrorReply | undefined {
  if (code !== INTERNAL.asUser) {
    if (users.isDefaultOpen) return undefined;
    const [first] = requestsIn(commandOf, { code, args });
    return first === undefined ? undefined : NO_LONGER_OPEN;
  }
  const inner = decodeAsUser(args);
  const denial = users.denialOf(inner, requestsIn(commandOf, inner), spend);
  if (denial === undefined) return undefined;
  return rules.errorInsteadOf(denial) ?? denialError(inner.user, denial);
}

/** Returns the requests that a command makes. Commands that replicas send on their own behalf make none. */
export function requestsIn(
  commandOf: CommandOf,
  { code, args }: QueuedCommand,
  database = 0,
): Iterable<Request> {
  // A blocking command is checked each time it is tried.
  if (code === INTERNAL.beginWait) return [];
  const own = ownRequests(commandOf, code, args).map((request) => ({ ...request, database }));
  const wrapped = wrappedCommands(code, args);
  if (wrapped.length === 0) return own;
  // The commands of a long transaction must not all be in memory at once.
  return {
    *[Symbol.iterator]() {
      yield* own;
      let selected = namesDatabase(code) ? Number(args[0]) : database;
      for (const inner of wrapped) {
        yield* requestsIn(commandOf, inner, selected);
        // A failed SELECT rolls back a user's transaction, so no later command runs in an unchecked database.
        if (inner.code === INTERNAL.select) selected = Number(inner.args[0]);
      }
    },
  };
}

function ownRequests(commandOf: CommandOf, code: number, args: readonly string[]): Request[] {
  switch (code) {
    case INTERNAL.once:
      return [{ name: 'pxkv.once', args: [] }];
    case INTERNAL.select:
      return [{ name: 'select', args }];
    case INTERNAL.txn:
      return decodeTxn(args).comparisons.map(({ key }) => ({ name: 'get', args: [key] }));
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

/** Returns the requests that correspond to reading all keys with a prefix, and their values. */
export function prefixRequests(prefix: string): Request[] {
  return ['scan', 'get'].map((name) => ({ name, args: [], prefix }));
}

/** An internal command such as `kv.acl.setuser` represents that subcommand, and takes the same arguments. */
function requestsByName(name: string, args: readonly string[]): Request[] {
  if (!name.startsWith('kv.')) return [{ name: name.toLowerCase(), args }];
  const container = name.split('.')[1] as string;
  return hasSubcommands(container) ? [{ name: container, args }] : [];
}
