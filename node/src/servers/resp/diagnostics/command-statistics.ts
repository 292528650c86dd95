/** How often one command was called, and how long it took. */

/** Bucket n counts durations up to 2^n microseconds. */
const BUCKETS = 33;

export class CommandStatistics {
  calls = 0;
  /** Requests that were refused before execution. They are not included in `calls`. */
  rejected = 0;
  failed = 0;
  microseconds = 0;
  readonly #buckets = new Float64Array(BUCKETS);

  add(microseconds: number): void {
    this.calls += 1;
    this.microseconds += microseconds;
    const bucket = microseconds <= 1 ? 0 : 32 - Math.clz32(microseconds - 1);
    this.#buckets[bucket] = (this.#buckets[bucket] as number) + 1;
  }

  /** Returns upper bounds in microseconds, each with its cumulative call count. Empty buckets are omitted. */
  histogram(): [number, number][] {
    const bounds: [number, number][] = [];
    let calls = 0;
    for (const [bucket, count] of this.#buckets.entries()) {
      calls += count;
      if (count > 0) bounds.push([2 ** bucket, calls]);
    }
    return bounds;
  }

  /** Returns the percentile in microseconds, rounded up to a power of two. */
  percentile(percent: number): number {
    return this.histogram().find(([, calls]) => calls >= (this.calls * percent) / 100)?.[0] ?? 0;
  }
}
