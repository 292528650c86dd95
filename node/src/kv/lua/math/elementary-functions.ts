/**
 * The functions of C's `math.h`, built from basic arithmetic and square roots, which all processors round
 * identically. The functions of `Math` differ in the last bit between x64 and arm64. Each function here sums
 * a Taylor series to 70 bits or more, so its result is nearly always the nearest double.
 */
import {
  minus,
  negated,
  over,
  plus,
  polynomial,
  squareRoot,
  times,
  wide,
  type Wide,
} from './double-double.ts';
import { fractionAndExponent, timesPowerOfTwo } from './power.ts';

const ONE = wide(1);
const LN2 = wide(Math.LN2, 2.3190468138462996e-17);
const PI = wide(Math.PI, 1.2246467991473532e-16);
const HALF_PI = times(PI, wide(0.5));
/** Below this value, an odd function rounds to its argument. */
const TINY = 1e-9;
/** Beyond this magnitude, e^x is zero or infinite. */
const EXPONENT_MAX = 800;

/** 1/n! */
const EXPONENTIAL = [ONE];
for (let n = 1; n < 22; n++) EXPONENTIAL.push(over(EXPONENTIAL[n - 1] as Wide, wide(n)));
const COSINE = EXPONENTIAL.filter((_, n) => n % 2 === 0);
const SINE = EXPONENTIAL.filter((_, n) => n % 2 === 1);
const ODD_RECIPROCALS = Array.from({ length: 15 }, (_, n) => over(ONE, wide(2 * n + 1)));
const LN10 = logarithm(10);

/**
 * The number of fractional bits needed for the remainder of even the largest angle to have `REMAINDER_BITS`
 * correct bits.
 */
const POINT = 1200;
const REMAINDER_BITS = 160;
/** By Machin's formula. */
const FIXED_HALF_PI = 8n * fixedArccotangent(5n) - 2n * fixedArccotangent(239n);

export function exp(x: number): number {
  const [value, twos] = exponential(x);
  return timesPowerOfTwo(value.high, twos);
}

export function log(x: number): number {
  return x > 0 && x < Infinity ? logarithm(x).high : logarithmAtEdge(x);
}

export function log10(x: number): number {
  return x > 0 && x < Infinity ? over(logarithm(x), LN10).high : logarithmAtEdge(x);
}

export function sinh(x: number): number {
  if (Math.abs(x) < TINY) return x;
  const [rising, falling, twos] = bothExponentials(x);
  return Math.sign(x) * timesPowerOfTwo(minus(rising, falling).high, twos - 1);
}

export function cosh(x: number): number {
  const [rising, falling, twos] = bothExponentials(x);
  return timesPowerOfTwo(plus(rising, falling).high, twos - 1);
}

export function tanh(x: number): number {
  if (Math.abs(x) < TINY) return x;
  const [rising, falling] = bothExponentials(x);
  return Math.sign(x) * over(minus(rising, falling), plus(rising, falling)).high;
}

export function sin(x: number): number {
  if (Math.abs(x) < TINY) return x;
  const [rest, quarters] = reduced(x);
  return Math.sign(x) * sine(rest, quarters).high;
}

export function cos(x: number): number {
  const [rest, quarters] = reduced(x);
  return sine(rest, quarters + 1).high;
}

export function tan(x: number): number {
  if (Math.abs(x) < TINY) return x;
  const [rest, quarters] = reduced(x);
  return Math.sign(x) * over(sine(rest, quarters), sine(rest, quarters + 1)).high;
}

export function asin(x: number): number {
  return Math.abs(x) < TINY ? x : Math.sign(x) * angle(wide(Math.abs(x)), otherLeg(x)).high;
}

export function acos(x: number): number {
  return angle(otherLeg(x), wide(x)).high;
}

export function atan(x: number): number {
  return atan2(x, 1);
}

export function atan2(y: number, x: number): number {
  if (Number.isNaN(y) || Number.isNaN(x)) return Number.NaN;
  if (isNegative(y)) return -atan2(-y, x);
  if (y === 0) return isNegative(x) ? Math.PI : 0;
  if (x > 0 && y / x < TINY * TINY) return y / x;
  const [, twos] = fractionAndExponent(Math.max(y, Math.abs(x)));
  const hasInfinity = y === Infinity || Math.abs(x) === Infinity;
  const scaled = (value: number): Wide => {
    if (hasInfinity) return wide(Number.isFinite(value) ? 0 : Math.sign(value));
    return wide(timesPowerOfTwo(value, -twos));
  };
  return angle(scaled(y), scaled(x)).high;
}

function isNegative(x: number): boolean {
  return x < 0 || Object.is(x, -0);
}

/** e^x is `value` times 2^`twos`. */
function exponential(x: number): [value: Wide, twos: number] {
  if (Number.isNaN(x)) return [wide(x), 0];
  const bounded = Math.max(-EXPONENT_MAX, Math.min(EXPONENT_MAX, x));
  const twos = Math.round(bounded / Math.LN2);
  return [polynomial(EXPONENTIAL, minus(wide(bounded), times(LN2, wide(twos)))), twos];
}

/** e^|x| and e^-|x|, both divided by 2^`twos`. */
function bothExponentials(x: number): [rising: Wide, falling: Wide, twos: number] {
  const [rising, twos] = exponential(Math.abs(x));
  return [rising, over(wide(timesPowerOfTwo(1, -2 * twos)), rising), twos];
}

/** By the series of the inverse hyperbolic tangent. */
function logarithm(x: number): Wide {
  const [fraction, exponent] = fractionAndExponent(x);
  const [nearOne, twos] = fraction < Math.SQRT1_2 ? [2 * fraction, exponent - 1] : [fraction, exponent];
  const ratio = over(wide(nearOne, -1), wide(nearOne, 1));
  const half = times(ratio, polynomial(ODD_RECIPROCALS, times(ratio, ratio)));
  return plus(plus(half, half), times(LN2, wide(twos)));
}

function logarithmAtEdge(x: number): number {
  if (x === 0) return -Infinity;
  return x < 0 ? Number.NaN : x;
}

/** Splits |x| into a number of right angles and a remainder of at most half a right angle. */
function reduced(x: number): [rest: Wide, quarters: number] {
  if (!Number.isFinite(x)) return [wide(Number.NaN), 0];
  if (Math.abs(x) <= Math.PI / 4) return [wide(Math.abs(x)), 0];
  const [fraction, twos] = fractionAndExponent(Math.abs(x));
  const fixed = BigInt(timesPowerOfTwo(fraction, 53)) << BigInt(POINT + twos - 53);
  const quarters = (fixed + (FIXED_HALF_PI >> 1n)) / FIXED_HALF_PI;
  const rest = (fixed - quarters * FIXED_HALF_PI) >> BigInt(POINT - REMAINDER_BITS);
  const whole = wide(Number(rest), Number(rest - BigInt(Number(rest))));
  return [times(whole, wide(timesPowerOfTwo(1, -REMAINDER_BITS))), Number(quarters & 3n)];
}

function sine(rest: Wide, quarters: number): Wide {
  const square = negated(times(rest, rest));
  const value = quarters % 2 === 0 ? times(rest, polynomial(SINE, square)) : polynomial(COSINE, square);
  return quarters % 4 < 2 ? value : negated(value);
}

/** The other leg of a right triangle whose hypotenuse is 1. */
function otherLeg(leg: number): Wide {
  return squareRoot(times(wide(1, leg), wide(1, -leg)));
}

/** The angle of a point on or above the x axis. */
function angle(y: Wide, x: Wide): Wide {
  if (x.high < 0) return minus(PI, angle(y, negated(x)));
  if (y.high > x.high) return minus(HALF_PI, angle(x, y));
  // The series converges quickly only for small angles.
  const tangent = ofHalfAngle(ofHalfAngle(over(y, x)));
  return times(times(tangent, wide(4)), polynomial(ODD_RECIPROCALS, negated(times(tangent, tangent))));
}

function ofHalfAngle(tangent: Wide): Wide {
  return over(tangent, plus(ONE, squareRoot(plus(ONE, times(tangent, tangent)))));
}

function fixedArccotangent(x: bigint): bigint {
  let sum = 0n;
  for (let term = (1n << BigInt(POINT)) / x, n = 1n; term !== 0n; term /= -x * x, n += 2n) sum += term / n;
  return sum;
}
