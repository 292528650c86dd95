/** Keeps the keys and values of other databases from a user whom the rule `db=` restricts. */
import { fullName } from '../../../kv/acl/catalog.ts';
import type { Request } from '../../../kv/acl/selector.ts';
import { usersOf } from '../../../kv/acl/users.ts';
import type { ReplicaApi } from '../../../replica/replica-api.ts';
import type { Client } from './client.ts';

/** These never enter the log, so the rule is the server's, and holds at every cluster version. */
const SHOW_ALL_DATABASES: ReadonlySet<string> = new Set(['monitor', 'sync', 'psync', 'slowlog|get']);

export function requestOf(name: string, args: readonly string[], database: number): Request {
  return { name, args, database, showsAllDatabases: SHOW_ALL_DATABASES.has(fullName(name, args)) };
}

export function maySeeKeysOf(
  replica: Pick<ReplicaApi, 'definitions'>,
  { login }: Client,
  database: number,
): boolean {
  const user = usersOf(replica).get(login.user);
  return user !== undefined && (user.mayDoAll || user.maySeeKeysOf(database));
}

/** Whether the channel is that of a keyspace notification which the client may not see. */
export function isHiddenChannel(
  replica: Pick<ReplicaApi, 'definitions'>,
  client: Client,
  channel: string,
): boolean {
  const database = channel.startsWith('__key')
    ? /^__key(?:space|event)@(\d+)__:/.exec(channel)?.[1]
    : undefined;
  return database !== undefined && !maySeeKeysOf(replica, client, Number(database));
}
