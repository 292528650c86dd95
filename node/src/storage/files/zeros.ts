/** Helpers for the zeros that fill the unwritten parts of a log file. */

/** This is enough for an efficient write, and takes little memory. */
const ZEROS_BYTES = 1024 * 1024;

/**
 * The zeros that are written or compared at once. The buffer must never be modified. V8 maps whole pages for
 * a buffer that can be resized, so it is aligned for direct I/O.
 */
export const ZEROS: Uint8Array = new Uint8Array(
  new ArrayBuffer(ZEROS_BYTES, { maxByteLength: ZEROS_BYTES }),
  0,
  ZEROS_BYTES,
);

/** True when `bytes[from … to − 1]` holds nothing but zeros. */
export function isZero(bytes: Uint8Array, from: number, to: number): boolean {
  if (from < to && bytes[from] !== 0) return false;
  for (let at = from; at < to; at += ZEROS.length) {
    const length = Math.min(ZEROS.length, to - at);
    if (Buffer.compare(bytes.subarray(at, at + length), ZEROS.subarray(0, length)) !== 0) return false;
  }
  return true;
}

/** Returns the offset after the last nonzero byte, or `from` if only zeros follow it. */
export function endOfNonzero(bytes: Uint8Array, from: number): number {
  let end = bytes.length;
  while (end > from) {
    const start = Math.max(from, end - ZEROS.length);
    if (!isZero(bytes, start, end)) break;
    end = start;
  }
  while (end > from && bytes[end - 1] === 0) end -= 1;
  return end;
}
