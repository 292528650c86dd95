/** Ranges of sorted sets: by position, by score, or by member where all scores are equal. */
import type { Command } from '../../declaration/command.ts';
import { SortedSet, storeSorted } from '../../collections/sorted-set.ts';
import { parseAnyDouble } from '../../../redis/double.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../error-replies.ts';
import { parseInteger } from '../../../redis/integer.ts';
import { answerRange, COST, LongWork, type ReplyPart, type Steps } from '../../work/long-work.ts';
import { ErrorReply, PairsReply } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { pairReply } from './sorted-sets.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';

export const SORTED_SET_RANGE_COMMANDS: readonly Command[] = [
  command({
    syntax: 'ZRANGE key start stop [BYSCORE|BYLEX] [REV] [LIMIT offset count] [WITHSCORES]',
    summary: 'Return a range',
    group: 'sorted-set',
    code: 368,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => range(keyspace, args, {}),
  }),
  command({
    syntax: 'ZRANGESTORE destination source start stop [BYSCORE|BYLEX] [REV] [LIMIT offset count]',
    summary: 'Store a range',
    group: 'sorted-set',
    code: 369,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update'), keyAt(2, 'RO access')],
    run: storeRange,
  }),
  command({
    syntax: 'ZREVRANGE key start stop [WITHSCORES]',
    summary: 'Return a range of ranks, backwards',
    group: 'sorted-set',
    code: 370,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => range(keyspace, args, { by: 'rank', isReverse: true }),
  }),
  command({
    syntax: 'ZRANGEBYSCORE key min max [WITHSCORES] [LIMIT offset count]',
    summary: 'Return a range of scores',
    group: 'sorted-set',
    code: 371,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => range(keyspace, args, { by: 'score', isReverse: false }),
  }),
  command({
    syntax: 'ZREVRANGEBYSCORE key max min [WITHSCORES] [LIMIT offset count]',
    summary: 'Return a range of scores, backwards',
    group: 'sorted-set',
    code: 372,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => range(keyspace, args, { by: 'score', isReverse: true }),
  }),
  command({
    syntax: 'ZRANGEBYLEX key min max [LIMIT offset count]',
    summary: 'Return a range of names',
    group: 'sorted-set',
    code: 373,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => range(keyspace, args, { by: 'lex', isReverse: false }),
  }),
  command({
    syntax: 'ZREVRANGEBYLEX key max min [LIMIT offset count]',
    summary: 'Return a range of names, backwards',
    group: 'sorted-set',
    code: 374,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => range(keyspace, args, { by: 'lex', isReverse: true }),
  }),
  command({
    syntax: 'ZCOUNT key min max',
    summary: 'Count a range of scores',
    group: 'sorted-set',
    code: 375,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => count(keyspace, args, 'score'),
  }),
  command({
    syntax: 'ZLEXCOUNT key min max',
    summary: 'Count a range of names',
    group: 'sorted-set',
    code: 376,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => count(keyspace, args, 'lex'),
  }),
  command({
    syntax: 'ZREMRANGEBYRANK key start stop',
    summary: 'Delete a range of ranks',
    group: 'sorted-set',
    code: 377,
    since: 3,
    flags: ['write'],
    keys: [keyAt(1, 'RW delete')],
    run: (keyspace, args) => remove(keyspace, args, 'rank'),
  }),
  command({
    syntax: 'ZREMRANGEBYSCORE key min max',
    summary: 'Delete a range of scores',
    group: 'sorted-set',
    code: 378,
    since: 3,
    flags: ['write'],
    keys: [keyAt(1, 'RW delete')],
    run: (keyspace, args) => remove(keyspace, args, 'score'),
  }),
  command({
    syntax: 'ZREMRANGEBYLEX key min max',
    summary: 'Delete a range of names',
    group: 'sorted-set',
    code: 379,
    since: 3,
    flags: ['write'],
    keys: [keyAt(1, 'RW delete')],
    run: (keyspace, args) => remove(keyspace, args, 'lex'),
  }),
];

const NOT_A_SCORE = new ErrorReply('ERR min or max is not a float');
const NOT_A_MEMBER = new ErrorReply('ERR min or max not valid string range item');
const LIMIT_BY_RANK = new ErrorReply(
  'ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX',
);
const SCORES_BY_LEX = new ErrorReply('ERR syntax error, WITHSCORES not supported in combination with BYLEX');

type By = 'rank' | 'score' | 'lex';

/** What the name of a command says already, so that no option may. */
interface Fixed {
  readonly by?: By;
  readonly isReverse?: boolean;
}

interface RangeOptions {
  by: By;
  isReverse: boolean;
  withScores: boolean;
  offset: number;
  /** Negative for all. */
  limit: number;
}

/** Positions in the order of the set, the last one not among them. */
interface Positions {
  readonly from: number;
  readonly to: number;
}

/** Finds a range whose limits are right. */
type Find = (set: SortedSet, isReverse: boolean) => Positions;

function range(keyspace: Keyspace, args: readonly string[], fixed: Fixed): Reply | LongWork {
  const options = parseOptions(args, 3, fixed, 'WITHSCORES');
  if (options instanceof ErrorReply) return options;
  const find = parseRange(options, args[1] as string, args[2] as string);
  if (find instanceof ErrorReply) return find;
  const set = new SortedSet(keyspace, args[0] as string);
  const { from, to } = limited(find(set, options.isReverse), options);
  const { isReverse, withScores } = options;
  const read = (first: number, end: number): ReplyPart =>
    isReverse
      ? rangeReply(set, to - end, to - first, -1, withScores)
      : rangeReply(set, from + first, from + end, 1, withScores);
  return answerRange(
    keyspace,
    to - from,
    set.bytesBetween(from, to),
    read,
    withScores ? 2 * COST.read : COST.read,
  );
}

export function rangeReply(
  set: SortedSet,
  from: number,
  to: number,
  direction: 1 | -1,
  withScores: boolean,
): ReplyPart {
  return withScores
    ? new PairsReply(set.slice(from, to, direction).map(pairReply))
    : set.names(from, to, direction);
}

/** `ZRANGESTORE destination source start stop` and options. */
function storeRange(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  const options = parseOptions(args, 4, {});
  if (options instanceof ErrorReply) return options;
  const find = parseRange(options, args[2] as string, args[3] as string);
  if (find instanceof ErrorReply) return find;
  const set = new SortedSet(keyspace, args[1] as string);
  const { from, to } = limited(find(set, options.isReverse), options);
  const cost = (to - from) * COST.sortedChange + set.bytesBetween(from, to) * COST.hashedByte;
  return new LongWork(cost, storeSorted(keyspace, args[0] as string, set.between(from, to)));
}

function count(keyspace: Keyspace, args: readonly string[], by: By): Reply {
  const find = parseLimits(by, args[1] as string, args[2] as string);
  if (find instanceof ErrorReply) return find;
  const { from, to } = find(new SortedSet(keyspace, args[0] as string), false);
  return Math.max(0, to - from);
}

function remove(keyspace: Keyspace, args: readonly string[], by: By): Reply | LongWork {
  const find = parseLimits(by, args[1] as string, args[2] as string);
  if (find instanceof ErrorReply) return find;
  const set = new SortedSet(keyspace, args[0] as string);
  const { from, to } = find(set, false);
  if (from >= to) return 0;
  return new LongWork(set.removalSize(from, to) * COST.sortedChange, removeRange(set, from, to));
}

function* removeRange(set: SortedSet, from: number, to: number): Steps {
  yield* set.removeInSteps(from, to);
  set.save();
  return to - from;
}

function parseOptions(
  args: readonly string[],
  first: number,
  fixed: Fixed,
  scoresWord?: 'WITHSCORES',
): RangeOptions | ErrorReply {
  const { by, isReverse } = fixed;
  let chosen = by;
  const options: RangeOptions = {
    by: 'rank',
    isReverse: isReverse ?? false,
    withScores: false,
    offset: 0,
    limit: -1,
  };
  for (let index = first; index < args.length; index += 1) {
    const word = (args[index] as string).toUpperCase();
    if (word === scoresWord) options.withScores = true;
    else if (word === 'LIMIT' && index + 2 < args.length) {
      const offset = parseInteger(args[index + 1] as string);
      const limit = parseInteger(args[index + 2] as string);
      if (offset === undefined || limit === undefined) return NOT_AN_INTEGER;
      options.offset = Number(offset);
      options.limit = Number(limit);
      index += 2;
    } else if (word === 'REV' && isReverse === undefined && !options.isReverse) options.isReverse = true;
    else if (word === 'BYLEX' && chosen === undefined) chosen = 'lex';
    else if (word === 'BYSCORE' && chosen === undefined) chosen = 'score';
    else return SYNTAX_ERROR;
  }
  options.by = chosen ?? 'rank';
  if (options.limit !== -1 && options.by === 'rank') return LIMIT_BY_RANK;
  // A limit of all is no limit to Redis, whatever its offset.
  if (options.by === 'rank') options.offset = 0;
  if (options.withScores && options.by === 'lex') return SCORES_BY_LEX;
  return options;
}

/** Backwards, scores and members come with the higher one first. */
function parseRange({ by, isReverse }: RangeOptions, first: string, second: string): Find | ErrorReply {
  return isReverse && by !== 'rank' ? parseLimits(by, second, first) : parseLimits(by, first, second);
}

function parseLimits(by: By, low: string, high: string): Find | ErrorReply {
  if (by === 'rank') return parseRanks(low, high);
  if (by === 'score') {
    const [min, max] = [parseScore(low), parseScore(high)];
    if (min === undefined || max === undefined) return NOT_A_SCORE;
    return (set) => ({
      from: set.countBelow(min.score, min.isOpen),
      to: set.countBelow(max.score, !max.isOpen),
    });
  }
  const [min, max] = [parseMember(low), parseMember(high)];
  if (min === undefined || max === undefined) return NOT_A_MEMBER;
  return (set) => ({ from: min(set, 'from'), to: max(set, 'to') });
}

function parseRanks(startText: string, stopText: string): Find | ErrorReply {
  const [first, last] = [parseInteger(startText), parseInteger(stopText)];
  if (first === undefined || last === undefined) return NOT_AN_INTEGER;
  return ({ length }, isReverse) => {
    const start = Math.max(0, first < 0 ? length + Number(first) : Number(first));
    const end = Math.min(length, (last < 0 ? length + Number(last) : Number(last)) + 1);
    if (start >= end) return { from: 0, to: 0 };
    return isReverse ? { from: length - end, to: length - start } : { from: start, to: end };
  };
}

/** `(1.5` is without 1.5 itself. Redis takes spaces in front here, and nothing at all for 0. */
function parseScore(text: string): { readonly score: number; readonly isOpen: boolean } | undefined {
  const isOpen = text.startsWith('(');
  const numberText = isOpen ? text.slice(1) : text;
  const score = numberText === '' ? 0 : parseAnyDouble(numberText.replace(/^[ \t\n\v\f\r]+/, ''));
  return score === undefined ? undefined : { score, isOpen };
}

/** `[a` is with `a` itself, `(a` without; `-` and `+` come before and behind all members. */
function parseMember(text: string): ((set: SortedSet, side: 'from' | 'to') => number) | undefined {
  if (text === '-') return () => 0;
  if (text === '+') return (set) => set.length;
  const isOpen = text.startsWith('(');
  if (!isOpen && !text.startsWith('[')) return undefined;
  const member = text.slice(1);
  return (set, side) => set.countBefore(member, (side === 'from') === isOpen);
}

/** `LIMIT` counts from where the range begins, which is its upper end when it goes down. */
function limited({ from, to }: Positions, { isReverse, offset, limit }: RangeOptions): Positions {
  if (offset < 0 || from >= to) return { from: 0, to: 0 };
  const taken = Math.min(limit < 0 ? Number.POSITIVE_INFINITY : limit, Math.max(0, to - from - offset));
  return isReverse
    ? { from: to - offset - taken, to: to - offset }
    : { from: from + offset, to: from + offset + taken };
}
