/** `CONFIG SET requirepass`, which is another way to write `ACL SETUSER default` with a password. */
import { DEFAULT_USER, usersOf } from '../../kv/acl/users.ts';
import type { ServerContext } from '../server-context.ts';

export const REQUIREPASS = 'requirepass';

/** Whether `default` needs no password. Only then does CONFIG GET show the parameter, as an empty string. */
export function hasNoPassword({ passwords, replica }: ServerContext): boolean {
  return passwords === undefined && usersOf(replica).get(DEFAULT_USER)?.record.nopass === true;
}

/** Returns the arguments of ACL that have the effect of `CONFIG SET requirepass password`. */
export function asSetUser([, , password = '']: readonly string[]): string[] {
  return ['SETUSER', DEFAULT_USER, ...(password === '' ? ['nopass'] : ['resetpass', `>${password}`])];
}
