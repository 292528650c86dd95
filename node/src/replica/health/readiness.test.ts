import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Readiness } from './readiness.ts';

/** The leader chooses a slot every 10 ms, from slot 10,000 on. Returns when the replica has caught up. */
function caughtUpAtMs(appliedAt: (nowMs: number) => number): number | undefined {
  const readiness = new Readiness();
  for (let nowMs = 0; nowMs < 60_000; nowMs += 10) {
    const chosen = 10_000 + nowMs / 10;
    if (readiness.note(nowMs, Math.min(appliedAt(nowMs), chosen - 3), chosen, 8)) return nowMs;
  }
  return undefined;
}

test('a replica that stays a few slots behind a busy leader becomes ready', () => {
  assert.ok((caughtUpAtMs(() => Number.POSITIVE_INFINITY) ?? Number.NaN) < 100);
});

test('a replica that starts far behind becomes ready only when it is close', () => {
  // It gains 9 slots in 10 ms, so it is level after 11.1 s.
  const atMs = caughtUpAtMs((nowMs) => nowMs) ?? Number.NaN;
  assert.ok(atMs > 11_000 && atMs < 11_500, String(atMs));
});

test('a replica that stays seconds behind does not become ready', () => {
  assert.equal(
    caughtUpAtMs((nowMs) => 9_800 + nowMs / 10),
    undefined,
  );
});

test('below version 7, a replica is not ready, and names the remedy once the version has failed to rise', () => {
  const readiness = new Readiness();
  const pass = (fromMs: number, untilMs: number, applied: number, version: number): void => {
    for (let nowMs = fromMs; nowMs < untilMs; nowMs += 100) readiness.note(nowMs, applied, 5_000, version);
  };
  // A new member replays the old entries of a cluster that has risen long ago.
  pass(0, 60_000, 10, 1);
  assert.equal(readiness.versionRefusal, undefined);
  pass(60_000, 62_000, 5_000, 6);
  assert.deepEqual([readiness.wasCaughtUp, readiness.versionRefusal], [false, undefined]);
  pass(62_000, 70_000, 5_000, 6);
  assert.match(readiness.versionRefusal ?? '', /uses version 6.*paxosctl upgrade finish/);
  pass(70_000, 70_100, 5_000, 7);
  assert.deepEqual([readiness.wasCaughtUp, readiness.versionRefusal], [true, undefined]);
});
