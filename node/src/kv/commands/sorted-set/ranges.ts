/** Commands that return, store, count or remove a range of a sorted set. */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { SortedSet, storeSorted } from '../../collections/sorted-set.ts';
import { ArgumentReader, integerArgument, refuse } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command, type Run } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { SYNTAX_ERROR } from '../../error-replies.ts';
import { COST, LongWork, type Steps } from '../../work/long-work.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { rangeReply } from './member-replies.ts';
import { parseBounds, type RangeKind, type Ranks } from './range-bounds.ts';
import { PAGED_ELEMENT_BYTES } from '../../work/budgets.ts';
import { answerRange } from '../../work/long-reads.ts';
import { type ReplyPart } from '../../keyspace/lazy-reply.ts';
import { asKeyword } from '../../declaration/keyword.ts';

export const SORTED_SET_RANGE_COMMANDS: readonly Command[] = [
  command({
    syntax: 'ZRANGE key start stop [BYSCORE|BYLEX] [REV] [LIMIT offset count] [WITHSCORES]',
    summary: 'Return a range of members',
    group: 'sorted-set',
    code: 368,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: returnRange(),
  }),
  command({
    syntax: 'ZRANGESTORE destination source start stop [BYSCORE|BYLEX] [REV] [LIMIT offset count]',
    summary: 'Store a range of members',
    group: 'sorted-set',
    code: 369,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update'), keyAt(2, 'RO access')],
    run(keyspace, args) {
      const [destination, source, start, stop] = args;
      const options = readRangeOptions(new ArgumentReader(args, 4), { allowsScores: false });
      const { set, from, to } = openRange(keyspace, source, start, stop, options);
      const bytes = set.bytesBetween(from, to);
      const cost = (to - from) * COST.sortedChange + bytes * COST.hashedByte;
      const storedBytes = 2 * bytes + (to - from) * PAGED_ELEMENT_BYTES;
      return new LongWork(cost, storeSorted(keyspace, destination, set.between(from, to)), { storedBytes });
    },
  }),
  command({
    syntax: 'ZREVRANGE key start stop [WITHSCORES]',
    summary: 'Return a range of ranks, in descending order',
    group: 'sorted-set',
    code: 370,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: returnRange({ kind: 'rank', isReverse: true }),
  }),
  command({
    syntax: 'ZRANGEBYSCORE key min max [WITHSCORES] [LIMIT offset count]',
    summary: 'Return a range of scores',
    group: 'sorted-set',
    code: 371,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: returnRange({ kind: 'score', isReverse: false }),
  }),
  command({
    syntax: 'ZREVRANGEBYSCORE key max min [WITHSCORES] [LIMIT offset count]',
    summary: 'Return a range of scores, in descending order',
    group: 'sorted-set',
    code: 372,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: returnRange({ kind: 'score', isReverse: true }),
  }),
  command({
    syntax: 'ZRANGEBYLEX key min max [LIMIT offset count]',
    summary: 'Return a lexicographical range',
    group: 'sorted-set',
    code: 373,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: returnRange({ kind: 'lex', isReverse: false }),
  }),
  command({
    syntax: 'ZREVRANGEBYLEX key max min [LIMIT offset count]',
    summary: 'Return a lexicographical range, in descending order',
    group: 'sorted-set',
    code: 374,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: returnRange({ kind: 'lex', isReverse: true }),
  }),
  command({
    syntax: 'ZCOUNT key min max',
    summary: 'Count the members in a range of scores',
    group: 'sorted-set',
    code: 375,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: countRange('score'),
  }),
  command({
    syntax: 'ZLEXCOUNT key min max',
    summary: 'Count the members in a lexicographical range',
    group: 'sorted-set',
    code: 376,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: countRange('lex'),
  }),
  command({
    syntax: 'ZREMRANGEBYRANK key start stop',
    summary: 'Remove a range of ranks',
    group: 'sorted-set',
    code: 377,
    flags: ['write'],
    keys: [keyAt(1, 'RW delete')],
    run: removeRange('rank'),
  }),
  command({
    syntax: 'ZREMRANGEBYSCORE key min max',
    summary: 'Remove a range of scores',
    group: 'sorted-set',
    code: 378,
    flags: ['write'],
    keys: [keyAt(1, 'RW delete')],
    run: removeRange('score'),
  }),
  command({
    syntax: 'ZREMRANGEBYLEX key min max',
    summary: 'Remove a lexicographical range',
    group: 'sorted-set',
    code: 379,
    flags: ['write'],
    keys: [keyAt(1, 'RW delete')],
    run: removeRange('lex'),
  }),
];

const LIMIT_BY_RANK = new ErrorReply(
  'ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX',
);
const SCORES_BY_LEX = new ErrorReply('ERR syntax error, WITHSCORES not supported in combination with BYLEX');

/** If the name of a command implies the kind or the direction, an option must not give it again. */
interface Variant {
  readonly kind?: RangeKind;
  readonly isReverse?: boolean;
  readonly allowsScores?: boolean;
}

interface RangeOptions {
  readonly kind: RangeKind;
  readonly isReverse: boolean;
  readonly withScores: boolean;
  readonly offset: number;
  /** A negative count selects all members. */
  readonly count: number;
}

function returnRange(variant: Variant = {}): Run<Arguments<3>> {
  return (keyspace, args) => {
    const [key, start, stop] = args;
    const options = readRangeOptions(new ArgumentReader(args, 3), variant);
    const { set, from, to } = openRange(keyspace, key, start, stop, options);
    const { isReverse, withScores } = options;
    const read = (first: number, end: number): ReplyPart =>
      isReverse
        ? rangeReply(set, to - end, to - first, -1, withScores)
        : rangeReply(set, from + first, from + end, 1, withScores);
    const memberCost = withScores ? 2 * COST.read : COST.read;
    const bytesBetween = (first: number, end: number): number =>
      isReverse ? set.bytesBetween(to - end, to - first) : set.bytesBetween(from + first, from + end);
    return answerRange(keyspace, to - from, set.bytesBetween(from, to), read, memberCost, { bytesBetween });
  };
}

function countRange(kind: RangeKind): Run<Arguments<3>> {
  return (keyspace, [key, min, max]) => {
    const resolve = parseBounds(kind, min, max);
    const { from, to } = resolve(new SortedSet(keyspace, key));
    return Math.max(0, to - from);
  };
}

function removeRange(kind: RangeKind): Run<Arguments<3>> {
  return (keyspace, [key, min, max]) => {
    const resolve = parseBounds(kind, min, max);
    const set = new SortedSet(keyspace, key);
    const { from, to } = resolve(set);
    if (from >= to) return 0;
    return new LongWork(set.removalSize(from, to) * COST.sortedChange, removeAndSave(set, from, to));
  };
}

function* removeAndSave(set: SortedSet, from: number, to: number): Steps {
  yield* set.removeInSteps(from, to);
  set.save();
  return to - from;
}

/** Redis allows the kind and the direction to be given only once, so a table of options would not do. */
function readRangeOptions(reader: ArgumentReader, variant: Variant): RangeOptions {
  let { kind, isReverse } = variant;
  let withScores = false;
  let offset = 0;
  let count = -1;
  while (reader.remaining > 0) {
    const keyword = asKeyword(reader.next());
    if (keyword === 'WITHSCORES' && variant.allowsScores !== false) withScores = true;
    else if (keyword === 'REV' && isReverse === undefined) isReverse = true;
    else if (keyword === 'BYSCORE' && kind === undefined) kind = 'score';
    else if (keyword === 'BYLEX' && kind === undefined) kind = 'lex';
    else if (keyword === 'LIMIT') {
      const [offsetText, countText] = reader.take(2);
      offset = Number(integerArgument(offsetText));
      count = Number(integerArgument(countText));
    } else refuse(SYNTAX_ERROR);
  }
  kind ??= 'rank';
  if (kind === 'rank' && count !== -1) refuse(LIMIT_BY_RANK);
  if (kind === 'lex' && withScores) refuse(SCORES_BY_LEX);
  // For ranks, Redis takes a count of -1 for the absence of LIMIT, and ignores the offset.
  return { kind, isReverse: isReverse ?? false, withScores, offset: kind === 'rank' ? 0 : offset, count };
}

/** `LIMIT` counts from the start of the range, which is its upper end in a reverse range. */
function openRange(
  keyspace: Keyspace,
  key: string,
  start: string,
  stop: string,
  { kind, isReverse, offset, count }: RangeOptions,
): Ranks & { readonly set: SortedSet } {
  const resolve = parseBounds(kind, start, stop, isReverse);
  const set = new SortedSet(keyspace, key);
  const { from, to } = resolve(set);
  if (offset < 0 || from >= to) return { set, from: 0, to: 0 };
  const selected = Math.min(count < 0 ? Number.POSITIVE_INFINITY : count, Math.max(0, to - from - offset));
  return isReverse
    ? { set, from: to - offset - selected, to: to - offset }
    : { set, from: from + offset, to: from + offset + selected };
}
