/** Parses the bounds of a range of ranks, scores or members, and resolves them to ranks in a sorted set. */
import { parseAnyDouble } from '../../../../lib/redis/double.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import type { SortedSet } from '../../collections/sorted-set.ts';
import { integerArgument, refuse } from '../../declaration/argument-reader.ts';

const NOT_A_SCORE = new ErrorReply('ERR min or max is not a float');
const NOT_A_MEMBER = new ErrorReply('ERR min or max not valid string range item');

/** A lexicographical range is meaningful only if all scores are equal. */
export type RangeKind = 'rank' | 'score' | 'lex';

/** Ranks in ascending order. `to` is exclusive, so the range is empty unless `from < to`. */
export interface Ranks {
  readonly from: number;
  readonly to: number;
}

/** Parsing is a separate step, because Redis checks the bounds before it looks up the key. */
export type Resolve = (set: SortedSet) => Ranks;

/** A reverse range counts ranks from the highest score, and has the higher score or member first. */
export function parseBounds(kind: RangeKind, start: string, stop: string, isReverse = false): Resolve {
  if (kind === 'rank') return parseRanks(start, stop, isReverse);
  const parse = kind === 'score' ? parseScoreBound : parseLexBound;
  const min = parse(isReverse ? stop : start, 'min');
  const max = parse(isReverse ? start : stop, 'max');
  return (set) => ({ from: min(set), to: max(set) });
}

function parseRanks(startText: string, stopText: string, isReverse: boolean): Resolve {
  const start = Number(integerArgument(startText));
  const stop = Number(integerArgument(stopText));
  return ({ length }) => {
    const from = Math.max(0, start < 0 ? length + start : start);
    const to = Math.min(length, (stop < 0 ? length + stop : stop) + 1);
    if (from >= to) return { from: 0, to: 0 };
    return isReverse ? { from: length - to, to: length - from } : { from, to };
  };
}

type Side = 'min' | 'max';

/** Returns the number of members below a bound. */
type Bound = (set: SortedSet) => number;

/** `(1.5` excludes 1.5. Here Redis allows leading spaces, and takes an empty text for 0. */
function parseScoreBound(text: string, side: Side): Bound {
  const isExclusive = text.startsWith('(');
  const digits = isExclusive ? text.slice(1) : text;
  const score =
    digits === ''
      ? 0
      : (parseAnyDouble(digits) ??
        parseAnyDouble(digits.replace(/^[ \t\n\v\f\r]+/, '')) ??
        refuse(NOT_A_SCORE));
  return (set) => set.countBelow(score, (side === 'min') === isExclusive);
}

/** `[a` includes `a` and `(a` excludes it. `-` is below all members, and `+` is above them. */
function parseLexBound(text: string, side: Side): Bound {
  if (text === '-') return () => 0;
  if (text === '+') return (set) => set.length;
  const isExclusive = text.startsWith('(');
  if (!isExclusive && !text.startsWith('[')) refuse(NOT_A_MEMBER);
  const member = text.slice(1);
  return (set) => set.countBefore(member, (side === 'min') === isExclusive);
}
