/** The names that clients give themselves. */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { CLIENT_NAME_BYTES_MAX } from '../limits.ts';

/** A name with such bytes would break the lines of CLIENT LIST. */
const UNPRINTABLE = /[^!-~]/;

/** The error if the name is not allowed; `what` is the subject of its text. */
export function refuseName(what: string, name: string): ErrorReply | undefined {
  if (UNPRINTABLE.test(name)) {
    return new ErrorReply(`ERR ${what} cannot contain spaces, newlines or special characters.`);
  }
  if (name.length > CLIENT_NAME_BYTES_MAX) {
    return new ErrorReply(`ERR ${what} cannot be longer than ${CLIENT_NAME_BYTES_MAX} bytes.`);
  }
  return undefined;
}
