import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drawCurves } from './curve-chart.ts';
import { curvesOf } from './curves.ts';
import { LOAD_GROUPS } from './load.ts';
import { logScale } from './log-scale.ts';
import type { Measurement } from './measure.ts';

test('logScale() has ticks of 1, 2 and 5 around all values, at equal distances for equal ratios', () => {
  const scale = logScale([0.3, 7], 100, 0);
  assert.deepEqual(scale.ticks, [0.2, 0.5, 1, 2, 5, 10]);
  assert.equal(scale.at(0.2), 100);
  assert.equal(scale.at(10), 0);
  assert.ok(Math.abs(scale.at(1) - scale.at(2) - (scale.at(5) - scale.at(10))) < 1e-9);
});

test('logScale() has two ticks for one value, and none for what has no logarithm', () => {
  assert.deepEqual(logScale([20], 0, 1).ticks, [20, 50]);
  assert.throws(() => logScale([0, 1], 0, 1), RangeError);
  assert.throws(() => logScale([], 0, 1), RangeError);
});

function round(operationsPerSecond: number, p50Ms: number): Measurement {
  const unknown = {
    cpuUsPerOperation: undefined,
    leaderCpuUsPerOperation: undefined,
    residentBytes: undefined,
  };
  return { operations: 1, operationsPerSecond, p50Ms, p99Ms: p50Ms * 2, maxMs: 9, ...unknown };
}

const MEASUREMENTS = new Map([
  ['put_c1', new Map([['paxoskv' as const, [round(1_000, 1), round(3_000, 0.4), round(2_000, 0.5)]]])],
  ['put_c10', new Map([['paxoskv' as const, [round(9_000, 1)]]])],
]);

test('curvesOf() has the medians of every number of clients, and no curve of a system without figures', () => {
  assert.deepEqual(curvesOf(MEASUREMENTS, LOAD_GROUPS.curve), [
    {
      name: 'PaxosKV, 3 replicas',
      points: [
        { clients: 1, operationsPerSecond: 2_000, p50Ms: 0.5, p99Ms: 1 },
        { clients: 10, operationsPerSecond: 9_000, p50Ms: 1, p99Ms: 2 },
      ],
    },
  ]);
});

test('drawCurves() puts the points where the scales say, and names units and clients', () => {
  const svg = drawCurves(curvesOf(MEASUREMENTS, LOAD_GROUPS.curve));
  // 2,000 to 10,000 operations per second from left to right, and 0.5 to 2 ms from bottom to top.
  assert.match(svg, /d="M64 350L\d+\.\d 212"/);
  assert.match(svg, /d="M478 212L\d+\.\d 74"/);
  for (const text of ['ms', 'writes per second', 'clients: 1, 10'])
    assert.ok(svg.includes(`${text}</text>`), text);
});
