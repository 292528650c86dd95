/** `CONFIG SET requirepass`, which is another way to write `ACL SETUSER default` with a password. */
import { DEFAULT_USER, usersOf } from '../../../kv/acl/users.ts';
import { ErrorReply, OK } from '../../../../lib/redis/reply.ts';
import type { ServerContext } from '../server-context.ts';
import type { ClientReply } from '../wire/client-reply.ts';

export const REQUIREPASS = 'requirepass';

/** Whether `default` needs no password. Only then does CONFIG GET show the parameter, as an empty string. */
export function hasNoPassword({ passwords, replica }: ServerContext): boolean {
  return passwords === undefined && usersOf(replica).get(DEFAULT_USER)?.record.nopass === true;
}

/** Returns the arguments of ACL that have the effect of `CONFIG SET requirepass password`. */
export function asSetUser([, , password = '']: readonly string[]): string[] {
  return ['SETUSER', DEFAULT_USER, ...(password === '' ? ['nopass'] : ['resetpass', `>${password}`])];
}

/**
 * Converts the outcome of that `ACL SETUSER` into the reply. Removing a password that does not exist changes
 * nothing, and needs no permission for users. The outcome comes from the log, so this replica knows of every
 * earlier password by now.
 */
export function requirepassReply(
  server: ServerContext,
  [, , password]: readonly string[],
  outcome: ClientReply,
): ClientReply {
  const isDenied = outcome instanceof ErrorReply && outcome.message.startsWith('NOPERM ');
  return isDenied && password === '' && hasNoPassword(server) ? OK : outcome;
}
