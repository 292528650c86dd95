import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogRetention } from './log-retention.ts';

const LOG = { firstSlot: 11, removable: [20, 30, 40].map((highest) => ({ highest, bytes: 100 })) };
const AMPLE = { bytesMax: 1_000, spareBytes: 10_000 };

function newRetention() {
  const time = { ms: 0 };
  const warnings: string[] = [];
  return {
    time,
    warnings,
    retention: new LogRetention({ nowMs: () => time.ms }, (text) => warnings.push(text)),
  };
}

test('the log is kept for the slowest standby, until an hour after its last request', () => {
  const { retention, time } = newRetention();
  retention.hold('slow', 20);
  retention.hold('fast', 35);
  assert.deepEqual([retention.review(LOG, AMPLE), retention.bytes], [20, 300]);
  retention.hold('slow', 21);
  time.ms = 3_599_999;
  retention.hold('fast', 41);
  assert.deepEqual([retention.review(LOG, AMPLE), retention.bytes], [21, 200]);
  time.ms += 1;
  assert.deepEqual([retention.review(LOG, AMPLE), retention.bytes], [41, 0]);
});

for (const [limit, enough, reason] of [
  ['bytesMax', 300, /standby slow, because its 300 bytes exceed --standby-retention/],
  ['spareBytes', 900, /too much of the free disk space/],
] as const) {
  test(`only the request that exceeds ${limit} is dropped, with a warning`, () => {
    const { retention, warnings } = newRetention();
    retention.hold('slow', 11);
    retention.hold('fast', 35);
    assert.equal(retention.review(LOG, { ...AMPLE, [limit]: enough }), 11);
    assert.equal(retention.review(LOG, { ...AMPLE, [limit]: enough - 1 }), 35);
    assert.equal(retention.review(LOG, AMPLE), 35);
    assert.match(warnings.join(), reason);
  });
}

test('nothing is kept for a standby that needs slots which are already gone', () => {
  const { retention } = newRetention();
  retention.hold(undefined, 9);
  assert.equal(retention.review(LOG, AMPLE), Infinity);
});

test('the log is kept for the 16 standbys that asked last', () => {
  const { retention } = newRetention();
  for (let slot = 11; slot <= 27; slot += 1) retention.hold(String(slot), slot);
  assert.equal(retention.review(LOG, AMPLE), 12);
});
