/** The results of the benchmark of three zones, and their report. */
import type { Measurement } from '../measure.ts';
import type { Origin } from '../origin.ts';
import { ratiosOf } from '../ratios.ts';
import { describeResults, format } from '../report.ts';
import type { SystemName } from '../system.ts';

export interface RoundTrips {
  /** The median of pings within a zone, before the loads. */
  readonly withinMs: number;
  /** The same between zones. */
  readonly betweenMs: number;
  /** The mean time that the relay added to a round trip, over all traffic of the run. */
  readonly addedMs: number;
}

export interface ZoneFigures extends Origin {
  readonly keys: number;
  readonly jobs: number;
  readonly roundTrips: RoundTrips;
  /** Indexed by the name of the load, with one measurement for each round. */
  readonly measurements: Readonly<Record<string, Partial<Record<SystemName, readonly Measurement[]>>>>;
}

/** Shows only the ratios of throughput, because there are many loads. */
export function describeZones({ roundTrips, measurements }: ZoneFigures): string {
  const byLoad = new Map(
    Object.entries(measurements).map(([name, bySystem]) => [
      name,
      new Map(Object.entries(bySystem) as [SystemName, readonly Measurement[]][]),
    ]),
  );
  const loads = [...byLoad.keys()].map((name) => ({ name }));
  const ratios = Object.entries(ratiosOf(byLoad, loads)).filter(([ratio]) =>
    loads.some(({ name }) => ratio.startsWith(`${name}_vs_`)),
  );
  const { withinMs, betweenMs, addedMs } = roundTrips;
  return [
    `A ping took ${format(betweenMs)} ms between zones and ${format(withinMs)} ms within one. ` +
      `Over the whole run, the relay added ${format(addedMs)} ms to a round trip on average.`,
    describeResults(byLoad, Object.fromEntries(ratios)),
  ].join('\n\n');
}
