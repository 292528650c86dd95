/** The library `math`, with the random numbers of Redis. */
import { argumentError, type Arguments, integerArgument, numberArgument } from '../arguments.ts';
import { spendSteps } from '../budget.ts';
import { hostError } from '../call-stack.ts';
import { fractionAndExponent, power, timesPowerOfTwo } from '../power.ts';
import { perRun, runSettings } from '../run.ts';
import { type FunctionBody, type Library, NO_RESULTS } from '../values.ts';

const RADIANS_PER_DEGREE = Math.PI / 180;
/** The generator gives 31 bits, as that of Redis. */
const RANDOM_MAX = 0x7fff_ffff;
const FUNCTION_STEPS = 5;
const LONG_DIVISION_STEPS = 100;

/** The 48 bits of `lrand48`. */
const generator = perRun(() => ({ state: seeded(runSettings().seed) }));
const remainder = ofTwo((left, right) => {
  // The processor works through the quotient bit by bit.
  if (Math.abs(left / right) > Number.MAX_SAFE_INTEGER) spendSteps(LONG_DIVISION_STEPS);
  return left % right;
});

export const MATH: Library = {
  abs: (args) => Math.abs(numberArgument(args, 0)),
  acos: ofOne(Math.acos),
  asin: ofOne(Math.asin),
  atan: ofOne(Math.atan),
  atan2: ofTwo(Math.atan2),
  ceil: (args) => Math.ceil(numberArgument(args, 0)),
  cos: ofOne(Math.cos),
  cosh: ofOne(Math.cosh),
  deg: ofOne((radians) => radians / RADIANS_PER_DEGREE),
  exp: ofOne(Math.exp),
  floor: (args) => Math.floor(numberArgument(args, 0)),
  fmod: remainder,
  frexp: (args) => fractionAndExponent(numberArgument(args, 0)),
  huge: Infinity,
  ldexp: (args) => timesPowerOfTwo(numberArgument(args, 0), integerArgument(args, 1)),
  log: ofOne(Math.log),
  log10: ofOne(Math.log10),
  max: (args) => extreme(args, 1),
  min: (args) => extreme(args, -1),
  mod: remainder,
  modf: (args) => {
    const value = numberArgument(args, 0);
    return [Math.trunc(value), Number.isFinite(value) ? value % 1 : 1 / value];
  },
  pi: Math.PI,
  pow: ofTwo(power),
  rad: ofOne((degrees) => degrees * RADIANS_PER_DEGREE),
  random,
  randomseed: (args) => {
    generator().state = seeded(integerArgument(args, 0));
    return NO_RESULTS;
  },
  sin: ofOne(Math.sin),
  sinh: ofOne(Math.sinh),
  sqrt: ofOne(Math.sqrt),
  tan: ofOne(Math.tan),
  tanh: ofOne(Math.tanh),
};

function ofOne(compute: (value: number) => number): FunctionBody {
  return (args) => {
    spendSteps(FUNCTION_STEPS);
    return compute(numberArgument(args, 0));
  };
}

function ofTwo(compute: (left: number, right: number) => number): FunctionBody {
  return (args) => {
    spendSteps(FUNCTION_STEPS);
    return compute(numberArgument(args, 0), numberArgument(args, 1));
  };
}

function extreme(args: Arguments, sign: 1 | -1): number {
  let best = numberArgument(args, 0);
  for (let place = 1; place < args.length; place++) {
    const value = numberArgument(args, place);
    if (sign * value > sign * best) best = value;
  }
  return best;
}

function seeded(seed: number): bigint {
  return (BigInt(seed >>> 0) << 16n) | 0x330en;
}

function random(args: Arguments): number {
  spendSteps(2 * FUNCTION_STEPS);
  const current = generator();
  current.state = BigInt.asUintN(48, current.state * 0x5_deec_e66dn + 11n);
  const fraction = (Number(current.state >> 17n) % RANDOM_MAX) / RANDOM_MAX;
  if (args.length === 0) return fraction;
  if (args.length > 2) throw hostError('wrong number of arguments');
  const low = args.length === 2 ? integerArgument(args, 0) : 1;
  const high = integerArgument(args, args.length - 1);
  if (low > high) throw argumentError(args.length - 1, 'interval is empty');
  return Math.floor(fraction * (high - low + 1)) + low;
}
