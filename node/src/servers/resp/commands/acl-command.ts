/**
 * The ACL command. Changes go through the log. Other subcommands are answered from this replica's users, once
 * `ClientAccess` has waited for the replica to catch up.
 */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { hashedRule, passwordHash } from '../../../auth/passwords.ts';
import { commandsIn } from '../../../kv/acl/catalog.ts';
import { denialDetails } from '../../../kv/acl/denial.ts';
import {
  channelsText,
  databasesText,
  flagsOf,
  keysText,
  newUser,
  RULES_MAX,
  rulesText,
  type SelectorRecord,
  type UserRecord,
  withRules,
} from '../../../kv/acl/rules.ts';
import { DEFAULT_USER, usersOf } from '../../../kv/acl/users.ts';
import { wrongArity, fitsArity } from '../../../kv/declaration/command.ts';
import { knownCommand } from '../../../kv/execution/registry.ts';
import { refuseUserName } from '../../../kv/acl/commands/users.ts';
import { NOT_AN_INTEGER, quotable } from '../../../kv/error-replies.ts';
import { parseInteger } from '../../../../lib/redis/integer.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import { ErrorReply, MapReply, OK, type Reply, SetReply } from '../../../../lib/redis/reply.ts';
import type { CommandEntry } from './command-entry.ts';
import { aclLog } from './acl-log.ts';
import type { Caller } from '../client/caller.ts';
import { requestOf } from '../client/database-access.ts';
import {
  type ConnectionCommand,
  containerCommand,
  subcommand,
  type Subcommand,
} from './connection-command.ts';
import { CATEGORIES } from '../../../kv/declaration/categories.ts';
import { type Arguments } from '../../../kv/declaration/syntax.ts';

type Table = ReadonlyMap<string, CommandEntry>;

/** As in Redis. */
const PASSWORD_BITS_MAX = 4096;

const NO_FILE = new ErrorReply(
  'ERR This Redis instance is not configured to use an ACL file. Users are replicated across the cluster: use ACL SETUSER',
);

export function aclCommand(table: Table): ConnectionCommand {
  return containerCommand({
    syntax: 'ACL subcommand [arg ...]',
    summary: 'Manage users',
    difference: 'Users belong to the whole cluster',
    group: 'server',
    flags: ['noscript', 'loading', 'stale'],
    isGuarded: true,
    subcommands: [
      subcommand({
        syntax: 'CAT [category]',
        summary: 'List the categories, or the commands of one',
        run: (_caller, args) => cat(table, args),
      }),
      subcommand({
        syntax: 'DRYRUN user command [arg ...]',
        summary: 'Check whether a user may execute a command',
        run: (caller, args) => dryRun(table, caller, args),
      }),
      ...USER_SUBCOMMANDS,
    ],
  });
}

const USER_SUBCOMMANDS: readonly Subcommand[] = [
  subcommand({
    syntax: 'DELUSER user ...',
    summary: 'Delete users, and close their connections',
    merge: 'last',
    tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
    run: () => assert.fail('command-is-known: the state machine deletes users'),
    delegate: () => knownCommand(INTERNAL.deleteUsers),
  }),
  subcommand({
    syntax: 'GENPASS [bits]',
    summary: 'Return a random password, by default of 256 bits',
    run: generatePassword,
  }),
  subcommand({ syntax: 'GETUSER user', summary: 'Describe a user', run: getUser }),
  subcommand({ syntax: 'LIST', summary: 'List all users with their rules', run: list }),
  subcommand({
    syntax: 'LOAD',
    summary: 'Returns an error, because there is no ACL file',
    run: () => NO_FILE,
  }),
  subcommand({
    syntax: 'LOG [count|RESET]',
    summary: 'Show or clear the log of requests that this replica has denied',
    run: aclLog,
  }),
  subcommand({
    syntax: 'SAVE',
    summary: 'Has no effect, because users are persisted when they are set',
    tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
    run: () => OK,
  }),
  subcommand({
    syntax: 'SETUSER user [rule ...]',
    summary: 'Create or change a user',
    merge: 'last',
    tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
    run: (_caller, args) => refuseRules(args) ?? OK,
    delegate: (_caller, args) =>
      refuseRules(args) === undefined ? knownCommand(INTERNAL.setUser) : undefined,
  }),
  subcommand({
    syntax: 'USERS',
    summary: 'List the names of all users',
    run: ({ server }) => usersOf(server.replica).names,
  }),
  subcommand({
    syntax: 'WHOAMI',
    summary: 'Return the user of this connection',
    run: ({ client }) => client.login.user,
  }),
];

/** Hashes the passwords in the arguments of SETUSER before they enter the log. */
export function withHashes(args: readonly string[]): string[] {
  return [...args.slice(0, 2), ...args.slice(2).map(hashedRule)];
}

/**
 * Rejects rules that are invalid for every user. They may be mistyped passwords, so they stay out of the log.
 */
function refuseRules([, name, ...given]: Arguments<2>): ErrorReply | undefined {
  // Check a password removal as an addition: only the state machine knows whether the password exists.
  const rules = given
    .slice(0, RULES_MAX + 1)
    .map((rule) => hashedRule(rule).replace(/^!(?=[0-9a-f]{64}$)/, '#'));
  const result = refuseUserName(name) ?? withRules(newUser(), rules);
  return result instanceof ErrorReply ? result : undefined;
}

/** Returns a user for display. The `default` user includes the passwords from the password file. */
function shownUser({ server }: Caller, name: string): UserRecord | undefined {
  const record = usersOf(server.replica).get(name)?.record;
  if (record === undefined || name !== DEFAULT_USER || server.passwords === undefined) return record;
  const hashes = server.passwords.current.map((secret) => passwordHash(secret.reveal()));
  return { ...record, nopass: false, hashes: [...new Set([...hashes, ...record.hashes])] };
}

function list(caller: Caller): Reply {
  const { names } = usersOf(caller.server.replica);
  return names.map((name) => `user ${name} ${rulesText(shownUser(caller, name) as UserRecord)}`);
}

function getUser(caller: Caller, [, name]: Arguments<2>): Reply {
  const user = shownUser(caller, name);
  if (user === undefined) return null;
  return new MapReply([
    ['flags', new SetReply(flagsOf(user))],
    ['passwords', user.hashes],
    ...fieldsOf(user.root),
    ['selectors', user.selectors.map((selector) => new MapReply(fieldsOf(selector)))],
  ]);
}

function fieldsOf(selector: SelectorRecord): [string, string][] {
  return [
    ['commands', selector.commands.join(' ')],
    ['keys', keysText(selector)],
    ['channels', channelsText(selector)],
    ...(selector.databases === undefined ? [] : [['databases', databasesText(selector)] as [string, string]]),
  ];
}

function cat(table: Table, [given, category, ...more]: readonly string[]): Reply {
  if (more.length > 0)
    return new ErrorReply(
      `ERR unknown subcommand or wrong number of arguments for '${given}'. Try ACL HELP.`,
    );
  if (category === undefined) return CATEGORIES;
  if (!CATEGORIES.some((known) => known === category.toLowerCase()))
    return new ErrorReply(`ERR Unknown category '${quotable(category)}'`);
  return commandsIn(category).filter((name) => {
    const [container = '', own] = name.split('|');
    const entry = table.get(container);
    // The table does not list the subcommands that the store executes.
    return own === undefined || entry?.run === undefined
      ? entry !== undefined
      : entry.subcommands.includes(own);
  });
}

function dryRun(table: Table, { server, client }: Caller, [, name, command, ...args]: Arguments<3>): Reply {
  const user = usersOf(server.replica).get(name);
  if (user === undefined) return new ErrorReply(`ERR User '${quotable(name)}' not found`);
  const entry = table.get(command.toLowerCase());
  if (entry === undefined) return new ErrorReply(`ERR Command '${quotable(command)}' not found`);
  if (!fitsArity(entry.arity, args.length)) return wrongArity(entry.name);
  const denial = entry.open ? undefined : user.denialOf(requestOf(entry.name, args, client.database));
  return denial === undefined ? OK : denialDetails(name, denial);
}

function generatePassword(_caller: Caller, [, text = '256', ...more]: readonly string[]): Reply {
  if (more.length > 0) return wrongArity('acl|genpass');
  const bits = parseInteger(text);
  if (bits === undefined) return NOT_AN_INTEGER;
  if (bits <= 0 || bits > PASSWORD_BITS_MAX) {
    return new ErrorReply(
      `ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to ${PASSWORD_BITS_MAX}`,
    );
  }
  const digits = Math.ceil(Number(bits) / 4);
  return randomBytes(digits).toString('hex').slice(0, digits);
}
