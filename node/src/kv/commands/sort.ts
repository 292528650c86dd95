/** `SORT`: the elements of a list, a set or a sorted set, by their own value or by that of a key named after each. */
import { command } from '../command.ts';
import type { Command, Context } from '../command.ts';
import { openHash } from '../collections/hash.ts';
import { ListElements } from '../collections/list.ts';
import { SortedSet } from '../collections/sorted-set.ts';
import { openSet } from '../collections/set.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR, WRONG_TYPE } from '../error-replies.ts';
import { parseInteger } from '../integer.ts';
import { LIST_ELEMENTS_MAX, SORT_ELEMENTS_MAX } from '../limits.ts';
import { ErrorReply } from '../reply.ts';
import type { Reply } from '../reply.ts';
import type { Store } from '../store.ts';
import type { ValueType } from '../value-type.ts';

export const SORT_COMMANDS: readonly Command[] = [
  command(310, 'SORT', -2, 'write denyoom movablekeys', '1 1 1', (store, args, context) =>
    sort(store, args, context, true),
  ),
  command(311, 'SORT_RO', -2, 'readonly movablekeys', '1 1 1', (store, args, context) =>
    sort(store, args, context, false),
  ),
];

/** What is sorted: a collection as each type opens it. */
interface Sortable {
  readonly length: number;
  /** In its own order, or the other way round; with `BY nosort` that order stays. */
  elements(isReversed: boolean): Iterable<string>;
}

/** The types whose elements can be sorted. */
const SORTABLE: Readonly<Partial<Record<ValueType, (store: Store, key: string) => Sortable>>> = {
  list: (store, key) => {
    const list = new ListElements(store, key);
    const { length } = list;
    return {
      length,
      elements: (isReversed) => (isReversed ? list.from(length - 1, -1) : list.from(0)),
    };
  },
  zset: (store, key) => {
    const set = new SortedSet(store, key);
    return { length: set.length, elements: (isReversed) => set.members(isReversed ? -1 : 1) };
  },
  // As in Redis, a set is never reversed.
  set: (store, key) => {
    const set = openSet(store, key);
    return { length: set.length, elements: () => set.names() };
  },
};

const NO_NUMBER = new ErrorReply("ERR One or more scores can't be converted into double");
const TOO_MANY = new ErrorReply(`ERR too many elements: SORT sorts at most ${SORT_ELEMENTS_MAX}`);
const TOO_LONG = new ErrorReply(`ERR SORT answers with at most ${LIST_ELEMENTS_MAX} values: use LIMIT`);

/** What comparing costs for each element, and each key that is read. */
const ELEMENT_WORK = 1 / 4;
const LOOKUP_WORK = 1 / 2;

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

function sort(store: Store, args: readonly string[], context: Context, mayStore: boolean): Reply {
  const options = parseSort(args, mayStore);
  if (options instanceof ErrorReply) return options;
  const key = args[0] as string;
  const record = store.find(key);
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
  const chosen = open === undefined ? [] : choose(store, open(store, key), options);
  if (chosen instanceof ErrorReply) return chosen;
  const { patterns, target } = options;
  if (chosen.length * patterns.length > LIST_ELEMENTS_MAX) return TOO_LONG;
  store.spend(chosen.length * patterns.length * LOOKUP_WORK);
  const values =
    patterns.length === 0
      ? chosen
      : chosen.flatMap((element) => patterns.map((pattern) => valueFor(store, pattern, element) ?? null));
  return target === undefined ? values : keep(store, target, values);
}

/** The result takes the place of what the key held. */
function keep(store: Store, target: string, values: readonly (string | null)[]): number {
  const present = store.find(target);
  if (present !== undefined) store.remove(present);
  const list = new ListElements(store, target);
  for (const value of values) list.insert(list.length, value ?? '');
  store.spend(values.length / 4);
  list.save();
  return values.length;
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

/** The elements of the answer, in its order. */
function choose(store: Store, sortable: Sortable, options: SortOptions): string[] | ErrorReply {
  const { length } = sortable;
  const end = options.count < 0 ? length : Math.min(length, options.offset + options.count);
  if (options.isUnsorted) {
    if (end > LIST_ELEMENTS_MAX) return TOO_LONG;
    const chosen: string[] = [];
    let position = 0;
    for (const element of sortable.elements(options.isDescending)) {
      if (position >= end) break;
      if (position >= options.offset) chosen.push(element);
      position += 1;
    }
    store.spend(end * ELEMENT_WORK);
    return chosen;
  }
  if (length > SORT_ELEMENTS_MAX) return TOO_MANY;
  store.spend(length * (options.by === undefined ? ELEMENT_WORK : LOOKUP_WORK));
  const elements = Array.from(sortable.elements(false));
  const sorted = options.isAlphabetic
    ? sortedByText(store, elements, options)
    : sortedByNumber(store, elements, options);
  return sorted instanceof ErrorReply ? sorted : sorted.slice(options.offset, end);
}

function sortedByNumber(
  store: Store,
  elements: readonly string[],
  { by, isDescending }: SortOptions,
): string[] | ErrorReply {
  const weighed: { readonly element: string; readonly weight: number }[] = [];
  for (const element of elements) {
    const text = by === undefined ? element : (valueFor(store, by, element) ?? '0');
    const weight = parseDouble(text);
    if (weight === undefined) return NO_NUMBER;
    weighed.push({ element, weight });
  }
  const sign = isDescending ? -1 : 1;
  weighed.sort((left, right) => {
    if (left.weight !== right.weight) return left.weight < right.weight ? -sign : sign;
    return sign * compareTexts(left.element, right.element);
  });
  return weighed.map(({ element }) => element);
}

/** An element without a key of its own comes first. */
function sortedByText(store: Store, elements: string[], { by, isDescending }: SortOptions): string[] {
  const sign = isDescending ? -1 : 1;
  if (by === undefined) return elements.toSorted((left, right) => sign * compareTexts(left, right));
  const weighed = elements.map((element) => ({ element, weight: valueFor(store, by, element) }));
  weighed.sort((left, right) => {
    if (left.weight === undefined || right.weight === undefined) {
      return sign * (Number(left.weight !== undefined) - Number(right.weight !== undefined));
    }
    return sign * compareTexts(left.weight, right.weight);
  });
  return weighed.map(({ element }) => element);
}

function compareTexts(left: string, right: string): number {
  if (left === right) return 0;
  return left < right ? -1 : 1;
}

/**
 * What a pattern names for an element: `#` the element itself, `weight_*` the string of a key, `user_*->age` the field of a hash. Undefined when
 * it is not there.
 */
function valueFor(store: Store, pattern: string, element: string): string | undefined {
  if (pattern === '#') return element;
  const star = pattern.indexOf('*');
  if (star < 0) return undefined;
  const arrow = pattern.indexOf('->', star + 1);
  const hasField = arrow >= 0 && arrow + 2 < pattern.length;
  const key = pattern.slice(0, star) + element + pattern.slice(star + 1, hasField ? arrow : undefined);
  if (!hasField) return store.stringOf(key) ?? undefined;
  return store.find(key)?.type === 'hash' ? openHash(store, key).get(pattern.slice(arrow + 2)) : undefined;
}

const DECIMAL = /^\s*[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i;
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
