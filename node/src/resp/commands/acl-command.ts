/** ACL. Changes go through the log; the rest is answered from this replica's users, after `ClientAccess` has let it catch up. */
import { randomBytes } from 'node:crypto';
import { hashedRule, passwordHash } from '../../auth/passwords.ts';
import { commandsIn, fullName } from '../../kv/acl/catalog.ts';
import { denialDetails } from '../../kv/acl/denial.ts';
import {
  channelsText,
  flagsOf,
  keysText,
  newUser,
  RULES_MAX,
  rulesText,
  type SelectorRecord,
  type UserRecord,
  withRules,
} from '../../kv/acl/rules.ts';
import { DEFAULT_USER, usersOf } from '../../kv/acl/users.ts';
import { type Command, wrongArity } from '../../kv/declaration/command.ts';
import { knownCommand } from '../../kv/execution/registry.ts';
import { refuseUserName } from '../../kv/commands/internal/users.ts';
import { NOT_AN_INTEGER, quotable } from '../../kv/error-replies.ts';
import { parseInteger } from '../../redis/integer.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { ErrorReply, MapReply, OK, type Reply, SetReply } from '../../redis/reply.ts';
import type { CommandEntry } from '../dispatch/command-entry.ts';
import { aclLog } from './acl-log.ts';
import {
  type Caller,
  type ConnectionCommand,
  containerCommand,
  fitsArity,
  type Run,
} from './connection-command.ts';
import { CATEGORIES } from '../../kv/declaration/categories.ts';

type Table = ReadonlyMap<string, CommandEntry>;

/** As in Redis. */
const PASSWORD_BITS_MAX = 4096;

const NO_FILE = new ErrorReply(
  'ERR This Redis instance is not configured to use an ACL file. Users are in the log of the cluster: use ACL SETUSER',
);

export function aclCommand(table: Table): ConnectionCommand {
  // `delegate` takes the valid requests of SETUSER and DELUSER.
  const rows: [name: string, arity: number, usage: string, help: string, run: Run][] = [
    [
      'CAT',
      -2,
      '[<category>]',
      'List the categories, or the commands of one.',
      (_, args) => cat(table, args),
    ],
    ['DELUSER', -3, '<user> [<user> ...]', 'Delete users, and close their connections.', () => 0],
    [
      'DRYRUN',
      -4,
      '<user> <command> [<arg> ...]',
      'Tell whether the user may do that.',
      (caller, args) => dryRun(table, caller, args),
    ],
    ['GENPASS', -2, '[<bits>]', 'Return a random password, by default of 256 bits.', generatePassword],
    ['GETUSER', 3, '<user>', 'Describe a user.', getUser],
    ['LIST', 2, '', 'List all users with their rules.', list],
    ['LOAD', 2, '', 'Refused: there is no ACL file.', () => NO_FILE],
    ['LOG', -2, '[<count> | RESET]', 'Show or forget what this replica has denied.', aclLog],
    ['SAVE', 2, '', 'Accepted: users are on disk as soon as they are set.', () => OK],
    ['SETUSER', -3, '<user> [<rule> ...]', 'Create or change a user.', (_, args) => refuseRules(args) ?? OK],
    ['USERS', 2, '', 'List the names of all users.', ({ server }) => usersOf(server.replica).names],
    ['WHOAMI', 2, '', 'Return the user of this connection.', ({ client }) => client.login.user],
  ];
  const subcommands = rows.map(([name, arity, usage, help, run]) => ({ name, arity, usage, help, run }));
  return { ...containerCommand('ACL', 'noscript loading stale', subcommands), delegate };
}

function delegate(_caller: Caller, args: readonly string[]): Command | undefined {
  if (args.length < 2) return undefined;
  const name = fullName('acl', args);
  if (name === 'acl|deluser') return knownCommand(INTERNAL.deleteUsers);
  return name === 'acl|setuser' && refuseRules(args) === undefined
    ? knownCommand(INTERNAL.setUser)
    : undefined;
}

/** The arguments of SETUSER as they enter the log. */
export function withHashes(args: readonly string[]): string[] {
  return [...args.slice(0, 2), ...args.slice(2).map(hashedRule)];
}

/** What is wrong for any user stays out of the log: it may be a mistyped password. */
function refuseRules([, name = '', ...given]: readonly string[]): ErrorReply | undefined {
  // Only the log knows whether a password is there to be removed.
  const rules = given
    .slice(0, RULES_MAX + 1)
    .map((rule) => hashedRule(rule).replace(/^!(?=[0-9a-f]{64}$)/, '#'));
  const result = refuseUserName(name) ?? withRules(newUser(), rules);
  return result instanceof ErrorReply ? result : undefined;
}

/** With the passwords of the file, for `default`. */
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

function getUser(caller: Caller, [, name = '']: readonly string[]): Reply {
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
  ];
}

function cat(table: Table, [subcommand, category, ...more]: readonly string[]): Reply {
  if (more.length > 0)
    return new ErrorReply(
      `ERR unknown subcommand or wrong number of arguments for '${subcommand}'. Try ACL HELP.`,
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

function dryRun(
  table: Table,
  { server }: Caller,
  [, name = '', command = '', ...args]: readonly string[],
): Reply {
  const user = usersOf(server.replica).get(name);
  if (user === undefined) return new ErrorReply(`ERR User '${quotable(name)}' not found`);
  const entry = table.get(command.toLowerCase());
  if (entry === undefined) return new ErrorReply(`ERR Command '${quotable(command)}' not found`);
  if (!fitsArity(entry.arity, args.length)) return wrongArity(entry.name);
  const denial = entry.open ? undefined : user.denialOf({ name: entry.name, args });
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
