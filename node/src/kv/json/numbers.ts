/**
 * A number is an integer from -2^63 to 2^64 - 1, or a double. The canonical text of a double always has a
 * decimal point or an exponent, so the text tells the two apart.
 */
const INTEGER_MIN = -(2n ** 63n);
const INTEGER_MAX = 2n ** 64n - 1n;
const INTEGER_BYTES_MAX = 20;

/** Redis prints a double outside of this range with an exponent. */
const PLAIN_MIN = 1e-5;
const PLAIN_END = 1e16;

export function isIntegerText(text: string): boolean {
  return !/[.eE]/.test(text);
}

/** `text` must have the syntax of a JSON number. Returns undefined if it exceeds the range of a double. */
export function canonicalNumber(text: string): string | undefined {
  if (text.length <= INTEGER_BYTES_MAX && text !== '-0' && isIntegerText(text)) {
    const integer = BigInt(text);
    if (integer >= INTEGER_MIN && integer <= INTEGER_MAX) return text;
  }
  return floatText(Number(text));
}

/** Returns the shortest text that identifies a double, or undefined unless it is finite. */
export function floatText(value: number): string | undefined {
  if (!Number.isFinite(value)) return undefined;
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0';
  const magnitude = Math.abs(value);
  if (magnitude < PLAIN_MIN || magnitude >= PLAIN_END) return value.toExponential().replace('+', '');
  return Number.isInteger(value) ? `${value}.0` : String(value);
}

/** Returns the exact value of a canonical number. */
export function numberOf(text: string): number | bigint {
  const value = Number(text);
  return Math.abs(value) > Number.MAX_SAFE_INTEGER && isIntegerText(text) ? BigInt(text) : value;
}
