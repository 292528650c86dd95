/** JavaScript has no prefetch instruction, so memory is prefetched by reading a word of each cache line. */

/** On x64 and most arm64 processors. */
export const CACHE_LINE_BYTES = 64;
export const CACHE_LINE_WORDS = CACHE_LINE_BYTES / 4;

const KEPT = new Int32Array(1);

/** Takes a value that depends on the reads, which the compiler would otherwise eliminate. */
export function keepRead(value: number): void {
  KEPT[0] = value;
}
