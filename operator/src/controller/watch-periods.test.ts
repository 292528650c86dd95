import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WatchPeriods } from './watch-periods.ts';

test('a long gap between two observations starts a new period', () => {
  const periods = new WatchPeriods();
  const starts = [1_000, 50_000, 100_000, 200_000].map((nowMs) =>
    periods.extend({ namespace: 'shop', name: 'demo' }, nowMs),
  );
  assert.deepEqual(starts, [1_000, 1_000, 1_000, 200_000]);
});
