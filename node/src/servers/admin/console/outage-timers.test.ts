import assert from 'node:assert/strict';
import { test } from 'node:test';
import { A, B, status } from '../testing/console-world.ts';
import type { ConsoleStatus } from './console-status.ts';
import { OutageTimers } from './outage-timers.ts';

function leader(chosen: number, durable: number): ConsoleStatus {
  return status(A, { chosen, durable });
}

const CANDIDATE = status(A, { role: 'candidate', chosen: 6, durable: 7 });

test('OutageTimers measures how long there has been no leader', () => {
  const timers = new OutageTimers(1_000);
  assert.equal(timers.note([leader(5, 5)], true, 2_000).leaderlessMs, 0);
  assert.equal(timers.note([CANDIDATE], false, 4_500).leaderlessMs, 2_500);
  assert.equal(timers.note([leader(5, 5)], true, 5_000).leaderlessMs, 0);
});

test('OutageTimers stands still while a leader is known whose status is not', () => {
  const timers = new OutageTimers(0);
  assert.deepEqual(timers.note([status(B)], true, 9_000), { leaderlessMs: 0, blockedMs: 0 });
});

test('OutageTimers measures how long no quorum has accepted a proposal', () => {
  const timers = new OutageTimers(0);
  assert.equal(timers.note([leader(5, 6)], true, 1_000).blockedMs, 0);
  assert.equal(timers.note([leader(5, 7)], true, 4_000).blockedMs, 3_000);
  assert.equal(timers.note([leader(6, 7)], true, 5_000).blockedMs, 0, 'a slot was chosen');
  assert.equal(timers.note([leader(6, 6)], true, 9_000).blockedMs, 0, 'nothing is proposed');
  assert.equal(timers.note([CANDIDATE], false, 10_000).blockedMs, 0, 'there is no leader');
});
