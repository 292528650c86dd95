/** The options of `SCAN` and its relatives, and what matching costs. */
import { Glob } from '../../../redis/glob.ts';
import { parseInteger } from '../../../redis/integer.ts';
import {
  MATCH_STEPS,
  MATCH_STEPS_MAX,
  PATTERN_BYTE_STEPS,
  PATTERN_BYTES_MAX,
  SCAN_KEYS_MAX,
} from '../../limits.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../error-replies.ts';
import { ErrorReply, limitError } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';

const INVALID_CURSOR = new ErrorReply('ERR invalid cursor');
export const PATTERN_TOO_LONG = limitError(`ERR pattern is longer than ${PATTERN_BYTES_MAX} bytes`);
export const TOO_MANY_STEPS = limitError(
  `ERR matching keys with this pattern takes more than ${MATCH_STEPS_MAX} steps`,
);

/** What C's `strtoul` takes whole, which Redis asks; an empty text counts as 0. */
const CURSOR = /^(?:[+-]?\d{1,20})?$/;
const COUNT_DEFAULT = 10;

export interface ScanOptions {
  readonly cursor: number;
  count: number;
  glob: Glob | undefined;
  type: string | undefined;
  /** Those of `words` that were given. */
  readonly words: Set<string>;
}

/** Redis looks at the cursor first, then for the key, and only then at the options. */
export function refuseCursor(text: string): ErrorReply | undefined {
  return CURSOR.test(text) ? undefined : INVALID_CURSOR;
}

/** What the scan of an absent collection gives. */
export const NOTHING_FOUND: Reply = ['0', []];

/** The cursor stands at `cursorAt`, the options behind it. `words`: options without a value that the command knows besides; `TYPE` for `SCAN`. */
export function parseScan(
  args: readonly string[],
  cursorAt: number,
  words: readonly string[] = [],
): ScanOptions | ErrorReply {
  const cursorText = args[cursorAt] as string;
  const refusal = refuseCursor(cursorText);
  if (refusal !== undefined) return refusal;
  const options: ScanOptions = {
    cursor: Number(cursorText),
    count: COUNT_DEFAULT,
    glob: undefined,
    type: undefined,
    words: new Set(),
  };
  for (let index = cursorAt + 1; index < args.length; index += 1) {
    const word = (args[index] as string).toUpperCase();
    const takesValue = word === 'COUNT' || word === 'MATCH' || (word === 'TYPE' && cursorAt === 0);
    if (!takesValue) {
      if (!words.includes(word)) return SYNTAX_ERROR;
      options.words.add(word);
      continue;
    }
    index += 1;
    const value = args[index];
    if (value === undefined) return SYNTAX_ERROR;
    const refused = readOption(options, word, value);
    if (refused !== undefined) return refused;
  }
  return options;
}

function readOption(options: ScanOptions, word: string, value: string): ErrorReply | undefined {
  if (word === 'TYPE') {
    options.type = value.toLowerCase();
  } else if (word === 'MATCH') {
    if (value.length > PATTERN_BYTES_MAX) return PATTERN_TOO_LONG;
    options.glob = new Glob(value);
    options.glob.stepsMax = MATCH_STEPS_MAX;
  } else {
    const count = parseInteger(value);
    if (count === undefined) return NOT_AN_INTEGER;
    if (count < 1) return SYNTAX_ERROR;
    options.count = Math.min(Number(count), SCAN_KEYS_MAX);
  }
  return undefined;
}

/** Undefined unless the pattern took too many steps. */
export function refuseSteps(glob: Glob | undefined): ErrorReply | undefined {
  return glob?.isSpent === true ? TOO_MANY_STEPS : undefined;
}

/** Of reading the pattern, and of what has been matched with it. */
export function workOf(glob: Glob | undefined): number {
  return glob === undefined ? 0 : (glob.patternBytes * PATTERN_BYTE_STEPS + glob.steps) / MATCH_STEPS;
}
