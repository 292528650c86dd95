/**
 * Positions by chance, for `SRANDMEMBER`, `SPOP`, `HRANDFIELD`, `ZRANDMEMBER`. All chance comes from the one number that the log gives, so that all
 * replicas choose alike.
 */
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../error-replies.ts';
import { type Integer, parseInteger } from '../../../redis/integer.ts';
import { RANDOM_ELEMENTS_MAX, REPLY_BYTES_MAX, STEP_COST } from '../../limits.ts';
import { ErrorReply, limitError } from '../../../redis/reply.ts';
import {
  COST,
  inBatches,
  LongWork,
  REPLY_TOO_LONG,
  type ReplyPart,
  type Steps,
} from '../../work/long-work.ts';

/** Redis's `LONG_MAX`. */
const COUNT_MAX = 2n ** 63n - 1n;
const OUT_OF_RANGE = new ErrorReply(
  `ERR value is out of range, value must between ${-COUNT_MAX} and ${COUNT_MAX}`,
);
const TOO_LARGE_FOR_PAIRS = new ErrorReply('ERR value is out of range');
const TOO_MANY = limitError(`ERR value is out of range, at most ${RANDOM_ELEMENTS_MAX} elements at a time`);

/** Its multiples spread evenly over [0, 1). */
const GOLDEN_RATIO = 0.618_033_988_749_895;

/** Another number in [0, 1), for a further attempt or the next command of a script. */
export function nextRandom(random: number): number {
  return (random + GOLDEN_RATIO) % 1;
}

export interface Choice {
  /** Below 0 elements may come more than once. */
  readonly count: Integer;
  /** Whether each comes with its value or score. */
  readonly isInPairs: boolean;
}

/** The count of such a command, and behind it perhaps `pairsWord`: checked before the key is looked at. */
export function parseChoice(args: readonly string[], pairsWord?: string): Choice | ErrorReply {
  const count = parseInteger(args[1] as string);
  if (count === undefined) return NOT_AN_INTEGER;
  if (count < -COUNT_MAX) return OUT_OF_RANGE;
  if (args.length === 2) return { count, isInPairs: false };
  if (args.length > 3 || args[2]?.toUpperCase() !== pairsWord) return SYNTAX_ERROR;
  return count < -COUNT_MAX / 2n || count > COUNT_MAX / 2n ? TOO_LARGE_FOR_PAIRS : { count, isInPairs: true };
}

/** What elements are chosen from, and how they are answered. */
interface Choosable<Element> {
  readonly length: number;
  readonly at: (position: number) => Element;
  readonly bytesOf: (element: Element) => number;
  readonly reply: (elements: Element[]) => ReplyPart;
}

/** The reply for a count as clients give it. */
export function answerChoice<Element>(
  source: Choosable<Element>,
  count: Integer,
  random: number,
): LongWork | ErrorReply {
  const { length } = source;
  const chosen = count < 0 && length > 0 ? -Number(count) : Math.min(length, Math.abs(Number(count)));
  if (chosen > RANDOM_ELEMENTS_MAX) return TOO_MANY;
  const cost = chosen * COST.lookup;
  let positions: IteratorObject<number>;
  if (count < 0) positions = positionsWithRepeats(length, random);
  else
    positions =
      cost > STEP_COST ? permutation(length, random) : chosenPositions(length, chosen, random).values();
  return new LongWork(cost, readChosen(source, positions.take(chosen)));
}

function* readChosen<Element>(
  { at, bytesOf, reply }: Choosable<Element>,
  positions: IteratorObject<number>,
): Steps {
  let bytes = 0;
  for (const batch of inBatches(positions.map(at), (element) => COST.lookup + bytesOf(element) * COST.byte)) {
    for (const element of batch) bytes += bytesOf(element);
    if (bytes > REPLY_BYTES_MAX) return REPLY_TOO_LONG;
    yield reply(batch);
  }
  return reply([]);
}

/** All positions below `length` in a random order, without memory: each round maps the numbers of so many bits one to one. */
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

/** Different positions below `length`, at most `count`. When all are wanted they come in their order. */
export function chosenPositions(length: number, count: number, random: number): number[] {
  if (count >= length) return Array.from({ length }, (_, position) => position);
  const next = generator(random);
  // Floyd's choice: each step takes a position, or the newest one where that is taken.
  const chosen = new Set<number>();
  for (let end = length - count; end < length; end += 1) {
    const position = Math.floor(next() * (end + 1));
    chosen.add(chosen.has(position) ? end : position);
  }
  return shuffled([...chosen], next);
}

/** Positions below `length`, each by itself. */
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

/** Mulberry32: even enough for a choice, and the same wherever it runs. */
function generator(random: number): () => number {
  let state = Math.floor(random * 0x1_0000_0000) | 0;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 0x1_0000_0000;
  };
}
