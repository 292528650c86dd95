/** Parses Kubernetes quantities such as `10Gi`, `1.5G`, `500m` and `1e3`. */

/**
 * The suffixes, as powers of ten and of two. Values are counted in thousandths, which is precise enough for
 * memory and CPU.
 */
const DECIMAL = new Map([
  ['n', -9],
  ['u', -6],
  ['m', -3],
  ['', 0],
  ['k', 3],
  ['M', 6],
  ['G', 9],
  ['T', 12],
  ['P', 15],
  ['E', 18],
]);
const BINARY = new Map([
  ['Ki', 10n],
  ['Mi', 20n],
  ['Gi', 30n],
  ['Ti', 40n],
  ['Pi', 50n],
  ['Ei', 60n],
]);
/** No realistic quantity is longer than this. */
export const QUANTITY_CHARACTERS_MAX = 32;
/** No realistic quantity has a larger exponent. */
const EXPONENT_MAX = 30;

/** Returns the value in thousandths, rounded up, or undefined if the text is not a quantity. */
export function parseQuantity(text: string): bigint | undefined {
  const [, sign, whole = '', fraction = '', suffix = ''] =
    /^([+-]?)(\d*)(?:\.(\d*))?([numkMGTPE]|[KMGTPE]i|[eE][+-]?\d{1,3})?$/.exec(text) ?? [];
  if (whole === '' && fraction === '') return undefined;
  const digits = BigInt(whole + fraction);
  const power = BINARY.get(suffix);
  const exponent = DECIMAL.get(suffix) ?? (power === undefined ? Number(suffix.slice(1)) : 0);
  if (Math.abs(exponent) > EXPONENT_MAX) return undefined;
  const scale = exponent + 3 - fraction.length;
  const scaled = power === undefined ? digits : digits << power;
  const thousandths = scale >= 0 ? scaled * 10n ** BigInt(scale) : dividedUp(scaled, 10n ** BigInt(-scale));
  return sign === '-' ? -thousandths : thousandths;
}

/** Returns the value in whole units, such as bytes, rounded up. The text must be a valid quantity. */
export function wholeUnits(text: string): bigint {
  const thousandths = parseQuantity(text);
  if (thousandths === undefined) throw new RangeError(`${JSON.stringify(text)} is not a quantity`);
  return dividedUp(thousandths, 1_000n);
}

/** The text must be a valid quantity. */
export function bytesOf(text: string): number {
  return Number(wholeUnits(text));
}

/** For people: `36Mi`, `1.5Gi`. */
export function roundedQuantity(bytes: number): string {
  const [suffix, power] = [...BINARY].findLast(([, each]) => bytes >= 2 ** Number(each)) ?? ['', 0n];
  const amount = bytes / 2 ** Number(power);
  return `${Number(amount.toFixed(amount < 10 ? 1 : 0))}${suffix}`;
}

function dividedUp(value: bigint, divisor: bigint): bigint {
  return (value + divisor - 1n) / divisor;
}
