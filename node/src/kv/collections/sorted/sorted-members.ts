/**
 * The members of a sorted set in the order of score and member: what both forms have in common, and the form
 * of a large set. A member's position in that order is its rank.
 */
import type { SequenceRoot, Sequence } from '../pages/sequence.ts';
import { NamedEntries } from '../named/named-entries.ts';
import { SCORE_BYTES, scoreBytes, scoreIn, shortScoreBytes } from './score-bytes.ts';
import type { SequenceCursor } from '../pages/sequence-cursor.ts';
import { prefixOf, wordIn } from '../pages/page-layout.ts';
import { COST, inBatches, type Steps } from '../../work/long-work.ts';

export interface ScoredMember {
  readonly member: string;
  readonly score: number;
}

export interface SortedMembers {
  readonly length: number;
  /** Undefined when there is no such member. */
  scoreOf(member: string): number | undefined;
  /** Counts the members with a lower score, or also an equal one if `orEqual` is set. */
  countBelow(score: number, orEqual: boolean): number;
  /** The position of a member that is there. */
  positionOf(entry: ScoredMember): number;
  at(position: number): ScoredMember;
  /** Returns the members in the range [from, to), which must lie within the set. */
  slice(from: number, to: number): ScoredMember[];
  /** Like `slice`, but without the scores. */
  names(from: number, to: number): string[];
  /** Iterates from a position in the given direction. The set must not change during the iteration. */
  from(position: number, direction: 1 | -1): Iterable<ScoredMember>;
  /** `before` is the member's score until now; undefined for a new one. */
  put(entry: ScoredMember, before: number | undefined): void;
  remove(entry: ScoredMember): void;
  /** Removes the members in the range [from, to). */
  removeRange(from: number, to: number): void;
}

/** Returns the cost of adding a member to a large set, or of removing it. */
export function changeCost({ member }: ScoredMember): number {
  return COST.sortedChange + member.length * COST.hashedByte;
}

/** The overhead of a member beyond two copies of its bytes: two scores, a hash, lengths and page overhead. */
const MEMBER_BYTES = 24;

/**
 * Uses two sequences: one of the members in order, each prefixed with its score, and one of scores by member.
 */
export class ManyMembers implements SortedMembers {
  readonly #order: Sequence;
  readonly #scores: NamedEntries;
  #bytes: number;

  /** `bytes` is the size of the members, as counted in the data size. */
  constructor(order: Sequence, scores: Sequence, bytes = 0) {
    this.#order = order;
    this.#scores = new NamedEntries(scores);
    this.#bytes = bytes;
  }

  get length(): number {
    return this.#order.length;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get roots(): readonly SequenceRoot[] {
    return [this.#order.root, this.#scores.sequence.root];
  }

  scoreOf(member: string): number | undefined {
    const score = this.#scores.get(member);
    return score === undefined ? undefined : scoreIn(score);
  }

  countBelow(score: number, orEqual: boolean): number {
    const wanted = scoreBytes(score);
    const ofEqual = orEqual ? -1 : 1;
    return this.#order.find(
      (bytes, start) => compareBytes(bytes, start, start + SCORE_BYTES, wanted) || ofEqual,
      prefixOf(wordIn(wanted, 0)),
    ).position;
  }

  positionOf({ member, score }: ScoredMember): number {
    return this.#find(scoreBytes(score) + member).position;
  }

  #find(entry: string): SequenceCursor {
    return this.#order.find(
      (bytes, start, end) => compareBytes(bytes, start, end, entry),
      prefixOf(wordIn(entry, 0)),
    );
  }

  at(position: number): ScoredMember {
    return readEntry(this.#order.get(position));
  }

  slice(from: number, to: number): ScoredMember[] {
    return this.#order.slice(from, to).map(readEntry);
  }

  names(from: number, to: number): string[] {
    return this.#order.slice(from, to, SCORE_BYTES);
  }

  *from(position: number, direction: 1 | -1): Generator<ScoredMember> {
    for (const entry of this.#order.from(position, direction)) yield readEntry(entry);
  }

  put({ member, score }: ScoredMember, before: number | undefined): void {
    if (before === undefined) this.#bytes += bytesOf(member);
    else this.#order.removeAt(this.#find(scoreBytes(before) + member));
    const entry = scoreBytes(score) + member;
    this.#order.insertAt(this.#find(entry), entry);
    this.#scores.set(member, shortScoreBytes(score));
  }

  remove(entry: ScoredMember): void {
    this.#order.removeAt(this.#find(scoreBytes(entry.score) + entry.member));
    this.#scores.remove(entry.member);
    this.#bytes -= bytesOf(entry.member);
  }

  removeRange(from: number, to: number): void {
    const steps = this.removeInSteps(from, to);
    while (steps.next().done !== true);
  }

  *removeInSteps(from: number, to: number): Steps<void> {
    // Only the smaller part is visited, so keeping 100 members of a million costs no more than removing 100.
    if (to - from <= this.length / 2) {
      for (const batch of inBatches(this.from(from, 1).take(to - from), changeCost)) {
        for (const { member } of batch) {
          this.#scores.remove(member);
          this.#bytes -= bytesOf(member);
        }
        yield;
      }
      this.#order.remove(from, to);
      return;
    }
    this.#order.remove(from, to);
    this.#scores.clear();
    this.#bytes = 0;
    for (const batch of inBatches(this.from(0, 1), changeCost)) {
      for (const { member, score } of batch) {
        this.#scores.set(member, shortScoreBytes(score));
        this.#bytes += bytesOf(member);
      }
      yield;
    }
  }

  /** Returns the size of the members in a range, including their scores. */
  bytesBetween(from: number, to: number): number {
    return this.#order.bytesBetween(from, to);
  }

  /** See `NamedEntries.scan`. */
  scan(
    cursor: number,
    count: number,
  ): { readonly cursor: number; readonly entries: readonly ScoredMember[] } {
    const found = this.#scores.scan(cursor, count);
    const entries = found.entries.map(({ name, payload }) => ({ member: name, score: scoreIn(payload) }));
    return { cursor: found.cursor, entries };
  }

  /** Discards the members. Their pages are freed later. */
  abandon(): void {
    this.#order.abandon();
    this.#scores.sequence.abandon();
  }
}

function bytesOf(member: string): number {
  return member.length * 2 + MEMBER_BYTES;
}

function readEntry(entry: string): ScoredMember {
  return { member: entry.slice(SCORE_BYTES), score: scoreIn(entry, SCORE_BYTES) };
}

/** Compares all but the first four bytes, which are known to be equal. */
function compareBytes(bytes: Buffer, start: number, end: number, wanted: string): number {
  const length = end - start;
  const common = Math.min(length, wanted.length);
  for (let index = 4; index < common; index += 1) {
    const order = (bytes[start + index] as number) - wanted.charCodeAt(index);
    if (order !== 0) return order;
  }
  return length - wanted.length;
}
