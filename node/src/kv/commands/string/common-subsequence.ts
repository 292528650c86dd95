/** `LCS`: the longest common subsequence of two strings. */
import { type Command } from '../../declaration/command.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../error-replies.ts';
import { parseInteger } from '../../../redis/integer.ts';
import { COMPARED_PAIRS_MAX, STEP_COST } from '../../limits.ts';
import { LongWork, type Steps } from '../../work/long-work.ts';
import { ErrorReply, MapReply, type Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { command } from '../../declaration/declaration.ts';
import { keysFrom } from '../../declaration/key-specs.ts';

export const SUBSEQUENCE_COMMANDS: readonly Command[] = [
  command({
    syntax: 'LCS key1 key2 [LEN] [IDX] [MINMATCHLEN length] [WITHMATCHLEN]',
    summary: 'Find the longest common subsequence',
    group: 'string',
    code: 483,
    since: 3,
    flags: ['readonly'],
    keys: [keysFrom(1, 'RO access', { last: 1 })],
    run: compare,
  }),
];

const NOT_STRINGS = new ErrorReply('ERR The specified keys must contain string values');
const LENGTH_AND_INDEXES = new ErrorReply(
  'ERR If you want both the length and indexes, please just use IDX.',
);
const TOO_LONG = new ErrorReply(
  `ERR Insufficient memory, the product of the lengths for LCS is at most ${COMPARED_PAIRS_MAX}`,
);

/** To compare so many pairs of bytes costs as much as to read an element. */
const PAIRS_OF_COST = 32;
const PAIRS_PER_STEP = PAIRS_OF_COST * STEP_COST;

/** Bytes that both strings have side by side, and where they begin in each. */
interface Match {
  left: number;
  right: number;
  length: number;
}

function compare(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  const [left, right] = args.slice(0, 2).map((key) => keyspace.tryGetString(key));
  if (left === undefined || right === undefined) return NOT_STRINGS;
  const words = new Set<string>();
  let lengthMin = 0;
  for (let index = 2; index < args.length; index += 1) {
    const word = (args[index] as string).toUpperCase();
    if (word === 'MINMATCHLEN' && index + 1 < args.length) {
      index += 1;
      const given = parseInteger(args[index] as string);
      if (given === undefined) return NOT_AN_INTEGER;
      lengthMin = Number(given);
    } else if (word === 'LEN' || word === 'IDX' || word === 'WITHMATCHLEN') words.add(word);
    else return SYNTAX_ERROR;
  }
  if (words.has('LEN') && words.has('IDX')) return LENGTH_AND_INDEXES;
  const pairs = ((left?.length ?? 0) + 1) * ((right?.length ?? 0) + 1);
  if (pairs > COMPARED_PAIRS_MAX) return TOO_LONG;
  return new LongWork(pairs / PAIRS_OF_COST, answer(left ?? '', right ?? '', words, lengthMin));
}

function* answer(first: string, second: string, words: ReadonlySet<string>, lengthMin: number): Steps {
  const matches = yield* matchesOf(first, second);
  const common = matches.reduce((rest, { left, length }) => first.slice(left, left + length) + rest, '');
  if (!words.has('IDX')) return words.has('LEN') ? common.length : common;
  const ranges = matches
    .filter(({ length }) => length >= lengthMin)
    .map(({ left, right, length }) => [
      [left, left + length - 1],
      [right, right + length - 1],
      ...(words.has('WITHMATCHLEN') ? [length] : []),
    ]);
  return new MapReply([
    ['matches', ranges],
    ['len', common.length],
  ]);
}

/** The last one first. Of several longest subsequences it is the one that Redis finds. */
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

/** A bit for each pair of beginnings: whether they have more in common without the last byte of the first than without that of the second. */
function* directionsOf(first: string, second: string): Steps<Uint8Array> {
  const bits = new Uint8Array(Math.ceil((first.length * second.length) / 8));
  // One row of the usual table. The shorter string has less than 2^16 bytes.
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
