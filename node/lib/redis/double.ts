/** Parses and formats floating-point numbers as Redis does. */

const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
const HEXADECIMAL = /^([+-]?)0x([\da-f]*)(?:\.([\da-f]*))?(?:p([+-]?\d+))?$/i;
const INFINITE = /^([+-]?)inf(?:inity)?$/i;
const ZERO = /^[+-]?(?:0x[0.]*(?:p.*)?|[0.]*(?:e.*)?)$/i;

/** Redis prints integers up to this value without an exponent. */
const INTEGER_MAX = 2 ** 62;

/** No safe integer has more digits. */
const SAFE_DIGITS_MAX = 16;
const DIGIT_ZERO = 48;
const POINT = 46;

/**
 * Accepts what C's `strtod` accepts, except for what Redis refuses: leading spaces, NaN, and numbers that
 * overflow or underflow. Returns undefined for anything else.
 */
export function parseDouble(text: string): number | undefined {
  const plain = parsePlainDecimal(text);
  if (plain !== undefined) return plain;
  const value = parseAnyDouble(text);
  if (value === undefined) return undefined;
  if (value === 0) return ZERO.test(text) ? value : undefined;
  return Number.isFinite(value) || INFINITE.test(text) ? value : undefined;
}

/** Like `parseDouble`, but returns infinity on overflow and 0 on underflow. */
export function parseAnyDouble(text: string): number | undefined {
  const plain = parsePlainDecimal(text);
  if (plain !== undefined) return plain;
  if (DECIMAL.test(text)) return Number(text);
  const infinite = INFINITE.exec(text);
  if (infinite !== null) return infinite[1] === '-' ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
  const hexadecimal = HEXADECIMAL.exec(text);
  return hexadecimal === null ? undefined : hexadecimalValue(hexadecimal);
}

/**
 * The fast path. Most scores have a few digits and perhaps a decimal point. The digits and the power of ten
 * are then both exact, so the division rounds as `strtod` does.
 */
function parsePlainDecimal(text: string): number | undefined {
  const start = text.startsWith('-') ? 1 : 0;
  if (text.length === start || text.length - start > SAFE_DIGITS_MAX) return undefined;
  let digits = 0;
  // The divisor is 0 until the decimal point has been read.
  let divisor = 0;
  for (let index = start; index < text.length; index += 1) {
    const code = text.charCodeAt(index);
    if (code >= DIGIT_ZERO && code <= DIGIT_ZERO + 9) {
      digits = digits * 10 + (code - DIGIT_ZERO);
      divisor *= 10;
    } else if (code === POINT && divisor === 0 && index > start) divisor = 1;
    else return undefined;
  }
  if (digits > Number.MAX_SAFE_INTEGER) return undefined;
  return (start === 0 ? digits : -digits) / Math.max(1, divisor);
}

/**
 * Formats a double as Redis 7.2 does: the shortest text that round-trips, with an exponent where Redis uses
 * one. Examples are `17`, `0.1`, `1.5e-9` and `-inf`.
 */
export function doubleText(value: number): string {
  if (Number.isInteger(value) && Math.abs(value) <= INTEGER_MAX) {
    if (Object.is(value, -0)) return '-0';
    return Number.isSafeInteger(value) ? String(value) : BigInt(value).toString();
  }
  if (!Number.isFinite(value)) return Number.isNaN(value) ? 'nan' : value > 0 ? 'inf' : '-inf';
  const magnitude = Math.abs(value);
  // In this range JavaScript produces the same text as Redis.
  if (magnitude >= 0.001 && magnitude < 10_000) return String(value);
  const [mantissa = '', exponentText] = magnitude.toExponential().split('e');
  const text = digitsText(mantissa.replace('.', ''), Number(exponentText));
  return value < 0 ? `-${text}` : text;
}

/** Formats a coordinate as Redis does, with up to 17 decimals. Coordinates never need an exponent. */
export function coordinateText(value: number): string {
  return value.toFixed(17).replace(/\.?0+$/, '');
}

/** `exponent` is that of the first digit. */
function digitsText(digits: string, exponent: number): string {
  const trailingZeros = exponent + 1 - digits.length;
  const power = Math.abs(exponent);
  if (trailingZeros >= 0 && power < digits.length + 7) return digits + '0'.repeat(trailingZeros);
  if (trailingZeros < 0 && (trailingZeros > -7 || power < 4)) {
    return exponent < 0
      ? `0.${'0'.repeat(power - 1)}${digits}`
      : `${digits.slice(0, exponent + 1)}.${digits.slice(exponent + 1)}`;
  }
  const fraction = digits.length > 1 ? `.${digits.slice(1)}` : '';
  return `${digits.charAt(0)}${fraction}e${exponent < 0 ? '-' : '+'}${power}`;
}

function hexadecimalValue([, sign, whole = '', fraction = '', exponentText = '0']: RegExpExecArray):
  | number
  | undefined {
  if (whole + fraction === '') return undefined;
  const mantissa = Number(BigInt(`0x${whole}${fraction}`));
  const exponent = Number(exponentText) - fraction.length * 4;
  // Scale in two steps, because the power alone may be out of range even though the product is not.
  const half = Math.trunc(exponent / 2);
  const value = mantissa === 0 ? 0 : mantissa * 2 ** half * 2 ** (exponent - half);
  return sign === '-' ? -value : value;
}
