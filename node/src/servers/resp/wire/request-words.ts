/**
 * Makes strings from the bytes of a request. None of them is a slice of another string, so whoever keeps an
 * argument keeps only its own bytes in memory.
 */

/** Up to this length, building a string from its characters is faster than calling into Node.js. */
const SHORT_BYTES_MAX = 8;

/** One array for each length. */
const CHARACTERS = Array.from({ length: SHORT_BYTES_MAX + 1 }, (_, length) => [...new Uint8Array(length)]);

/** Programs use a few dozen commands. Names that collide replace each other. */
const NAME_SLOTS = 512;
const RECENT_NAME_BYTES_MAX = 24;
const RECENT_NAMES = Array.from({ length: NAME_SLOTS }, () => '');

export function wordAt(chunk: Buffer, start: number, end: number): string {
  const length = end - start;
  if (length > SHORT_BYTES_MAX) return chunk.latin1Slice(start, end);
  const characters = CHARACTERS[length] as number[];
  for (let index = 0; index < length; index += 1) characters[index] = chunk[start + index] as number;
  return String.fromCharCode.apply(undefined, characters);
}

/** Clients repeat commands. Reusing a name avoids an allocation, and its hash is already computed. */
export function nameAt(chunk: Buffer, start: number, end: number): string {
  const length = end - start;
  if (length > RECENT_NAME_BYTES_MAX) return wordAt(chunk, start, end);
  let slot = 0;
  for (let at = start; at < end; at += 1) slot = (slot * 31 + (chunk[at] as number)) & (NAME_SLOTS - 1);
  const recent = RECENT_NAMES[slot] as string;
  if (recent.length === length) {
    let same = 0;
    while (same < length && chunk[start + same] === recent.charCodeAt(same)) same += 1;
    if (same === length) return recent;
  }
  return (RECENT_NAMES[slot] = wordAt(chunk, start, end));
}
