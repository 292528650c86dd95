/** Parses a JSON request body, in memory that is a small multiple of its size. */
import { isUtf8 } from 'node:buffer';
import { InvalidInput } from '../../../../lib/errors.ts';
import { BASIC_BULK_BYTES_MAX } from '../../../replica/request-limits.ts';

/**
 * The limit for the elements and members of all arrays and objects. Each takes up to a hundred bytes of
 * memory for its few bytes of text. The longest valid transaction has a fifth as many.
 */
const ITEMS_MAX = 100_000;

const QUOTE = 0x22;
const COMMA = 0x2c;
const BACKSLASH = 0x5c;
const OPEN_BRACKET = 0x5b;
const OPEN_BRACE = 0x7b;

/** Throws `InvalidInput`, which shows `example` if the body is not JSON. */
export function parseJsonBody(body: Buffer, example: string): unknown {
  const invalid = (rule: string, options?: ErrorOptions): InvalidInput =>
    new InvalidInput('the content', body.toString('utf8', 0, 100), rule, options);
  if (body.length > ITEMS_MAX && hasTooManyItems(body))
    throw invalid(`must have at most ${ITEMS_MAX} elements and members`);
  // Decoding replaces each invalid byte with a character of three bytes. Short bodies may contain invalid
  // bytes, because they have always been accepted.
  if (body.length > BASIC_BULK_BYTES_MAX && !isUtf8(body)) throw invalid('must be valid UTF-8');
  try {
    return JSON.parse(body.toString('utf8'));
  } catch (cause) {
    throw invalid(`must be JSON such as ${example}`, { cause });
  }
}

function hasTooManyItems(body: Buffer): boolean {
  let items = 0;
  for (let at = 0; at < body.length && items <= ITEMS_MAX; at += 1) {
    const byte = body[at];
    if (byte === QUOTE) at = endOfString(body, at);
    else if (byte === COMMA || byte === OPEN_BRACKET || byte === OPEN_BRACE) items += 1;
  }
  return items > ITEMS_MAX;
}

/** Returns the offset of the quote that closes the one at `start`, or the length of the body. */
function endOfString(body: Buffer, start: number): number {
  for (let at = body.indexOf(QUOTE, start + 1); at >= 0; at = body.indexOf(QUOTE, at + 1)) {
    let backslashes = 0;
    while (body[at - backslashes - 1] === BACKSLASH) backslashes += 1;
    if (backslashes % 2 === 0) return at;
  }
  return body.length;
}
