/** Commands that search a list for an element, in steps if the list is long. */
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { ListElements } from '../../collections/list.ts';
import { isSameEntry } from '../../pages/long-entry.ts';
import {
  ArgumentReader,
  integerArgument,
  keywordArgument,
  type Options,
  refuse,
} from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import { COST, LongWork, type Steps } from '../../work/long-work.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { STEP_COST } from '../../limits.ts';
import { HEAP_BYTES, refuseElements } from '../../work/budgets.ts';
import { requireLength } from '../support/string-values.ts';
import { ELEMENTS_PER_WORK } from './list-limits.ts';

export const LIST_SEARCH_COMMANDS: readonly Command[] = [
  command({
    syntax: 'LPOS key element [RANK rank] [COUNT count] [MAXLEN length]',
    summary: 'Return the indexes of matching elements',
    group: 'list',
    code: 301,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run(keyspace, args) {
      const [key, element] = args;
      const options = new ArgumentReader(args, 2).options(LPOS_OPTIONS);
      const list = new ListElements(keyspace, key);
      return startSearch(keyspace, list, findPositions(keyspace, list, element, options));
    },
  }),
  command({
    syntax: 'LINSERT key (BEFORE|AFTER) pivot element',
    summary: 'Insert an element before or after another',
    group: 'list',
    code: 298,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW insert')],
    run(keyspace, [key, sideText, pivot, element]) {
      const side = keywordArgument(sideText, ['BEFORE', 'AFTER']);
      requireLength(keyspace, element.length);
      const list = new ListElements(keyspace, key);
      return list.length === 0
        ? 0
        : startSearch(keyspace, list, insertBeside(keyspace, list, side, pivot, element));
    },
  }),
  command({
    syntax: 'LREM key count element',
    summary: 'Remove matching elements',
    group: 'list',
    code: 299,
    flags: ['write'],
    takesJobs: true,
    keys: [keyAt(1, 'RW delete')],
    run(keyspace, [key, countText, element]) {
      const count = Number(integerArgument(countText));
      const list = new ListElements(keyspace, key);
      return startSearch(keyspace, list, removeMatches(keyspace, list, element, count));
    },
  }),
];

const RANK_ZERO = new ErrorReply(
  "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start " +
    'from the end of the list',
);
const RANK_OUT_OF_RANGE = new ErrorReply(
  'ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807',
);
const NEGATIVE_COUNT = new ErrorReply("ERR COUNT can't be negative");
const NEGATIVE_MAXLEN = new ErrorReply("ERR MAXLEN can't be negative");
const INT64_MIN = -(2n ** 63n);

const LPOS_OPTIONS = {
  RANK(reader: ArgumentReader): number {
    const rank = reader.integer();
    if (rank === INT64_MIN) refuse(RANK_OUT_OF_RANGE);
    return rank === 0 ? refuse(RANK_ZERO) : Number(rank);
  },
  COUNT: (reader: ArgumentReader) => reader.count(0, NEGATIVE_COUNT),
  MAXLEN: (reader: ArgumentReader) => reader.count(0, NEGATIVE_MAXLEN),
};

/** Comparing an element costs less than putting it into a reply. */
const COMPARISON_COST = COST.read / 4;
const REMOVED_PER_STEP = STEP_COST / COST.change;

interface Search {
  readonly element: string;
  readonly direction: 1 | -1;
  /** The number of matches to skip before the first that counts. */
  readonly skipped: number;
  readonly count: number;
  /** The maximum number of elements to compare. */
  readonly lengthMax?: number;
}

/**
 * Executes the first step at once, because most searches end there however long the list is. That step must
 * not change anything unless it is also the last.
 */
function startSearch(keyspace: Keyspace, list: ListElements, steps: Steps): Reply | LongWork {
  const first = steps.next();
  if (first.done === true) return first.value;
  const bytes = Math.min(list.bytes, list.length * keyspace.rules.skippedBytesMax);
  return new LongWork(list.length * COMPARISON_COST + bytes * COST.byte, steps);
}

/** Returns the positions of the matching elements, in the direction of the search. */
function* matches(keyspace: Keyspace, list: ListElements, search: Search): Steps<number[] | ErrorReply> {
  const { element, direction, skipped, count, lengthMax = list.length } = search;
  const found: number[] = [];
  let toSkip = skipped;
  let compared = 0;
  let cost = 0;
  // A long element is read and charged only if it is as long as the search target.
  const bytesMax = Math.max(element.length, keyspace.rules.skippedBytesMax);
  const first = direction === 1 ? 0 : list.length - 1;
  for (const each of list.peekFrom(first, direction)) {
    if (compared >= lengthMax || found.length >= count) break;
    const refusal = refuseElements(
      keyspace,
      found.length,
      found.length * HEAP_BYTES.number,
      keyspace.rules.fixedLimits.listElements,
    );
    if (refusal !== undefined) return refusal;
    cost += COMPARISON_COST + Math.min(each.length, bytesMax) * COST.byte;
    if (cost > STEP_COST) {
      cost = 0;
      yield;
    }
    if (isSameEntry(each, element)) {
      if (toSkip > 0) toSkip -= 1;
      else found.push(direction === 1 ? compared : first - compared);
    }
    compared += 1;
  }
  keyspace.chargeWork(compared / ELEMENTS_PER_WORK);
  return found;
}

/** Without `COUNT` the reply is one position or nil. For both `COUNT` and `MAXLEN`, 0 means no limit. */
function* findPositions(
  keyspace: Keyspace,
  list: ListElements,
  element: string,
  { RANK: rank = 1, COUNT: count, MAXLEN: lengthMax = 0 }: Options<typeof LPOS_OPTIONS>,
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

function* insertBeside(
  keyspace: Keyspace,
  list: ListElements,
  side: 'BEFORE' | 'AFTER',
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

/** A negative count removes the last matches, and 0 removes all. */
function* removeMatches(keyspace: Keyspace, list: ListElements, element: string, count: number): Steps {
  const found = yield* matches(keyspace, list, {
    element,
    direction: count < 0 ? -1 : 1,
    skipped: 0,
    count: count === 0 ? Number.POSITIVE_INFINITY : Math.abs(count),
  });
  if (found instanceof ErrorReply) return found;
  // Removing from the end keeps the other positions valid. Adjacent matches are removed together.
  const positions = count < 0 ? found : found.toReversed();
  for (let index = 0, runs = 0; index < positions.length; runs += 1) {
    if (positions.length > REMOVED_PER_STEP && runs % REMOVED_PER_STEP === 0) yield;
    const last = positions[index] as number;
    let first = last;
    for (index += 1; index < positions.length && positions[index] === first - 1; index += 1) first -= 1;
    list.remove(first, last + 1);
  }
  keyspace.chargeWork(positions.length / 2);
  list.save();
  return positions.length;
}
