/** The reasons why an ACL denies a request, with the error texts of Redis 7.2. */
import { quotable, unknownSubcommand } from '../error-replies.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import type { DeniedCommand } from '../keyspace/data-rules.ts';

export interface Denial {
  /**
   * `option`: SORT would read keys that it does not name. `auth`: the password is wrong, or no longer valid.
   */
  readonly reason: 'command' | 'database' | 'key' | 'channel' | 'option' | 'auth';
  /** The name of that command, database, key, channel or option. */
  readonly object: string;
  /** Set if the denied command was given a subcommand that does not exist. */
  readonly unknownSubcommand?: string | undefined;
}

/** The context in which the denied request was made. */
export type DenialContext = 'toplevel' | 'multi' | 'lua';

export const NOT_AUTHENTICATED: Denial = { reason: 'auth', object: 'AUTH' };

/** Describes a denial including its key or channel, for `ACL DRYRUN`. */
export function denialDetails(user: string, { reason, object }: Denial): string {
  if (reason === 'auth') return 'Authentication required.';
  if (reason === 'option') return `${object} option of SORT denied due to insufficient ACL permissions.`;
  if (reason === 'database') return `User ${user} has no permissions to access database ${object}`;
  const verb = reason === 'command' ? 'run' : 'access';
  return `User ${user} has no permissions to ${verb} the '${quotable(object)}' ${reason}`;
}

export function denialText(user: string, denial: Denial): string {
  const { reason } = denial;
  if (reason === 'database') return 'No permissions to access database';
  return reason === 'key' || reason === 'channel'
    ? `No permissions to access a ${reason}`
    : denialDetails(user, denial);
}

const ERROR_CODES = {
  command: 'NOPERM',
  database: 'NOPERM',
  key: 'NOPERM',
  channel: 'NOPERM',
  option: 'ERR',
  auth: 'NOAUTH',
};

export function denialError(user: string, denial: Denial): ErrorReply {
  return new ErrorReply(`${ERROR_CODES[denial.reason]} ${denialText(user, denial)}`);
}

/** Clients probe for features with subcommands, and recognize only this error as a missing feature. */
export function errorInsteadOf({ object, unknownSubcommand: given }: DeniedCommand): ErrorReply | undefined {
  return given === undefined ? undefined : unknownSubcommand(object.toUpperCase(), given);
}
