/** The library `math`, with the same random number generator as Redis. */
import { argumentError, type Arguments, integerArgument, numberArgument } from '../arguments.ts';
import { spendSteps } from '../budget.ts';
import { hostError } from '../call-stack.ts';
import * as elementary from '../math/elementary-functions.ts';
import { fractionAndExponent, power, timesPowerOfTwo } from '../math/power.ts';
import { perRun, runSettings } from '../run.ts';
import { type FunctionBody, type Library, NO_RESULTS } from '../values.ts';

const RADIANS_PER_DEGREE = Math.PI / 180;
/** The generator returns 31 bits, as in Redis. */
const RANDOM_MAX = 0x7fff_ffff;
const FUNCTION_STEPS = 5;
const SERIES_STEPS = 150;
const LONG_DIVISION_STEPS = 100;

/** The 48-bit state of `lrand48`. */
const generator = perRun(() => ({ state: seeded(runSettings().seed) }));
const remainder = ofTwo((left, right) => {
  // The processor computes the quotient bit by bit, so a large one is slow.
  if (Math.abs(left / right) > Number.MAX_SAFE_INTEGER) spendSteps(LONG_DIVISION_STEPS);
  return left % right;
});

export const MATH: Library = {
  abs: (args) => Math.abs(numberArgument(args, 0)),
  acos: ofOne(elementary.acos, SERIES_STEPS),
  asin: ofOne(elementary.asin, SERIES_STEPS),
  atan: ofOne(elementary.atan, SERIES_STEPS),
  atan2: ofTwo(elementary.atan2, SERIES_STEPS),
  ceil: (args) => Math.ceil(numberArgument(args, 0)),
  cos: ofOne(elementary.cos, SERIES_STEPS),
  cosh: ofOne(elementary.cosh, SERIES_STEPS),
  deg: ofOne((radians) => radians / RADIANS_PER_DEGREE),
  exp: ofOne(elementary.exp, SERIES_STEPS),
  floor: (args) => Math.floor(numberArgument(args, 0)),
  fmod: remainder,
  frexp: (args) => fractionAndExponent(numberArgument(args, 0)),
  huge: Infinity,
  ldexp: (args) => timesPowerOfTwo(numberArgument(args, 0), integerArgument(args, 1)),
  log: ofOne(elementary.log, SERIES_STEPS),
  log10: ofOne(elementary.log10, SERIES_STEPS),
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
  sin: ofOne(elementary.sin, SERIES_STEPS),
  sinh: ofOne(elementary.sinh, SERIES_STEPS),
  sqrt: ofOne(Math.sqrt),
  tan: ofOne(elementary.tan, SERIES_STEPS),
  tanh: ofOne(elementary.tanh, SERIES_STEPS),
};

function ofOne(compute: (value: number) => number, steps: number = FUNCTION_STEPS): FunctionBody {
  return (args) => {
    spendSteps(steps);
    return compute(numberArgument(args, 0));
  };
}

function ofTwo(
  compute: (left: number, right: number) => number,
  steps: number = FUNCTION_STEPS,
): FunctionBody {
  return (args) => {
    spendSteps(steps);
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
