import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StallDetector } from './stall-detector.ts';

function pass(stalls: StallDetector, fromMs: number, untilMs: number, hasProgressed: boolean): void {
  for (let nowMs = fromMs; nowMs <= untilMs; nowMs += 10) stalls.review(nowMs, hasProgressed);
}

test('a request that has waited for a minute is late only after 1.8 s without progress', () => {
  const stalls = new StallDetector();
  pass(stalls, 0, 60_000, true);
  pass(stalls, 60_010, 61_790, false);
  assert.ok(stalls.lateBeforeMs < 0);
  stalls.review(61_800, false);
  assert.equal(stalls.lateBeforeMs, 60_000);
});

test('in an idle cluster, a new request still gets its 1.8 s', () => {
  const stalls = new StallDetector();
  pass(stalls, 0, 60_000, false);
  assert.equal(stalls.lateBeforeMs, 58_200);
});

test('a long pause of this replica makes no request late', () => {
  const stalls = new StallDetector();
  pass(stalls, 0, 5_000, false);
  pass(stalls, 9_000, 10_500, false);
  assert.ok(stalls.lateBeforeMs < 5_000);
  pass(stalls, 10_510, 10_810, false);
  assert.equal(stalls.lateBeforeMs, 9_010);
});

test('a replica that pauses again and again still fails requests that make no progress', () => {
  const stalls = new StallDetector();
  for (let nowMs = 0; nowMs <= 10_000; nowMs += 1_000) stalls.review(nowMs, nowMs === 0);
  assert.ok(stalls.lateBeforeMs >= 0);
});
