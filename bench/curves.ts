/** Turns measurements of one load with an increasing number of clients into curves. */
import type { Curve } from './curve-chart.ts';
import type { Load } from './load.ts';
import type { Measurement, Measurements } from './measure.ts';
import { medianOf } from './ratios.ts';
import type { SystemName } from './system.ts';

/** Valkey is absent because its writes have no latencies. */
const NAMES: Readonly<Partial<Record<SystemName, string>>> = {
  paxoskv: 'PaxosKV, 3 replicas',
  against: 'PaxosKV, the other checkout',
  etcd: 'etcd, 3 members',
  redis: 'redis-server, alone',
  paxoskv_1000_keys: 'PaxosKV, 1,000 keys',
};

/**
 * `loads` must be sorted by the number of clients. Each point is the median of the rounds. A system without
 * measurements has no curve.
 */
export function curvesOf(measurements: Measurements, loads: readonly Load[]): readonly Curve[] {
  return Object.entries(NAMES).flatMap(([system, name]) => {
    const points = loads.flatMap((load) => {
      const rounds = measurements.get(load.name)?.get(system as SystemName) ?? [];
      const median = (figure: (each: Measurement) => number | undefined) => medianOf(rounds.map(figure)) ?? 0;
      if (rounds.length === 0) return [];
      return [
        {
          clients: load.clients,
          operationsPerSecond: median((each) => each.operationsPerSecond),
          p50Ms: median((each) => each.p50Ms),
          p99Ms: median((each) => each.p99Ms),
        },
      ];
    });
    return points.length === 0 ? [] : [{ name, points }];
  });
}
