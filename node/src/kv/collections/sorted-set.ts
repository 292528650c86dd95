/**
 * A sorted set during a command, in either representation. A small set is packed into the value of its
 * record. A large set is converted to two sequences, and is never converted back.
 */
import { inBatches, type Steps } from '../work/long-work.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import type { Taken } from '../keyspace/popped-elements.ts';
import { CollectionRecord, type Opening } from './collection-record.ts';
import { type Contents, packedElements, packedValue } from '../pages/collection-value.ts';
import { FewMembers } from './sorted/few-members.ts';
import { isScanCursor } from '../pages/named-entries.ts';
import { changeCost, ManyMembers, type ScoredMember } from './sorted/sorted-members.ts';

/**
 * A set with more members, or with a longer member, uses the large encoding. These limits match Redis's
 * `zset-max-listpack-entries` and `zset-max-listpack-value`.
 */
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
    const { packed, places } = this.#record;
    this.#members =
      places === undefined
        ? new FewMembers(
            keyspace.collections.meter,
            packed === undefined ? undefined : packedElements(packed),
          )
        : new ManyMembers(
            keyspace.collections.sequence(places.roots[0]),
            keyspace.collections.sequence(places.roots[1]),
            places.bytes,
          );
  }

  /** The size of a large set's members, as counted in the data size. */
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

  /** Returns the rank and score of a member, or undefined if it does not exist. */
  rankOf(member: string): { readonly rank: number; readonly score: number } | undefined {
    const score = this.#members.scoreOf(member);
    return score === undefined ? undefined : { rank: this.#members.positionOf({ member, score }), score };
  }

  /** Counts the members with a lower score, or also an equal one if `orEqual` is set. */
  countBelow(score: number, orEqual: boolean): number {
    return this.#members.countBelow(score, orEqual);
  }

  /**
   * Counts the members that sort before `member`, including it if `orEqual` is set. This assumes equal
   * scores. Otherwise the result is still the same on all replicas, because it does not depend on page
   * boundaries.
   */
  countBefore(member: string, orEqual: boolean): number {
    let low = 0;
    let high = this.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const order = this.#members.compareAt(middle, member);
      if (order < 0 || (orEqual && order === 0)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  at(position: number): ScoredMember {
    return this.#members.at(position);
  }

  /** Returns the members in the range [from, to), in ascending or descending order. */
  slice(from: number, to: number, direction: 1 | -1 = 1): ScoredMember[] {
    const found = from < to ? this.#members.slice(from, to) : [];
    return direction === 1 ? found : found.toReversed();
  }

  /** Like `slice`, but without the scores. */
  names(from: number, to: number, direction: 1 | -1 = 1): string[] {
    const found = from < to ? this.#members.names(from, to) : [];
    return direction === 1 ? found : found.toReversed();
  }

  /**
   * Returns the approximate size of the members in a range, or 0 for a small set, whose members are short.
   */
  bytesBetween(from: number, to: number): number {
    return this.#members instanceof ManyMembers ? this.#members.bytesBetween(from, to) : 0;
  }

  /** Like `slice`, but yields the members one by one. The set must not change during the iteration. */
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

  /** `before` must be the result of `scoreOf` for the member. */
  put(entry: ScoredMember, before: number | undefined): void {
    if (entry.score === before) return;
    this.#isChanged = true;
    const isLarge =
      before === undefined && (this.length >= PACKED_MAX || entry.member.length > PACKED_BYTES_MAX);
    if (isLarge && this.#members instanceof FewMembers) {
      this.#record.keyspace.collections.meter.changed(this.length / 2);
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

  /**
   * Returns how many members `removeRange` visits: the removed or the remaining ones, whichever are fewer.
   */
  removalSize(from: number, to: number): number {
    return Math.min(to - from, this.length - (to - from));
  }

  /** Removes the members in the range [from, to). */
  removeRange(from: number, to: number): void {
    if (from >= to) return;
    this.#isChanged = true;
    this.#members.removeRange(from, to);
  }

  /** Like `removeRange`, but in steps. The range must not be empty. */
  *removeInSteps(from: number, to: number): Steps<void> {
    this.#isChanged = true;
    if (this.#members instanceof ManyMembers) yield* this.#members.removeInSteps(from, to);
    else this.#members.removeRange(from, to);
  }

  /** See `NamedEntries.scan`. A small set is returned whole, as in Redis. */
  scan(
    cursor: number,
    count: number,
  ): { readonly cursor: number; readonly entries: readonly ScoredMember[] } {
    if (this.#members instanceof FewMembers) return { cursor: 0, entries: this.slice(0, this.length) };
    return isScanCursor(cursor) ? this.#members.scan(cursor, count) : { cursor: 0, entries: [] };
  }

  /** See `KeyDeliveries.notePop`. */
  notePop(taken: Taken): void {
    this.#record.notePop(taken);
  }

  /** Writes the changes, or deletes the key if the set is empty. This is the last call on the set. */
  save(): void {
    if (!this.#isChanged) return;
    const members = this.#members;
    if (members.length > 0) return this.#record.save(contentsOf(members));
    if (members instanceof ManyMembers) members.abandon();
    this.#record.remove();
  }
}

/**
 * Replaces a key's value with a sorted set of these members, or deletes the key if there are none. Returns
 * the number of members.
 */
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

function contentsOf(members: FewMembers | ManyMembers): Contents {
  return members instanceof ManyMembers
    ? { bytes: members.bytes, roots: members.roots, own: '' }
    : packedValue(members.pack());
}
