/** Commands that return, count or store the intersection, union or difference of sets. */
import { parseInteger } from '../../../../lib/redis/integer.ts';
import { ErrorReply, SetReply } from '../../../../lib/redis/reply.ts';
import type { NamedElements } from '../../collections/named/named-elements.ts';
import { openSet } from '../../collections/set.ts';
import { ArgumentReader } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command, type Run } from '../../declaration/declaration.ts';
import { countedKeys, keyAt, keysFrom } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { COST, inBatches, LongWork, type ReadSteps, type Steps } from '../../work/long-work.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { PAGED_ELEMENT_BYTES } from '../../work/budgets.ts';
import { answerLazily, PART_COST, readInParts } from '../../work/long-reads.ts';
import { LazyList } from '../../keyspace/lazy-reply.ts';

export const SET_OPERATION_COMMANDS: readonly Command[] = [
  command({
    syntax: 'SINTER key ...',
    summary: 'Return the intersection of sets',
    group: 'set',
    code: 329,
    flags: ['readonly'],
    keys: [keysFrom(1, 'RO access')],
    tips: ['nondeterministic_output_order'],
    run: returnResult(intersection),
  }),
  command({
    syntax: 'SINTERSTORE destination key ...',
    summary: 'Store the intersection of sets',
    group: 'set',
    code: 330,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW update'), keysFrom(2, 'RO access')],
    run: storeResult(intersection),
  }),
  command({
    syntax: 'SINTERCARD numkeys key ... [LIMIT count]',
    summary: 'Count the members of an intersection',
    group: 'set',
    code: 331,
    flags: ['readonly'],
    keys: [countedKeys(1, 'RO access')],
    run(keyspace, args) {
      const reader = new ArgumentReader(args);
      const keys = reader.take(reader.count(1, NO_KEYS), TOO_FEW_KEYS);
      const { LIMIT: limit = 0 } = reader.options(SINTERCARD_OPTIONS);
      const selection = intersection(openAll(keyspace, keys));
      return new LongWork(costOf(selection, COST.read), countMembers(select(selection), limit));
    },
  }),
  command({
    syntax: 'SUNION key ...',
    summary: 'Return the union of sets',
    group: 'set',
    code: 332,
    flags: ['readonly'],
    keys: [keysFrom(1, 'RO access')],
    tips: ['nondeterministic_output_order'],
    run: returnResult(union),
  }),
  command({
    syntax: 'SUNIONSTORE destination key ...',
    summary: 'Store the union of sets',
    group: 'set',
    code: 333,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update'), keysFrom(2, 'RO access')],
    run: storeResult(union),
  }),
  command({
    syntax: 'SDIFF key ...',
    summary: 'Return the difference of sets',
    group: 'set',
    code: 334,
    flags: ['readonly'],
    keys: [keysFrom(1, 'RO access')],
    tips: ['nondeterministic_output_order'],
    run: returnResult(difference),
  }),
  command({
    syntax: 'SDIFFSTORE destination key ...',
    summary: 'Store the difference of sets',
    group: 'set',
    code: 335,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update'), keysFrom(2, 'RO access')],
    run: storeResult(difference),
  }),
];

const NO_KEYS = new ErrorReply('ERR numkeys should be greater than 0');
const TOO_FEW_KEYS = new ErrorReply("ERR Number of keys can't be greater than number of args");
const NEGATIVE_LIMIT = new ErrorReply("ERR LIMIT can't be negative");

const SINTERCARD_OPTIONS = { LIMIT: (reader: ArgumentReader) => reader.count(0, NEGATIVE_LIMIT) };

/** The result of an operation: those members of `sources` that are kept, in Redis's order if it has one. */
interface Selection {
  readonly sources: readonly NamedElements[];
  /** The maximum number of lookups that `isKept` needs for one member. */
  readonly lookups: number;
  readonly isKept: (member: string) => boolean;
}

type Operation = (sets: readonly NamedElements[]) => Selection;

function returnResult(operation: Operation): Run {
  return (keyspace, keys) => {
    const selection = operation(openAll(keyspace, keys));
    if (selection.sources.length === 1)
      return answerLazily(costOf(selection, COST.read), readSelected(selection));
    const distinct = openSet(keyspace, '', 'temporary');
    return new LongWork(costOf(selection, COST.change), readDistinct(selection, distinct), {
      heldBytes: bytesOf(selection),
    });
  };
}

/** The destination may be one of the sources, and it is overwritten whatever its type. */
function storeResult(operation: Operation): Run<Arguments<2>> {
  return (keyspace, [destination, ...keys]) => {
    const selection = operation(openAll(keyspace, keys));
    const result = openSet(keyspace, destination, 'new');
    return new LongWork(costOf(selection, COST.change), save(selection, result, operation === intersection), {
      storedBytes: bytesOf(selection),
    });
  };
}

/** The result has the order of the smallest set. */
function intersection(sets: readonly NamedElements[]): Selection {
  const others = sets.toSorted((left, right) => left.length - right.length);
  const sources = others.splice(0, 1);
  return { sources, lookups: others.length, isKept: (member) => others.every((other) => other.has(member)) };
}

function union(sets: readonly NamedElements[]): Selection {
  return { sources: sets, lookups: 0, isKept: () => true };
}

/** The result has the order of the first set. */
function difference(sets: readonly NamedElements[]): Selection {
  const others = sets.slice(1);
  return {
    sources: sets.slice(0, 1),
    lookups: others.length,
    isKept: (member) => !others.some((other) => other.has(member)),
  };
}

export function membersBetween(set: NamedElements, from: number, to: number): SetReply {
  return new SetReply(set.slice(from, to).map(({ name }) => name));
}

/** `memberCost` is the cost of processing one member of the result. */
function costOf({ sources, lookups }: Selection, memberCost: number): number {
  let cost = 0;
  for (const { length, bytes } of sources)
    cost += length * (memberCost + lookups * COST.lookup) + bytes * (1 + lookups) * COST.hashedByte;
  return cost;
}

/** Returns the size of the result if all members are kept. */
function bytesOf({ sources }: Selection): number {
  return sources.reduce((sum, { length, bytes }) => sum + bytes + length * PAGED_ELEMENT_BYTES, 0);
}

/** Yields the members that are kept, in one batch for each step. */
function* select({ sources, lookups, isKept }: Selection, batchCost?: number): Generator<string[]> {
  const members = sources.values().flatMap((set) => set.names());
  const cost = (member: string): number => (2 + lookups) * (COST.lookup + member.length * COST.hashedByte);
  for (const batch of inBatches(members, cost, batchCost)) yield batch.filter(isKept);
}

/** The members are selected twice, to count and to send them, so that they are never held together. */
function readSelected(selection: Selection): LazyList {
  function* count(): Steps<number> {
    let length = 0;
    for (const members of select(selection)) {
      length += members.length;
      yield;
    }
    return length;
  }
  function* parts(): Generator<SetReply> {
    yield new SetReply([]);
    for (const members of select(selection, 4 * PART_COST)) yield new SetReply(members);
  }
  return new LazyList(count(), parts());
}

function* readDistinct(selection: Selection, set: NamedElements): ReadSteps {
  yield* gather(selection, set, false);
  return readInParts(
    set.length,
    set.length + set.bytes * COST.byte,
    (from, to) => membersBetween(set, from, to),
    { bytesBetween: (from, to) => set.bytesBetween(from, to) },
  );
}

function* save(selection: Selection, set: NamedElements, keepsOrder: boolean): Steps {
  yield* gather(selection, set, keepsOrder);
  set.save();
  return set.length;
}

/** Redis builds a union or difference as `SADD` would, but an intersection keeps the order of its source. */
function* gather(selection: Selection, set: NamedElements, keepsOrder: boolean): Steps<void> {
  for (const members of select(selection)) {
    if (keepsOrder && !areIntegers(members)) set.keepOrder();
    for (const member of members) set.set(member);
    yield;
  }
}

/** Stops counting at `limit`, unless that is 0. */
export function* countMembers(batches: Iterable<readonly unknown[]>, limit: number): Steps {
  let found = 0;
  for (const { length } of batches) {
    found += length;
    if (limit > 0 && found >= limit) return limit;
    yield;
  }
  return found;
}

function openAll(keyspace: Keyspace, keys: readonly string[]): NamedElements[] {
  return keys.map((key) => openSet(keyspace, key));
}

function areIntegers(members: readonly string[]): boolean {
  return members.every((member) => parseInteger(member) !== undefined);
}
