/** Conversions between numbers and text, compatible with C's `strtod` and `printf`. */
import { spendSteps, spendString } from './budget.ts';
import { timesPowerOfTwo } from './math/power.ts';
import type { LuaValue } from './values.ts';

/**
 * The syntax that `strtod` accepts. The groups capture the parts of a hexadecimal number, infinity and NaN.
 */
const NUMERAL =
  /[+-]?(?:0x(?=\.?[\da-f])([\da-f]*)\.?([\da-f]*)(?:p([+-]?\d+))?|(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?|(inf(?:inity)?)|(nan))/iy;
/** A double can represent every integer with this many digits. */
const EXACT_DIGITS_MAX = 15;
/** More than twice the bits of a double. Further digits only affect the scale. */
const HEXADECIMAL_DIGITS_MAX = 30;
const CONVERSION_STEPS = 8;
const FRACTION_STEPS = 60;
const INT64_LIMIT = 9_223_372_036_854_775_808;

export function toNumber(value: LuaValue): number | undefined {
  if (typeof value === 'number') return value;
  if (typeof value !== 'string') return undefined;
  spendSteps(CONVERSION_STEPS + value.length);
  return parseNumber(value);
}

export function toText(value: LuaValue): string | undefined {
  if (typeof value === 'string') return value;
  return typeof value === 'number' ? numberText(value) : undefined;
}

function isSpace(code: number): boolean {
  return code === 32 || (code >= 9 && code <= 13);
}

export function isDigit(code: number): boolean {
  return code >= 48 && code <= 57;
}

/** Allows spaces around the number. Costs no budget. */
export function parseNumber(text: string): number | undefined {
  let at = 0;
  let integer = 0;
  for (; at < text.length && isDigit(text.charCodeAt(at)); at++)
    integer = integer * 10 + text.charCodeAt(at) - 48;
  if (at === text.length && at > 0 && at <= EXACT_DIGITS_MAX) return integer;
  const found = readNumber(text, skipSpace(text, 0));
  if (found === undefined) return undefined;
  const end = skipSpace(text, found.end);
  return end === text.length || text[end] === '\0' ? found.value : undefined;
}

function skipSpace(text: string, start: number): number {
  let at = start;
  while (at < text.length && isSpace(text.charCodeAt(at))) at++;
  return at;
}

/** The longest number that begins at `start`. */
export function readNumber(text: string, start: number): { value: number; end: number } | undefined {
  NUMERAL.lastIndex = start;
  const match = NUMERAL.exec(text);
  if (match === null) return undefined;
  const end = NUMERAL.lastIndex;
  const [numeral, whole, fraction = '', exponent = '0', infinity] = match;
  const sign = numeral.startsWith('-') ? -1 : 1;
  if (whole === undefined) return { value: infinity === undefined ? Number(numeral) : sign * Infinity, end };
  const digits = (whole + fraction).replace(/^0+/, '');
  const kept = digits.slice(0, HEXADECIMAL_DIGITS_MAX);
  const twos = Number(exponent) + 4 * (digits.length - kept.length - fraction.length);
  return { value: sign * timesPowerOfTwo(Number(`0x0${kept}`), twos), end };
}

/** Casts to a signed 64-bit integer as x86-64 does: a value that does not fit becomes the minimum. */
export function toInteger(value: number): number {
  return Math.abs(value) < INT64_LIMIT ? Math.trunc(value) + 0 : -INT64_LIMIT;
}

/** A cast to an unsigned integer of 64 bits, as on x86-64. */
export function toUnsigned(value: number): bigint {
  if (value >= INT64_LIMIT) return value < 2 * INT64_LIMIT ? BigInt(value) : 0n;
  return BigInt.asUintN(64, BigInt(toInteger(value)));
}

/** `%.14g`, which is how Lua prints numbers. */
export function numberText(value: number): string {
  spendSteps(CONVERSION_STEPS);
  const isPlain = Number.isInteger(value) && Math.abs(value) < 1e14 && !Object.is(value, -0);
  const text = isPlain ? String(value) : floatText(value, 'g', 14);
  spendString(text.length);
  return text;
}

/**
 * Formats like `%e`, `%f` or `%g`, with a precision below 100. `isAlternate` is the flag `#`. NaN is printed
 * without its sign, because that differs between processors.
 */
export function floatText(
  value: number,
  style: 'e' | 'f' | 'g',
  precision: number,
  isAlternate: boolean = false,
): string {
  if (value < 0 || Object.is(value, -0)) return `-${floatText(-value, style, precision, isAlternate)}`;
  if (!Number.isFinite(value)) return Number.isNaN(value) ? 'nan' : 'inf';
  spendSteps(FRACTION_STEPS + 4 * precision);
  if (style === 'f') return fixedText(value, precision) + (isAlternate && precision === 0 ? '.' : '');
  const count = style === 'e' ? precision + 1 : Math.max(precision, 1);
  const { digits, exponent } = significantDigits(value, count);
  const hasExponent = style === 'e' || exponent < -4 || exponent >= count;
  const point = hasExponent ? 1 : exponent + 1;
  const whole = point > 0 ? digits.slice(0, point) : '0';
  let fraction = point > 0 ? digits.slice(point) : '0'.repeat(-point) + digits;
  if (style === 'g' && !isAlternate) fraction = fraction.replace(/0+$/, '');
  const suffix = hasExponent
    ? `e${exponent < 0 ? '-' : '+'}${String(Math.abs(exponent)).padStart(2, '0')}`
    : '';
  return `${whole}${fraction !== '' || isAlternate ? '.' : ''}${fraction}${suffix}`;
}

function fixedText(value: number, decimals: number): string {
  if (value >= 1e21) return BigInt(value).toString() + (0).toFixed(decimals).slice(1);
  if (isHalfway(value, decimals)) {
    const cut = value.toFixed(decimals + 1).slice(0, decimals === 0 ? -2 : -1);
    if (endsEven(cut)) return cut;
  }
  return value.toFixed(decimals);
}

function significantDigits(value: number, count: number): { digits: string; exponent: number } {
  const rounded = roundedHalfUp(value, count);
  if (!isHalfway(value, count - 1 - rounded.exponent)) return rounded;
  const cut = roundedHalfUp(value, count + 1).digits.slice(0, -1);
  return endsEven(cut) ? { digits: cut, exponent: rounded.exponent } : rounded;
}

function roundedHalfUp(value: number, count: number): { digits: string; exponent: number } {
  const text = value.toExponential(count - 1);
  const mark = text.indexOf('e');
  return { digits: text.charAt(0) + text.slice(2, mark), exponent: Number(text.slice(mark + 1)) };
}

/** JavaScript rounds such a number up, whereas C rounds to the even digit. */
function isHalfway(value: number, decimals: number): boolean {
  if (timesPowerOfTwo(value, decimals + 1) % 2 !== 1) return false;
  return decimals >= 0 || BigInt(value) % 5n ** BigInt(-decimals) === 0n;
}

function endsEven(digits: string): boolean {
  return digits.charCodeAt(digits.length - 1) % 2 === 0;
}
