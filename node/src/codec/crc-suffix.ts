/**
 * A CRC-32 is the remainder of a polynomial division, so the checksum of a suffix follows from those of the
 * whole and of the prefix: the prefix contributes its own checksum, multiplied by x for each bit after it.
 * The highest bit of a number is the coefficient of x^0.
 */
const POLYNOMIAL = 0xedb88320 | 0;
const X_TO_THE_8 = 1 << 23;

export function crcOfSuffix(whole: number, prefix: number, suffixBytes: number): number {
  let shifted = prefix | 0;
  for (let left = suffixBytes, factor = X_TO_THE_8; left > 0; left >>>= 1, factor = multiply(factor, factor))
    if ((left & 1) === 1) shifted = multiply(shifted, factor);
  return (whole ^ shifted) >>> 0;
}

function multiply(one: number, other: number): number {
  let product = 0;
  for (let bits = one, term = other; bits !== 0; bits <<= 1) {
    product ^= term & (bits >> 31);
    term = (term >>> 1) ^ (POLYNOMIAL & -(term & 1));
  }
  return product;
}
