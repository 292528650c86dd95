/** The library `bit`: operations on signed integers of 32 bits. */
import { type Arguments, numberArgument } from '../arguments.ts';
import { spendSteps, spendString } from '../budget.ts';
import type { FunctionBody, Library } from '../values.ts';

/** 2^52 + 2^51. Added to a number, it leaves the nearest integer in the low bits. */
const ROUNDING = 6_755_399_441_055_744;
const HEXADECIMAL_STEPS = 20;
const scratch = new DataView(new ArrayBuffer(8));

export const BIT: Library = {
  arshift: shift((value, count) => value >> count),
  band: fold((left, right) => left & right),
  bnot: (args) => ~bitsArgument(args, 0),
  bor: fold((left, right) => left | right),
  bswap: (args) => {
    scratch.setInt32(0, bitsArgument(args, 0));
    return scratch.getInt32(0, true);
  },
  bxor: fold((left, right) => left ^ right),
  lshift: shift((value, count) => value << count),
  rol: shift((value, count) => (value << count) | (value >>> -count)),
  ror: shift((value, count) => (value >>> count) | (value << -count)),
  rshift: shift((value, count) => (value >>> count) | 0),
  tobit: (args) => bitsArgument(args, 0),
  tohex: (args) => {
    const digits = (bitsArgument(args, 0) >>> 0).toString(16).padStart(8, '0');
    const count = args.length < 2 ? 8 : bitsArgument(args, 1);
    spendSteps(HEXADECIMAL_STEPS);
    spendString(digits.length);
    return (count < 0 ? digits.toUpperCase() : digits).slice(Math.max(8 - Math.abs(count), 0));
  },
};

function bitsArgument(args: Arguments, place: number): number {
  const value = numberArgument(args, place);
  if (Number.isNaN(value)) return 0;
  scratch.setFloat64(0, value + ROUNDING);
  return scratch.getInt32(4);
}

function shift(operate: (value: number, count: number) => number): FunctionBody {
  return (args) => operate(bitsArgument(args, 0), bitsArgument(args, 1));
}

function fold(operate: (left: number, right: number) => number): FunctionBody {
  return (args) => {
    let result = bitsArgument(args, 0);
    for (let place = args.length - 1; place > 0; place--) result = operate(result, bitsArgument(args, place));
    return result;
  };
}
