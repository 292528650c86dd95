/** The results of the benchmark of shards, and their report. */
import { medianOf, type Ratio, ratio } from '../ratios.ts';
import { format, textOf } from '../report.ts';

/** The operations per second in each round. A run that was discarded has no figure. */
type Rates = (number | undefined)[];

export interface ScalingFigures {
  readonly load: string;
  readonly count: number;
  /** A cluster without shards. */
  readonly one: Rates;
  readonly shards: Rates;
  /** The control: the total of as many clusters as there are shards. */
  readonly independent: Rates;
}

/** The target for each number of shards, as a multiple of the throughput without shards. */
export const SCALING_MIN: ReadonlyMap<number, number> = new Map([
  [2, 1.8],
  [4, 3.4],
]);
const SHARE_OF_CONTROL_MIN = 0.9;

/** Returns an empty string if nothing was measured. */
export function describeScaling(figures: readonly ScalingFigures[]): string {
  if (figures.length === 0) return '';
  return textOf([
    [
      'load',
      'shards',
      'per second',
      'vs one',
      'all rounds',
      'target',
      'vs independent',
      'all rounds',
      'target',
    ],
    ...figures.map(({ load, count, one, shards, independent }) => [
      load,
      String(count),
      format(medianOf(shards)),
      ...cellsOf(ratio(shards, one), SCALING_MIN.get(count) ?? count),
      ...cellsOf(ratio(shards, independent), SHARE_OF_CONTROL_MIN),
    ]),
  ]);
}

function cellsOf(measured: Ratio | undefined, target: number): string[] {
  if (measured === undefined) return ['-', '-', 'no valid run'];
  const { median, min, max } = measured;
  return [
    format(median),
    `${format(min)}..${format(max)}`,
    `${target}: ${median >= target ? 'met' : 'missed'}`,
  ];
}
