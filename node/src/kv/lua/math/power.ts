/**
 * Powers that are the same on every machine. V8 leaves `**` to the C library, whose last bit depends on the
 * platform.
 */
import { spendSteps } from '../budget.ts';

/** The number of fractional bits in fixed-point numbers. */
const POINT = 160n;
const ONE = 1n << POINT;
const LN2 = 0xb17217f7d1cf79abc9e3b39803f2f6af40f34326n;
/**
 * These low bits contain the error of the series. They are dropped so that an exact result is rounded as an
 * exact value.
 */
const NOISE_BITS = 70n;
const SERIES_STEPS = 2000;
const bits = new DataView(new ArrayBuffer(8));

/** C's `ldexp`. */
export function timesPowerOfTwo(value: number, exponent: number): number {
  let result = value;
  // Apply the remainder modulo 1000 first, so that only the last multiplication can underflow and lose bits.
  for (let left = Math.max(-3000, Math.min(3000, exponent)); left !== 0;) {
    const part = left % 1000 || Math.sign(left) * 1000;
    bits.setUint32(0, (part + 1023) << 20);
    bits.setUint32(4, 0);
    result *= bits.getFloat64(0);
    left -= part;
  }
  return result;
}

/** C's `frexp`: the fraction is at least 0.5 and less than 1. */
export function fractionAndExponent(value: number): [number, number] {
  if (value === 0 || !Number.isFinite(value)) return [value, 0];
  const shift = Math.abs(value) < 1 ? 64 : 0;
  bits.setFloat64(0, timesPowerOfTwo(value, shift));
  const exponent = ((bits.getUint16(0) >> 4) & 0x7ff) - 1022 - shift;
  return [timesPowerOfTwo(value, -exponent), exponent];
}

/** C's `pow`. */
export function power(base: number, exponent: number): number {
  if (base === 1 || (base === -1 && Math.abs(exponent) === Infinity)) return 1;
  // The JavaScript standard specifies these results exactly.
  if (base === 0 || exponent === 0 || !Number.isFinite(base) || !Number.isFinite(exponent))
    return base ** exponent;
  if (exponent === 2) return base * base;
  if (exponent === 0.5) return Math.sqrt(base);
  if (!Number.isInteger(exponent)) return base < 0 ? Number.NaN : bySeries(base, exponent);
  if (base < 0) return (exponent % 2 === 0 ? 1 : -1) * power(-base, exponent);
  if (base === 2) return timesPowerOfTwo(1, exponent);
  if (Number.isInteger(base)) {
    for (let count = 1, product = base; Number.isSafeInteger(product); count++, product *= base) {
      if (count === Math.abs(exponent)) return exponent > 0 ? product : 1 / product;
    }
  }
  return bySeries(base, exponent);
}

function bySeries(base: number, exponent: number): number {
  spendSteps(SERIES_STEPS);
  const [fraction, twos] = fractionAndExponent(base);
  // Beyond this magnitude, every base except 1 gives zero or infinity.
  const factor = fixed(Math.max(-1e20, Math.min(1e20, exponent)));
  const product = ((logarithm(fixed(fraction)) + BigInt(twos) * LN2) * factor) >> POINT;
  const rounded = (exponential(product % LN2) + (1n << (NOISE_BITS - 1n))) >> NOISE_BITS;
  return timesPowerOfTwo(Number(rounded), Number(product / LN2 - POINT + NOISE_BITS));
}

function fixed(value: number): bigint {
  return BigInt(Math.trunc(timesPowerOfTwo(value, Number(POINT))));
}

/** For a value below 1, by the series of the inverse hyperbolic tangent. */
function logarithm(value: bigint): bigint {
  const ratio = ((ONE - value) << POINT) / (ONE + value);
  const square = (ratio * ratio) >> POINT;
  let sum = 0n;
  for (let term = ratio, divisor = 1n; term > 0n; term = (term * square) >> POINT, divisor += 2n)
    sum += term / divisor;
  return -2n * sum;
}

function exponential(value: bigint): bigint {
  let sum = ONE;
  for (let term = value, divisor = 2n; term !== 0n; term = ((term * value) >> POINT) / divisor++) sum += term;
  return sum;
}
