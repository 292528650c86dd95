import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ArrivalClock } from './arrival-clock.ts';

test('the requests between two turns arrive when the first of them does', () => {
  let nowMs = 5;
  const clock = new ArrivalClock({ nowMs: () => nowMs });
  assert.equal(clock.nowMs(), 5);
  nowMs = 6;
  assert.equal(clock.nowMs(), 5);
  clock.advance();
  nowMs = 900;
  assert.equal(clock.nowMs(), 900);
});
