/**
 * Gives one arrival time to all requests that a replica queues between two turns. Deadlines are enforced only
 * in turns, so a more exact time would not be worth reading the clock for each request.
 */
export class ArrivalClock {
  readonly #clock: { nowMs(): number };
  #isCurrent = false;
  #nowMs = 0;

  constructor(clock: { nowMs(): number }) {
    this.#clock = clock;
  }

  /** The caller must schedule a turn. */
  nowMs(): number {
    if (!this.#isCurrent) {
      this.#isCurrent = true;
      this.#nowMs = this.#clock.nowMs();
    }
    return this.#nowMs;
  }

  /** Called in every turn. */
  advance(): void {
    this.#isCurrent = false;
  }
}
