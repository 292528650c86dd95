/** The result of two signed 64-bit integers is an integer. Any other result is a double. */
import { parseInteger } from '../../../lib/redis/integer.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { power } from '../lua/math/power.ts';
import { RefusedCommand } from '../refused-command.ts';
import { floatText } from './numbers.ts';

export interface Operation {
  /** Returns undefined if the result is a fraction. */
  readonly integers: (left: bigint, right: bigint) => bigint | undefined;
  readonly doubles: (left: number, right: number) => number;
}

export const ADD: Operation = {
  integers: (left, right) => left + right,
  doubles: (left, right) => left + right,
};

export const MULTIPLY: Operation = {
  integers: (left, right) => left * right,
  doubles: (left, right) => left * right,
};

export const RAISE: Operation = {
  // From 64 on, an exponent either overflows or matters only by its parity.
  integers: (base, exponent) =>
    exponent < 0n ? undefined : base ** (exponent > 64n ? 64n + (exponent % 2n) : exponent),
  doubles: power,
};

const NOT_FINITE = new RefusedCommand(new ErrorReply('ERR result is not a number'));
const OVERFLOW = new RefusedCommand(
  new ErrorReply(
    'ERR numeric overflow: the result is not a signed 64-bit integer; ' +
      'write the operand with a decimal point to get a float',
  ),
);

/** The operands and the result are canonical numbers. */
export function calculate(operation: Operation, left: string, right: string): string {
  const areIntegers = parseInteger(left) !== undefined && parseInteger(right) !== undefined;
  const integer = areIntegers ? operation.integers(BigInt(left), BigInt(right)) : undefined;
  if (integer !== undefined && integer !== BigInt.asIntN(64, integer)) throw OVERFLOW;
  const result = integer?.toString() ?? floatText(operation.doubles(Number(left), Number(right)));
  if (result === undefined) throw NOT_FINITE;
  return result;
}
