/** Commands that return, count or store the union, intersection or difference of sorted sets and sets. */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { SortedSet } from '../../collections/sorted-set.ts';
import { changeCost, type ScoredMember } from '../../collections/sorted/sorted-members.ts';
import { ArgumentReader, doubleArgument, refuse } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command, type Run } from '../../declaration/declaration.ts';
import { countedKeys, keyAt } from '../../declaration/key-specs.ts';
import { COST, inBatches, LongWork, type ReadSteps, type Steps } from '../../work/long-work.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { countMembers } from '../set/set-operations.ts';
import { rangeReply } from './member-replies.ts';
import { openScored, type ScoredSource } from './scored-source.ts';
import { PAGED_ELEMENT_BYTES } from '../../work/budgets.ts';
import { readInParts } from '../../work/long-reads.ts';

const COMBINING_OPTIONS = ['WEIGHTS', 'AGGREGATE'] as const;

export const SORTED_SET_AGGREGATE_COMMANDS: readonly Command[] = [
  command({
    syntax: 'ZUNION numkeys key ... [WEIGHTS weight ...] [AGGREGATE (SUM|MIN|MAX)] [WITHSCORES]',
    summary: 'Return the union of sorted sets',
    group: 'sorted-set',
    code: 384,
    flags: ['readonly'],
    keys: [countedKeys(1, 'RO access')],
    run: returnResult('zunion', union, [...COMBINING_OPTIONS, 'WITHSCORES']),
  }),
  command({
    syntax: 'ZUNIONSTORE destination numkeys key ... [WEIGHTS weight ...] [AGGREGATE (SUM|MIN|MAX)]',
    summary: 'Store the union of sorted sets',
    group: 'sorted-set',
    code: 387,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update'), countedKeys(2, 'RO access')],
    run: storeResult('zunionstore', union, COMBINING_OPTIONS),
  }),
  command({
    syntax: 'ZINTER numkeys key ... [WEIGHTS weight ...] [AGGREGATE (SUM|MIN|MAX)] [WITHSCORES]',
    summary: 'Return the intersection of sorted sets',
    group: 'sorted-set',
    code: 385,
    flags: ['readonly'],
    keys: [countedKeys(1, 'RO access')],
    run: returnResult('zinter', intersection, [...COMBINING_OPTIONS, 'WITHSCORES']),
  }),
  command({
    syntax: 'ZINTERSTORE destination numkeys key ... [WEIGHTS weight ...] [AGGREGATE (SUM|MIN|MAX)]',
    summary: 'Store the intersection of sorted sets',
    group: 'sorted-set',
    code: 388,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update'), countedKeys(2, 'RO access')],
    run: storeResult('zinterstore', intersection, COMBINING_OPTIONS),
  }),
  command({
    syntax: 'ZINTERCARD numkeys key ... [LIMIT count]',
    summary: 'Count the members of an intersection',
    group: 'sorted-set',
    code: 390,
    flags: ['readonly'],
    keys: [countedKeys(1, 'RO access')],
    run(keyspace, args) {
      const request = readRequest(keyspace, new ArgumentReader(args), 'zintercard', ['LIMIT']);
      const selection = intersection(request);
      return new LongWork(costOf(selection, COST.read), countMembers(select(selection), request.limit));
    },
  }),
  command({
    syntax: 'ZDIFF numkeys key ... [WITHSCORES]',
    summary: 'Return the difference of sorted sets',
    group: 'sorted-set',
    code: 386,
    flags: ['readonly'],
    keys: [countedKeys(1, 'RO access')],
    run: returnResult('zdiff', difference, ['WITHSCORES']),
  }),
  command({
    syntax: 'ZDIFFSTORE destination numkeys key ...',
    summary: 'Store the difference of sorted sets',
    group: 'sorted-set',
    code: 389,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update'), countedKeys(2, 'RO access')],
    run: storeResult('zdiffstore', difference, []),
  }),
];

const NOT_A_WEIGHT = new ErrorReply('ERR weight value is not a float');
const NEGATIVE_LIMIT = new ErrorReply("ERR LIMIT can't be negative");

interface Source {
  readonly members: ScoredSource;
  readonly weight: number;
}

/** Combines two scores of the same member. */
type Join = (left: number, right: number) => number;

const JOINS = {
  SUM: sum,
  MIN: (left, right) => (right < left ? right : left),
  MAX: (left, right) => (right > left ? right : left),
} satisfies Record<string, Join>;

type Keyword = 'WEIGHTS' | 'AGGREGATE' | 'WITHSCORES' | 'LIMIT';

interface Request {
  /** There is at least one. */
  readonly sources: readonly Source[];
  readonly join: Join;
  readonly withScores: boolean;
  /** 0 means no limit. */
  readonly limit: number;
}

/** The result of an operation, before the scores of a member that occurs in several sources are joined. */
interface Selection {
  readonly sources: readonly Source[];
  /** The maximum number of lookups that `scoreOf` needs for one member. */
  readonly lookups: number;
  /** Returns the score that a member of a source contributes, or undefined to leave the member out. */
  readonly scoreOf: (entry: ScoredMember, weight: number) => number | undefined;
}

type Operation = (request: Request) => Selection;

function returnResult(name: string, operation: Operation, keywords: readonly Keyword[]): Run {
  return (keyspace, args) => {
    const request = readRequest(keyspace, new ArgumentReader(args), name, keywords);
    const selection = operation(request);
    const result = new SortedSet(keyspace, '', 'temporary');
    return new LongWork(costOf(selection, COST.sortedChange), read(selection, request, result), {
      heldBytes: bytesOf(selection),
    });
  };
}

function storeResult(name: string, operation: Operation, keywords: readonly Keyword[]): Run {
  return (keyspace, args) => {
    const reader = new ArgumentReader(args);
    const destination = reader.next();
    const request = readRequest(keyspace, reader, name, keywords);
    const selection = operation(request);
    const result = new SortedSet(keyspace, destination, 'new');
    return new LongWork(costOf(selection, COST.sortedChange), save(selection, request, result), {
      storedBytes: bytesOf(selection),
    });
  };
}

/** Reads `numkeys key ...` and the allowed options. Redis checks the types of the keys in between. */
function readRequest(
  keyspace: Keyspace,
  reader: ArgumentReader,
  name: string,
  keywords: readonly Keyword[],
): Request {
  const keyCount = Number(reader.integer());
  if (keyCount < 1) refuse(new ErrorReply(`ERR at least 1 input key is needed for '${name}' command`));
  const inputs = reader.take(keyCount).map((key) => openScored(keyspace, key));
  let weights: readonly number[] = [];
  let join: Join = sum;
  let withScores = false;
  let limit = 0;
  while (reader.remaining > 0) {
    const keyword = reader.keyword(keywords);
    if (keyword === 'WEIGHTS')
      weights = reader.take(keyCount).map((text) => doubleArgument(text, NOT_A_WEIGHT));
    else if (keyword === 'AGGREGATE') join = JOINS[reader.keyword(['SUM', 'MIN', 'MAX'])];
    else if (keyword === 'LIMIT') limit = reader.count(0, NEGATIVE_LIMIT);
    else withScores = true;
  }
  const sources = inputs.map((members, index) => ({ members, weight: weights[index] ?? 1 }));
  return { sources, join, withScores, limit };
}

/** As in Redis, the sum of positive and negative infinity is 0. */
function sum(left: number, right: number): number {
  const total = left + right;
  return Number.isNaN(total) ? 0 : total;
}

/** As in Redis, 0 times infinity is 0. */
function weighted(score: number, weight: number): number {
  const product = score * weight;
  return Number.isNaN(product) ? 0 : product;
}

/** Redis adds the scores starting with the smallest source, and floating-point sums depend on the order. */
function bySize(sources: readonly Source[]): readonly Source[] {
  return sources.toSorted((left, right) => left.members.length - right.members.length);
}

function union({ sources }: Request): Selection {
  return { sources: bySize(sources), lookups: 0, scoreOf: ({ score }, weight) => weighted(score, weight) };
}

function intersection({ sources, join }: Request): Selection {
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

function difference({ sources }: Request): Selection {
  const others = sources.slice(1);
  return {
    sources: sources.slice(0, 1),
    lookups: others.length,
    scoreOf: ({ member, score }) =>
      others.every(({ members }) => members.scoreOf(member) === undefined) ? score : undefined,
  };
}

/** `memberCost` is the cost of processing one member of the result. */
function costOf({ sources, lookups }: Selection, memberCost: number): number {
  return sources.reduce(
    (cost, { members }) =>
      cost +
      members.length * (memberCost + lookups * COST.lookup) +
      members.bytes * (1 + lookups) * COST.hashedByte,
    0,
  );
}

/** Returns the size of the result if all members are kept. Each is stored by name and by score. */
function bytesOf({ sources }: Selection): number {
  return sources.reduce(
    (total, { members }) => total + 2 * members.bytes + members.length * PAGED_ELEMENT_BYTES,
    0,
  );
}

/** Yields the members that are kept, in one batch for each step. */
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
      const previous = set.scoreOf(member);
      set.put({ member, score: previous === undefined ? score : join(previous, score) }, previous);
    }
    yield;
  }
}

function* read(selection: Selection, { join, withScores }: Request, set: SortedSet): ReadSteps {
  yield* gather(selection, join, set);
  return readInParts(
    set.length,
    2 * set.length + set.bytes * COST.byte,
    (from, to) => rangeReply(set, from, to, 1, withScores),
    { bytesBetween: (from, to) => set.bytesBetween(from, to) },
  );
}

function* save(selection: Selection, { join }: Request, set: SortedSet): Steps {
  yield* gather(selection, join, set);
  set.save();
  return set.length;
}
