import { noteProgress } from '../../../lib/progress-counter.ts';

/**
 * Counts the work that commands do. One unit is the cost of changing one key (2 to 4 µs). The limits of
 * transactions and scripts are expressed in this unit, and long tasks use it to decide when to yield.
 */
export class WorkMeter {
  #counted = 0;
  /**
   * The work before the last `restartCount`, and the work that only this replica has done. It starts at -0 so
   * that V8 stores it as a double. With 0, the first fractional value would deoptimize the code of all
   * commands.
   */
  #uncounted = -0;

  /** All work so far. It differs between replicas. */
  get total(): number {
    return this.#uncounted + this.#counted;
  }

  /** The work since `restartCount`. It is the same on every replica for the same commands of the log. */
  get counted(): number {
    return this.#counted;
  }

  charge(units: number): void {
    this.#counted += units;
    noteProgress();
  }

  /** Charges work that other replicas may not have to do, such as that of a cache miss. */
  chargeLocally(units: number): void {
    this.#uncounted += units;
    noteProgress();
  }

  /** Counts from 0 again. Replicas must agree on the count, and rounding depends on where a sum starts. */
  restartCount(): void {
    this.#uncounted += this.#counted;
    this.#counted = 0;
  }

  /** Runs `part` with a count that starts at 0, and adds the earlier count back afterwards. */
  countSeparately<Result>(part: () => Result): Result {
    const before = this.#counted;
    this.#counted = 0;
    try {
      return part();
    } finally {
      this.#counted += before;
    }
  }
}
