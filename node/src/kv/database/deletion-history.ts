/**
 * Remembers deleted keys for `WATCH` up to cluster version 6. `state/recent-deletions.ts` replaces it, and
 * explains its purpose. The table is still read afterwards, because a `WATCH` may outlast the upgrade.
 *
 * The table has a fixed size. A bucket holds the hash and revision of the last deleted key that mapped to it,
 * and the newest revision of all its other keys. A deletion is never missed, but a transaction is aborted
 * needlessly if two other keys of the same bucket are created and deleted during its watch.
 *
 * One table serves all databases, because the hashes are those of qualified keys. It is part of the state, and
 * of every snapshot: replicas must agree on which transactions fail.
 */

/**
 * Must be a power of two. The table takes 1.3 MB. Doubling it would reduce the probability of a spurious
 * failure to a quarter.
 */
const BUCKETS = 65_536;

/** The number of consecutive buckets that an image includes or omits together. */
const BLOCK_BUCKETS = 64;

/**
 * A point-in-time copy of the table, in bucket order. It omits blocks that were never written, so a position
 * is not a bucket number. A bucket whose `newest` is 0 is unused.
 */
export interface DeletionsImage {
  readonly hashes: Int32Array;
  readonly newest: Float64Array;
  readonly others: Float64Array;
}

export class DeletionHistory {
  readonly #hashes = new Int32Array(BUCKETS);
  readonly #newest = new Float64Array(BUCKETS);
  readonly #others = new Float64Array(BUCKETS);
  /** 1 for each block that has been written. */
  readonly #written = new Uint8Array(BUCKETS / BLOCK_BUCKETS);

  /** Revisions may be added in any order. */
  add(hash: number, revision: number): void {
    const bucket = this.#bucketToWrite(hash);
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

  /** Copies at most 1.25 MiB, so it can be called at any time. */
  image(): DeletionsImage {
    const starts: number[] = [];
    for (let block = this.#written.indexOf(1); block >= 0; block = this.#written.indexOf(1, block + 1))
      starts.push(block * BLOCK_BUCKETS);
    const length = starts.length * BLOCK_BUCKETS;
    const hashes = new Int32Array(length);
    const newest = new Float64Array(length);
    const others = new Float64Array(length);
    let position = 0;
    for (const start of starts) {
      for (let bucket = start; bucket < start + BLOCK_BUCKETS; bucket += 1, position += 1) {
        hashes[position] = this.#hashes[bucket] as number;
        newest[position] = this.#newest[bucket] as number;
        others[position] = this.#others[bucket] as number;
      }
    }
    return { hashes, newest, others };
  }

  /** The hash selects the bucket. Like all restore methods, this requires a new table. */
  restore(hash: number, newest: number, others: number): void {
    const bucket = this.#bucketToWrite(hash);
    this.#hashes[bucket] = hash;
    this.#newest[bucket] = newest;
    this.#others[bucket] = others;
  }

  #bucketToWrite(hash: number): number {
    const bucket = hash & (BUCKETS - 1);
    this.#written[Math.floor(bucket / BLOCK_BUCKETS)] = 1;
    return bucket;
  }
}
