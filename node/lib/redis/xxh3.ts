/**
 * The 64-bit XXH3 hash with the default secret and seed, as in the specification of xxHash 0.8. Redis uses it
 * for the digests of strings, and clients compute it too, so it must agree bit for bit.
 */

/** Returns the range [start, end) of the input, with one byte per character. */
export type ReadRange = (start: number, end: number) => string;

const SECRET = viewOf(
  Buffer.from(
    'b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671fcb79e64eccc0e578825ad07dccff7221' +
      'b8084674f743248ee03590e6813a264c3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8' +
      'a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364eac5ac8334d3ebc3c581a0fffa1363eb' +
      '170ddd51b7f0da49d316552629d4689e2b16be587d47a1fc8ff8b8d17ad031ce45cb3a8f95160428afd7fbcabb4b407e',
    'hex',
  ),
);

const PRIME32_1 = 0x9e3779b1n;
const PRIME32_2 = 0x85ebca77n;
const PRIME32_3 = 0xc2b2ae3dn;
const PRIME64_1 = 0x9e3779b185ebca87n;
const PRIME64_2 = 0xc2b2ae3d27d4eb4fn;
const PRIME64_3 = 0x165667b19e3779f9n;
const PRIME64_4 = 0x85ebca77c2b2ae63n;
const PRIME64_5 = 0x27d4eb2f165667c5n;
const PRIME_MX1 = 0x165667919e3779f9n;
const PRIME_MX2 = 0x9fb21c651e98df25n;

/**
 * Eight accumulators of 64 bits, each as a low and a high half, because bigints are over ten times slower.
 * The halves may exceed 32 bits: the sums of one block are exact in a double, so carries can wait.
 */
type Lanes = Float64Array;

const INITIAL_LANES: Lanes = Float64Array.from(
  [PRIME32_3, PRIME64_1, PRIME64_2, PRIME64_3, PRIME64_4, PRIME32_2, PRIME64_5, PRIME32_1].flatMap(
    (prime) => [Number(prime & 0xffffffffn), Number(prime >> 32n)],
  ),
);

/** The specification switches to lanes above this length. */
const SHORT_BYTES_MAX = 240;
/** A stripe has one word for each lane. */
const STRIPE_BYTES = 64;
/** The secret covers this many bytes of stripes, after which the lanes are scrambled. */
const BLOCK_BYTES = 1024;
/** The input is read in parts of this size, which is a whole number of blocks. */
const PART_BYTES = 64 * BLOCK_BYTES;

/** Computes the hash in steps, and yields between the parts of a long input. */
export function* xxh3(length: number, read: ReadRange): Generator<undefined, bigint, undefined> {
  const readView = (start: number, end: number): DataView => viewOf(Buffer.from(read(start, end), 'latin1'));
  if (length <= 16) return hashTiny(readView(0, length), length);
  if (length <= SHORT_BYTES_MAX) return hashShort(readView(0, length), length);
  const lanes = INITIAL_LANES.slice();
  // The last stripe is treated separately, even if it is complete. It may overlap the one before it.
  const stripesEnd = length - 1 - ((length - 1) % STRIPE_BYTES);
  for (let at = 0; at < stripesEnd; at += PART_BYTES) {
    if (at > 0) yield;
    consumeStripes(lanes, readView(at, Math.min(stripesEnd, at + PART_BYTES)));
  }
  accumulate(lanes, readView(length - STRIPE_BYTES, length), 0, 121);
  const merged = new DataView(new ArrayBuffer(STRIPE_BYTES));
  for (let half = 0; half < 16; half += 2) {
    merged.setUint32(4 * half, lanes[half] as number, true);
    merged.setUint32(4 * half + 4, highHalf(lanes, half), true);
  }
  let sum = BigInt(length) * PRIME64_1;
  for (let at = 0; at < STRIPE_BYTES; at += 16) sum += mix(merged, at, 11 + at);
  return avalanche(sum);
}

function hashTiny(input: DataView, length: number): bigint {
  if (length === 0) return avalancheOfXxh64(word(SECRET, 56) ^ word(SECRET, 64));
  if (length <= 3) {
    const [first, middle, last] = [
      input.getUint8(0),
      input.getUint8(length >> 1),
      input.getUint8(length - 1),
    ];
    const combined = (middle << 24) | (first << 16) | (length << 8) | last;
    return avalancheOfXxh64(BigInt((combined ^ SECRET.getUint32(0, true) ^ SECRET.getUint32(4, true)) >>> 0));
  }
  if (length <= 8) {
    const combined = (BigInt(input.getUint32(0, true)) << 32n) | BigInt(input.getUint32(length - 4, true));
    let hash = combined ^ word(SECRET, 8) ^ word(SECRET, 16);
    hash = wrap((hash ^ rotateLeft(hash, 49n) ^ rotateLeft(hash, 24n)) * PRIME_MX2);
    hash = wrap((hash ^ ((hash >> 35n) + BigInt(length))) * PRIME_MX2);
    return hash ^ (hash >> 28n);
  }
  const low = word(input, 0) ^ word(SECRET, 24) ^ word(SECRET, 32);
  const high = word(input, length - 8) ^ word(SECRET, 40) ^ word(SECRET, 48);
  const swappedLow = input.getBigUint64(0) ^ SECRET.getBigUint64(24) ^ SECRET.getBigUint64(32);
  return avalanche(BigInt(length) + swappedLow + high + foldedProduct(low, high));
}

function hashShort(input: DataView, length: number): bigint {
  let sum = BigInt(length) * PRIME64_1;
  if (length <= 128) {
    for (let at = 0; 2 * at < length; at += 16)
      sum += mix(input, at, 2 * at) + mix(input, length - 16 - at, 2 * at + 16);
    return avalanche(sum);
  }
  for (let at = 0; at < 128; at += 16) sum += mix(input, at, at);
  sum = avalanche(sum);
  for (let at = 128; at + 16 <= length; at += 16) sum += mix(input, at, at - 125);
  return avalanche(sum + mix(input, length - 16, 119));
}

/** `input` begins at the start of a block. */
function consumeStripes(lanes: Lanes, input: DataView): void {
  for (let at = 0; at < input.byteLength; at += STRIPE_BYTES) {
    accumulate(lanes, input, at, (at % BLOCK_BYTES) / 8);
    if ((at + STRIPE_BYTES) % BLOCK_BYTES === 0) scramble(lanes);
  }
}

function accumulate(lanes: Lanes, input: DataView, at: number, secretAt: number): void {
  for (let half = 0; half < 16; half += 2) {
    const low = input.getUint32(at + 4 * half, true);
    const high = input.getUint32(at + 4 * half + 4, true);
    const keyedLow = (low ^ SECRET.getInt32(secretAt + 4 * half, true)) >>> 0;
    const keyedHigh = (high ^ SECRET.getInt32(secretAt + 4 * half + 4, true)) >>> 0;
    add(lanes, half ^ 2, low, high);
    add(lanes, half, Math.imul(keyedLow, keyedHigh) >>> 0, highProduct(keyedLow, keyedHigh));
  }
}

function scramble(lanes: Lanes): void {
  const prime = Number(PRIME32_1);
  for (let half = 0; half < 16; half += 2) {
    const high = highHalf(lanes, half);
    const keyedLow = ((lanes[half] as number) ^ (high >>> 15) ^ SECRET.getInt32(128 + 4 * half, true)) >>> 0;
    const keyedHigh = high ^ SECRET.getInt32(132 + 4 * half, true);
    lanes[half] = Math.imul(keyedLow, prime) >>> 0;
    lanes[half + 1] = (highProduct(keyedLow, prime) + Math.imul(keyedHigh, prime)) >>> 0;
  }
}

function add(lanes: Lanes, half: number, low: number, high: number): void {
  lanes[half] = (lanes[half] as number) + low;
  lanes[half + 1] = (lanes[half + 1] as number) + high;
}

/** Returns the high 32 bits of a lane, including the carries of its low half. */
function highHalf(lanes: Lanes, half: number): number {
  return ((lanes[half + 1] as number) + Math.floor((lanes[half] as number) / 2 ** 32)) >>> 0;
}

/** Returns the high 32 bits of a product. The error of the double is far too small to affect the rounding. */
function highProduct(left: number, right: number): number {
  return Math.floor((left * right - (Math.imul(left, right) >>> 0)) / 2 ** 32 + 0.5);
}

/** Mixes 16 bytes of the input with 16 bytes of the secret. */
function mix(input: DataView, at: number, secretAt: number): bigint {
  return foldedProduct(
    word(input, at) ^ word(SECRET, secretAt),
    word(input, at + 8) ^ word(SECRET, secretAt + 8),
  );
}

function foldedProduct(left: bigint, right: bigint): bigint {
  const product = left * right;
  return wrap(product) ^ (product >> 64n);
}

function avalanche(sum: bigint): bigint {
  const value = wrap(sum);
  const hash = wrap((value ^ (value >> 37n)) * PRIME_MX1);
  return hash ^ (hash >> 32n);
}

function avalancheOfXxh64(value: bigint): bigint {
  let hash = wrap((value ^ (value >> 33n)) * PRIME64_2);
  hash = wrap((hash ^ (hash >> 29n)) * PRIME64_3);
  return hash ^ (hash >> 32n);
}

function rotateLeft(value: bigint, bits: bigint): bigint {
  return wrap(value << bits) | (value >> (64n - bits));
}

function wrap(value: bigint): bigint {
  return BigInt.asUintN(64, value);
}

function word(view: DataView, at: number): bigint {
  return view.getBigUint64(at, true);
}

function viewOf(bytes: Buffer): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}
