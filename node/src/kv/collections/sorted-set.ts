/**
 * A sorted set while a command works with it, whichever form it has. A small one is packed into the value of its record, a large one goes into two
 * sequences, and stays there.
 */
import { inBatches, type Steps } from '../work/long-work.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import { CollectionRecord, type Opening } from './collection-record.ts';
import { packedElements, packedValue, placesValue } from './collection-value.ts';
import { FewMembers } from './sorted/few-members.ts';
import { isScanCursor } from './named/named-entries.ts';
import { changeCost, ManyMembers, type ScoredMember } from './sorted/sorted-members.ts';

/** A set with more members, or a longer one, is large, as in Redis with its settings `zset-max-listpack-entries` and `zset-max-listpack-value`. */
const PACKED_MAX = 128;
const PACKED_BYTES_MAX = 64;

export class SortedSet {
  readonly #record: CollectionRecord;
  #members: FewMembers | ManyMembers;
  #isChanged: boolean;

  /** An absent key is an empty set. Refuses the command if the value has another type. */
  constructor(keyspace: Keyspace, key: string, opening: Opening = 'present') {
    this.#record = new CollectionRecord(keyspace, key, 'zset', opening);
    this.#isChanged = opening === 'new';
    const { value, places } = this.#record;
    this.#members =
      places === undefined
        ? new FewMembers(value === undefined ? undefined : packedElements(value))
        : new ManyMembers(
            keyspace.collections.sequence(places.roots[0]),
            keyspace.collections.sequence(places.roots[1]),
            places.bytes,
          );
  }

  /** What the members of a large set count as in the size of the data. */
  get bytes(): number {
    return this.#members instanceof ManyMembers ? this.#members.bytes : 0;
  }

  get length(): number {
    return this.#members.length;
  }

  get isPacked(): boolean {
    return this.#members instanceof FewMembers;
  }

  scoreOf(member: string): number | undefined {
    return this.#members.scoreOf(member);
  }

  /** The position of a member in the order; undefined when there is none. */
  rankOf(member: string): { readonly rank: number; readonly score: number } | undefined {
    const score = this.#members.scoreOf(member);
    return score === undefined ? undefined : { rank: this.#members.positionOf({ member, score }), score };
  }

  /** How many have a lower score, or also the same one. */
  countBelow(score: number, orEqual: boolean): number {
    return this.#members.countBelow(score, orEqual);
  }

  /**
   * How many members come before one, or also that one itself, where all scores are equal. Where they are not, it is a number that all replicas
   * agree on: it does not depend on how pages are divided.
   */
  countBefore(member: string, orEqual: boolean): number {
    let low = 0;
    let high = this.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const other = this.at(middle).member;
      if (other < member || (orEqual && other === member)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  at(position: number): ScoredMember {
    return this.#members.at(position);
  }

  /** Those from one position up to another, which is not among them, upwards or down. */
  slice(from: number, to: number, direction: 1 | -1 = 1): ScoredMember[] {
    const found = from < to ? this.#members.slice(from, to) : [];
    return direction === 1 ? found : found.toReversed();
  }

  /** The same without their scores. */
  names(from: number, to: number, direction: 1 | -1 = 1): string[] {
    const found = from < to ? this.#members.names(from, to) : [];
    return direction === 1 ? found : found.toReversed();
  }

  /** What they take, about: members of a small set are short. */
  bytesBetween(from: number, to: number): number {
    return this.#members instanceof ManyMembers ? this.#members.bytesBetween(from, to) : 0;
  }

  /** The same one by one. Nothing may change meanwhile. */
  *between(from: number, to: number, direction: 1 | -1 = 1): Generator<ScoredMember> {
    let left = to - from;
    if (left <= 0) return;
    for (const entry of this.#members.from(direction === 1 ? from : to - 1, direction)) {
      yield entry;
      left -= 1;
      if (left === 0) return;
    }
  }

  /** All members without their scores. */
  *members(direction: 1 | -1): Generator<string> {
    for (const { member } of this.between(0, this.length, direction)) yield member;
  }

  /** `before` is what `scoreOf` says of the member. */
  put(entry: ScoredMember, before: number | undefined): void {
    if (entry.score === before) return;
    this.#isChanged = true;
    const isLarge =
      before === undefined && (this.length >= PACKED_MAX || entry.member.length > PACKED_BYTES_MAX);
    if (isLarge && this.#members instanceof FewMembers) {
      const members = new ManyMembers(this.#record.sequence(), this.#record.sequence());
      for (const each of this.slice(0, this.length)) members.put(each, undefined);
      this.#members = members;
    }
    this.#members.put(entry, before);
  }

  *putInSteps(entries: Iterable<ScoredMember>): Steps<void> {
    for (const batch of inBatches(entries, changeCost)) {
      for (const entry of batch) this.put(entry, this.scoreOf(entry.member));
      yield;
    }
  }

  /** False when there is no such member. */
  remove(member: string): boolean {
    const score = this.#members.scoreOf(member);
    if (score === undefined) return false;
    this.#isChanged = true;
    this.#members.remove({ member, score });
    return true;
  }

  /** How many members `removeRange` has to do with: those that go or those that stay, whichever are fewer. */
  removalSize(from: number, to: number): number {
    return Math.min(to - from, this.length - (to - from));
  }

  /** Removes those from one position up to another, which is not among them. */
  removeRange(from: number, to: number): void {
    if (from >= to) return;
    this.#isChanged = true;
    this.#members.removeRange(from, to);
  }

  /** The same of a range that is not empty. */
  *removeInSteps(from: number, to: number): Steps<void> {
    this.#isChanged = true;
    if (this.#members instanceof ManyMembers) yield* this.#members.removeInSteps(from, to);
    else this.#members.removeRange(from, to);
  }

  /** See `NamedEntries.scan`. All of a small set comes at once, as in Redis. */
  scan(
    cursor: number,
    count: number,
  ): { readonly cursor: number; readonly entries: readonly ScoredMember[] } {
    if (this.#members instanceof FewMembers) return { cursor: 0, entries: this.slice(0, this.length) };
    return isScanCursor(cursor) ? this.#members.scan(cursor, count) : { cursor: 0, entries: [] };
  }

  /** Ends the work: writes what has changed, and deletes the key when nothing is left. */
  save(): void {
    if (!this.#isChanged) return;
    const members = this.#members;
    if (members.length > 0) return this.#record.save(valueOf(members));
    if (members instanceof ManyMembers) members.abandon();
    this.#record.remove();
  }
}

/** Puts a sorted set of these members in the place of what a key holds; without any the key is deleted. Returns their number. */
export function* storeSorted(
  keyspace: Keyspace,
  key: string,
  entries: Iterable<ScoredMember>,
): Steps<number> {
  const set = new SortedSet(keyspace, key, 'new');
  yield* set.putInSteps(entries);
  set.save();
  return set.length;
}

function valueOf(members: FewMembers | ManyMembers): string {
  return members instanceof ManyMembers
    ? placesValue({ bytes: members.bytes, roots: members.roots })
    : packedValue(members.pack());
}
