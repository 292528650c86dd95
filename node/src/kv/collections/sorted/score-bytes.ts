/**
 * An order-preserving encoding of scores: the big-endian bytes of the double with the sign bit flipped, or
 * with all bits flipped if the score is negative. Negative zero equals zero, so it is encoded as zero.
 */

/** All bits of a double. */
export const SCORE_BYTES = 8;
const SIGN = 0x8000_0000;
const VIEW = new DataView(new ArrayBuffer(SCORE_BYTES));

export function scoreBytes(score: number): string {
  VIEW.setFloat64(0, score + 0);
  let high = VIEW.getUint32(0);
  let low = VIEW.getUint32(4);
  if (high >= SIGN) {
    high = ~high;
    low = ~low;
  } else high -= SIGN;
  return String.fromCharCode(
    high >>> 24,
    (high >>> 16) & 0xff,
    (high >>> 8) & 0xff,
    high & 0xff,
    low >>> 24,
    (low >>> 16) & 0xff,
    (low >>> 8) & 0xff,
    low & 0xff,
  );
}

/** Encodes a score without trailing filler bytes. Most scores are small integers, which take 2 or 3 bytes. */
export function shortScoreBytes(score: number): string {
  const bytes = scoreBytes(score);
  const filler = fillerOf(bytes.charCodeAt(0));
  let end = SCORE_BYTES;
  while (end > 1 && bytes.charCodeAt(end - 1) === filler) end -= 1;
  return end === SCORE_BYTES ? bytes : bytes.slice(0, end);
}

/** Decodes a score in the full or the short encoding from `length` bytes at `at`. */
export function scoreIn(text: string, length = text.length, at = 0): number {
  const first = text.charCodeAt(at);
  const filler = fillerOf(first);
  let high = first;
  let low = 0;
  for (let index = 1; index < SCORE_BYTES; index += 1) {
    const byte = index < length ? text.charCodeAt(at + index) : filler;
    if (index < 4) high = (high << 8) | byte;
    else low = (low << 8) | byte;
  }
  const isNegative = first < 0x80;
  VIEW.setUint32(0, isNegative ? ~high : high ^ SIGN);
  VIEW.setUint32(4, isNegative ? ~low : low);
  return VIEW.getFloat64(0);
}

/** Compares the length-prefixed short encoding at `at` with the full encoding of another score. */
export function compareScoreIn(text: string, at: number, other: string): number {
  const length = text.charCodeAt(at);
  for (let index = 0; index < SCORE_BYTES; index += 1) {
    const byte = index < length ? text.charCodeAt(at + 1 + index) : fillerOf(text.charCodeAt(at + 1));
    const order = byte - other.charCodeAt(index);
    if (order !== 0) return order;
  }
  return 0;
}

function fillerOf(first: number): number {
  return first < 0x80 ? 0xff : 0;
}
