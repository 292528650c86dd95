/**
 * Caches the response of `/metrics`. The route is public and collecting the metrics takes milliseconds, so
 * requests that arrive close together share one result.
 */

/** The source of the metrics. See `observe/metrics.ts`. */
export interface Exposition {
  readonly contentType: string;
  text(): Promise<string>;
}

/** The maximum age of the cached response, which is a fraction of any realistic scrape interval. */
export const METRICS_AGE_MAX_MS = 1_000;

export class MetricsPage {
  readonly #metrics: Exposition;
  #bytes: Promise<Buffer> | undefined;
  #sinceMs = 0;

  constructor(metrics: Exposition) {
    this.#metrics = metrics;
  }

  get contentType(): string {
    return this.#metrics.contentType;
  }

  bytes(): Promise<Buffer> {
    const nowMs = performance.now();
    if (this.#bytes !== undefined && nowMs - this.#sinceMs < METRICS_AGE_MAX_MS) return this.#bytes;
    const bytes = this.#metrics.text().then((text) => Buffer.from(text, 'utf8'));
    this.#bytes = bytes;
    this.#sinceMs = nowMs;
    // A failure is not cached.
    bytes.catch(() => {
      if (this.#bytes === bytes) this.#bytes = undefined;
    });
    return bytes;
  }
}
