/**
 * MurmurHash64A with Redis's seed, so that a HyperLogLog can be copied between Redis and PaxosKV. The 64-bit
 * products are computed from 32-bit halves, which is ten times as fast as using bigints.
 */

/** The lowest 14 bits of a hash select the register. */
export const REGISTER_BITS = 14;
const REGISTERS_MASK = 2 ** REGISTER_BITS - 1;

const SEED = 0xadc8_3b19;
const FACTOR_HIGH = 0xc6a4_a793;
const FACTOR_LOW = 0x5bd1_e995;
const FACTOR_LOW_UPPER = FACTOR_LOW >>> 16;
const FACTOR_LOW_LOWER = FACTOR_LOW & 0xffff;
/** The hash is mixed with itself, shifted by 47 bits. */
const SHIFT_OF_HIGH = 47 - 32;

/** The register of an element, and the position of the lowest set bit in the rest of its hash. */
export interface Observation {
  readonly register: number;
  readonly count: number;
}

export function observe(element: string): Observation {
  const { length } = element;
  const tail = length & 7;
  let high = timesHigh(0, length);
  let low = Math.imul(length, FACTOR_LOW) ^ SEED;
  for (let at = 0; at < length - tail; at += 8) {
    let blockLow = fourBytes(element, at);
    let blockHigh = timesHigh(fourBytes(element, at + 4), blockLow);
    blockLow = Math.imul(blockLow, FACTOR_LOW) ^ (blockHigh >>> SHIFT_OF_HIGH);
    blockHigh = timesHigh(blockHigh, blockLow);
    high ^= blockHigh;
    low ^= Math.imul(blockLow, FACTOR_LOW);
    high = timesHigh(high, low);
    low = Math.imul(low, FACTOR_LOW);
  }
  if (tail > 0) {
    for (let index = 0; index < tail; index += 1) {
      const byte = element.charCodeAt(length - tail + index);
      if (index < 4) low ^= byte << (8 * index);
      else high ^= byte << (8 * (index - 4));
    }
    high = timesHigh(high, low);
    low = Math.imul(low, FACTOR_LOW);
  }
  low ^= high >>> SHIFT_OF_HIGH;
  high = timesHigh(high, low);
  low = Math.imul(low, FACTOR_LOW);
  low ^= high >>> SHIFT_OF_HIGH;
  return { register: low & REGISTERS_MASK, count: zerosFromLowest(high, low >>> REGISTER_BITS) + 1 };
}

/** Counts the trailing zeros of the 50 bits above those that select the register. */
function zerosFromLowest(high: number, low: number): number {
  if (low !== 0) return lowestOne(low);
  return 32 - REGISTER_BITS + (high === 0 ? 32 : lowestOne(high));
}

function lowestOne(bits: number): number {
  return 31 - Math.clz32(bits & -bits);
}

/** Returns the upper half of the product with the factor. The lower half is `Math.imul(low, FACTOR_LOW)`. */
function timesHigh(high: number, low: number): number {
  const upper = low >>> 16;
  const lower = low & 0xffff;
  const first = upper * FACTOR_LOW_LOWER + ((lower * FACTOR_LOW_LOWER) >>> 16);
  const second = lower * FACTOR_LOW_UPPER + (first & 0xffff);
  const carried = upper * FACTOR_LOW_UPPER + (first >>> 16) + (second >>> 16);
  return (carried + Math.imul(low, FACTOR_HIGH) + Math.imul(high, FACTOR_LOW)) | 0;
}

function fourBytes(text: string, at: number): number {
  return (
    text.charCodeAt(at) |
    (text.charCodeAt(at + 1) << 8) |
    (text.charCodeAt(at + 2) << 16) |
    (text.charCodeAt(at + 3) << 24)
  );
}
