/** The errors that JSON commands share. Clients match on these texts, which are those of Redis. */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { quotable } from '../../error-replies.ts';
import { type JsonPath, rootedText } from '../../json/path.ts';

export const NOT_A_DOCUMENT = new ErrorReply('Existing key has wrong Redis type');
export const NO_DOCUMENT = new ErrorReply("ERR could not perform this operation on a key that doesn't exist");

/** Quotes the path as a JSONPath. `alternative` is the other possible reason, such as `not an array`. */
export function noSuchPath({ text }: JsonPath, alternative?: string): ErrorReply {
  return noSuchPathAsGiven(rootedText(text), alternative);
}

export function noSuchPathAsGiven(text: string, alternative?: string): ErrorReply {
  const rest = alternative === undefined ? '' : ` or ${alternative}`;
  return new ErrorReply(`ERR Path '${quotable(text)}' does not exist${rest}`);
}

export function wrongValueType(expected: string, found: string): ErrorReply {
  return new ErrorReply(
    `WRONGTYPE wrong type of path value - expected ${expected} but found ${quotable(found)}`,
  );
}
