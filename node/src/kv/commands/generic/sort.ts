/** `SORT`: the elements of a list, a set or a sorted set, by their own value or by that of a key named after each. */
import type { Command, Context } from '../../declaration/command.ts';
import { openHash } from '../../collections/hash.ts';
import { ListElements } from '../../collections/list.ts';
import { SortedSet } from '../../collections/sorted-set.ts';
import { openSet } from '../../collections/set.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR, WRONG_TYPE } from '../../error-replies.ts';
import { parseInteger } from '../../../redis/integer.ts';
import { LIST_ELEMENTS_MAX, REPLY_BYTES_MAX, SORT_ELEMENTS_MAX } from '../../limits.ts';
import { ErrorReply, limitError } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import type { ValueType } from '../../heap/value-type.ts';
import {
  COST,
  inBatches,
  LongWork,
  REPLY_TOO_LONG,
  refuseCost,
  runAtOnce,
  type Steps,
} from '../../work/long-work.ts';
import { sortInSteps } from '../../work/sort-in-steps.ts';
import { RefusedCommand } from '../../refused-command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAfter, keyAt } from '../../declaration/key-specs.ts';
import { optionValuePositions } from '../../declaration/command-keys.ts';

export const SORT_COMMANDS: readonly Command[] = [
  command({
    syntax:
      'SORT key [BY pattern] [LIMIT offset count] [GET pattern] ... [ASC|DESC] [ALPHA] [STORE destination]',
    summary: 'Sort the elements of a collection',
    group: 'generic',
    code: 310,
    since: 3,
    flags: ['write', 'denyoom'],
    categories: ['set', 'sortedset', 'list', 'dangerous'],
    keys: [keyAt(1, 'RO access'), keyAfter('STORE', 2, 'OW update')],
    event: 'sortstore',
    returnsValues: true,
    optionWithKeyPattern,
    run: (keyspace, args, context) => sort(keyspace, args, context, true),
  }),
  command({
    syntax: 'SORT_RO key [BY pattern] [LIMIT offset count] [GET pattern] ... [ASC|DESC] [ALPHA]',
    summary: 'Sort without storing',
    group: 'generic',
    code: 311,
    since: 3,
    flags: ['readonly'],
    categories: ['set', 'sortedset', 'list', 'dangerous'],
    keys: [keyAt(1, 'RO access')],
    optionWithKeyPattern,
    run: (keyspace, args, context) => sort(keyspace, args, context, false),
  }),
];

/** What is sorted: a collection as each type opens it. */
interface Sortable {
  readonly length: number;
  /** In its own order, or the other way round; with `BY nosort` that order stays. */
  elements(isReversed: boolean): Iterable<string>;
}

/** The types whose elements can be sorted. */
const SORTABLE: Readonly<Partial<Record<ValueType, (keyspace: Keyspace, key: string) => Sortable>>> = {
  list: (keyspace, key) => {
    const list = new ListElements(keyspace, key);
    const { length } = list;
    return {
      length,
      elements: (isReversed) => (isReversed ? list.from(length - 1, -1) : list.from(0)),
    };
  },
  zset: (keyspace, key) => {
    const set = new SortedSet(keyspace, key);
    return { length: set.length, elements: (isReversed) => set.members(isReversed ? -1 : 1) };
  },
  // As in Redis, a set is never reversed.
  set: (keyspace, key) => {
    const set = openSet(keyspace, key);
    return { length: set.length, elements: () => set.names() };
  },
};

const NO_NUMBER = new ErrorReply("ERR One or more scores can't be converted into double");
const TOO_MANY = limitError(`ERR too many elements: SORT sorts at most ${SORT_ELEMENTS_MAX}`);
const TOO_LONG = limitError(`ERR SORT answers with at most ${LIST_ELEMENTS_MAX} values: use LIMIT`);

interface SortOptions {
  isDescending: boolean;
  isAlphabetic: boolean;
  offset: number;
  /** Negative: all. */
  count: number;
  by: string | undefined;
  /** A pattern without a place for the element was given: it is the same for all, and leaves them in their order. */
  isUnsorted: boolean;
  readonly patterns: string[];
  target: string | undefined;
}

function sort(
  keyspace: Keyspace,
  args: readonly string[],
  context: Context,
  mayStore: boolean,
): Reply | LongWork {
  const options = parseSort(args, mayStore);
  if (options instanceof ErrorReply) return options;
  const key = args[0] as string;
  const record = keyspace.find(key);
  const open = record === undefined ? undefined : SORTABLE[record.type];
  if (record !== undefined && open === undefined) return WRONG_TYPE;
  if (
    record?.type === 'set' &&
    options.isUnsorted &&
    (options.target !== undefined || context.isInScript === true)
  ) {
    // What is stored has to have an order.
    options.by = undefined;
    options.isUnsorted = false;
    options.isAlphabetic = true;
  }
  const sortable = open?.(keyspace, key) ?? { length: 0, elements: () => [] };
  const { length } = sortable;
  const { by, count, offset, isUnsorted, patterns } = options;
  const end = count < 0 ? length : Math.min(length, offset + count);
  const lookups = Math.max(0, end - offset) * patterns.length;
  if (!isUnsorted && length > SORT_ELEMENTS_MAX) return TOO_MANY;
  if (Math.max(end, lookups) > LIST_ELEMENTS_MAX) return TOO_LONG;
  const cost = (isUnsorted ? end * COST.read : length * COST.change) + lookups * COST.lookup;
  const steps = answer(keyspace, sortable, end, options);
  // Keys that are found later are those of one moment only while the log waits.
  const mayPause = mayStore || (lookups === 0 && (by === undefined || isUnsorted));
  return mayPause ? new LongWork(cost, steps) : (refuseCost(keyspace, cost) ?? runAtOnce(steps));
}

/** `end`: the position behind the last element that is wanted. */
function* answer(keyspace: Keyspace, sortable: Sortable, end: number, options: SortOptions): Steps {
  const { offset, isDescending, isUnsorted, patterns, target } = options;
  const ordered = isUnsorted ? sortable.elements(isDescending) : yield* sorted(keyspace, sortable, options);
  if (ordered instanceof ErrorReply) return ordered;
  const elements = yield* gather(Iterator.from(ordered).take(end));
  const chosen = elements.slice(offset);
  const values =
    patterns.length === 0
      ? chosen
      : yield* gather(
          chosen
            .values()
            .flatMap((element) =>
              patterns.values().map((pattern) => valueFor(keyspace, pattern, element) ?? null),
            ),
        );
  if (target === undefined) return values;
  const list = new ListElements(keyspace, target, 'new');
  for (const batch of inBatches(values, textCost)) {
    for (const value of batch) list.insert(list.length, value ?? '');
    yield;
  }
  list.save();
  return values.length;
}

function textCost(text: string | null): number {
  return COST.lookup + (text?.length ?? 0) * COST.byte;
}

/** Refuses the command when the texts take too much of the JavaScript heap. */
function* gather<Text extends string | null>(texts: Iterable<Text>): Steps<Text[]> {
  const gathered: Text[] = [];
  let bytes = 0;
  for (const batch of inBatches(texts, textCost)) {
    for (const text of batch) bytes += text?.length ?? 0;
    if (bytes > REPLY_BYTES_MAX) throw new RefusedCommand(REPLY_TOO_LONG);
    gathered.push(...batch);
    yield;
  }
  return gathered;
}

function parseSort(args: readonly string[], mayStore: boolean): SortOptions | ErrorReply {
  const options: SortOptions = {
    isDescending: false,
    isAlphabetic: false,
    offset: 0,
    count: -1,
    by: undefined,
    isUnsorted: false,
    patterns: [],
    target: undefined,
  };
  for (let index = 1; index < args.length; index += 1) {
    const word = (args[index] as string).toUpperCase();
    const value = args[index + 1];
    if (word === 'ASC') options.isDescending = false;
    else if (word === 'DESC') options.isDescending = true;
    else if (word === 'ALPHA') options.isAlphabetic = true;
    else if (value === undefined) return SYNTAX_ERROR;
    else if (word === 'LIMIT' && index + 2 < args.length) {
      const offset = parseInteger(value);
      const count = parseInteger(args[index + 2] as string);
      if (offset === undefined || count === undefined) return NOT_AN_INTEGER;
      options.offset = Math.max(0, Number(offset));
      options.count = Number(count);
      index += 2;
    } else {
      if (word === 'BY') {
        options.by = value;
        // As in Redis, a later pattern does not change that.
        options.isUnsorted ||= !value.includes('*');
      } else if (word === 'GET') options.patterns.push(value);
      else if (word === 'STORE' && mayStore) options.target = value;
      else return SYNTAX_ERROR;
      index += 1;
    }
  }
  return options;
}

function* sorted(
  keyspace: Keyspace,
  sortable: Sortable,
  { by, isAlphabetic, isDescending }: SortOptions,
): Steps<string[] | ErrorReply> {
  const elements = yield* gather(sortable.elements(false));
  const texts =
    by === undefined
      ? elements
      : yield* gather(elements.values().map((element) => valueFor(keyspace, by, element) ?? null));
  const weights: number[] = [];
  for (const batch of inBatches(isAlphabetic ? [] : texts, textCost)) {
    for (const text of batch) {
      const weight = parseDouble(text ?? '0');
      if (weight === undefined) return NO_NUMBER;
      weights.push(weight);
    }
    yield;
  }
  const sign = isDescending ? -1 : 1;
  const order = yield* sortInSteps([...elements.keys()], (left, right) => {
    if (isAlphabetic) return sign * compareTexts(texts[left] ?? null, texts[right] ?? null);
    if (weights[left] === weights[right])
      return sign * compareTexts(elements[left] as string, elements[right] as string);
    return (weights[left] as number) < (weights[right] as number) ? -sign : sign;
  });
  return order.map((position) => elements[position] as string);
}

/** An element without a key of its own comes first. */
function compareTexts(left: string | null, right: string | null): number {
  if (left === right) return 0;
  if (left === null || right === null) return left === null ? -1 : 1;
  return left < right ? -1 : 1;
}

/**
 * What a pattern names for an element: `#` the element itself, `weight_*` the string of a key, `user_*->age` the field of a hash. Undefined when
 * it is not there.
 */
function valueFor(keyspace: Keyspace, pattern: string, element: string): string | undefined {
  if (pattern === '#') return element;
  const star = pattern.indexOf('*');
  if (star < 0) return undefined;
  const arrow = pattern.indexOf('->', star + 1);
  const hasField = arrow >= 0 && arrow + 2 < pattern.length;
  const key = pattern.slice(0, star) + element + pattern.slice(star + 1, hasField ? arrow : undefined);
  if (!hasField) return keyspace.tryGetString(key) ?? undefined;
  return keyspace.find(key)?.type === 'hash'
    ? openHash(keyspace, key).get(pattern.slice(arrow + 2))
    : undefined;
}

const DECIMAL = /^\s*[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
const INFINITE = /^\s*([+-]?)inf(?:inity)?$/i;

/** What C's `strtod` takes whole, apart from hexadecimal numbers; an empty text counts as 0. */
function parseDouble(text: string): number | undefined {
  if (text === '') return 0;
  if (DECIMAL.test(text)) {
    const value = Number(text);
    return Number.isFinite(value) ? value : undefined;
  }
  const infinite = INFINITE.exec(text);
  if (infinite === null) return undefined;
  return infinite[1] === '-' ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
}

function optionWithKeyPattern(args: readonly string[]): string | undefined {
  return ['BY', 'GET'].find((option) =>
    optionValuePositions(option, args, 1).some((at) => args[at]?.includes('*')),
  );
}
