/**
 * Decodes a long argument that will probably only be stored. A flat string of this size is expensive: V8 maps
 * fresh memory for it, or Node.js makes it external, so that only a full collection frees it. A concatenation
 * of short strings costs little as long as nobody reads it, and the store copies the bytes instead.
 */

/** The store reads a string up to this length, because it keeps it in one record. */
export const LONG_ARGUMENT_BYTES_MIN = 256 * 1024;
/** The parts of a longer argument would not die in the young generation. */
export const LONG_ARGUMENT_BYTES_MAX = 2 * 1024 * 1024;
/** Several parts fill a page of the young generation. */
const PART_BYTES = 31 * 1024;

export interface LongArgument {
  readonly text: string;
  readonly bytes: Uint8Array;
}

export function longArgument(bytes: Buffer): LongArgument {
  let text = '';
  for (let at = 0; at < bytes.length; at += PART_BYTES)
    text += bytes.latin1Slice(at, Math.min(bytes.length, at + PART_BYTES));
  return { text, bytes };
}
