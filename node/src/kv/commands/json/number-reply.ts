import { type Integer, parseInteger } from '../../../../lib/redis/integer.ts';
import { Double } from '../../../../lib/redis/reply.ts';

/** Converts a canonical number. The integers of RESP are signed, so one from 2^63 on becomes a double. */
export function numberReply(text: string): Integer | Double {
  return parseInteger(text) ?? new Double(Number(text));
}
