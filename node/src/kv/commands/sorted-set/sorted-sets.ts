/** Sorted sets: members with scores. What adds, removes or looks up members; ranges and sets of sets are in files of their own. */
import { wrongArity } from '../../declaration/command.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { SortedSet } from '../../collections/sorted-set.ts';
import type { ScoredMember } from '../../collections/sorted/sorted-members.ts';
import { doubleText, parseDouble } from '../../../redis/double.ts';
import { NOT_A_FLOAT, STRING_TOO_LONG, SYNTAX_ERROR } from '../../error-replies.ts';
import { parseInteger } from '../../../redis/integer.ts';
import { STRING_BYTES_MAX } from '../../limits.ts';
import { Double, ErrorReply, NULL_ARRAY, PairsReply } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import { poppedBytesMax } from '../../work/reply-size.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { answerChoice, parseChoice } from '../support/random-choice.ts';
import { cursorArgument, EMPTY_SCAN, SCAN_OPTIONS, scanCollection } from '../support/scan-options.ts';
import { ArgumentReader } from '../../declaration/argument-reader.ts';
import { changeEach, COST, type LongWork, refuseCost, REPLY_TOO_LONG } from '../../work/long-work.ts';
import { command } from '../../declaration/declaration.ts';
import { countedKeys, keyAt } from '../../declaration/key-specs.ts';
import { wordAfterCountedKeys } from '../../declaration/command-keys.ts';

export const SORTED_SET_COMMANDS: readonly Command[] = [
  command({
    syntax: 'ZADD key [NX|XX] [GT|LT] [CH] [INCR] (score member) ...',
    summary: 'Add members, or change their scores',
    group: 'sorted-set',
    code: 352,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    event: addEvent,
    run: add,
  }),
  command({
    syntax: 'ZINCRBY key number member',
    summary: 'Add to a score',
    group: 'sorted-set',
    code: 353,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    event: 'zincr',
    run: increaseBy,
  }),
  command({
    syntax: 'ZREM key member ...',
    summary: 'Delete members',
    group: 'sorted-set',
    code: 354,
    since: 3,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW delete')],
    run: remove,
  }),
  command({
    syntax: 'ZCARD key',
    summary: 'Count the members',
    group: 'sorted-set',
    code: 355,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run: (keyspace, args) => openSorted(keyspace, args).length,
  }),
  command({
    syntax: 'ZSCORE key member',
    summary: 'Return a score',
    group: 'sorted-set',
    code: 356,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: score,
  }),
  command({
    syntax: 'ZMSCORE key member ...',
    summary: 'Return several scores',
    group: 'sorted-set',
    code: 357,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: scores,
  }),
  command({
    syntax: 'ZRANK key member [WITHSCORE]',
    summary: 'Return a rank, from the lowest score',
    group: 'sorted-set',
    code: 358,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => rank(keyspace, args, 'zrank'),
  }),
  command({
    syntax: 'ZREVRANK key member [WITHSCORE]',
    summary: 'Return a rank, from the highest score',
    group: 'sorted-set',
    code: 359,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => rank(keyspace, args, 'zrevrank'),
  }),
  command({
    syntax: 'ZPOPMIN key [count]',
    summary: 'Take the lowest',
    group: 'sorted-set',
    code: 360,
    since: 3,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW access delete')],
    returnsValues: true,
    run: (keyspace, args) => pop(keyspace, args, 'MIN'),
  }),
  command({
    syntax: 'ZPOPMAX key [count]',
    summary: 'Take the highest',
    group: 'sorted-set',
    code: 361,
    since: 3,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW access delete')],
    returnsValues: true,
    run: (keyspace, args) => pop(keyspace, args, 'MAX'),
  }),
  command({
    syntax: 'ZMPOP numkeys key ... (MIN|MAX) [COUNT count]',
    summary: 'Take from the first sorted set that exists',
    group: 'sorted-set',
    code: 362,
    since: 3,
    flags: ['write'],
    keys: [countedKeys(1, 'RW access delete')],
    event: (args) => `zpop${wordAfterCountedKeys(args, 0).toLowerCase()}`,
    returnsValues: true,
    run: popFromFirst,
  }),
  command({
    syntax: 'ZRANDMEMBER key [count [WITHSCORES]]',
    summary: 'Return random members',
    group: 'sorted-set',
    code: 363,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: choose,
  }),
  command({
    syntax: 'ZSCAN key cursor [MATCH pattern] [COUNT count]',
    summary: 'List members in parts',
    group: 'sorted-set',
    code: 364,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: scan,
  }),
];

const NAN_SCORE = new ErrorReply('ERR resulting score is not a number (NaN)');
const XX_AND_NX = new ErrorReply('ERR XX and NX options at the same time are not compatible');
const GT_LT_AND_NX = new ErrorReply('ERR GT, LT, and/or NX options at the same time are not compatible');
const ONE_INCREMENT = new ErrorReply('ERR INCR option supports a single increment-element pair');
const NOT_POSITIVE = new ErrorReply('ERR value is out of range, must be positive');
const NO_KEYS = new ErrorReply('ERR numkeys should be greater than 0');
const COUNT_TOO_LOW = new ErrorReply('ERR count should be greater than 0');

type AddOption = 'NX' | 'XX' | 'GT' | 'LT' | 'CH' | 'INCR';
const ADD_OPTIONS: ReadonlySet<string> = new Set<AddOption>(['NX', 'XX', 'GT', 'LT', 'CH', 'INCR']);
const NO_OPTIONS: ReadonlySet<AddOption> = new Set();

function openSorted(keyspace: Keyspace, args: readonly string[]): SortedSet {
  return new SortedSet(keyspace, args[0] as string);
}

function add(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  let options = NO_OPTIONS;
  let first = 1;
  // Digits and signs come before all letters.
  for (; first < args.length && (args[first] as string).charAt(0) >= 'A'; first += 1) {
    const word = (args[first] as string).toUpperCase();
    if (!ADD_OPTIONS.has(word)) break;
    options = new Set(options).add(word as AddOption);
  }
  const words = args.length - first;
  if (words === 0 || words % 2 !== 0) return SYNTAX_ERROR;
  if (options.has('NX') && options.has('XX')) return XX_AND_NX;
  const comparing = Number(options.has('GT')) + Number(options.has('LT')) + Number(options.has('NX'));
  if (comparing > 1) return GT_LT_AND_NX;
  if (options.has('INCR') && words > 2) return ONE_INCREMENT;
  const entries: ScoredMember[] = [];
  for (let index = first; index < args.length; index += 2) {
    const value = parseDouble(args[index] as string);
    if (value === undefined) return NOT_A_FLOAT;
    entries.push({ score: value, member: args[index + 1] as string });
  }
  return options.has('INCR')
    ? increase(keyspace, args[0] as string, entries[0] as ScoredMember, options)
    : addAll(keyspace, args[0] as string, entries, options);
}

/** For what adds members in other words, such as `GEOADD`, too. */
export function addAll(
  keyspace: Keyspace,
  key: string,
  entries: readonly ScoredMember[],
  options: ReadonlySet<AddOption>,
): Reply | LongWork {
  if (entries.some(({ member }) => member.length > STRING_BYTES_MAX)) return STRING_TOO_LONG;
  const set = new SortedSet(keyspace, key);
  keyspace.chargeWork(entries.length);
  return changeEach(set, entries.length, COST.sortedChange, (index) => {
    const entry = entries[index] as ScoredMember;
    const before = set.scoreOf(entry.member);
    if (!isWanted(entry.score, before, options)) return false;
    set.put(entry, before);
    return before === undefined || (before !== entry.score && options.has('CH'));
  });
}

function isWanted(value: number, before: number | undefined, options: ReadonlySet<AddOption>): boolean {
  if (before === undefined) return !options.has('XX');
  if (options.has('NX')) return false;
  return !(options.has('GT') && value <= before) && !(options.has('LT') && value >= before);
}

function increaseBy(keyspace: Keyspace, args: readonly string[]): Reply {
  const amount = parseDouble(args[1] as string);
  if (amount === undefined) return NOT_A_FLOAT;
  return increase(keyspace, args[0] as string, { score: amount, member: args[2] as string }, NO_OPTIONS);
}

/** Nil when the options say that nothing is to be done. */
function increase(
  keyspace: Keyspace,
  key: string,
  { member, score: amount }: ScoredMember,
  options: ReadonlySet<AddOption>,
): Reply {
  if (member.length > STRING_BYTES_MAX) return STRING_TOO_LONG;
  const set = new SortedSet(keyspace, key);
  const before = set.scoreOf(member);
  if (before !== undefined && options.has('NX')) return null;
  const sum = before === undefined ? amount : before + amount;
  if (Number.isNaN(sum)) return NAN_SCORE;
  if (!isWanted(sum, before, options)) return null;
  set.put({ member, score: sum }, before);
  set.save();
  return new Double(sum);
}

function remove(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  const set = openSorted(keyspace, args);
  keyspace.chargeWork(args.length / 2);
  return changeEach(set, args.length - 1, COST.sortedChange, (index) =>
    set.remove(args[index + 1] as string),
  );
}

function score(keyspace: Keyspace, args: readonly string[]): Reply {
  return scoreReply(openSorted(keyspace, args).scoreOf(args[1] as string));
}

function scores(keyspace: Keyspace, args: readonly string[]): Reply {
  const set = openSorted(keyspace, args);
  keyspace.chargeWork(args.length / 8);
  return args.slice(1).map((member) => scoreReply(set.scoreOf(member)));
}

function scoreReply(value: number | undefined): Reply {
  return value === undefined ? null : new Double(value);
}

function rank(keyspace: Keyspace, args: readonly string[], name: 'zrank' | 'zrevrank'): Reply {
  if (args.length > 3) return wrongArity(name);
  const withScore = args.length === 3;
  if (withScore && args[2]?.toUpperCase() !== 'WITHSCORE') return SYNTAX_ERROR;
  const set = openSorted(keyspace, args);
  const found = set.rankOf(args[1] as string);
  if (found === undefined) return withScore ? NULL_ARRAY : null;
  const position = name === 'zrank' ? found.rank : set.length - 1 - found.rank;
  return withScore ? [position, new Double(found.score)] : position;
}

export type End = 'MIN' | 'MAX';

function pop(keyspace: Keyspace, args: readonly string[], end: End): Reply {
  if (args.length > 2) return SYNTAX_ERROR;
  const countText = args[1];
  const count = countText === undefined ? 1 : parseInteger(countText);
  if (count === undefined || count < 0) return NOT_POSITIVE;
  const popped = take(keyspace, openSorted(keyspace, args), Number(count), end);
  if (popped instanceof ErrorReply) return popped;
  // Without a count there are no pairs in RESP3 either.
  return countText === undefined ? popped.flat() : new PairsReply(popped);
}

/** What `ZMPOP` and `BZMPOP` take. */
export interface MultiPop {
  readonly keys: readonly string[];
  readonly end: End;
  readonly count: number;
}

/** `count key... MIN|MAX [COUNT count]`, from a place among the arguments on. */
export function parseMultiPop(args: readonly string[], from: number): MultiPop | ErrorReply {
  const keys = parseInteger(args[from] ?? '');
  if (keys === undefined || keys < 1) return NO_KEYS;
  const endAt = from + Number(keys) + 1;
  const end = args[endAt]?.toUpperCase();
  if (end !== 'MIN' && end !== 'MAX') return SYNTAX_ERROR;
  let count: number | undefined;
  for (let index = endAt + 1; index < args.length; index += 2) {
    const text = args[index + 1];
    if (count !== undefined || args[index]?.toUpperCase() !== 'COUNT' || text === undefined)
      return SYNTAX_ERROR;
    const given = parseInteger(text);
    if (given === undefined || given < 1) return COUNT_TOO_LOW;
    count = Number(given);
  }
  return { keys: args.slice(from + 1, endAt), end, count: count ?? 1 };
}

function popFromFirst(keyspace: Keyspace, args: readonly string[]): Reply {
  const request = parseMultiPop(args, 0);
  if (request instanceof ErrorReply) return request;
  for (const key of request.keys) {
    const set = new SortedSet(keyspace, key);
    if (set.length === 0) continue;
    const popped = take(keyspace, set, request.count, request.end);
    return popped instanceof ErrorReply ? popped : [key, popped];
  }
  return NULL_ARRAY;
}

/** Removes members from one end, the outermost first, and leaves so many that are farther out. */
export function take(
  keyspace: Keyspace,
  set: SortedSet,
  countMax: number,
  end: End,
  left = 0,
): [Reply, Reply][] | ErrorReply {
  const count = Math.min(countMax, set.length - left);
  const from = end === 'MIN' ? left : set.length - left - count;
  const bytes = set.bytesBetween(from, from + count);
  if (bytes > poppedBytesMax(count)) return REPLY_TOO_LONG;
  const refusal = refuseCost(
    keyspace,
    count * COST.read + set.removalSize(from, from + count) * COST.change + bytes * COST.byte,
  );
  if (refusal !== undefined) return refusal;
  const taken = set.slice(from, from + count, end === 'MIN' ? 1 : -1).map(pairReply);
  set.removeRange(from, from + count);
  set.save();
  return taken;
}

export function pairReply(entry: ScoredMember): [Reply, Reply] {
  return [entry.member, new Double(entry.score)];
}

/** With a negative count members may come more than once. */
function choose(keyspace: Keyspace, args: readonly string[], context: Context): Reply | LongWork {
  if (args.length === 1) {
    const set = openSorted(keyspace, args);
    return set.length === 0 ? null : set.at(Math.floor(context.random * set.length)).member;
  }
  const choice = parseChoice(args, 'WITHSCORES');
  const set = openSorted(keyspace, args);
  return answerChoice(
    {
      length: set.length,
      at: (position) => set.at(position),
      bytesOf: ({ member }) => member.length,
      reply: (entries) =>
        choice.isInPairs ? new PairsReply(entries.map(pairReply)) : entries.map(({ member }) => member),
    },
    choice.count,
    context.random,
  );
}

function scan(keyspace: Keyspace, args: readonly string[]): Reply {
  const cursor = cursorArgument(args[1] as string);
  const set = openSorted(keyspace, args);
  if (set.length === 0) return EMPTY_SCAN;
  const options = new ArgumentReader(args, 2).options(SCAN_OPTIONS);
  return scanCollection(keyspace, set, cursor, options, ({ member, score }) => [member, doubleText(score)]);
}

function addEvent(args: readonly string[]): string {
  const afterConditions = args.slice(1).find((arg) => !/^(?:nx|xx|gt|lt|ch)$/i.test(arg));
  return afterConditions?.toUpperCase() === 'INCR' ? 'zincr' : 'zadd';
}
