/** PaxosKV has only database 0. Commands that name a database still check its index as Redis does. */
import { ErrorReply } from '../../../redis/reply.ts';
import { integerArgument, refuse } from '../../declaration/argument-reader.ts';

const NO_SUCH_DATABASE = new ErrorReply('ERR DB index is out of range');
const NOT_32_BITS = new ErrorReply(
  'ERR value is out of range, value must between -2147483648 and 2147483647',
);

/** Parses a 32-bit index. If `invalid` is given, it replaces both errors. */
export function databaseArgument(text: string, invalid?: ErrorReply): number {
  const index = integerArgument(text, invalid);
  return index < -(2 ** 31) || index >= 2 ** 31 ? refuse(invalid ?? NOT_32_BITS) : Number(index);
}

export function requireDatabase(index: number): void {
  if (index !== 0) refuse(NO_SUCH_DATABASE);
}
