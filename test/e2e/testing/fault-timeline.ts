/** Records the faults of a story, so that it can say which of them overlapped with a gap in the writes. */

/** The status of a cluster may not show a fault for this long. */
const STATUS_DELAY_MS = 10_000;

interface Fault {
  readonly atMs: number;
  readonly text: string;
  /** Why the cluster was not healthy just before the fault, or undefined if it was. */
  readonly trouble: string | undefined;
}

export class FaultTimeline {
  readonly #faults: Fault[] = [];

  add(fault: Fault): void {
    this.#faults.push(fault);
  }

  /** Describes the faults up to the end of a gap, except those that are known to have healed before it. */
  during(startMs: number, endMs: number): string[] {
    const faults = this.#faults.filter(({ atMs }) => atMs <= endMs);
    const first = faults.findLastIndex(
      ({ atMs, trouble }, index) =>
        atMs <= startMs &&
        trouble === undefined &&
        atMs - (faults[index - 1]?.atMs ?? -Infinity) >= STATUS_DELAY_MS,
    );
    return faults.slice(Math.max(0, first)).map(({ atMs, text, trouble }) => {
      const seconds = (Math.abs(atMs - startMs) / 1_000).toFixed(1);
      const when = `${seconds} s ${atMs <= startMs ? 'before' : 'after'} the gap began`;
      return `${when}, ${text}${trouble === undefined ? '' : ` while ${trouble}`}`;
    });
  }
}
