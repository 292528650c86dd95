/** `LCS` finds the longest common subsequence of two strings. */
import { ErrorReply, MapReply } from '../../../../lib/redis/reply.ts';
import {
  ArgumentReader,
  flag,
  type Options,
  readInteger,
  refuse,
} from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keysFrom } from '../../declaration/key-specs.ts';
import { LongWork, type Steps } from '../../work/long-work.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { COMPARED_PAIRS_MAX, STEP_COST } from '../../limits.ts';

export const SUBSEQUENCE_COMMANDS: readonly Command[] = [
  command({
    syntax: 'LCS key1 key2 [LEN] [IDX] [MINMATCHLEN length] [WITHMATCHLEN]',
    summary: 'Find the longest common subsequence of two strings',
    group: 'string',
    code: 483,
    flags: ['readonly'],
    keys: [keysFrom(1, 'RO access', { last: 1 })],
    run(keyspace, args) {
      const [firstKey, secondKey] = args;
      const first = stringOrEmpty(keyspace, firstKey);
      const second = stringOrEmpty(keyspace, secondKey);
      const options = new ArgumentReader(args, 2).options(LCS_OPTIONS);
      if (options.LEN === true && options.IDX === true) return LENGTH_AND_INDEXES;
      const pairs = (first.length + 1) * (second.length + 1);
      if (pairs > COMPARED_PAIRS_MAX) return TOO_LONG;
      // The strings have been read already. A meter counts them while the read waits, and refuses nothing.
      const meter = { heldBytes: first.length + second.length };
      return new LongWork(pairs / PAIRS_PER_COST, compare(first, second, options), { meter });
    },
  }),
];

const LCS_OPTIONS = { LEN: flag, IDX: flag, MINMATCHLEN: readInteger, WITHMATCHLEN: flag };

const NOT_STRINGS = new ErrorReply('ERR The specified keys must contain string values');
const LENGTH_AND_INDEXES = new ErrorReply(
  'ERR If you want both the length and indexes, please just use IDX.',
);
const TOO_LONG = new ErrorReply(
  `ERR Insufficient memory, the product of the lengths for LCS is at most ${COMPARED_PAIRS_MAX}`,
);

/** Comparing this many pairs of bytes costs as much as reading one element. */
const PAIRS_PER_COST = 32;
const PAIRS_PER_STEP = PAIRS_PER_COST * STEP_COST;

/** A run of bytes that both strings contain. `left` and `right` are its offsets in the two. */
interface Match {
  left: number;
  right: number;
  length: number;
}

function stringOrEmpty(keyspace: Keyspace, key: string): string {
  const value = keyspace.tryGetString(key);
  return value === undefined ? refuse(NOT_STRINGS) : (value ?? '');
}

function* compare(first: string, second: string, options: Options<typeof LCS_OPTIONS>): Steps {
  const matches = yield* matchesOf(first, second);
  const common = matches.reduce((rest, { left, length }) => first.slice(left, left + length) + rest, '');
  if (options.IDX !== true) return options.LEN === true ? common.length : common;
  const ranges = matches
    .filter(({ length }) => length >= (options.MINMATCHLEN ?? 0))
    .map(({ left, right, length }) => [
      [left, left + length - 1],
      [right, right + length - 1],
      ...(options.WITHMATCHLEN === true ? [length] : []),
    ]);
  return new MapReply([
    ['matches', ranges],
    ['len', common.length],
  ]);
}

/** Returns the matches from last to first. Of several longest subsequences, it finds Redis's choice. */
function* matchesOf(first: string, second: string): Steps<Match[]> {
  const skipsFirst = yield* directionsOf(first, second);
  const matches: Match[] = [];
  for (let left = first.length - 1, right = second.length - 1; left >= 0 && right >= 0;) {
    if ((left + right) % PAIRS_PER_STEP === 0) yield;
    if (first.charCodeAt(left) === second.charCodeAt(right)) {
      const next = matches.at(-1);
      const joined = next?.left === left + 1 && next.right === right + 1 ? matches.pop() : undefined;
      matches.push({ left, right, length: (joined?.length ?? 0) + 1 });
      left -= 1;
      right -= 1;
    } else {
      const pair = left * second.length + right;
      if ((((skipsFirst[pair >>> 3] as number) >>> (pair & 7)) & 1) === 1) left -= 1;
      else right -= 1;
    }
  }
  return matches;
}

/**
 * Returns one bit for each pair of prefixes. It is set if dropping the last byte of the first prefix leaves a
 * longer common subsequence than dropping the last byte of the second.
 */
function* directionsOf(first: string, second: string): Steps<Uint8Array> {
  const bits = new Uint8Array(Math.ceil((first.length * second.length) / 8));
  // This is one row of the dynamic programming table. The shorter string has fewer than 2^16 bytes.
  const lengths = new Uint16Array(second.length);
  for (let left = 0, pair = 0; left < first.length; left += 1) {
    const byte = first.charCodeAt(left);
    for (let right = 0, diagonal = 0, length = 0; right < second.length; right += 1, pair += 1) {
      const above = lengths[right] as number;
      if (above > length) bits[pair >>> 3] = (bits[pair >>> 3] as number) | (1 << (pair & 7));
      length = byte === second.charCodeAt(right) ? diagonal + 1 : Math.max(above, length);
      lengths[right] = length;
      diagonal = above;
      if (pair % PAIRS_PER_STEP === 0) yield;
    }
  }
  return bits;
}
