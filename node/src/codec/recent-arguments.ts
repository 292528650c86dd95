/**
 * Decodes the short arguments of commands. Options, field names and the keys of scripts repeat constantly.
 * Finding their strings here is several times faster than creating them, and V8 compares, hashes and parses a
 * string faster when it has seen it before. The cache has a fixed size of less than 100 KiB.
 */

/** Covers the hash of a script and typical keys. Longer arguments seldom repeat. */
export const RECENT_ARGUMENT_BYTES_MAX = 64;

const SLOT_BITS = 9;
const SLOTS = 1 << SLOT_BITS;
/** A slot holds the length of its argument, and then its words from the last to the first. */
const SLOT_WORDS = 1 + RECENT_ARGUMENT_BYTES_MAX / 4;

const WORDS = new Int32Array(SLOTS * SLOT_WORDS);
const TEXTS = Array.from({ length: SLOTS }, () => '');

/**
 * `view` shows the same bytes as `source`. The four bytes before `start` must hold the length, because the
 * first word may reach into them.
 */
export function recentArgument(source: Buffer, view: DataView, start: number, end: number): string {
  const length = end - start;
  const middle = Math.imul(view.getInt32(end - 4 - (length >> 1), true) + length, 0x85ebca6b);
  const slot = Math.imul(view.getInt32(end - 4, true) ^ middle, 0x9e3779b1) >>> (32 - SLOT_BITS);
  const words = WORDS;
  let index = slot * SLOT_WORDS;
  let difference = (words[index] as number) ^ length;
  words[index] = length;
  for (let at = end; at > start; at -= 4) {
    const word = view.getInt32(at - 4, true);
    index += 1;
    difference |= (words[index] as number) ^ word;
    words[index] = word;
  }
  if (difference !== 0) TEXTS[slot] = source.latin1Slice(start, end);
  return TEXTS[slot] as string;
}
