import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TickPace } from './tick-pace.ts';

function idleFollower() {
  const pace = new TickPace();
  const intervals: number[] = [];
  pace.onChange = () => intervals.push(pace.intervalMs);
  for (let tick = 0; tick < 20; tick += 1) {
    pace.noteHeartbeat();
    pace.noteTick(true, false);
  }
  return { pace, intervals };
}

test('a replica that hears only heartbeats ticks slowly, until anything else happens', () => {
  const { pace, intervals } = idleFollower();
  assert.deepEqual(intervals, [52]);
  pace.noteActivity();
  pace.noteActivity();
  assert.deepEqual(intervals, [52, 10]);
});

test('a follower whose leader is silent ticks normally long before its election is due', () => {
  const { pace } = idleFollower();
  let silentMs = 0;
  for (; pace.isIdle; silentMs += 52) pace.noteTick(true, false);
  assert.ok(silentMs < 400, `${silentMs} ms`);
  for (let tick = 0; tick < 100; tick += 1) pace.noteTick(true, false);
  assert.equal(pace.intervalMs, 10);
});

test('a leader needs no heartbeats to be idle, but is not idle while something waits', () => {
  const pace = new TickPace();
  for (let tick = 0; tick < 100; tick += 1) pace.noteTick(false, true);
  assert.equal(pace.isIdle, false);
  for (let tick = 0; tick < 100; tick += 1) pace.noteTick(false, false);
  assert.equal(pace.isIdle, true);
});
