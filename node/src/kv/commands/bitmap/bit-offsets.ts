/** The range of bit offsets. Bit 0 is the most significant bit of the first byte. */
import { ErrorReply, limitError } from '../../../redis/reply.ts';
import { integerArgument, refuse } from '../../declaration/argument-reader.ts';
import { LONG_VALUE_RULE } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';

/** The last bit of Redis's longest string. Values here are shorter, and bits beyond them read as 0. */
const BIT_OFFSET_MAX = 2 ** 32 - 1;

const NOT_A_BIT_OFFSET = new ErrorReply('ERR bit offset is not an integer or out of range');
/** The error has the same text for an offset that Redis would accept. */
export const BIT_OFFSET_TOO_HIGH = limitError(NOT_A_BIT_OFFSET.message, LONG_VALUE_RULE);

/** Parses an offset that is given in units of `unitBits` bits, and returns it in bits. */
export function bitOffsetArgument(text: string, unitBits = 1): number {
  const offset = Number(integerArgument(text, NOT_A_BIT_OFFSET)) * unitBits;
  return offset < 0 || offset > BIT_OFFSET_MAX ? refuse(NOT_A_BIT_OFFSET) : offset;
}

/** Refuses a write that would make the value longer than the limit. */
export function requireWritable({ rules }: Keyspace, offset: number, bits: number): void {
  if (offset + bits > 8 * rules.stringBytesMax) refuse(rules.bitOffsetTooHigh);
}
