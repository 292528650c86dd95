/** Checks the index of a database as Redis does. */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { integerArgument, refuse } from '../../declaration/argument-reader.ts';
import { NO_SUCH_DATABASE } from '../../error-replies.ts';
import type { DatabaseDirectory } from '../../keyspace/keyspace.ts';

const NOT_32_BITS = new ErrorReply(
  'ERR value is out of range, value must between -2147483648 and 2147483647',
);

/** Parses a 32-bit index. If `invalid` is given, it replaces both errors. */
export function databaseArgument(text: string, invalid?: ErrorReply): number {
  const index = integerArgument(text, invalid);
  return index < -(2 ** 31) || index >= 2 ** 31 ? refuse(invalid ?? NOT_32_BITS) : Number(index);
}

/** Returns the index if there is such a database. */
export function requireDatabase({ count }: DatabaseDirectory, index: number): number {
  return index >= 0 && index < count ? index : refuse(NO_SUCH_DATABASE);
}
