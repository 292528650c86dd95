/** Bytes from or to clients. The rate is computed when it is asked for, so that counting reads no clock. */

/** A rate over a shorter time would jump. */
const INTERVAL_MS_MIN = 1_000;

export class Traffic {
  bytes = 0;
  readonly #clock: () => number;
  #sample: { readonly atMs: number; readonly bytes: number; readonly rate: number };

  constructor(clock: () => number) {
    this.#clock = clock;
    this.#sample = { atMs: clock(), bytes: 0, rate: 0 };
  }

  /** The mean since an earlier call. */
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
