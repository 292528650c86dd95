/** What a command of the log asks for, in the terms of ACL rules. */
import type { CommandOf } from '../declaration/command.ts';
import type { Rules } from '../keyspace/keyspace.ts';
import { decodeTxn } from '../wrappers/conditional-txn.ts';
import { decodeInDatabase, namesDatabase } from '../wrappers/in-database.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import type { QueuedCommand } from '../wrappers/multi-exec.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { wrappedCommands } from '../wrappers/wrapped-commands.ts';
import { decodeAsUser } from '../wrappers/as-user-command.ts';
import { clientCommandName, hasSubcommands } from './catalog.ts';
import { denialError } from './denial.ts';
import type { Request, Spend } from './selector.ts';
import type { Users } from './users.ts';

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

/**
 * Returns the requests that a command makes, for one iteration. Commands that replicas send on their own
 * behalf make none.
 */
export function requestsIn(
  commandOf: CommandOf,
  { code, args }: QueuedCommand,
  database = 0,
): Iterable<Request> {
  // A blocking command is checked each time it is tried.
  if (code === INTERNAL.beginWait) return [];
  if (namesDatabase(code)) {
    const inner = decodeInDatabase(args);
    return requestsIn(commandOf, inner, inner.database);
  }
  const name = clientCommandName(code);
  return name === undefined ? internalRequests(commandOf, code, args, database) : [{ name, args, database }];
}

/** It is a generator, because the commands of a long transaction must not all be in memory at once. */
function* internalRequests(
  commandOf: CommandOf,
  code: number,
  args: readonly string[],
  database: number,
): Generator<Request> {
  for (const request of ownRequests(commandOf, code, args)) yield { ...request, database };
  let selected = database;
  for (const inner of wrappedCommands(code, args)) {
    yield* requestsIn(commandOf, inner, selected);
    // A failed SELECT rolls back a user's transaction, so no later command runs in an unchecked database.
    if (inner.code === INTERNAL.select) selected = Number(inner.args[0]);
  }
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
