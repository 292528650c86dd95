import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Measurement } from '../measure.ts';
import { originOf } from '../origin.ts';
import { describeZones } from './figures.ts';

function round(operationsPerSecond: number): Measurement {
  const costs = { cpuUsPerOperation: 1, leaderCpuUsPerOperation: 1, residentBytes: 1 };
  return { operations: 1, operationsPerSecond, ...costs };
}

test('describeZones() gives the measured round trips, and the ratios of throughput alone', () => {
  const text = describeZones({
    ...originOf({}, 1, 1),
    keys: 1,
    jobs: 1,
    roundTrips: { withinMs: 0.05, betweenMs: 2.1, addedMs: 2.02 },
    measurements: { put_c1_follower_gateway: { paxoskv: [round(300)], against: [round(200)] } },
  });
  assert.match(text, /2\.1 ms between zones and 0\.05 ms within one.*added 2\.02 ms/);
  assert.deepEqual(text.match(/\w+_vs_\w+/g), ['put_c1_follower_gateway_vs_against']);
  assert.match(text, /_vs_against +1\.5 /);
});
