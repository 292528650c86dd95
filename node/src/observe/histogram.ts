/**
 * A histogram for hot paths. An observation takes a short search and two additions, and allocates nothing.
 * The histogram of prom-client looks up labels and buckets by string for every observation, so prom-client
 * only receives the counts at scrape time.
 */
import type { Metric, Registry } from 'prom-client';

/** The bucket bounds for durations, in seconds. They range from a loopback round trip to a failing disk. */
export const DURATION_BOUNDS_SECONDS: readonly number[] = [
  0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10,
];

/** Upper bounds for how many commands share one slot. */
export const COUNT_BOUNDS: readonly number[] = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 2048, 4096];

/** The counts per bucket, not cumulative. The last bucket counts values above the highest bound. */
export interface BucketCounts {
  readonly bounds: readonly number[];
  readonly counts: readonly number[];
  readonly sum: number;
}

/** The latencies that affect clients, in seconds. */
export interface LatencyCounts {
  readonly round: BucketCounts;
  readonly fsync: BucketCounts;
  readonly command: BucketCounts;
}

/** The observations that share one set of labels. */
export class Buckets {
  readonly #bounds: readonly number[];
  /** The counts per bucket, not cumulative. The last bucket counts values above the highest bound. */
  readonly #counts: Float64Array;
  #sum = 0;

  constructor(bounds: readonly number[]) {
    this.#bounds = bounds;
    this.#counts = new Float64Array(bounds.length + 1);
  }

  observe(value: number, count = 1): void {
    const bounds = this.#bounds;
    let bucket = 0;
    while (bucket < bounds.length && value > (bounds[bucket] as number)) bucket += 1;
    this.#counts[bucket] = (this.#counts[bucket] as number) + count;
    this.#sum += value * count;
  }

  get total(): BucketCounts {
    return { bounds: this.#bounds, counts: [...this.#counts], sum: this.#sum };
  }

  /** Returns the samples in prom-client's order: the cumulative counts, then the sum and the count. */
  samples(name: string, labels: Readonly<Record<string, string>>): Sample[] {
    const samples: Sample[] = [];
    let cumulative = 0;
    for (const [bucket, count] of this.#counts.entries()) {
      cumulative += count;
      const le = this.#bounds[bucket] ?? '+Inf';
      samples.push({ metricName: `${name}_bucket`, labels: { ...labels, le }, value: cumulative });
    }
    samples.push({ metricName: `${name}_sum`, labels, value: this.#sum });
    samples.push({ metricName: `${name}_count`, labels, value: cumulative });
    return samples;
  }
}

interface Sample {
  readonly metricName: string;
  readonly labels: Readonly<Record<string, string | number>>;
  readonly value: number;
}

export interface HistogramOptions {
  readonly name: string;
  readonly help: string;
  /** The upper bounds of the buckets, in ascending order. */
  readonly bounds: readonly number[];
  readonly label?: string;
}

/** Can be registered like any prom-client metric. It has at most one label. */
export class BucketHistogram {
  readonly name: string;
  readonly help: string;
  readonly type = 'histogram';
  readonly aggregator = 'sum';
  readonly labelNames: readonly string[];
  readonly #bounds: readonly number[];
  readonly #label: string | undefined;
  readonly #bucketsByValue = new Map<string, Buckets>();

  constructor(registry: Registry, options: HistogramOptions) {
    this.name = options.name;
    this.help = options.help;
    this.#bounds = options.bounds;
    this.#label = options.label;
    this.labelNames = options.label === undefined ? [] : [options.label];
    // The registry only reads the fields above and calls `get`.
    registry.registerMetric(this as unknown as Metric);
  }

  /**
   * Returns the buckets for one label value, and creates them on first use. Callers should cache the result.
   */
  buckets(labelValue = ''): Buckets {
    let buckets = this.#bucketsByValue.get(labelValue);
    if (buckets === undefined) {
      buckets = new Buckets(this.#bounds);
      this.#bucketsByValue.set(labelValue, buckets);
    }
    return buckets;
  }

  get(): Promise<object> {
    const values: Sample[] = [];
    for (const [labelValue, buckets] of this.#bucketsByValue) {
      const labels = this.#label === undefined ? {} : { [this.#label]: labelValue };
      values.push(...buckets.samples(this.name, labels));
    }
    const { name, help, type, aggregator } = this;
    return Promise.resolve({ name, help, type, aggregator, values });
  }
}
