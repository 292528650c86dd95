/** The commands that change users. The server has already replaced passwords with their hashes. */
import { newUser, SPACE_OR_NULL, type UserRecord, withRules } from '../rules.ts';
import { DEFAULT_USER, USERS_MAX, usersOf } from '../users.ts';
import type { Command } from '../../declaration/command.ts';
import { OVER_CEILING } from '../../error-replies.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { ErrorReply, limitError, OK } from '../../../../lib/redis/reply.ts';
import type { Reply } from '../../../../lib/redis/reply.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';

export const USER_COMMANDS: readonly Command[] = [
  storeCommand({
    syntax: 'kv.acl.setuser SETUSER username [rule ...]',
    summary: 'Create or change a user',
    group: 'internal',
    code: INTERNAL.setUser,
    flags: ['write'],
    run: setUser,
  }),
  storeCommand({
    syntax: 'kv.acl.deluser DELUSER username ...',
    summary: 'Delete users',
    group: 'internal',
    code: INTERNAL.deleteUsers,
    flags: ['write'],
    run: deleteUsers,
  }),
  storeCommand({
    syntax: 'kv.user.manage username record',
    summary: 'Store or delete a user for the admin port',
    group: 'internal',
    code: INTERNAL.manageUser,
    flags: ['write'],
    run: manageUser,
  }),
];

/** The name is written to the log with each write of the user. */
const NAME_BYTES_MAX = 256;
/** Parsing and writing this many bytes of a user's record costs one unit of work. */
const BYTES_PER_WORK = 16;

const TOO_MANY = limitError(`ERR too many users: the limit is ${USERS_MAX}`);

export function refuseUserName(name: string): ErrorReply | undefined {
  if (SPACE_OR_NULL.test(name))
    return new ErrorReply("ERR Usernames can't contain spaces or null characters");
  return name.length > NAME_BYTES_MAX
    ? limitError(`ERR Usernames can't be longer than ${NAME_BYTES_MAX} bytes`)
    : undefined;
}

function setUser(store: StoreScope, [, name, ...rules]: Arguments<2>): Reply {
  const user: UserRecord | ErrorReply =
    refuseUserName(name) ??
    withRules(usersOf(store.state).get(name)?.record ?? newUser(), rules, store.rules.supports);
  return user instanceof ErrorReply ? user : saveUser(store, name, JSON.stringify(user));
}

/** Returns the number of users that were deleted. */
function deleteUsers(store: StoreScope, [, ...names]: readonly string[]): Reply {
  if (names.includes(DEFAULT_USER)) return new ErrorReply("ERR The 'default' user cannot be removed");
  return names.filter((name) => store.state.definitions.delete('user', name)).length;
}

/** Stores a user's record, given as JSON, or deletes the user if it is empty. The admin port sends this. */
function manageUser(store: StoreScope, [name, text]: Arguments<2>): Reply {
  if (text !== '') return saveUser(store, name, text);
  store.state.definitions.delete('user', name);
  return OK;
}

function saveUser(store: StoreScope, name: string, text: string): Reply {
  const { definitions } = store.state;
  const all = definitions.all('user');
  if (all.size >= USERS_MAX && !all.has(name)) return TOO_MANY;
  const addedBytes = text.length - (all.get(name)?.length ?? 0);
  if (!store.quota.hasRoomForDefinition('user', addedBytes)) return OVER_CEILING;
  // The store checks no permissions while it has no users. `default` is stored with the first user and never
  // deleted, so that writes are still refused after the last other user has been deleted.
  if (all.size === 0)
    definitions.set('user', DEFAULT_USER, JSON.stringify(usersOf(store.state).get(DEFAULT_USER)?.record));
  store.work.charge(text.length / BYTES_PER_WORK);
  definitions.set('user', name, text);
  return OK;
}
