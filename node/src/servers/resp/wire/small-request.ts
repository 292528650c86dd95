/**
 * Reads a request that is complete, well-formed, and too small to exceed any limit of an authenticated
 * client. Most requests are, and they need none of the state with which `RequestParser` continues a request
 * in the next chunk.
 */
import { nameAt, wordAt } from './request-words.ts';

const CR = 13;
const STAR = 42;
const DOLLAR = 36;
const ZERO = 48;

/** Their product is below `BASIC_REQUEST_BYTES_MAX`. */
const WORDS_MAX = 256;
const WORD_BYTES_MAX = 32 * 1024;

/** The start and the end of each word of the current request. */
const BOUNDS = new Int32Array(2 * WORDS_MAX);

/**
 * Stores the request at `start` in `request`, and returns its size. Returns 0 and stores nothing if there is
 * no such request.
 */
export function readSmallRequest(
  chunk: Buffer,
  start: number,
  request: { name: string; args: string[] },
): number {
  const { length } = chunk;
  let at = start;
  let words = 0;
  // The header of the array has the same form as those of its words.
  for (let word = -1; word < words; word += 1) {
    if (at + 4 > length || chunk[at] !== (word < 0 ? STAR : DOLLAR)) return 0;
    let value = (chunk[at + 1] as number) - ZERO;
    if (value < 0 || value > 9) return 0;
    for (at += 2; chunk[at] !== CR; at += 1) {
      const digit = (chunk[at] as number) - ZERO;
      if (digit < 0 || digit > 9 || value === 0 || at + 3 > length) return 0;
      value = value * 10 + digit;
      if (value > WORD_BYTES_MAX) return 0;
    }
    at += 2;
    if (word < 0) {
      if (value === 0 || value > WORDS_MAX) return 0;
      words = value;
    } else {
      BOUNDS[2 * word] = at;
      BOUNDS[2 * word + 1] = at + value;
      at += value + 2;
    }
  }
  if (at > length) return 0;
  request.name = nameAt(chunk, BOUNDS[0] as number, BOUNDS[1] as number);
  request.args = argumentsOf(chunk, words - 1);
  return at - start;
}

function argumentsOf(chunk: Buffer, count: number): string[] {
  // oxlint-disable-next-line unicorn/no-new-array -- An array that grows would allocate room for 17 elements.
  const args = new Array<string>(count);
  for (let word = 1; word <= count; word += 1)
    args[word - 1] = wordAt(chunk, BOUNDS[2 * word] as number, BOUNDS[2 * word + 1] as number);
  return args;
}
