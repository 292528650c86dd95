/** Computes medians, and the ratios of PaxosKV to each of the other systems. */
import type { ComparedLoad } from './load.ts';
import type { Measurement, Measurements } from './measure.ts';
import type { OutageTimes } from './outage.ts';
import type { SystemName } from './system.ts';

export interface Ratio {
  /** The median of the rounds' ratios, so that a change in the machine's speed between rounds cancels out. */
  readonly median: number;
  /** The middle half of the rounds' ratios lies between these two. */
  readonly lowerQuartile: number;
  readonly upperQuartile: number;
  /** The lowest and the highest ratio of any one round. */
  readonly min: number;
  readonly max: number;
}

/** A ratio is undefined if the other system is not installed, or if the figure cannot be measured here. */
export type Ratios = Readonly<Record<string, Ratio | undefined>>;

type Figure = (measurement: Measurement) => number | undefined;

/**
 * Maps the prefix of a ratio's name to the compared figure. A ratio above 1 means that PaxosKV's is higher.
 */
const FIGURES: Readonly<Record<string, Figure>> = {
  '': (each) => each.operationsPerSecond,
  p99_: (each) => each.p99Ms,
  cpu_per_: (each) => each.cpuUsPerOperation,
  leader_cpu_per_: (each) => each.leaderCpuUsPerOperation,
  memory_: (each) => each.residentBytes,
};

const OTHERS: readonly SystemName[] = [
  'against',
  'gateway',
  'etcd',
  'valkey',
  'valkey_alone',
  'redis',
  'paxoskv_1000_keys',
];

/**
 * Named as in `put_c50_vs_etcd` (operations per second), `p99_put_c50_vs_etcd`, `cpu_per_put_c50_vs_etcd`,
 * `leader_cpu_per_put_c50_vs_etcd` and `memory_put_c50_vs_etcd`; `failover_vs_etcd` is a ratio of times.
 */
export function ratiosOf(
  measurements: Measurements,
  loads: readonly ComparedLoad[],
  outageTimes: OutageTimes = new Map(),
): Ratios {
  const ratios: Record<string, Ratio | undefined> = {};
  for (const { name, comparedWith } of loads) {
    const bySystem = measurements.get(name);
    const others: [string, readonly Measurement[] | undefined][] = OTHERS.map((other) => [
      other,
      bySystem?.get(other),
    ]);
    if (comparedWith !== undefined)
      others.push([comparedWith, measurements.get(comparedWith)?.get('paxoskv')]);
    for (const [other, theirs] of others) {
      for (const [prefix, figure] of Object.entries(FIGURES)) {
        const ours = bySystem?.get('paxoskv')?.map(figure);
        ratios[`${prefix}${name}_vs_${other}`] = ratio(ours, theirs?.map(figure));
      }
    }
  }
  for (const [outage, bySystem] of outageTimes) {
    for (const other of OTHERS) {
      ratios[`${outage}_vs_${other}`] = ratio(bySystem.get('paxoskv'), bySystem.get(other));
    }
  }
  return ratios;
}

type Figures = readonly (number | undefined)[];

export function ratio(above: Figures = [], below: Figures = []): Ratio | undefined {
  const rounds = above.flatMap((value, index) => {
    const other = below[index];
    return value === undefined || other === undefined || other === 0 ? [] : [value / other];
  });
  const median = medianOf(rounds);
  if (median === undefined) return undefined;
  const sorted = rounds.toSorted((a, b) => a - b);
  const half = Math.ceil(sorted.length / 2);
  return {
    median,
    lowerQuartile: medianOf(sorted.slice(0, half)) ?? median,
    upperQuartile: medianOf(sorted.slice(-half)) ?? median,
    min: Math.min(...rounds),
    max: Math.max(...rounds),
  };
}

/** Ignores undefined values, and returns undefined if there are no others. */
export function medianOf(values: Figures): number | undefined {
  const known = values.filter((value) => value !== undefined).toSorted((a, b) => a - b);
  const middle = Math.floor(known.length / 2);
  const upper = known[middle];
  if (upper === undefined) return undefined;
  return known.length % 2 === 1 ? upper : ((known[middle - 1] ?? upper) + upper) / 2;
}
