/** What several sets have together: their intersection, union and difference, as a reply, a number, or a new set. */
import type { Run } from '../../declaration/declaration.ts';
import type { NamedElements } from '../../collections/named/named-elements.ts';
import { openSet } from '../../collections/set.ts';
import { SYNTAX_ERROR } from '../../error-replies.ts';
import { parseInteger } from '../../../redis/integer.ts';
import { ErrorReply, SetReply } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { COST, inBatches, LongWork, readInParts, type Steps } from '../../work/long-work.ts';

/** The members of `sources` that are kept, in Redis's order where that is one. To decide on one takes so many lookups at most. */
interface Selection {
  readonly sources: readonly NamedElements[];
  readonly lookups: number;
  readonly isKept: (member: string) => boolean;
}

type Operation = (sets: readonly NamedElements[]) => Selection;

const NO_KEYS = new ErrorReply('ERR numkeys should be greater than 0');
const TOO_FEW_KEYS = new ErrorReply("ERR Number of keys can't be greater than number of args");
const NEGATIVE_LIMIT = new ErrorReply("ERR LIMIT can't be negative");

/** keys → members */
export function answer(operation: Operation): Run {
  return (keyspace, args) => {
    const selection = operation(openAll(keyspace, args));
    if (selection.sources.length === 1)
      return new LongWork(costOf(selection, COST.read), readSelected(selection));
    return new LongWork(
      costOf(selection, COST.change),
      readDistinct(selection, openSet(keyspace, '', 'temporary')),
    );
  };
}

/** target, keys → number of members. The target may be among the keys, and may have had any type. */
export function keep(operation: Operation): Run {
  return (keyspace, args) => {
    const [target, ...keys] = args as [string, ...string[]];
    const selection = operation(openAll(keyspace, keys));
    return new LongWork(
      costOf(selection, COST.change),
      save(selection, openSet(keyspace, target, 'new'), operation === intersection),
    );
  };
}

/** number of keys, keys, `LIMIT` → number of members */
export function countIntersection(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  const keyCount = parseInteger(args[0] as string);
  if (keyCount === undefined || keyCount < 1) return NO_KEYS;
  if (keyCount > args.length - 1) return TOO_FEW_KEYS;
  const optionsAt = 1 + Number(keyCount);
  let limit = 0;
  for (let index = optionsAt; index < args.length; index += 2) {
    if (args[index]?.toUpperCase() !== 'LIMIT' || index + 1 === args.length) return SYNTAX_ERROR;
    const given = parseInteger(args[index + 1] as string);
    if (given === undefined || given < 0) return NEGATIVE_LIMIT;
    limit = Number(given);
  }
  const selection = intersection(openAll(keyspace, args.slice(1, optionsAt)));
  return new LongWork(costOf(selection, COST.read), countMembers(select(selection), limit));
}

/** In the order of the smallest set. */
export function intersection(sets: readonly NamedElements[]): Selection {
  const others = sets.toSorted((left, right) => left.length - right.length);
  const sources = others.splice(0, 1);
  return { sources, lookups: others.length, isKept: (member) => others.every((other) => other.has(member)) };
}

export function union(sets: readonly NamedElements[]): Selection {
  return { sources: sets, lookups: 0, isKept: () => true };
}

/** What the first set has and none of the others, in its order. */
export function difference(sets: readonly NamedElements[]): Selection {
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

/** `memberCost`: of what is done with each member that is kept. */
function costOf({ sources, lookups }: Selection, memberCost: number): number {
  let cost = 0;
  for (const { length, bytes } of sources)
    cost += length * (memberCost + lookups * COST.lookup) + bytes * (1 + lookups) * COST.hashedByte;
  return cost;
}

/** The members that each step keeps. */
function* select({ sources, lookups, isKept }: Selection): Generator<string[]> {
  const members = sources.values().flatMap((set) => set.names());
  const cost = (member: string): number => (2 + lookups) * (COST.lookup + member.length * COST.hashedByte);
  for (const batch of inBatches(members, cost)) yield batch.filter(isKept);
}

function* readSelected(selection: Selection): Steps {
  for (const members of select(selection)) yield new SetReply(members);
  return new SetReply([]);
}

function* readDistinct(selection: Selection, set: NamedElements): Steps {
  yield* gather(selection, set, false);
  return yield* readInParts(set.length, set.length + set.bytes * COST.byte, (from, to) =>
    membersBetween(set, from, to),
  );
}

function* save(selection: Selection, set: NamedElements, keepsOrder: boolean): Steps {
  yield* gather(selection, set, keepsOrder);
  set.save();
  return set.length;
}

/** Redis fills unions and differences as `SADD` would; an intersection keeps the order of the set that it was taken from. */
function* gather(selection: Selection, set: NamedElements, keepsOrder: boolean): Steps<void> {
  for (const members of select(selection)) {
    if (keepsOrder && !areIntegers(members)) set.keepOrder();
    for (const member of members) set.set(member);
    yield;
  }
}

/** Up to `limit`, unless that is 0. */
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
