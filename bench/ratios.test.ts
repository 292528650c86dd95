import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeGateway } from './gateway-report.ts';
import type { Load } from './load.ts';
import type { Measurement, Measurements } from './measure.ts';
import { medianOf, type Ratio, ratiosOf } from './ratios.ts';
import { describeResults, resultsRecord } from './report.ts';
import type { SystemName } from './system.ts';

function round(operationsPerSecond: number, p99Ms = 1, cpuUsPerOperation?: number): Measurement {
  const residentBytes = cpuUsPerOperation === undefined ? undefined : 2e6 * p99Ms;
  return {
    operations: 100,
    operationsPerSecond,
    p50Ms: 0.5,
    p99Ms,
    maxMs: 9,
    cpuUsPerOperation,
    leaderCpuUsPerOperation: cpuUsPerOperation === undefined ? undefined : 5,
    residentBytes,
  };
}

function measured(...systems: (readonly [SystemName, readonly Measurement[]])[]): Measurements {
  return new Map([['put_c50', new Map(systems)]]);
}

function steady(value: number): Ratio {
  return { median: value, lowerQuartile: value, upperQuartile: value, min: value, max: value };
}

const LOADS: readonly Load[] = [{ name: 'put_c50', operation: 'put', clients: 50, pipeline: 1 }];

const RESULTS = measured(
  ['paxoskv', [round(400, 2, 10), round(900, 2, 10), round(500, 2, 10)]],
  ['etcd', [round(100, 4, 40), round(100, 4, 40), round(200, 4, 40)]],
);

test('medianOf() takes the middle of what is known', () => {
  assert.equal(medianOf([3, undefined, 1, 2]), 2);
  assert.equal(medianOf([4, 1, 2, 3]), 2.5);
  assert.equal(medianOf([undefined]), undefined);
});

test('ratiosOf() divides round by round, and keeps the median and the spread', () => {
  const ratios = ratiosOf(RESULTS, LOADS);
  assert.deepEqual(ratios['put_c50_vs_etcd'], {
    median: 4,
    lowerQuartile: 3.25,
    upperQuartile: 6.5,
    min: 2.5,
    max: 9,
  });
  assert.deepEqual(ratios['p99_put_c50_vs_etcd'], steady(0.5));
  assert.deepEqual(ratios['cpu_per_put_c50_vs_etcd'], steady(0.25));
  assert.deepEqual(ratios['leader_cpu_per_put_c50_vs_etcd'], steady(1));
});

test('ratiosOf() has no ratio with a system that was skipped or a figure that is unknown', () => {
  assert.equal(ratiosOf(RESULTS, LOADS)['put_c50_vs_redis'], undefined);
  const unknown = ratiosOf(measured(['paxoskv', [round(4)]], ['etcd', [round(2)]]), LOADS);
  assert.equal(unknown['cpu_per_put_c50_vs_etcd'], undefined);
  assert.equal(unknown['put_c50_vs_etcd']?.median, 2);
});

test('ratiosOf() compares loads of PaxosKV with each other, and outages', () => {
  const many: Load = {
    name: 'put_c5000',
    operation: 'put',
    clients: 5_000,
    pipeline: 1,
    comparedWith: 'put_c50',
  };
  const measurements = new Map([...RESULTS, ['put_c5000', new Map([['paxoskv' as const, [round(300)]]])]]);
  const times = new Map([
    ['paxoskv' as const, [200, 300]],
    ['etcd' as const, [1_000, 1_500]],
  ]);
  const ratios = ratiosOf(measurements, [...LOADS, many], new Map([['failover', times]]));
  assert.equal(ratios['put_c5000_vs_put_c50']?.median, 0.75);
  assert.deepEqual(ratios['failover_vs_etcd'], steady(0.2));
  assert.equal(ratios['failover_vs_redis'], undefined);
});

test('resultsRecord() names every ratio, null where it could not be measured', () => {
  const record = resultsRecord(RESULTS, ratiosOf(RESULTS, LOADS), { rounds: 3 });
  const ratios = (JSON.parse(JSON.stringify(record)) as { ratios: Record<string, unknown> }).ratios;
  assert.equal(ratios['put_c50_vs_etcd'], 4);
  assert.equal(ratios['put_c50_vs_redis'], null);
  assert.equal(ratios['cpu_per_put_c50_vs_etcd'], 0.25);
});

test('describeResults() prints medians and ratios in columns', () => {
  assert.equal(
    describeResults(RESULTS, ratiosOf(RESULTS, LOADS)),
    `load      system  ops/s  p50 ms  p99 ms  CPU µs/op  leader µs/op  memory MB  max ms  stop ms  leaders lost
put_c50  paxoskv    500     0.5       2         10             5          4       9        -             -
put_c50     etcd    100     0.5       4         40             5          8       9        -             -

paxoskv / other                 ratio  middle half  all rounds
put_c50_vs_etcd                     4    3.25..6.5      2.5..9
p99_put_c50_vs_etcd               0.5     0.5..0.5    0.5..0.5
cpu_per_put_c50_vs_etcd          0.25   0.25..0.25  0.25..0.25
leader_cpu_per_put_c50_vs_etcd      1         1..1        1..1
memory_put_c50_vs_etcd            0.5     0.5..0.5    0.5..0.5`,
  );
});

test('the report compares a gateway with its leader, and that leader with one of direct clients', () => {
  const through = {
    ...round(1),
    leaderCpuUsPerOperation: 8,
    gatewayCpuUsPerOperation: 2,
    gatewayPeakBytes: 90 * 2 ** 20,
  };
  const text = describeGateway(measured(['paxoskv', [round(1, 1, 10)]], ['gateway', [through]]));
  assert.match(text, /^put_c50 +2 +0\.25 +1\.6 +90 +leader CPU$/m);
  assert.equal(describeGateway(RESULTS), '');
});
