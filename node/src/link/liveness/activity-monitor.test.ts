import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Activity, ActivityMonitor } from './activity-monitor.ts';

const CHECKS_PER_SECOND = 20;

/** The activities during some seconds in which the event loop is blocked after its first tick. */
function blocked(monitor: ActivityMonitor, seconds: number, stepsAt: (check: number) => number): Activity[] {
  return Array.from({ length: seconds * CHECKS_PER_SECOND }, (_, check) => monitor.check(1, stepsAt(check)));
}

test('a blocked main thread is busy for as long as it counts a step every few seconds', () => {
  const monitor = new ActivityMonitor();
  assert.equal(monitor.check(1, 0), 'responsive');
  const activities = blocked(monitor, 600, (check) => Math.floor(check / (9 * CHECKS_PER_SECOND)));
  assert.deepEqual(new Set(activities), new Set(['busy']));
  assert.equal(monitor.blockedMs, 600_000);
});

test('it hangs after ten seconds without a step, and recovers with the next step or tick', () => {
  const monitor = new ActivityMonitor();
  monitor.check(1, 0);
  assert.equal(blocked(monitor, 20, () => 0).indexOf('hung') + 1, 10 * CHECKS_PER_SECOND);
  assert.equal(monitor.check(1, 1), 'busy');
  assert.equal(monitor.check(2, 1), 'responsive');
  assert.equal(monitor.blockedMs, 0);
});
