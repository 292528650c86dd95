/** The latency spikes of one kind of event, for LATENCY. Only the worst spike of each second is kept. */

/** As in Redis. */
const SAMPLES_MAX = 160;

export class LatencyHistory {
  /** The oldest first. */
  readonly samples: (readonly [second: number, ms: number])[] = [];
  worstMs = 0;

  add(second: number, ms: number): void {
    this.worstMs = Math.max(this.worstMs, ms);
    const last = this.samples.at(-1);
    if (last?.[0] === second) {
      if (last[1] >= ms) return;
      this.samples.pop();
    }
    if (this.samples.push([second, ms]) > SAMPLES_MAX) this.samples.shift();
  }
}
