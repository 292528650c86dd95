/**
 * Remembers deleted keys, for `WATCH`: a key that was absent when it was watched, and is absent now, may have
 * been created and deleted in between, and then `EXEC` must fail. It has been if it was created after the
 * watch, so what counts is the revision of its creation. (Below version 3 it is that of its deletion, which
 * says the same until keys can be absent before they are deleted.)
 *
 * The history is a table of fixed size, so it costs the same for ever. A bucket holds the hash and the
 * revision of the last deleted key that fell into it, and the newest revision of any other key that did. It
 * never forgets one; it may take another key's for this one's, when two other keys of the same bucket came
 * and went while the watch lasted (one in 10^8 for ten of them). `EXEC` then returns nil unnecessarily, as it
 * may: clients try again.
 *
 * One table serves all databases, because the hashes are those of qualified keys.
 *
 * It is part of the state, and of every snapshot: replicas must agree on which transactions fail.
 */

/**
 * Must be a power of two. The table takes 1.3 MB. Doubling it would reduce the probability of a spurious
 * failure to a quarter.
 */
const BUCKETS = 65_536;

/** A point-in-time copy of the table. A bucket whose `newest` is 0 is unused. */
export interface DeletionsImage {
  readonly hashes: Int32Array;
  readonly newest: Float64Array;
  readonly others: Float64Array;
}

export class DeletionHistory {
  readonly #hashes = new Int32Array(BUCKETS);
  readonly #newest = new Float64Array(BUCKETS);
  readonly #others = new Float64Array(BUCKETS);

  /** Revisions may be added in any order. */
  add(hash: number, revision: number): void {
    const bucket = hash & (BUCKETS - 1);
    const newest = this.#newest[bucket] as number;
    if (this.#hashes[bucket] === hash) {
      this.#newest[bucket] = Math.max(newest, revision);
      return;
    }
    this.#others[bucket] = Math.max(this.#others[bucket] as number, newest);
    this.#hashes[bucket] = hash;
    this.#newest[bucket] = revision;
  }

  /**
   * Whether a key with this hash may have been deleted after `revision`. There can be false positives, but no
   * false negatives.
   */
  mayFollow(hash: number, revision: number): boolean {
    const bucket = hash & (BUCKETS - 1);
    if ((this.#others[bucket] as number) > revision) return true;
    return this.#hashes[bucket] === hash && (this.#newest[bucket] as number) > revision;
  }

  /** Takes three memory copies (a fraction of a millisecond), so it can be called at any time. */
  image(): DeletionsImage {
    return { hashes: this.#hashes.slice(), newest: this.#newest.slice(), others: this.#others.slice() };
  }

  /** The hash selects the bucket. Like all restore methods, this requires a new table. */
  restore(hash: number, newest: number, others: number): void {
    const bucket = hash & (BUCKETS - 1);
    this.#hashes[bucket] = hash;
    this.#newest[bucket] = newest;
    this.#others[bucket] = others;
  }
}
