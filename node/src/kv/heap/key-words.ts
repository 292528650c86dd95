/**
 * Converts a key to 32-bit words. Reading a character of a string takes longer than hashing or comparing a
 * whole word, so one native copy pays off even for short keys.
 */

/** A longer key gets a temporary buffer. */
const SHARED_BYTES = 16 * 1024;

const SHARED_WORDS = new Int32Array(SHARED_BYTES / 4);
const SHARED = Buffer.from(SHARED_WORDS.buffer);

/**
 * The word at `key.length >>> 2` is the last, and is padded with zeros. The next call overwrites the result.
 */
export function keyWords(key: string): Int32Array {
  if (key.length >= SHARED_BYTES) return longKeyWords(key);
  SHARED_WORDS[key.length >>> 2] = 0;
  SHARED.latin1Write(key, 0, key.length);
  return SHARED_WORDS;
}

function longKeyWords(key: string): Int32Array {
  const words = new Int32Array((key.length >>> 2) + 1);
  Buffer.from(words.buffer).latin1Write(key, 0, key.length);
  return words;
}

/** `TAIL_MASKS[n]` selects the first n bytes of a word, in the byte order of this machine. */
export const TAIL_MASKS = Int32Array.from(
  [0, 1, 2, 3],
  (bytes) => keyWords('\xff'.repeat(bytes))[0] as number,
);
