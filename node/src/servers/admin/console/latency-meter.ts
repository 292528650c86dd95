/**
 * Computes the latencies of the last second from the histograms that the metrics already keep. The console
 * adds no instrumentation, and nothing is read unless a console is open.
 */
import type { BucketCounts, LatencyCounts } from '../../../observe/histogram.ts';
import type { Latencies, Latency } from './console-status.ts';

/** The minimum keeps two consoles that poll at nearly the same time from splitting a window. */
const WINDOW_MS_MIN = 900;
/** After a longer pause, the mean would say little about the present. */
const WINDOW_MS_MAX = 5_000;

export class LatencyMeter {
  readonly #read: () => LatencyCounts;
  readonly #nowMs: () => number;
  #counts: LatencyCounts | undefined;
  #countedAtMs = 0;
  #latest: Latencies | undefined;

  constructor(read: () => LatencyCounts, nowMs: () => number) {
    this.#read = read;
    this.#nowMs = nowMs;
  }

  /** Returns the latencies of the last full window, or undefined after a pause. */
  latest(): Latencies | undefined {
    const nowMs = this.#nowMs();
    const sinceMs = nowMs - this.#countedAtMs;
    if (this.#counts !== undefined && sinceMs < WINDOW_MS_MIN) return this.#latest;
    const before = this.#counts;
    const counts = this.#read();
    this.#counts = counts;
    this.#countedAtMs = nowMs;
    this.#latest =
      before === undefined || sinceMs > WINDOW_MS_MAX
        ? undefined
        : {
            round: between(before.round, counts.round, sinceMs),
            fsync: between(before.fsync, counts.fsync, sinceMs),
            command: between(before.command, counts.command, sinceMs),
          };
    return this.#latest;
  }
}

function between(before: BucketCounts, after: BucketCounts, sinceMs: number): Latency {
  const counts = after.counts.map((count, bucket) => count - (before.counts[bucket] ?? 0));
  const total = counts.reduce((sum, count) => sum + count, 0);
  return {
    rate: (total * 1000) / sinceMs,
    meanMs: total === 0 ? undefined : ((after.sum - before.sum) / total) * 1000,
    p99Ms: total === 0 ? undefined : quantile(after.bounds, counts, total * 0.99) * 1000,
  };
}

/** The result has the unit of the bounds. A quantile above the highest bound is reported as that bound. */
function quantile(bounds: readonly number[], counts: readonly number[], rank: number): number {
  let below = 0;
  for (const [bucket, bound] of bounds.entries()) {
    const count = counts[bucket] ?? 0;
    if (count > 0 && below + count >= rank) {
      const low = bounds[bucket - 1] ?? 0;
      return low + ((bound - low) * (rank - below)) / count;
    }
    below += count;
  }
  return bounds.at(-1) ?? 0;
}
