/** Lists: elements in an order, taken and added at both ends. */
import { wrongArity } from '../../declaration/command.ts';
import type { Command } from '../../declaration/command.ts';
import { ListElements } from '../../collections/list.ts';
import { NOT_AN_INTEGER, NO_SUCH_KEY, STRING_TOO_LONG, SYNTAX_ERROR } from '../../error-replies.ts';
import { parseInteger } from '../../../redis/integer.ts';
import { LIST_ELEMENTS_MAX, STEP_COST, STRING_BYTES_MAX } from '../../limits.ts';
import { ErrorReply, limitError, NULL_ARRAY, OK } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import { poppedBytesMax } from '../../work/reply-size.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { answerRange, changeEach, COST, LongWork, REPLY_TOO_LONG, type Steps } from '../../work/long-work.ts';
import { command } from '../../declaration/declaration.ts';
import { countedKeys, keyAt } from '../../declaration/key-specs.ts';
import { wordAfterCountedKeys } from '../../declaration/command-keys.ts';
import { type Notification } from '../../declaration/notifications.ts';

export type End = 'LEFT' | 'RIGHT';

export const LIST_COMMANDS: readonly Command[] = [
  command({
    syntax: 'LPUSH key element ...',
    summary: 'Add at the head',
    group: 'list',
    code: 288,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    run: (keyspace, args) => push(keyspace, args, 'LEFT'),
  }),
  command({
    syntax: 'RPUSH key element ...',
    summary: 'Add at the tail',
    group: 'list',
    code: 289,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    run: (keyspace, args) => push(keyspace, args, 'RIGHT'),
  }),
  command({
    syntax: 'LPUSHX key element ...',
    summary: 'Add at the head if the list exists',
    group: 'list',
    code: 290,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    event: 'lpush',
    run: (keyspace, args) => pushX(keyspace, args, 'LEFT'),
  }),
  command({
    syntax: 'RPUSHX key element ...',
    summary: 'Add at the tail if the list exists',
    group: 'list',
    code: 291,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    event: 'rpush',
    run: (keyspace, args) => pushX(keyspace, args, 'RIGHT'),
  }),
  command({
    syntax: 'LPOP key [count]',
    summary: 'Take from the head',
    group: 'list',
    code: 292,
    since: 3,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW access delete')],
    returnsValues: true,
    run: (keyspace, args) => pop(keyspace, args, 'LEFT'),
  }),
  command({
    syntax: 'RPOP key [count]',
    summary: 'Take from the tail',
    group: 'list',
    code: 293,
    since: 3,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW access delete')],
    returnsValues: true,
    run: (keyspace, args) => pop(keyspace, args, 'RIGHT'),
  }),
  command({
    syntax: 'LLEN key',
    summary: 'Count the elements',
    group: 'list',
    code: 294,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run: (keyspace, args) => listOf(keyspace, args).length,
  }),
  command({
    syntax: 'LRANGE key start stop',
    summary: 'Return a range',
    group: 'list',
    code: 295,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: range,
  }),
  command({
    syntax: 'LINDEX key index',
    summary: 'Return one element',
    group: 'list',
    code: 296,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: elementAt,
  }),
  command({
    syntax: 'LSET key index element',
    summary: 'Replace one element',
    group: 'list',
    code: 297,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW update')],
    run: replace,
  }),
  command({
    syntax: 'LINSERT key (BEFORE|AFTER) pivot element',
    summary: 'Add beside another element',
    group: 'list',
    code: 298,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW insert')],
    run: insert,
  }),
  command({
    syntax: 'LREM key count element',
    summary: 'Delete equal elements',
    group: 'list',
    code: 299,
    since: 3,
    flags: ['write'],
    keys: [keyAt(1, 'RW delete')],
    run: removeEqual,
  }),
  command({
    syntax: 'LTRIM key start stop',
    summary: 'Keep only a range',
    group: 'list',
    code: 300,
    since: 3,
    flags: ['write'],
    keys: [keyAt(1, 'RW delete')],
    run: trim,
  }),
  command({
    syntax: 'LPOS key element [RANK rank] [COUNT count] [MAXLEN length]',
    summary: 'Find the positions of an element',
    group: 'list',
    code: 301,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: findPositions,
  }),
  command({
    syntax: 'LMOVE source destination (LEFT|RIGHT) (LEFT|RIGHT)',
    summary: 'Move an element to another list',
    group: 'list',
    code: 302,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW access delete'), keyAt(2, 'RW insert')],
    notifications: ([source, destination, from, to]) => moveNotifications(source, destination, from, to),
    returnsValues: true,
    run: (keyspace, [from, to, source, target]) =>
      moveBetween(keyspace, from as string, to as string, endOf(source), endOf(target)),
  }),
  command({
    syntax: 'RPOPLPUSH source destination',
    summary: 'Move the tail to the head of another list',
    group: 'list',
    code: 303,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW access delete'), keyAt(2, 'RW insert')],
    notifications: ([source, destination]) => moveNotifications(source, destination, 'RIGHT', 'LEFT'),
    returnsValues: true,
    run: (keyspace, [from, to]) => moveBetween(keyspace, from as string, to as string, 'RIGHT', 'LEFT'),
  }),
  command({
    syntax: 'LMPOP numkeys key ... (LEFT|RIGHT) [COUNT count]',
    summary: 'Take from the first list that exists',
    group: 'list',
    code: 304,
    since: 3,
    flags: ['write'],
    keys: [countedKeys(1, 'RW access delete')],
    event: (args) => popEvent(wordAfterCountedKeys(args, 0)),
    returnsValues: true,
    run: popFromFirst,
  }),
];

const NOT_POSITIVE = new ErrorReply('ERR value is out of range, must be positive');
const INDEX_OUT_OF_RANGE = new ErrorReply('ERR index out of range');
const NO_KEYS = new ErrorReply('ERR numkeys should be greater than 0');
const NO_COUNT = new ErrorReply('ERR count should be greater than 0');
const RANK_ZERO = new ErrorReply(
  "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start " +
    'from the end of the list',
);
const RANK_OUT_OF_RANGE = new ErrorReply(
  'ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807',
);
const INT64_MIN = -(2n ** 63n);
const NEGATIVE_COUNT = new ErrorReply("ERR COUNT can't be negative");
const NEGATIVE_MAXLEN = new ErrorReply("ERR MAXLEN can't be negative");
const TOO_MANY_ELEMENTS = limitError(
  `ERR too many elements: a command about a list finds or takes at most ${LIST_ELEMENTS_MAX}, use several commands`,
);

/** So many elements that are read in their order are one unit of work. */
const READ_ELEMENTS = 32;
/** An element that is only compared costs less than one in a reply. */
const COMPARISON_COST = COST.read / 4;
const REMOVED_PER_STEP = STEP_COST / COST.change;

function listOf(keyspace: Keyspace, args: readonly string[]): ListElements {
  return new ListElements(keyspace, args[0] as string);
}

function push(keyspace: Keyspace, args: readonly string[], end: End): Reply | LongWork {
  if (args.some((element) => element.length > STRING_BYTES_MAX)) return STRING_TOO_LONG;
  const list = listOf(keyspace, args);
  keyspace.chargeWork(args.length / 4);
  const add = (index: number): true => {
    list.insert(end === 'LEFT' ? 0 : list.length, args[index + 1] as string);
    return true;
  };
  return changeEach(list, args.length - 1, COST.lookup, add, list.length);
}

function pushX(keyspace: Keyspace, args: readonly string[], end: End): Reply | LongWork {
  return listOf(keyspace, args).length === 0 ? 0 : push(keyspace, args, end);
}

function pop(keyspace: Keyspace, args: readonly string[], end: End): Reply {
  if (args.length > 2) return wrongArity(end === 'LEFT' ? 'lpop' : 'rpop');
  const count = args.length === 1 ? 1 : countOf(args[1]);
  if (count === undefined) return NOT_POSITIVE;
  const list = listOf(keyspace, args);
  if (args.length === 1) return list.length === 0 ? null : takeOne(list, end);
  return list.length === 0 ? NULL_ARRAY : take(keyspace, list, end, count);
}

/** A number of elements, which may be 0; undefined for anything else. */
function countOf(text: string | undefined): number | undefined {
  const count = parseInteger(text ?? '');
  return count === undefined || count < 0 ? undefined : Number(count);
}

/** Takes the element at an end of a list that has some. */
function takeOne(list: ListElements, end: End): string {
  const position = end === 'LEFT' ? 0 : list.length - 1;
  const element = list.get(position);
  list.remove(position, position + 1);
  list.save();
  return element;
}

/** Takes up to `count` elements at an end, the outermost first, and leaves so many that are farther out. */
export function take(
  keyspace: Keyspace,
  list: ListElements,
  end: End,
  count: number,
  left = 0,
): readonly string[] | ErrorReply {
  const taken = Math.min(count, list.length - left);
  const from = end === 'LEFT' ? left : list.length - left - taken;
  const elements = elementsBetween(keyspace, list, from, from + taken);
  if (elements instanceof ErrorReply) return elements;
  list.remove(from, from + taken);
  list.save();
  return end === 'LEFT' ? elements : elements.toReversed();
}

function elementsBetween(
  keyspace: Keyspace,
  list: ListElements,
  from: number,
  to: number,
): string[] | ErrorReply {
  if (from >= to) return [];
  if (to - from > LIST_ELEMENTS_MAX) return TOO_MANY_ELEMENTS;
  if (list.bytesBetween(from, to) > poppedBytesMax(to - from)) return REPLY_TOO_LONG;
  if (to - from === 1) return [list.get(from)];
  keyspace.chargeWork((to - from) / READ_ELEMENTS);
  return list.slice(from, to);
}

/** Where a range begins, and where it ends: behind its last element. Negative positions count from the end. */
function rangeOf(
  length: number,
  first: string | undefined,
  last: string | undefined,
): { readonly from: number; readonly to: number } | undefined {
  const start = parseInteger(first ?? '');
  const stop = parseInteger(last ?? '');
  if (start === undefined || stop === undefined) return undefined;
  const from = Math.max(0, positionOf(length, Number(start)));
  const to = Math.min(length, positionOf(length, Number(stop)) + 1);
  return from < to ? { from, to } : { from: 0, to: 0 };
}

function positionOf(length: number, index: number): number {
  return index < 0 ? length + index : index;
}

function range(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  if (rangeOf(0, args[1], args[2]) === undefined) return NOT_AN_INTEGER;
  const list = listOf(keyspace, args);
  const { from, to } = rangeOf(list.length, args[1], args[2]) ?? { from: 0, to: 0 };
  return answerRange(keyspace, to - from, list.bytesBetween(from, to), (first, end) =>
    list.slice(from + first, from + end),
  );
}

function trim(keyspace: Keyspace, args: readonly string[]): Reply {
  if (rangeOf(0, args[1], args[2]) === undefined) return NOT_AN_INTEGER;
  const list = listOf(keyspace, args);
  const { from, to } = rangeOf(list.length, args[1], args[2]) ?? { from: 0, to: 0 };
  list.remove(to, list.length);
  list.remove(0, from);
  list.save();
  return OK;
}

/** Redis looks for the key before it looks at the index. */
function elementAt(keyspace: Keyspace, args: readonly string[]): Reply {
  const list = listOf(keyspace, args);
  if (list.length === 0) return null;
  const index = parseInteger(args[1] as string);
  if (index === undefined) return NOT_AN_INTEGER;
  const position = positionOf(list.length, Number(index));
  return position < 0 || position >= list.length ? null : list.get(position);
}

function replace(keyspace: Keyspace, args: readonly string[]): Reply {
  const [, index, element] = args as [string, string, string];
  if (element.length > STRING_BYTES_MAX) return STRING_TOO_LONG;
  const list = listOf(keyspace, args);
  if (list.length === 0) return NO_SUCH_KEY;
  const parsed = parseInteger(index);
  if (parsed === undefined) return NOT_AN_INTEGER;
  const position = positionOf(list.length, Number(parsed));
  if (position < 0 || position >= list.length) return INDEX_OUT_OF_RANGE;
  list.replace(position, element);
  list.save();
  return OK;
}

function insert(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  const [, where, pivot, element] = args as [string, string, string, string];
  const side = where.toUpperCase();
  if (side !== 'BEFORE' && side !== 'AFTER') return SYNTAX_ERROR;
  if (element.length > STRING_BYTES_MAX) return STRING_TOO_LONG;
  const list = listOf(keyspace, args);
  if (list.length === 0) return 0;
  return searching(list, insertBeside(keyspace, list, side, pivot, element));
}

function* insertBeside(
  keyspace: Keyspace,
  list: ListElements,
  side: string,
  pivot: string,
  element: string,
): Steps {
  const found = yield* matches(keyspace, list, { element: pivot, direction: 1, skipped: 0, count: 1 });
  if (found instanceof ErrorReply) return found;
  const position = found[0];
  if (position === undefined) return -1;
  list.insert(side === 'BEFORE' ? position : position + 1, element);
  list.save();
  return list.length;
}

interface Search {
  readonly element: string;
  readonly direction: 1 | -1;
  /** So many of the first matches do not count. */
  readonly skipped: number;
  readonly count: number;
  /** So many elements are compared. */
  readonly lengthMax?: number;
}

/** Most searches end in their first step, however long the list is. That step changes nothing unless it is the last. */
function searching(list: ListElements, steps: Steps): Reply | LongWork {
  const first = steps.next();
  return first.done === true
    ? first.value
    : new LongWork(list.length * COMPARISON_COST + list.bytes * COST.byte, steps);
}

/** The positions of equal elements, in the direction of the search. */
function* matches(keyspace: Keyspace, list: ListElements, search: Search): Steps<number[] | ErrorReply> {
  const { element, direction, skipped, count, lengthMax = list.length } = search;
  const found: number[] = [];
  let left = skipped;
  let compared = 0;
  let cost = 0;
  const first = direction === 1 ? 0 : list.length - 1;
  for (const each of list.from(first, direction)) {
    if (compared >= lengthMax || found.length >= count) break;
    if (found.length > LIST_ELEMENTS_MAX) return TOO_MANY_ELEMENTS;
    cost += COMPARISON_COST + each.length * COST.byte;
    if (cost > STEP_COST) {
      cost = 0;
      yield;
    }
    if (each === element) {
      if (left > 0) left -= 1;
      else found.push(first + direction * compared);
    }
    compared += 1;
  }
  keyspace.chargeWork(compared / READ_ELEMENTS);
  return found;
}

/** With a negative count the last ones go, with 0 all. */
function removeEqual(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  const count = parseInteger(args[1] as string);
  if (count === undefined) return NOT_AN_INTEGER;
  const list = listOf(keyspace, args);
  return searching(list, removeMatches(keyspace, list, args[2] as string, Number(count)));
}

function* removeMatches(keyspace: Keyspace, list: ListElements, element: string, count: number): Steps {
  const found = yield* matches(keyspace, list, {
    element,
    direction: count < 0 ? -1 : 1,
    skipped: 0,
    count: count === 0 ? Number.POSITIVE_INFINITY : Math.abs(count),
  });
  if (found instanceof ErrorReply) return found;
  // From the last one on, so that the positions of the others stay; those side by side go together.
  const positions = count < 0 ? found : found.toReversed();
  for (let index = 0, runs = 0; index < positions.length; runs += 1) {
    if (positions.length > REMOVED_PER_STEP && runs % REMOVED_PER_STEP === 0) yield;
    const last = positions[index] as number;
    let first = last;
    for (index += 1; positions[index] === first - 1; index += 1) first -= 1;
    list.remove(first, last + 1);
  }
  keyspace.chargeWork(positions.length / 2);
  list.save();
  return positions.length;
}

interface PositionOptions {
  rank: number;
  /** Undefined for the one position alone. */
  count: number | undefined;
  lengthMax: number;
}

function findPositions(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  const options = parsePositions(args);
  if (options instanceof ErrorReply) return options;
  const list = listOf(keyspace, args);
  return searching(list, positionsOf(keyspace, list, args[1] as string, options));
}

function* positionsOf(
  keyspace: Keyspace,
  list: ListElements,
  element: string,
  { rank, count, lengthMax }: PositionOptions,
): Steps {
  const found = yield* matches(keyspace, list, {
    element,
    direction: rank < 0 ? -1 : 1,
    skipped: Math.abs(rank) - 1,
    count: count === 0 ? Number.POSITIVE_INFINITY : (count ?? 1),
    lengthMax: lengthMax === 0 ? list.length : lengthMax,
  });
  if (found instanceof ErrorReply || count !== undefined) return found;
  return found[0] ?? null;
}

function parsePositions(args: readonly string[]): PositionOptions | ErrorReply {
  const options: PositionOptions = { rank: 1, count: undefined, lengthMax: 0 };
  for (let index = 2; index < args.length; index += 2) {
    const value = args[index + 1];
    if (value === undefined) return SYNTAX_ERROR;
    switch ((args[index] as string).toUpperCase()) {
      case 'RANK': {
        const rank = parseInteger(value);
        if (rank === undefined) return NOT_AN_INTEGER;
        if (rank === INT64_MIN) return RANK_OUT_OF_RANGE;
        if (rank === 0) return RANK_ZERO;
        options.rank = Number(rank);
        break;
      }
      case 'COUNT':
        options.count = countOf(value);
        if (options.count === undefined) return NEGATIVE_COUNT;
        break;
      case 'MAXLEN': {
        const lengthMax = countOf(value);
        if (lengthMax === undefined) return NEGATIVE_MAXLEN;
        options.lengthMax = lengthMax;
        break;
      }
      default:
        return SYNTAX_ERROR;
    }
  }
  return options;
}

/** Undefined unless it is `LEFT` or `RIGHT`. */
export function endOf(text: string | undefined): End | undefined {
  const end = text?.toUpperCase();
  return end === 'LEFT' || end === 'RIGHT' ? end : undefined;
}

/** Takes an element from an end of a list, and adds it at an end of another one, or of the same. `left` as in `take`. */
export function moveBetween(
  keyspace: Keyspace,
  source: string,
  target: string,
  from: End | undefined,
  to: End | undefined,
  left = 0,
): Reply {
  if (from === undefined || to === undefined) return SYNTAX_ERROR;
  const list = new ListElements(keyspace, source);
  if (list.length === 0) return null;
  // Refuses the command if the other key is no list, before anything changes.
  if (source !== target) keyspace.findOf('list', target);
  const position = from === 'LEFT' ? left : list.length - 1 - left;
  const element = list.get(position);
  list.remove(position, position + 1);
  if (source !== target) list.save();
  const receiver = source === target ? list : new ListElements(keyspace, target);
  receiver.insert(to === 'LEFT' ? 0 : receiver.length, element);
  receiver.save();
  return element;
}

/** What `LMPOP` and `BLMPOP` take. */
export interface MultiPop {
  readonly keys: readonly string[];
  readonly end: End;
  readonly count: number;
}

/** The number of keys stands at `from`. */
export function parseMultiPop(args: readonly string[], from: number): MultiPop | ErrorReply {
  const numberOfKeys = countOf(args[from]);
  if (numberOfKeys === undefined || numberOfKeys === 0) return NO_KEYS;
  const endAt = from + 1 + numberOfKeys;
  const end = endOf(args[endAt]);
  if (end === undefined) return SYNTAX_ERROR;
  const keys = args.slice(from + 1, endAt);
  if (args.length === endAt + 1) return { keys, end, count: 1 };
  if (args[endAt + 1]?.toUpperCase() !== 'COUNT' || args.length === endAt + 2) return SYNTAX_ERROR;
  const count = countOf(args[endAt + 2]);
  if (count === undefined || count === 0) return NO_COUNT;
  return args.length > endAt + 3 ? SYNTAX_ERROR : { keys, end, count };
}

function popFromFirst(keyspace: Keyspace, args: readonly string[]): Reply {
  const request = parseMultiPop(args, 0);
  return request instanceof ErrorReply ? request : multiPop(keyspace, request);
}

/** Takes elements of the first list that has some. */
function multiPop(keyspace: Keyspace, { keys, end, count }: MultiPop): Reply {
  keyspace.chargeWork(keys.length / 4);
  for (const key of keys) {
    const list = new ListElements(keyspace, key);
    if (list.length === 0) continue;
    const elements = take(keyspace, list, end, count);
    return elements instanceof ErrorReply ? elements : [key, elements];
  }
  return NULL_ARRAY;
}

/** `end` is LEFT or RIGHT in any case. */
export function popEvent(end: string): string {
  return endOf(end) === 'LEFT' ? 'lpop' : 'rpop';
}

export function moveNotifications(
  source: string,
  destination: string,
  from: string,
  to: string,
): Notification[] {
  return [
    [endOf(to) === 'LEFT' ? 'lpush' : 'rpush', destination],
    [popEvent(from), source],
  ];
}
