import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Readiness } from './readiness.ts';

/** The leader chooses a slot every 10 ms, from slot 10,000 on. Returns when the replica has caught up. */
function caughtUpAtMs(appliedAt: (nowMs: number) => number): number | undefined {
  const readiness = new Readiness();
  for (let nowMs = 0; nowMs < 60_000; nowMs += 10) {
    const chosen = 10_000 + nowMs / 10;
    if (readiness.note(nowMs, Math.min(appliedAt(nowMs), chosen - 3), chosen)) return nowMs;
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
