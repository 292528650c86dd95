/**
 * A histogram of latencies. Each bucket is 10% wider than the previous one, so that it takes constant memory
 * and a percentile is accurate to one bucket.
 */

const GROWTH = 1.1;
const LOWEST_MS = 0.01;
/** The buckets cover latencies of up to about 20 minutes. */
const BUCKETS = 200;

export class Latencies {
  readonly #counts = new Float64Array(BUCKETS);
  #count = 0;
  #maxMs = 0;

  add(milliseconds: number): void {
    const bucket = Math.ceil(Math.log(Math.max(milliseconds, LOWEST_MS) / LOWEST_MS) / Math.log(GROWTH));
    const index = Math.min(BUCKETS - 1, bucket);
    this.#counts[index] = (this.#counts[index] ?? 0) + 1;
    this.#count += 1;
    if (milliseconds > this.#maxMs) this.#maxMs = milliseconds;
  }

  get count(): number {
    return this.#count;
  }

  get maxMs(): number {
    return this.#maxMs;
  }

  /** Returns the latency that `fraction` (0 to 1) of the samples do not exceed, or 0 if there are none. */
  percentileMs(fraction: number): number {
    const rank = fraction * this.#count;
    let seen = 0;
    for (const [bucket, count] of this.#counts.entries()) {
      seen += count;
      if (seen >= rank && count > 0) return Math.min(this.#maxMs, LOWEST_MS * GROWTH ** bucket);
    }
    return this.#maxMs;
  }
}
