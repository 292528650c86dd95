import assert from 'node:assert/strict';
import { test } from 'node:test';
import { revisionAfter, revisionAfterReclaim } from './revisions.ts';

const NOW_MS = Date.UTC(2026, 0, 1);

test('revisionAfter() is above what the state has, and above what was made earlier of the same state', () => {
  const first = revisionAfter(7, NOW_MS);
  assert.ok(first > 7 + 1_000_000_000);
  assert.ok(revisionAfter(7, NOW_MS + 60_000) > first + 60_000);
  assert.ok(Number.isSafeInteger(first) && first < 2 ** 48);
});

test('revisionAfter() does not depend on a right clock, and refuses when no revisions are left', () => {
  assert.equal(revisionAfter(7, 0), 1_000_000_007);
  assert.equal(revisionAfter(7, Date.UTC(9999, 0, 1)), 1_000_000_007);
  assert.equal(revisionAfter(2 ** 47, NOW_MS), 2 ** 47 + 1_000_000_000);
  assert.throws(() => revisionAfter(2 ** 48 - 2 ** 40, NOW_MS), /^InvalidInput: revision must leave room/);
});

test('a recovery that has lost several reclaims continues above their revisions', () => {
  for (const known of [7, revisionAfter(7, NOW_MS)]) {
    let lost = known;
    for (let count = 0; count < 9; count += 1) lost = revisionAfterReclaim(lost) + 1_000;
    assert.ok(revisionAfter(known, NOW_MS) > lost);
  }
});
