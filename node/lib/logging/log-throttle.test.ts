import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { LogThrottle, type LogThrottleOptions } from './log-throttle.ts';

function reportingThrottle(t: TestContext, options: LogThrottleOptions = {}): [LogThrottle, string[]] {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const reports: string[] = [];
  const onSuppressed = (key: string, count: number): void => void reports.push(`${key}: ${count}`);
  return [new LogThrottle({ ...options, onSuppressed }), reports];
}

test('LogThrottle admits each key once a minute', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const throttle = new LogThrottle();
  assert.equal(throttle.admits('a'), true);
  t.mock.timers.tick(59_999);
  assert.equal(throttle.admits('a'), false);
  assert.equal(throttle.admits('b'), true);
  t.mock.timers.tick(1);
  assert.equal(throttle.admits('a'), true);
  assert.equal(throttle.admits('b'), false);
});

test('LogThrottle holds a bounded number of keys, and makes room when their intervals end', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const throttle = new LogThrottle();
  for (let key = 0; key < 1_024; key += 1) assert.equal(throttle.admits(String(key)), true);
  assert.equal(throttle.admits('one too many'), false);
  t.mock.timers.tick(60_000);
  assert.equal(throttle.admits('one too many'), true);
});

test('LogThrottle admits a burst, and reports the rest at the end of the interval', (t) => {
  const [throttle, reports] = reportingThrottle(t, { intervalMs: 1_000, burst: 2 });
  const admitted = ['a', 'a', 'a', 'b', 'a'].map((key) => throttle.admits(key));
  assert.deepEqual(admitted, [true, true, false, true, false]);
  t.mock.timers.tick(999);
  assert.deepEqual(reports, []);
  t.mock.timers.tick(1);
  assert.deepEqual(reports, ['a: 2']);
  assert.equal(throttle.admits('a'), true);
});

test('LogThrottle reports counted events soon, then once a minute, and soon again after a quiet minute', (t) => {
  const [throttle, reports] = reportingThrottle(t);
  throttle.count('spans', 5);
  throttle.count('spans', 2);
  t.mock.timers.tick(100);
  throttle.count('spans', 1);
  t.mock.timers.tick(59_999);
  assert.deepEqual(reports, ['spans: 7']);
  t.mock.timers.tick(1);
  assert.deepEqual(reports, ['spans: 7', 'spans: 1']);
  t.mock.timers.tick(60_000);
  throttle.count('spans', 3);
  t.mock.timers.tick(100);
  assert.deepEqual(reports, ['spans: 7', 'spans: 1', 'spans: 3']);
});

test('LogThrottle reports pending counts when it is flushed, and does not repeat them', (t) => {
  const [throttle, reports] = reportingThrottle(t);
  throttle.count('spans', 5);
  throttle.flush();
  assert.deepEqual(reports, ['spans: 5']);
  throttle.flush();
  t.mock.timers.tick(60_000);
  assert.deepEqual(reports, ['spans: 5']);
});
