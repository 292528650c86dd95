/**
 * The requests that a gateway sends in place of a write which may be a retry. They have too many arguments, so
 * a replica of any release answers them with an error, at the right place among the replies.
 */
import { encodeCommands } from '../redis/encode-commands.ts';

/** The first argument. The second is the digest of the write. */
export const RETRY_MARK = 'PXKV.RETRIED';

/** A refused `EXEC` also ends its transaction. */
export function refusedRetry(digest: string, isTransaction: boolean): string {
  return encodeCommands([[isTransaction ? 'EXEC' : 'ECHO', RETRY_MARK, digest]]);
}
