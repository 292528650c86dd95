/**
 * The arithmetic of `INCRBYFLOAT`. Redis computes in x86 extended precision, with a 64-bit mantissa, and
 * prints 17 decimals, so that 10.5 + 0.1 is 10.6. JavaScript's doubles have 53 bits and print differently.
 * The values here are bigints times a power of two, rounded as on x86, which gives Redis's digits on any
 * machine.
 */

/** The value is mantissa × 2^exponent. The mantissa has at most 64 bits. */
interface Finite {
  readonly mantissa: bigint;
  readonly exponent: number;
}

export type Extended = Finite | 'infinite';

const MANTISSA_BITS = 64;
/** Values of 2^16384 and above overflow. Those below 2^-16446 underflow to zero. */
const MAGNITUDE_BITS_MAX = 16_384;
const MAGNITUDE_BITS_MIN = -16_445;
/** Redis refuses longer texts, because it copies them into a buffer of 5 KiB. */
const TEXT_BYTES_MAX = 5 * 1024 - 1;
/** Larger decimal exponents are out of range. Refusing them early avoids huge bigints. */
const DECIMAL_MAGNITUDE_MAX = 5000;
const DECIMALS = 17;

/** This many bytes of a text, or bits on either side of the point, are one unit of work. */
const TEXT_BYTES_OF_WORK = 64;
const BITS_OF_WORK = 128;
const UNREADABLE_WORK = 64;

const DECIMAL = /^([+-]?)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i;
const HEXADECIMAL = /^([+-]?)0x([\da-f]*)(?:\.([\da-f]*))?(?:p([+-]?\d+))?$/i;
const INFINITE = /^[+-]?inf(?:inity)?$/i;

const ZERO: Finite = { mantissa: 0n, exponent: 0 };

/** Parses like C's `strtold`. As in Redis, surrounding spaces, NaN and values out of range are invalid. */
export function parseExtended(text: string): Extended | undefined {
  if (text.length > TEXT_BYTES_MAX) return undefined;
  if (INFINITE.test(text)) return 'infinite';
  const decimal = DECIMAL.exec(text);
  if (decimal !== null) return parseDigits(decimal, 10);
  const hexadecimal = HEXADECIMAL.exec(text);
  return hexadecimal === null ? undefined : parseDigits(hexadecimal, 16);
}

/**
 * Returns the work of parsing, adding and printing a number. Very large and very small numbers become
 * integers with thousands of digits: an addition takes about 0.4 ms with extremes on both sides, and
 * otherwise 4 µs.
 */
export function extendedWork(text: string, value: Extended | undefined): number {
  // A number may turn out to be out of range only after most of the work is done.
  if (value === undefined) return /^[+-]?\d/.test(text) ? UNREADABLE_WORK : 0;
  const textWork = Math.min(text.length, TEXT_BYTES_MAX) / TEXT_BYTES_OF_WORK;
  return value === 'infinite' ? 0 : textWork + Math.abs(value.exponent) / BITS_OF_WORK;
}

/** Returns `infinite` if the sum overflows. */
export function addExtended(left: Extended, right: Extended): Extended {
  if (left === 'infinite' || right === 'infinite') return 'infinite';
  const exponent = Math.min(left.exponent, right.exponent);
  const sum =
    (left.mantissa << BigInt(left.exponent - exponent)) +
    (right.mantissa << BigInt(right.exponent - exponent));
  const rounded = round(sum, 1n, exponent);
  if (rounded === 'too large') return 'infinite';
  return rounded === 'too small' ? ZERO : rounded;
}

/** Formats like `printf("%.17Lf")`, but without trailing zeros. */
export function formatExtended(value: Finite): string {
  const negative = value.mantissa < 0n;
  const magnitude = negative ? -value.mantissa : value.mantissa;
  const scaled = magnitude * 10n ** BigInt(DECIMALS);
  const rounded =
    value.exponent >= 0
      ? scaled << BigInt(value.exponent)
      : divideToNearestEven(scaled, 1n << BigInt(-value.exponent));
  const digits = rounded.toString().padStart(DECIMALS + 1, '0');
  const whole = digits.slice(0, -DECIMALS);
  const fraction = withoutTrailingZeros(digits.slice(-DECIMALS));
  const text = fraction === '' ? whole : `${whole}.${fraction}`;
  return negative && text !== '0' ? `-${text}` : text;
}

function parseDigits(match: RegExpExecArray, base: 10 | 16): Finite | undefined {
  const [, sign, whole = '', fraction = '', exponentText = '0'] = match;
  if (whole + fraction === '') return undefined;
  const digits = (whole + fraction).replace(/^0+/, '');
  if (digits === '') return ZERO;
  const scale = Number(exponentText) - fraction.length * (base === 10 ? 1 : 4);
  if (base === 10 && Math.abs(digits.length + scale) > DECIMAL_MAGNITUDE_MAX) return undefined;
  const magnitude = BigInt(base === 10 ? digits : `0x${digits}`);
  const signed = sign === '-' ? -magnitude : magnitude;
  const rounded =
    base === 16
      ? round(signed, 1n, scale)
      : round(signed * 10n ** BigInt(Math.max(0, scale)), 10n ** BigInt(Math.max(0, -scale)), 0);
  return typeof rounded === 'string' ? undefined : rounded;
}

/** Rounds numerator / denominator × 2^exponent to a 64-bit mantissa, with ties to even. */
function round(numerator: bigint, denominator: bigint, exponent: number): Finite | 'too large' | 'too small' {
  if (numerator === 0n) return ZERO;
  const negative = numerator < 0n;
  const magnitude = negative ? -numerator : numerator;
  let shift = MANTISSA_BITS - (bitLength(magnitude) - bitLength(denominator));
  // The quotient has 64 or 65 bits after this shift. If it has 65, the shift is one too large.
  if (shifted(magnitude, shift) >= denominator << BigInt(MANTISSA_BITS + Math.max(0, -shift))) shift -= 1;
  const mantissa =
    shift >= 0
      ? divideToNearestEven(magnitude << BigInt(shift), denominator)
      : divideToNearestEven(magnitude, denominator << BigInt(-shift));
  const bits = bitLength(mantissa) + exponent - shift;
  if (bits > MAGNITUDE_BITS_MAX) return 'too large';
  if (bits < MAGNITUDE_BITS_MIN) return 'too small';
  return { mantissa: negative ? -mantissa : mantissa, exponent: exponent - shift };
}

function shifted(value: bigint, shift: number): bigint {
  return shift >= 0 ? value << BigInt(shift) : value;
}

function divideToNearestEven(numerator: bigint, denominator: bigint): bigint {
  const quotient = numerator / denominator;
  const twiceRemainder = 2n * (numerator % denominator);
  if (twiceRemainder < denominator) return quotient;
  if (twiceRemainder > denominator) return quotient + 1n;
  return quotient + (quotient & 1n);
}

function bitLength(value: bigint): number {
  const hexadecimal = value.toString(16);
  return (hexadecimal.length - 1) * 4 + (32 - Math.clz32(Number.parseInt(hexadecimal.charAt(0), 16)));
}

function withoutTrailingZeros(digits: string): string {
  let end = digits.length;
  while (end > 0 && digits.charAt(end - 1) === '0') end -= 1;
  return digits.slice(0, end);
}
