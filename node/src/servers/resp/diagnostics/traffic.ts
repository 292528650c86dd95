/**
 * Counts bytes from or to clients or peers. The rate is computed on demand, so that counting never reads the
 * clock.
 */

/** A rate over a shorter interval would be too noisy. */
const INTERVAL_MS_MIN = 1_000;

export class Traffic {
  bytes = 0;
  /** The number of reads or writes that carried the bytes. */
  transfers = 0;
  readonly #clock: () => number;
  #sample: { readonly atMs: number; readonly bytes: number; readonly rate: number };

  constructor(clock: () => number) {
    this.#clock = clock;
    this.#sample = { atMs: clock(), bytes: 0, rate: 0 };
  }

  add(bytes: number): void {
    this.bytes += bytes;
    this.transfers += 1;
  }

  /** Returns the mean rate since the previous sample. */
  kibibytesPerSecond(): number {
    const atMs = this.#clock();
    // The clock may have been set back.
    const elapsedMs = Math.abs(atMs - this.#sample.atMs);
    if (elapsedMs >= INTERVAL_MS_MIN) {
      const rate = (this.bytes - this.#sample.bytes) / 1024 / (elapsedMs / 1000);
      this.#sample = { atMs, bytes: this.bytes, rate };
    }
    return this.#sample.rate;
  }
}
