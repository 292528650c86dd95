/** Records when writes were acknowledged. The gaps show how long a leader change blocks all clients. */

export class Acknowledgements {
  #times: number[] = [];

  /** Records an acknowledgement. `nowMs` must never decrease. */
  note(nowMs: number): void {
    this.#times.push(nowMs);
  }

  get count(): number {
    return this.#times.length;
  }

  /**
   * Returns the longest gap between acknowledgements that began or ended between `fromMs` and `throughMs`.
   * Returns Infinity if there is no acknowledgement before or after that interval, because the length of the
   * gap is then unknown. Discards everything before `fromMs`.
   */
  longestGapMs(fromMs: number, throughMs: number): number {
    const firstInside = this.#times.findIndex((time) => time >= fromMs);
    const times = firstInside < 1 ? this.#times : this.#times.slice(firstInside - 1);
    this.#times = times;
    const [first] = times;
    const last = times.at(-1);
    if (first === undefined || last === undefined || first > fromMs || last < throughMs) {
      return Number.POSITIVE_INFINITY;
    }
    let longestMs = 0;
    for (let index = 1; index < times.length; index += 1) {
      const [before = 0, time = 0] = times.slice(index - 1, index + 1);
      if (before > throughMs) break;
      longestMs = Math.max(longestMs, time - before);
    }
    return longestMs;
  }
}
