/**
 * Numbers of about 100 bits, as the sum of two doubles. Factors must be below 2^995, since splitting them
 * multiplies by 2^27.
 */

/** `high` is the double that is nearest to the sum. */
export interface Wide {
  readonly high: number;
  readonly low: number;
}

const SPLITTER = 0x800_0001;

export function wide(high: number, low: number = 0): Wide {
  const sum = high + low;
  return { high: sum, low: sumError(high, low, sum) };
}

export function plus(left: Wide, right: Wide): Wide {
  const sum = left.high + right.high;
  return wide(sum, sumError(left.high, right.high, sum) + left.low + right.low);
}

export function minus(left: Wide, right: Wide): Wide {
  return plus(left, negated(right));
}

export function negated({ high, low }: Wide): Wide {
  return { high: -high, low: -low };
}

export function times(left: Wide, right: Wide): Wide {
  const product = left.high * right.high;
  const error = productError(left.high, right.high, product);
  return wide(product, error + left.high * right.low + left.low * right.high);
}

export function over(left: Wide, right: Wide): Wide {
  const quotient = left.high / right.high;
  return wide(quotient, minus(left, times(right, wide(quotient))).high / right.high);
}

export function squareRoot(value: Wide): Wide {
  if (value.high === 0) return value;
  const root = wide(Math.sqrt(value.high));
  return wide(root.high, minus(value, times(root, root)).high / (2 * root.high));
}

/**
 * The constant term comes first. This inlines `plus` and `times` to avoid allocating an object for each term.
 */
export function polynomial(coefficients: readonly Wide[], x: Wide): Wide {
  let high = 0;
  let low = 0;
  for (let index = coefficients.length - 1; index >= 0; index--) {
    const coefficient = coefficients[index] as Wide;
    const product = high * x.high;
    low = productError(high, x.high, product) + high * x.low + low * x.high + coefficient.low;
    high = product + coefficient.high;
    low += sumError(product, coefficient.high, high);
  }
  return wide(high, low);
}

/** The exact rounding error of a sum (Knuth). */
function sumError(left: number, right: number, sum: number): number {
  const ofRight = sum - left;
  return left - (sum - ofRight) + (right - ofRight);
}

/** The exact rounding error of a product (Dekker). The products of the halves need no rounding. */
function productError(left: number, right: number, product: number): number {
  const leftHigh = left * SPLITTER - (left * SPLITTER - left);
  const rightHigh = right * SPLITTER - (right * SPLITTER - right);
  const leftLow = left - leftHigh;
  const rightLow = right - rightHigh;
  return leftHigh * rightHigh - product + leftHigh * rightLow + leftLow * rightHigh + leftLow * rightLow;
}
