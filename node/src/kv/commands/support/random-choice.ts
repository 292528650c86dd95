/**
 * Chooses random positions for `SRANDMEMBER`, `SPOP`, `HRANDFIELD` and `ZRANDMEMBER`. All randomness is
 * derived from the one number that the log supplies, so that all replicas make the same choice.
 */
import type { Integer } from '../../../../lib/redis/integer.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { ArgumentReader, refuse } from '../../declaration/argument-reader.ts';
import type { Choosable } from '../../keyspace/data-rules.ts';
import { COST, inBatches, LongWork, type ReadSteps } from '../../work/long-work.ts';
import { STEP_COST } from '../../limits.ts';
import { PART_COST, returning } from '../../work/long-reads.ts';
import { LazyList, type ReplyPart } from '../../keyspace/lazy-reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { refuseCount } from '../../work/budgets.ts';

/** Redis's `LONG_MAX`. */
const COUNT_MAX = 2n ** 63n - 1n;
const OUT_OF_RANGE = new ErrorReply(
  `ERR value is out of range, value must between ${-COUNT_MAX} and ${COUNT_MAX}`,
);
const TOO_LARGE_FOR_PAIRS = new ErrorReply('ERR value is out of range');

export interface Choice {
  /** A negative count allows an element to be chosen more than once. */
  readonly count: Integer;
  /** The reply contains the value or the score of each element. */
  readonly isInPairs: boolean;
}

/** Parses `key count [pairsKeyword]`. Redis does so before it looks up the key. */
export function parseChoice(args: readonly string[], pairsKeyword?: string): Choice {
  const reader = new ArgumentReader(args, 1);
  const count = reader.integer();
  if (count < -COUNT_MAX) refuse(OUT_OF_RANGE);
  const isInPairs = pairsKeyword !== undefined && reader.accept(pairsKeyword);
  reader.end();
  if (isInPairs && (count < -COUNT_MAX / 2n || count > COUNT_MAX / 2n)) refuse(TOO_LARGE_FOR_PAIRS);
  return { count, isInPairs };
}

/** `count` is that of `Choice`. */
export function answerChoice<Element>(
  keyspace: Keyspace,
  source: Choosable<Element>,
  count: Integer,
  random: number,
): LongWork | ErrorReply {
  const { length } = source;
  const chosen = count < 0 && length > 0 ? -Number(count) : Math.min(length, Math.abs(Number(count)));
  const refusal = refuseCount(chosen, keyspace.rules.fixedLimits.randomElements);
  if (refusal !== undefined) return refusal;
  const cost = chosen * COST.lookup;
  let positions: IteratorObject<number>;
  if (count < 0) positions = positionsWithRepeats(length, random);
  else
    positions =
      cost > STEP_COST ? permutation(length, random) : chosenPositions(length, chosen, random).values();
  positions = positions.take(chosen);
  return new LongWork(cost, keyspace.rules.readChoice(source, positions, chosen));
}

export function readChoice<Element>(
  source: Choosable<Element>,
  positions: IteratorObject<number>,
  count: number,
): ReadSteps {
  return returning(new LazyList(count, readChosen(source, positions)));
}

export function batchesOf<Element>(
  { at, bytesOf }: Choosable<Element>,
  positions: IteratorObject<number>,
  batchCost: number,
): Generator<Element[]> {
  return inBatches(positions.map(at), (element) => COST.lookup + bytesOf(element) * COST.byte, batchCost);
}

function* readChosen<Element>(
  source: Choosable<Element>,
  positions: IteratorObject<number>,
): Generator<ReplyPart> {
  for (const batch of batchesOf(source, positions, PART_COST)) yield source.reply(batch);
  yield source.reply([]);
}

/**
 * Yields all positions below `length` in random order, using constant memory. Each round is a bijection on
 * the integers that have as many bits as `length`.
 */
function* permutation(length: number, random: number): Generator<number> {
  const bits = 32 - Math.clz32(length);
  const mask = 2 ** bits - 1;
  const next = generator(random);
  const rounds = [next(), next(), next(), next()].map((each) => Math.floor(each * 2 ** 31));
  for (let index = 0; index <= mask; index += 1) {
    let position = index;
    for (const round of rounds) {
      position = Math.imul(position ^ round, 0x9e3779b1) & mask;
      position ^= position >>> (bits >>> 1);
    }
    if (position < length) yield position;
  }
}

/** Returns up to `count` distinct positions below `length`. If that is all, they are in order. */
export function chosenPositions(length: number, count: number, random: number): number[] {
  if (count >= length) return Array.from({ length }, (_, position) => position);
  const next = generator(random);
  // Floyd's sampling: each step takes a random position, or the highest one if that is already taken.
  const chosen = new Set<number>();
  for (let end = length - count; end < length; end += 1) {
    const position = Math.floor(next() * (end + 1));
    chosen.add(chosen.has(position) ? end : position);
  }
  return shuffled([...chosen], next);
}

/** Yields independent random positions below `length`. */
function* positionsWithRepeats(length: number, random: number): Generator<number> {
  const next = generator(random);
  for (;;) yield Math.floor(next() * length);
}

function shuffled(positions: number[], next: () => number): number[] {
  for (let index = positions.length - 1; index > 0; index -= 1) {
    const other = Math.floor(next() * (index + 1));
    const position = positions[index] as number;
    positions[index] = positions[other] as number;
    positions[other] = position;
  }
  return positions;
}

/** Mulberry32 is uniform enough for this purpose, and gives the same numbers on every platform. */
function generator(random: number): () => number {
  let state = Math.floor(random * 0x1_0000_0000) | 0;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 0x1_0000_0000;
  };
}
