/**
 * The members of a sorted set, ordered by score and then by member. This file has the interface that both
 * encodings share, and the large encoding. A member's position in this order is its rank.
 */
import type { SequenceRoot, Sequence } from '../../pages/sequence.ts';
import {
  compareBytes,
  type LongEntry,
  newEntry,
  type StoredEntry,
  textOf,
  textsOf,
} from '../../pages/long-entry.ts';
import { NamedEntries } from '../../pages/named-entries.ts';
import { SCORE_BYTES, scoreBytes, scoreIn, shortScoreBytes } from './score-bytes.ts';
import type { SequenceCursor } from '../../pages/sequence-cursor.ts';
import { prefixOf, wordIn } from '../../pages/page-layout.ts';
import { withoutPauses } from '../../work/effort.ts';
import { COST, inBatches, type Steps } from '../../work/long-work.ts';

export interface ScoredMember {
  /** A long member is read when it is first used, which must be before it is removed. */
  readonly member: string;
  readonly score: number;
}

export interface SortedMembers {
  readonly length: number;
  /** Undefined when there is no such member. */
  scoreOf(member: string): number | undefined;
  /** Counts the members with a lower score, or also an equal one if `orEqual` is set. */
  countBelow(score: number, orEqual: boolean): number;
  /** The position of an existing member. */
  positionOf(entry: ScoredMember): number;
  at(position: number): ScoredMember;
  /** The result is negative if the member at a position sorts before `member`, and 0 if it is the same. */
  compareAt(position: number, member: string): number;
  /** Returns the members in the range [from, to), which must lie within the set. */
  slice(from: number, to: number): ScoredMember[];
  /** Like `slice`, but without the scores. */
  names(from: number, to: number): string[];
  /** Iterates from a position in the given direction. The set must not change during the iteration. */
  from(position: number, direction: 1 | -1): Iterable<ScoredMember>;
  /** `before` is the member's previous score, or undefined for a new member. */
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

/** Finding a position costs as much as stepping over this many members. */
const LOOKUP_VISITS = 4;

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
    return score === undefined ? undefined : scoreIn(textOf(score));
  }

  countBelow(score: number, orEqual: boolean): number {
    const wanted = scoreBytes(score);
    const ofEqual = orEqual ? -1 : 1;
    return this.#order.find(
      (bytes, start) => compareScore(bytes, start, wanted) || ofEqual,
      prefixOf(wordIn(wanted, 0)),
    ).position;
  }

  positionOf({ member, score }: ScoredMember): number {
    return this.#find(scoreBytes(score), member).position;
  }

  #find(score: string, member: string): SequenceCursor {
    this.#order.meter.scanned(member.length);
    return this.#order.find(
      (bytes, start, end) =>
        compareScore(bytes, start, score) || compareBytes(bytes, start + SCORE_BYTES, end, member),
      prefixOf(wordIn(score, 0)),
    );
  }

  at(position: number): ScoredMember {
    return readEntry(this.#order.get(position));
  }

  compareAt(position: number, member: string): number {
    this.#order.meter.visited(LOOKUP_VISITS);
    const entry = this.#order.get(position);
    if (typeof entry !== 'string') return entry.compare(SCORE_BYTES, member);
    return compareTexts(entry.slice(SCORE_BYTES), member);
  }

  slice(from: number, to: number): ScoredMember[] {
    return this.#order.slice(from, to).map(readEntry);
  }

  names(from: number, to: number): string[] {
    return textsOf(this.#order.slice(from, to, SCORE_BYTES));
  }

  *from(position: number, direction: 1 | -1): Generator<ScoredMember> {
    for (const entry of this.#order.from(position, direction)) yield readEntry(entry);
  }

  put({ member, score }: ScoredMember, before: number | undefined): void {
    if (before === undefined) this.#bytes += bytesOf(member);
    else this.#order.removeAt(this.#find(scoreBytes(before), member));
    const head = scoreBytes(score);
    this.#order.insertAt(this.#find(head, member), newEntry(head, member));
    this.#scores.set(member, shortScoreBytes(score));
  }

  remove(entry: ScoredMember): void {
    this.#order.removeAt(this.#find(scoreBytes(entry.score), entry.member));
    this.#scores.remove(entry.member);
    this.#bytes -= bytesOf(entry.member);
  }

  removeRange(from: number, to: number): void {
    withoutPauses(this.removeInSteps(from, to));
  }

  *removeInSteps(from: number, to: number): Steps<void> {
    // Only the smaller part is visited, so keeping 100 members of a million costs no more than removing 100.
    if (this.#isCheaperToRemove(from, to)) {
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

  /** Whether removing the members in a range one by one costs less than indexing the others again. */
  #isCheaperToRemove(from: number, to: number): boolean {
    const { length } = this;
    const removed = to - from;
    const kept = length - removed;
    const memberBytes = (this.#bytes - length * MEMBER_BYTES) / 2;
    // Measuring the bytes would slow down each pop, so it is skipped when the member counts alone decide the
    // result.
    if (memberBytes * COST.hashedByte < Math.abs(removed - kept) * COST.sortedChange) return removed <= kept;
    const removedBytes =
      removed <= kept
        ? this.bytesBetween(from, to)
        : memberBytes - this.bytesBetween(0, from) - this.bytesBetween(to, length);
    const excess = (removed - kept) * COST.sortedChange + (2 * removedBytes - memberBytes) * COST.hashedByte;
    // The command has been charged for the smaller number of members.
    if (excess <= 0 !== removed <= kept) this.#order.meter.changed(Math.abs(removed - kept));
    return excess <= 0;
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

export function compareTexts(one: string, other: string): number {
  if (one === other) return 0;
  return one < other ? -1 : 1;
}

function readEntry(entry: StoredEntry): ScoredMember {
  if (typeof entry !== 'string') return new LongScoredMember(entry);
  return { member: entry.slice(SCORE_BYTES), score: scoreIn(entry, SCORE_BYTES) };
}

class LongScoredMember implements ScoredMember {
  readonly score: number;
  readonly #entry: LongEntry;
  #member: string | undefined;

  constructor(entry: LongEntry) {
    this.score = scoreIn(entry.slice(0, SCORE_BYTES));
    this.#entry = entry;
  }

  get member(): string {
    return (this.#member ??= this.#entry.slice(SCORE_BYTES));
  }
}

/** Compares all but the first four bytes of a score, which are known to be equal. */
function compareScore(bytes: Buffer, start: number, wanted: string): number {
  for (let index = 4; index < SCORE_BYTES; index += 1) {
    const order = (bytes[start + index] as number) - wanted.charCodeAt(index);
    if (order !== 0) return order;
  }
  return 0;
}
