/** `SORT` orders the elements of a collection by their own value, or by keys that a pattern names. */
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { openHash } from '../../collections/hash.ts';
import { ListElements } from '../../collections/list.ts';
import { openSet } from '../../collections/set.ts';
import { SortedSet } from '../../collections/sorted-set.ts';
import { ArgumentReader, integerArgument, refuse } from '../../declaration/argument-reader.ts';
import { optionValuePositions } from '../../declaration/command-keys.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAfter, keyAt } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { SYNTAX_ERROR, WRONG_TYPE } from '../../error-replies.ts';
import { lookupCost } from '../../work/long-reads.ts';
import { COST, inBatches, LongWork, refuseCost, runAtOnce, type Steps } from '../../work/long-work.ts';
import { RefusedCommand } from '../../refused-command.ts';
import { sortInSteps } from '../../work/sort-in-steps.ts';
import type { ValueType } from '../../heap/value-type.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { HEAP_BYTES, refuseCount, refuseElements, refuseMemory } from '../../work/budgets.ts';
import { refuseBuilt } from '../../work/reply-size.ts';
import { LONG_STRING_BYTES_MAX } from '../../limits.ts';

export const SORT_COMMANDS: readonly Command[] = [
  command({
    syntax:
      'SORT key [BY pattern] [LIMIT offset count] [GET pattern] ... [ASC|DESC] [ALPHA] [STORE destination]',
    summary: 'Sort the elements of a collection',
    group: 'generic',
    code: 310,
    flags: ['write', 'denyoom'],
    categories: ['set', 'sortedset', 'list', 'dangerous'],
    keys: [keyAt(1, 'RO access'), keyAfter('STORE', 2, 'OW update')],
    event: 'sortstore',
    returnsValues: true,
    optionWithKeyPattern,
    run: (keyspace, args, context) => sort(keyspace, args, context, 'may store'),
  }),
  command({
    syntax: 'SORT_RO key [BY pattern] [LIMIT offset count] [GET pattern] ... [ASC|DESC] [ALPHA]',
    summary: 'Sort the elements of a collection, read-only',
    group: 'generic',
    code: 311,
    flags: ['readonly'],
    categories: ['set', 'sortedset', 'list', 'dangerous'],
    keys: [keyAt(1, 'RO access')],
    optionWithKeyPattern,
    run: (keyspace, args, context) => sort(keyspace, args, context, 'read-only'),
  }),
];

type Mode = 'may store' | 'read-only';

interface Sortable {
  readonly length: number;
  readonly bytes: number;
  /** Iterates in the collection's own order or in reverse. `BY nosort` keeps this order. */
  elements(isReversed: boolean): Iterable<string>;
}

/** Opens a collection of each type whose elements can be sorted. */
const SORTABLE: Readonly<Partial<Record<ValueType, (keyspace: Keyspace, key: string) => Sortable>>> = {
  list: (keyspace, key) => {
    const list = new ListElements(keyspace, key);
    const { length } = list;
    return {
      length,
      bytes: list.bytes,
      elements: (isReversed) => (isReversed ? list.from(length - 1, -1) : list.from(0)),
    };
  },
  zset: (keyspace, key) => {
    const set = new SortedSet(keyspace, key);
    return {
      length: set.length,
      bytes: set.bytes,
      elements: (isReversed) => set.members(isReversed ? -1 : 1),
    };
  },
  // As in Redis, a set is never reversed.
  set: (keyspace, key) => {
    const set = openSet(keyspace, key);
    return { length: set.length, bytes: set.bytes, elements: () => set.names() };
  },
};

const INVALID_WEIGHT = new ErrorReply("ERR One or more scores can't be converted into double");

/** An element with its weight, and its position in the runs that are being merged. */
const SORTED_ELEMENT_BYTES = HEAP_BYTES.text + 3 * HEAP_BYTES.number;

interface Sorting {
  readonly keyspace: Keyspace;
  /** The memory of all elements, and the bytes of the texts that have been read so far. */
  heldBytes: number;
}

interface SortOptions {
  isDescending: boolean;
  isAlphabetic: boolean;
  offset: number;
  /** A negative count selects all elements. */
  count: number;
  by: string | undefined;
  /** A `BY` pattern without `*` gives all elements the same weight, so they keep their order. */
  isUnsorted: boolean;
  /** The patterns of `GET`. */
  readonly patterns: string[];
  destination: string | undefined;
}

/** `GET` and `BY` accumulate and `ASC` undoes `DESC`, so a table of options would not do. */
function readSortOptions(reader: ArgumentReader, mode: Mode): SortOptions {
  const options: SortOptions = {
    isDescending: false,
    isAlphabetic: false,
    offset: 0,
    count: -1,
    by: undefined,
    isUnsorted: false,
    patterns: [],
    destination: undefined,
  };
  while (reader.remaining > 0) {
    if (reader.accept('ASC')) options.isDescending = false;
    else if (reader.accept('DESC')) options.isDescending = true;
    else if (reader.accept('ALPHA')) options.isAlphabetic = true;
    else if (reader.accept('GET')) options.patterns.push(reader.next());
    else if (mode === 'may store' && reader.accept('STORE')) options.destination = reader.next();
    else if (reader.accept('LIMIT')) {
      const [offset, count] = reader.take(2);
      options.offset = Math.max(0, Number(integerArgument(offset)));
      options.count = Number(integerArgument(count));
    } else if (reader.accept('BY')) {
      options.by = reader.next();
      // As in Redis, a later pattern does not turn sorting back on.
      options.isUnsorted ||= !options.by.includes('*');
    } else refuse(SYNTAX_ERROR);
  }
  return options;
}

function sort(keyspace: Keyspace, args: Arguments<1>, context: Context, mode: Mode): Reply | LongWork {
  const [key] = args;
  const options = readSortOptions(new ArgumentReader(args, 1), mode);
  const record = keyspace.find(key);
  const open = record === undefined ? undefined : SORTABLE[record.type];
  if (record !== undefined && open === undefined) return WRONG_TYPE;
  const needsOrder = options.destination !== undefined || context.isInScript === true;
  if (record?.type === 'set' && options.isUnsorted && needsOrder) {
    // A set has no order of its own, so Redis sorts it anyway if the result is stored or passed to a script.
    options.by = undefined;
    options.isUnsorted = false;
    options.isAlphabetic = true;
  }
  const sortable = open?.(keyspace, key) ?? { length: 0, bytes: 0, elements: () => [] };
  const { length } = sortable;
  const { by, count, offset, isUnsorted, patterns } = options;
  const end = count < 0 ? length : Math.min(length, offset + count);
  const lookups = Math.max(0, end - offset) * patterns.length;
  const sortedCount = isUnsorted ? 0 : length;
  const heldBytes = sortedCount * SORTED_ELEMENT_BYTES + (end + lookups) * HEAP_BYTES.text;
  const refusal =
    refuseCount(sortedCount, keyspace.rules.fixedLimits.sortedElements) ??
    refuseElements(keyspace, Math.max(end, lookups), heldBytes, keyspace.rules.fixedLimits.sortResults);
  if (refusal !== undefined) return refusal;
  const cost = (isUnsorted ? end * COST.read : length * COST.change) + lookups * COST.lookup;
  const steps = replyOrStore({ keyspace, heldBytes }, sortable, end, options);
  // The log waits for a paused write but not for a paused read, which could see other keys at a later time.
  const mayPause = mode === 'may store' || (lookups === 0 && (by === undefined || isUnsorted));
  return mayPause
    ? new LongWork(cost, steps, {
        heldBytes: heldBytes + (sortable.bytes * Math.max(sortedCount, end)) / Math.max(1, length),
      })
    : (refuseCost(keyspace, cost) ?? runAtOnce(keyspace, steps));
}

/** `end` is the position after the last selected element. */
function* replyOrStore(sorting: Sorting, sortable: Sortable, end: number, options: SortOptions): Steps {
  const { keyspace } = sorting;
  const { offset, isDescending, isUnsorted, patterns, destination } = options;
  const ordered = isUnsorted ? sortable.elements(isDescending) : yield* sorted(sorting, sortable, options);
  if (ordered instanceof ErrorReply) return ordered;
  // Sorted elements are in memory already, and must not count twice.
  const elements = yield* gather(
    isUnsorted ? sorting : { keyspace, heldBytes: 0 },
    Iterator.from(ordered).take(end),
  );
  const chosen = elements.slice(offset);
  const values =
    patterns.length === 0
      ? chosen
      : yield* gather(
          sorting,
          chosen
            .values()
            .flatMap((element) =>
              patterns.values().map((pattern) => valueFor(keyspace, pattern, element) ?? null),
            ),
        );
  if (destination === undefined) return values;
  const list = new ListElements(keyspace, destination, 'new');
  for (const batch of inBatches(values, lookupCost)) {
    for (const value of batch) list.insert(list.length, value ?? '');
    yield;
  }
  list.save();
  return values.length;
}

/** Collects the texts, and refuses the command if they take too much of the JavaScript heap. */
function* gather<Text extends string | null>(sorting: Sorting, texts: Iterable<Text>): Steps<Text[]> {
  const gathered: Text[] = [];
  let bytes = 0;
  for (const batch of inBatches(texts, lookupCost)) {
    const batchBytes = batch.reduce((sum, text) => sum + (text?.length ?? 0), 0);
    bytes += batchBytes;
    sorting.heldBytes += batchBytes;
    const refusal =
      refuseMemory(sorting.keyspace, sorting.heldBytes) ?? refuseBuilt(sorting.keyspace, bytes, 'elements');
    if (refusal !== undefined) throw new RefusedCommand(refusal);
    gathered.push(...batch);
    yield;
  }
  return gathered;
}

function* sorted(
  sorting: Sorting,
  sortable: Sortable,
  { by, isAlphabetic, isDescending }: SortOptions,
): Steps<string[] | ErrorReply> {
  const { keyspace } = sorting;
  const elements = yield* gather(sorting, sortable.elements(false));
  const texts =
    by === undefined
      ? elements
      : yield* gather(
          sorting,
          elements.values().map((element) => valueFor(keyspace, by, element) ?? null),
        );
  const weights: number[] = [];
  for (const batch of inBatches(isAlphabetic ? [] : texts, lookupCost)) {
    for (const text of batch) {
      const weight = parseWeight(text ?? '0');
      if (weight === undefined) return INVALID_WEIGHT;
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

/** An element whose key is absent sorts first. */
function compareTexts(left: string | null, right: string | null): number {
  if (left === right) return 0;
  if (left === null || right === null) return left === null ? -1 : 1;
  return left < right ? -1 : 1;
}

/**
 * Returns what a pattern names for an element, if it exists. `#` names the element itself, `weight_*` a
 * string, and `user_*->age` a field of a hash.
 */
function valueFor(keyspace: Keyspace, pattern: string, element: string): string | undefined {
  if (pattern === '#') return element;
  const star = pattern.indexOf('*');
  if (star < 0) return undefined;
  const arrow = pattern.indexOf('->', star + 1);
  const hasField = arrow >= 0 && arrow + 2 < pattern.length;
  const tail = pattern.slice(star + 1, hasField ? arrow : undefined);
  // No key is this long, and the name might exceed the longest string of V8.
  if (star + element.length + tail.length > LONG_STRING_BYTES_MAX) return undefined;
  const key = pattern.slice(0, star) + element + tail;
  keyspace.collections.meter.scanned(key.length);
  if (!hasField) return keyspace.tryGetString(key) ?? undefined;
  return keyspace.find(key)?.type === 'hash'
    ? openHash(keyspace, key).get(pattern.slice(arrow + 2))
    : undefined;
}

const DECIMAL = /^\s*[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
const INFINITE = /^\s*([+-]?)inf(?:inity)?$/i;

/** Accepts what C's `strtod` consumes completely, except hexadecimal numbers. An empty text counts as 0. */
function parseWeight(text: string): number | undefined {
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
