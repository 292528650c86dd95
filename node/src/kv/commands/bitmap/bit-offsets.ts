/** The range of bit offsets. Bit 0 is the most significant bit of the first byte. */
import { ErrorReply, limitError } from '../../../../lib/redis/reply.ts';
import { integerArgument, refuse } from '../../declaration/argument-reader.ts';
import { EXTENDED_STRING_BYTES_MAX } from '../../limits.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';

/** The last bit of the longest string. */
const BIT_OFFSET_MAX = 2 ** 32 - 1;

const NOT_A_BIT_OFFSET = new ErrorReply('ERR bit offset is not an integer or out of range');
/** Redis accepts a bit field that begins within the longest string and ends beyond it. */
export const BIT_OFFSET_TOO_HIGH = limitError(
  NOT_A_BIT_OFFSET.message,
  `a value has at most ${EXTENDED_STRING_BYTES_MAX} bytes`,
);

/** Parses an offset that is given in units of `unitBits` bits, and returns it in bits. */
export function bitOffsetArgument(text: string, unitBits = 1): number {
  const offset = Number(integerArgument(text, NOT_A_BIT_OFFSET)) * unitBits;
  return offset < 0 || offset > BIT_OFFSET_MAX ? refuse(NOT_A_BIT_OFFSET) : offset;
}

/** Refuses a write that would make the value longer than the limit. */
export function requireWritable({ rules }: Keyspace, offset: number, bits: number): void {
  if (offset + bits > 8 * rules.extendedStringBytesMax) refuse(rules.bitOffsetTooHigh);
}
