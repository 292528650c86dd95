/** Unions, intersections and differences of sorted sets, and of sets, whose members all have the score 1. */
import type { Command } from '../../declaration/command.ts';
import { SortedSet } from '../../collections/sorted-set.ts';
import { changeCost, type ScoredMember } from '../../collections/sorted/sorted-members.ts';
import { parseDouble } from '../../../redis/double.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../error-replies.ts';
import { parseInteger } from '../../../redis/integer.ts';
import { ErrorReply } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { COST, inBatches, LongWork, readInParts, type Steps } from '../../work/long-work.ts';
import { openScored, type ScoredSource } from './scored-source.ts';
import { rangeReply } from './ranges.ts';
import { countMembers } from '../set/set-operations.ts';
import { type Run, command } from '../../declaration/declaration.ts';
import { countedKeys, keyAt } from '../../declaration/key-specs.ts';

const NOT_A_WEIGHT = new ErrorReply('ERR weight value is not a float');
const NEGATIVE_LIMIT = new ErrorReply("ERR LIMIT can't be negative");

interface Source {
  readonly members: ScoredSource;
  readonly weight: number;
}

/** Makes one score of two. */
type Join = (left: number, right: number) => number;

const JOINS: ReadonlyMap<string, Join> = new Map<string, Join>([
  ['SUM', sum],
  ['MIN', (left, right) => (right < left ? right : left)],
  ['MAX', (left, right) => (right > left ? right : left)],
]);

interface Options {
  weights: readonly number[];
  join: Join;
  withScores: boolean;
  /** 0 is none. */
  limit: number;
}

type OptionWord = 'WEIGHTS' | 'AGGREGATE' | 'WITHSCORES' | 'LIMIT';

interface Request extends Options {
  readonly sources: readonly Source[];
}

/** The members of `sources` with the scores that they add to the result; undefined leaves one out. That takes so many lookups at most. */
interface Selection {
  readonly sources: readonly Source[];
  readonly lookups: number;
  readonly scoreOf: (entry: ScoredMember, weight: number) => number | undefined;
}

type Aggregate = (request: Request) => Selection;

const JOINING: readonly OptionWord[] = ['WEIGHTS', 'AGGREGATE'];

export const SORTED_SET_AGGREGATE_COMMANDS: readonly Command[] = [
  command({
    syntax: 'ZUNION numkeys key ... [WEIGHTS weight ...] [AGGREGATE (SUM|MIN|MAX)] [WITHSCORES]',
    summary: 'Return the union',
    group: 'sorted-set',
    code: 384,
    since: 3,
    flags: ['readonly'],
    keys: [countedKeys(1, 'RO access')],
    run: reading('ZUNION', union, JOINING),
  }),
  command({
    syntax: 'ZINTER numkeys key ... [WEIGHTS weight ...] [AGGREGATE (SUM|MIN|MAX)] [WITHSCORES]',
    summary: 'Return the intersection',
    group: 'sorted-set',
    code: 385,
    since: 3,
    flags: ['readonly'],
    keys: [countedKeys(1, 'RO access')],
    run: reading('ZINTER', intersect, JOINING),
  }),
  command({
    syntax: 'ZDIFF numkeys key ... [WITHSCORES]',
    summary: 'Return the difference',
    group: 'sorted-set',
    code: 386,
    since: 3,
    flags: ['readonly'],
    keys: [countedKeys(1, 'RO access')],
    run: reading('ZDIFF', subtract, []),
  }),
  command({
    syntax: 'ZUNIONSTORE destination numkeys key ... [WEIGHTS weight ...] [AGGREGATE (SUM|MIN|MAX)]',
    summary: 'Store the union',
    group: 'sorted-set',
    code: 387,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update'), countedKeys(2, 'RO access')],
    run: storing('ZUNIONSTORE', union, JOINING),
  }),
  command({
    syntax: 'ZINTERSTORE destination numkeys key ... [WEIGHTS weight ...] [AGGREGATE (SUM|MIN|MAX)]',
    summary: 'Store the intersection',
    group: 'sorted-set',
    code: 388,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update'), countedKeys(2, 'RO access')],
    run: storing('ZINTERSTORE', intersect, JOINING),
  }),
  command({
    syntax: 'ZDIFFSTORE destination numkeys key ...',
    summary: 'Store the difference',
    group: 'sorted-set',
    code: 389,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update'), countedKeys(2, 'RO access')],
    run: storing('ZDIFFSTORE', subtract, []),
  }),
  command({
    syntax: 'ZINTERCARD numkeys key ... [LIMIT count]',
    summary: 'Count the intersection',
    group: 'sorted-set',
    code: 390,
    since: 3,
    flags: ['readonly'],
    keys: [countedKeys(1, 'RO access')],
    run: countCommon,
  }),
];

function reading(name: string, aggregate: Aggregate, words: readonly OptionWord[]): Run {
  return (keyspace, args) => {
    const request = parseRequest(keyspace, args, name, [...words, 'WITHSCORES']);
    if (request instanceof ErrorReply) return request;
    const selection = aggregate(request);
    return new LongWork(
      costOf(selection, COST.sortedChange),
      read(selection, request, new SortedSet(keyspace, '', 'temporary')),
    );
  };
}

function storing(name: string, aggregate: Aggregate, words: readonly OptionWord[]): Run {
  return (keyspace, [target = '', ...args]) => {
    const request = parseRequest(keyspace, args, name, words);
    if (request instanceof ErrorReply) return request;
    const selection = aggregate(request);
    return new LongWork(
      costOf(selection, COST.sortedChange),
      save(selection, request, new SortedSet(keyspace, target, 'new')),
    );
  };
}

/** `count key... [options]`. Redis looks at the keys before the options. */
function parseRequest(
  keyspace: Keyspace,
  args: readonly string[],
  name: string,
  words: readonly OptionWord[],
): Request | ErrorReply {
  const keys = parseInteger(args[0] as string);
  if (keys === undefined) return NOT_AN_INTEGER;
  if (keys < 1)
    return new ErrorReply(`ERR at least 1 input key is needed for '${name.toLowerCase()}' command`);
  if (keys >= args.length) return SYNTAX_ERROR;
  const optionsAt = Number(keys) + 1;
  const opened = args.slice(1, optionsAt).map((key) => openScored(keyspace, key));
  const options = parseOptions(args, optionsAt, words);
  if (options instanceof ErrorReply) return options;
  const sources = opened.map((members, index) => ({ members, weight: options.weights[index] ?? 1 }));
  return { ...options, sources };
}

function parseOptions(
  args: readonly string[],
  first: number,
  words: readonly OptionWord[],
): Options | ErrorReply {
  const options: Options = { weights: [], join: sum, withScores: false, limit: 0 };
  const keys = first - 1;
  for (let index = first; index < args.length; index += 1) {
    const word = words.find((each) => each === args[index]?.toUpperCase());
    const values = word === undefined ? 0 : { WEIGHTS: keys, AGGREGATE: 1, WITHSCORES: 0, LIMIT: 1 }[word];
    if (word === undefined || index + values >= args.length) return SYNTAX_ERROR;
    const refusal = readOption(options, word, args.slice(index + 1, index + 1 + values));
    if (refusal !== undefined) return refusal;
    index += values;
  }
  return options;
}

function readOption(options: Options, word: OptionWord, values: readonly string[]): ErrorReply | undefined {
  const [value = ''] = values;
  if (word === 'WITHSCORES') options.withScores = true;
  else if (word === 'WEIGHTS') {
    const weights = values.map(parseDouble);
    if (weights.includes(undefined)) return NOT_A_WEIGHT;
    options.weights = weights as number[];
  } else if (word === 'AGGREGATE') {
    const join = JOINS.get(value.toUpperCase());
    if (join === undefined) return SYNTAX_ERROR;
    options.join = join;
  } else {
    const limit = parseInteger(value);
    if (limit === undefined || limit < 0) return NEGATIVE_LIMIT;
    options.limit = Number(limit);
  }
  return undefined;
}

/** Infinity and minus infinity are 0 together. */
function sum(left: number, right: number): number {
  const total = left + right;
  return Number.isNaN(total) ? 0 : total;
}

/** 0 times infinity is 0. */
function weighted(score: number, weight: number): number {
  const product = score * weight;
  return Number.isNaN(product) ? 0 : product;
}

/** The smallest first, as Redis adds up the scores: sums of fractions depend on the order. */
function bySize(sources: readonly Source[]): readonly Source[] {
  return sources.toSorted((left, right) => left.members.length - right.members.length);
}

function union({ sources }: Request): Selection {
  return { sources: bySize(sources), lookups: 0, scoreOf: ({ score }, weight) => weighted(score, weight) };
}

function intersect({ sources, join }: Request): Selection {
  const [smallest, ...others] = bySize(sources) as [Source, ...Source[]];
  const scoreOf = ({ member, score }: ScoredMember): number | undefined => {
    let joined = weighted(score, smallest.weight);
    for (const { members, weight } of others) {
      const other = members.scoreOf(member);
      if (other === undefined) return undefined;
      joined = join(joined, other * weight);
    }
    return joined;
  };
  return { sources: [smallest], lookups: others.length, scoreOf };
}

/** What the first has and none of the others. */
function subtract({ sources }: Request): Selection {
  const others = sources.slice(1);
  return {
    sources: sources.slice(0, 1),
    lookups: others.length,
    scoreOf: ({ member, score }) =>
      others.every(({ members }) => members.scoreOf(member) === undefined) ? score : undefined,
  };
}

/** `memberCost`: of what is done with each member of the result. */
function costOf({ sources, lookups }: Selection, memberCost: number): number {
  return sources.reduce(
    (cost, { members }) =>
      cost +
      members.length * (memberCost + lookups * COST.lookup) +
      members.bytes * (1 + lookups) * COST.hashedByte,
    0,
  );
}

/** What each step adds to the result. */
function* select({ sources, lookups, scoreOf }: Selection): Generator<ScoredMember[]> {
  for (const { members, weight } of sources) {
    for (const batch of inBatches(members.all(), (entry) => changeCost(entry) + lookups * COST.lookup)) {
      yield batch
        .map((entry) => ({ member: entry.member, score: scoreOf(entry, weight) }))
        .filter((entry): entry is ScoredMember => entry.score !== undefined);
    }
  }
}

function* gather(selection: Selection, join: Join, set: SortedSet): Steps<void> {
  for (const entries of select(selection)) {
    for (const { member, score } of entries) {
      const before = set.scoreOf(member);
      set.put({ member, score: before === undefined ? score : join(before, score) }, before);
    }
    yield;
  }
}

function* read(selection: Selection, { join, withScores }: Request, set: SortedSet): Steps {
  yield* gather(selection, join, set);
  return yield* readInParts(set.length, 2 * set.length + set.bytes * COST.byte, (from, to) =>
    rangeReply(set, from, to, 1, withScores),
  );
}

function* save(selection: Selection, { join }: Request, set: SortedSet): Steps {
  yield* gather(selection, join, set);
  set.save();
  return set.length;
}

function countCommon(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  const request = parseRequest(keyspace, args, 'ZINTERCARD', ['LIMIT']);
  if (request instanceof ErrorReply) return request;
  const selection = intersect(request);
  return new LongWork(costOf(selection, COST.read), countMembers(select(selection), request.limit));
}
