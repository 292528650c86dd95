/** Times the writes to the log, including the one in progress. Only one write runs at a time. */
export class WriteTimer {
  readonly #nowMs: () => number;
  #beganMs: number | undefined;

  /** `nowMs` is a clock such as `performance.now`. */
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  begin(): void {
    this.#beganMs = this.#nowMs();
  }

  /** Marks the write as complete, and returns its duration in milliseconds. */
  end(): number {
    const tookMs = this.underWayMs;
    this.#beganMs = undefined;
    return tookMs;
  }

  /**
   * The elapsed time of the write in progress, or 0 if there is none. A hung write never completes, so it
   * appears in no histogram.
   */
  get underWayMs(): number {
    return this.#beganMs === undefined ? 0 : this.#nowMs() - this.#beganMs;
  }
}
