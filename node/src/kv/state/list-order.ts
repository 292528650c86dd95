/**
 * Restores the order of elements that return to one end of a list at different times. Each popped element gets
 * a *rank*, which is higher for one that lay deeper in the list. While the list has deliveries, this class
 * remembers the ranks of the elements that are at its end again, and a pop of those keeps their rank.
 */
import type { Taken } from '../keyspace/popped-elements.ts';

/** A pop that skips more elements than this returns ahead of them, which bounds the number of ranks. */
const SKIPPED_MAX = 4096;

export class ListOrder {
  readonly database: number;
  readonly source: Taken['source'];
  /** The rank of the outermost element comes last. */
  readonly ranks: number[] = [];

  constructor(database: number, source: Taken['source']) {
    this.database = database;
    this.source = source;
  }

  /**
   * Follows a pop of `count` elements behind `skipped` others, and returns the rank of its first element if
   * that has one. `newRanks` returns the first of some unused ranks.
   */
  take(skipped: number, count: number, newRanks: (count: number) => number): number | undefined {
    const { ranks } = this;
    const missing = skipped - ranks.length;
    if (missing > 0 && skipped <= SKIPPED_MAX) {
      const last = newRanks(missing) + missing - 1;
      ranks.unshift(...Array.from({ length: missing }, (_, index) => last - index));
    }
    if (missing >= 0) return undefined;
    const taken = Math.min(count, -missing);
    return ranks.splice(-missing - taken, taken).at(-1);
  }

  /** Follows the return of `count` elements, and returns the number of elements that stay ahead of them. */
  putBack(firstRank: number, count: number): number {
    const { ranks } = this;
    const ahead = ranks.splice(ranks.findLastIndex((rank) => rank >= firstRank) + 1);
    for (let offset = count - 1; offset >= 0; offset -= 1) ranks.push(firstRank + offset);
    for (const rank of ahead) ranks.push(rank);
    return ahead.length;
  }
}
