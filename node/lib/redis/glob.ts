/**
 * Matches Redis's glob patterns: `*`, `?`, `[abc]`, `[a-z]`, `[^x]`, and `\` to escape a character. Redis
 * tries every way to fill each star, which is exponential in the number of stars. It is enough to backtrack
 * to the last star: if the part before it matches at all, its first match will do. The worst case is still
 * pattern length times text length, so steps are counted deterministically and limited.
 */

/**
 * Tokens 0 to 255 match that byte. A token from `CLASS` on is `CLASS` plus the index of a character class.
 */
const ANY_ONE = 256;
const ANY_RUN = 257;
const CLASS = 258;

/** A character class is a table with one entry for each byte. */
const BYTES = 256;

/** The memory of a `Glob` with its empty arrays, and that of each token with its part of the prefix. */
const GLOB_BYTES = 384;
const TOKEN_BYTES = 48;

/** Estimates the memory of a compiled pattern. */
export function globBytes(pattern: string): number {
  return GLOB_BYTES + TOKEN_BYTES * pattern.length + BYTES * (pattern.split('[').length - 1);
}

export class Glob {
  /** The prefix that every match begins with. */
  readonly prefix: string;
  readonly #tokens: readonly number[];
  /** The tables of all character classes, concatenated. */
  readonly #classes: Uint8Array;
  readonly patternBytes: number;
  /** The number of characters examined so far, by all matches together. */
  steps = 0;
  /** Matching stops when `steps` exceeds this limit. */
  stepsMax = Number.POSITIVE_INFINITY;

  /** Every text is a valid pattern. As in Redis, an unfinished class or escape at the end is accepted. */
  constructor(pattern: string) {
    const tokens: number[] = [];
    const classes = new Uint8Array((pattern.split('[').length - 1) * BYTES);
    let count = 0;
    let index = 0;
    while (index < pattern.length) {
      const character = pattern.charAt(index);
      index += 1;
      if (character === '*') {
        if (tokens.at(-1) !== ANY_RUN) tokens.push(ANY_RUN);
      } else if (character === '?') {
        tokens.push(ANY_ONE);
      } else if (character === '[') {
        index = parseClass(pattern, index, classes, count * BYTES);
        tokens.push(CLASS + count);
        count += 1;
      } else if (character === '\\' && index < pattern.length) {
        tokens.push(pattern.charCodeAt(index));
        index += 1;
      } else {
        tokens.push(character.charCodeAt(0));
      }
    }
    this.patternBytes = pattern.length;
    this.#tokens = tokens;
    this.#classes = classes;
    this.prefix = literalPrefix(tokens);
  }

  /** If true, the pattern also matches every extension of a text that it matches. */
  get endsWithStar(): boolean {
    return this.#tokens.at(-1) === ANY_RUN;
  }

  /** Whether the step limit has been exceeded. From then on the result of `matches` is meaningless. */
  get isSpent(): boolean {
    return this.steps > this.stepsMax;
  }

  matches(text: string): boolean {
    const stepsEnd = this.stepsMax - this.steps;
    let steps = 0;
    const tokens = this.#tokens;
    let token = 0;
    let position = 0;
    let tokenAfterStar = -1;
    let starEnd = 0;
    while (position < text.length) {
      steps += 1;
      if (steps > stepsEnd) break;
      if (token < tokens.length && tokens[token] === ANY_RUN) {
        token += 1;
        if (token === tokens.length) break;
        tokenAfterStar = token;
        starEnd = position;
      } else if (
        token < tokens.length &&
        this.#matchesToken(tokens[token] as number, text.charCodeAt(position))
      ) {
        token += 1;
        position += 1;
      } else if (tokenAfterStar >= 0) {
        // Let the last star consume one more character, and retry the rest of the pattern from there.
        starEnd += 1;
        position = starEnd;
        token = tokenAfterStar;
      } else {
        token = -1;
        break;
      }
    }
    this.steps += steps;
    if (tokens[token] === ANY_RUN) token += 1;
    return token === tokens.length;
  }

  #matchesToken(token: number, character: number): boolean {
    if (token < ANY_ONE) return token === character;
    if (token === ANY_ONE) return true;
    return this.#classes[(token - CLASS) * BYTES + character] === 1;
  }
}

/**
 * Parses the class whose `[` precedes `start` into `members` at `offset`. Returns the index after the class.
 */
function parseClass(pattern: string, start: number, members: Uint8Array, offset: number): number {
  let index = start;
  const negated = pattern.charAt(index) === '^';
  if (negated) index += 1;
  while (index < pattern.length && pattern.charAt(index) !== ']') {
    const left = pattern.length - index;
    if (pattern.charAt(index) === '\\' && left >= 2) {
      members[offset + pattern.charCodeAt(index + 1)] = 1;
      index += 2;
    } else if (pattern.charAt(index + 1) === '-' && left >= 3) {
      // As in Redis, whatever follows the dash ends the range, even a `]`; ends may come in either order.
      const low = Math.min(pattern.charCodeAt(index), pattern.charCodeAt(index + 2));
      const high = Math.max(pattern.charCodeAt(index), pattern.charCodeAt(index + 2));
      members.fill(1, offset + low, offset + high + 1);
      index += 3;
    } else {
      members[offset + pattern.charCodeAt(index)] = 1;
      index += 1;
    }
  }
  if (negated) {
    for (let at = offset; at < offset + BYTES; at += 1) members[at] = 1 - (members[at] as number);
  }
  return index + 1;
}

function literalPrefix(tokens: readonly number[]): string {
  let prefix = '';
  for (const token of tokens) {
    if (token >= ANY_ONE) break;
    prefix += String.fromCharCode(token);
  }
  return prefix;
}
