import assert from 'node:assert/strict';
import { test } from 'node:test';
import { A, answer, C, USAGE, viewWith, withAsked } from '../testing/console-world.ts';
import type { ConsoleStatus } from './console-status.ts';
import { findingsOf } from './findings.ts';

function findingsWith(id: string, changes: Partial<ConsoleStatus>): string[] {
  const { here, asked } = withAsked(answer(id, { usage: USAGE, ...changes }));
  return findingsOf(viewWith(here, asked)).map(
    ({ level, code, sentence }) => `${level} ${code}: ${sentence}`,
  );
}

test("the verdict repeats the leader's reason for refusing writes", () => {
  assert.deepEqual(findingsWith(A, { writesRefused: { cause: 'disk', message: 'Why.' } }), [
    'critical disk-full: Why.',
  ]);
  const data = { bytes: 101, evictableBytes: 0, quotaBytes: 100, diskFull: false };
  assert.deepEqual(findingsWith(A, { data, writesRefused: { cause: 'quota', message: 'Why.' } }), [
    'critical quota-used-up: Why.',
  ]);
});

test("a follower's lack of memory is reported, but not a quota that the leader no longer sees", () => {
  assert.deepEqual(findingsWith(C, { writesRefused: { cause: 'memory', message: 'Why.' } }), [
    'critical memory-low: Why.',
  ]);
  assert.match(findingsWith(C, { writesRefused: { cause: 'quota', message: 'Why.' } }).join(), /^healthy /);
});

test('data near a safe quota that is not enforced is a warning, unless a lower quota stops it', () => {
  const usage = { ...USAGE, safeQuotaBytes: 1000, budgetEnforced: false };
  const found = (bytes: number, quotaBytes: number) =>
    findingsWith(A, { usage, data: { bytes, evictableBytes: bytes, quotaBytes, diskFull: false } }).join();
  assert.match(found(950, 0), /^warning safe-quota-not-enforced: The data takes 95 % /);
  assert.match(found(1500, 2000), /^warning safe-quota-not-enforced: The data takes 150 % /);
  assert.match(found(950, 1000), /^healthy /);
  assert.match(found(800, 0), /^healthy /);
});
