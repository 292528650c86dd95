import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../lib/testing/fast-check.ts';
import { LogTime } from './log-time.ts';

const HOUR_MS = 3_600_000;

test('the time of the log goes on as fast as the monotonic clock, whatever the clocks are set to', () => {
  const time = new LogTime();
  time.advanceTo(10 * HOUR_MS, 500);
  time.advanceTo(8 * HOUR_MS, 600);
  assert.equal(time.at(1_500), 10 * HOUR_MS + 1_000);
  time.advanceTo(12 * HOUR_MS, 1_600);
  assert.equal(time.at(1_600), 12 * HOUR_MS);
});

test('while it is ahead of the clocks it goes a hundredth slower, until it agrees with them', () => {
  const time = new LogTime();
  time.advanceTo(10 * HOUR_MS, 0);
  const clocksMs = (nowMs: number): number => 10 * HOUR_MS - 100 + nowMs;
  for (let nowMs = 10; nowMs <= 5_000; nowMs += 10) time.slew(clocksMs(nowMs), nowMs);
  assert.equal(Math.round(time.at(5_000) - clocksMs(5_000)), 50);
  for (let nowMs = 5_010; nowMs <= 11_000; nowMs += 10) time.slew(clocksMs(nowMs), nowMs);
  assert.equal(time.at(11_000), clocksMs(11_000));
});

test('from tick to tick it never goes back', async () => {
  const step = fc.tuple(fc.nat(500), fc.integer({ min: -HOUR_MS, max: HOUR_MS }), fc.boolean());
  await fc.assert(
    fc.property(fc.array(step), (steps) => {
      const time = new LogTime();
      let nowMs = 0;
      let reachedMs = 0;
      for (const [passedMs, offMs, reaches] of steps) {
        nowMs += passedMs;
        const clocksMs = 10 * HOUR_MS + nowMs + offMs;
        time.slew(clocksMs, nowMs);
        if (reaches) time.advanceTo(clocksMs, nowMs);
        assert.ok(time.at(nowMs) >= reachedMs);
        reachedMs = time.at(nowMs);
      }
    }),
  );
});

test('the time is unknown until a stamp or a majority of the clocks gives it', () => {
  const time = new LogTime();
  time.slew(10 * HOUR_MS, 1_000);
  assert.equal(time.at(2_000), 0);
});
