import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Usage } from '../../../node/lib/admin-api/capacity.ts';
import { USAGE } from '../../testing/model-status.ts';
import { answering, healthy, NOW_MS } from '../../testing/observed-example.ts';
import { following, statusAfter } from '../../testing/reconciled-status.ts';
import type { Observed } from './observed.ts';

const MIB = 1024 * 1024;
const later = (seconds: number, changes: Partial<Usage>, more = {}): Observed => ({
  ...following(healthy(), answering(healthy(), { 0: { usage: { ...USAGE, ...changes }, ...more } })),
  nowMs: NOW_MS + seconds * 1_000,
});
const isUpdated = (observed: Observed): boolean => statusAfter(observed).usage?.reportedMs === observed.nowMs;

test("the status has the leader's data size, and the fullest memory and disk", () => {
  const observed = answering(healthy(), {
    1: { usage: { ...USAGE, dataBytes: 0, memoryBytes: 140 * MIB, memoryLimitBytes: 512 * MIB } },
    2: { usage: { ...USAGE, diskUsedBytes: 900 * MIB } },
  });
  assert.deepEqual(statusAfter(observed).usage, {
    dataBytes: 10 * MIB,
    residentBytes: 10 * MIB,
    coldBytes: 0,
    coldWaitSeconds: 0,
    memoryBytes: 140 * MIB,
    memoryLimitBytes: 512 * MIB,
    diskBytes: 900 * MIB,
    diskSizeBytes: 10_240 * MIB,
    reportedMs: NOW_MS,
  });
});

test('the status has the data in memory and on disk, and the longest wait for reads', () => {
  const usage = { ...USAGE, dataBytes: 900 * MIB, residentBytes: 200 * MIB, coldBytes: 650 * MIB };
  const observed = answering(healthy(), {
    0: { usage },
    1: { usage: { ...usage, residentBytes: 150 * MIB, coldBytes: 700 * MIB } },
    2: { usage: { ...usage, coldWaitedMs: 12_300 } },
  });
  assert.partialDeepStrictEqual(statusAfter(observed).usage, {
    residentBytes: 200 * MIB,
    coldBytes: 700 * MIB,
    coldWaitSeconds: 12,
  });
  assert.ok(isUpdated(later(30, { coldWaitedMs: 5_000 })));
});

test('figures are updated when they differ noticeably, at most twice a minute', () => {
  assert.ok(isUpdated(later(30, { dataBytes: 12 * MIB })));
  assert.ok(!isUpdated(later(29, { dataBytes: 500 * MIB })));
  assert.ok(!isUpdated(later(3_600, { dataBytes: 10.5 * MIB, memoryBytes: 190 * MIB })));
});

test('figures are updated at once when writes are refused', () => {
  assert.ok(
    isUpdated(later(1, { dataBytes: 10.5 * MIB }, { writesRefused: { cause: 'quota', message: '' } })),
  );
});

test('the last figures stay while no replica answers', () => {
  assert.equal(statusAfter({ ...later(60, {}), reports: new Map() }).usage?.dataBytes, 10 * MIB);
});
