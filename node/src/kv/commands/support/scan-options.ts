/** The cursor and the options of `SCAN`, and what `HSCAN`, `SSCAN` and `ZSCAN` have in common. */
import { Glob } from '../../../../lib/redis/glob.ts';
import { ErrorReply, limitError, type Reply } from '../../../../lib/redis/reply.ts';
import { type ArgumentReader, type Options, refuse } from '../../declaration/argument-reader.ts';
import { SYNTAX_ERROR } from '../../error-replies.ts';
import type { Keyspace, Rules } from '../../keyspace/keyspace.ts';
import { MATCH_STEPS, MATCH_STEPS_MAX, PATTERN_BYTE_STEPS, SCAN_KEYS_MAX } from '../../limits.ts';

const INVALID_CURSOR = new ErrorReply('ERR invalid cursor');
export const TOO_MANY_STEPS = limitError(
  `ERR matching keys with this pattern takes more than ${MATCH_STEPS_MAX} steps`,
);

/** The texts that C's `strtoul` consumes completely, as Redis requires. An empty text counts as 0. */
const CURSOR = /^(?:[+-]?\d{1,20})?$/;

export const DEFAULT_SCAN_COUNT = 10;

/** The reply for an absent collection. Redis checks the cursor before it, but not the options. */
export const EMPTY_SCAN: Reply = ['0', []];

export function cursorArgument(text: string): number {
  return CURSOR.test(text) ? Number(text) : refuse(INVALID_CURSOR);
}

export function refuseLongPattern({ patternBytesMax }: Rules, pattern: string): ErrorReply | undefined {
  if (pattern.length <= patternBytesMax) return undefined;
  return limitError(`ERR pattern is longer than ${patternBytesMax} bytes`);
}

type ScanReaders = {
  readonly MATCH: (reader: ArgumentReader) => Glob;
  readonly COUNT: (reader: ArgumentReader) => number;
};

export function scanOptions({ rules }: Keyspace): ScanReaders {
  return { MATCH: (reader) => globOf(rules, reader.next()), COUNT: readCount };
}

function globOf(rules: Rules, pattern: string): Glob {
  const refusal = refuseLongPattern(rules, pattern);
  if (refusal !== undefined) refuse(refusal);
  const glob = new Glob(pattern);
  glob.stepsMax = MATCH_STEPS_MAX;
  return glob;
}

function readCount(reader: ArgumentReader): number {
  const count = reader.integer();
  return count < 1 ? refuse(SYNTAX_ERROR) : Math.min(Number(count), SCAN_KEYS_MAX);
}

interface Scannable<Entry> {
  scan(cursor: number, count: number): { readonly cursor: number; readonly entries: readonly Entry[] };
}

/** The reply has the name of each entry that matches the pattern, and its value if there is `valueOf`. */
export function scanCollection<Entry>(
  keyspace: Keyspace,
  collection: Scannable<Entry>,
  cursor: number,
  { MATCH: glob, COUNT: count = DEFAULT_SCAN_COUNT }: Options<ScanReaders>,
  nameOf: (entry: Entry) => string,
  valueOf?: (entry: Entry) => string,
): Reply {
  const { cursor: nextCursor, entries } = collection.scan(cursor, count);
  const found: string[] = [];
  for (const entry of entries) {
    const name = nameOf(entry);
    if (glob?.matches(name) === false) continue;
    found.push(name);
    if (valueOf !== undefined) found.push(valueOf(entry));
  }
  keyspace.chargeWork(entries.length / 16 + matchingWork(glob));
  return glob?.isSpent === true ? TOO_MANY_STEPS : [String(nextCursor), found];
}

/** The work of compiling the pattern and of all its matches so far. */
export function matchingWork(glob: Glob | undefined): number {
  return glob === undefined ? 0 : (glob.patternBytes * PATTERN_BYTE_STEPS + glob.steps) / MATCH_STEPS;
}
