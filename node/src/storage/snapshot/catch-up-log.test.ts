import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type CatchUpFacts, CatchUpLog } from './catch-up-log.ts';

/** Each of the 100 slots in the log takes 100 MB. */
const FACTS: CatchUpFacts = {
  nowMs: 0,
  coldBytes: 5e9,
  spaceBytes: 2e10,
  isMemberAway: false,
  stateOf: () => 'behind',
  bytesFrom: (slot) => (100 - slot) * 1e8,
};

test('the log that a peer needs is retained while it may be loading, as far as the disk allows', () => {
  const log = new CatchUpLog();
  const retained = (facts: Partial<CatchUpFacts>): number => log.review({ ...FACTS, ...facts }).retainedBytes;
  log.noteSnapshot(2, 9, 0);
  assert.equal(retained({ nowMs: 400_000 }), 9e9);
  assert.equal(retained({ nowMs: 400_000, spaceBytes: 4e9 }), 3e9);
  log.noteFetch(2, 90, 600_000);
  assert.equal(retained({ nowMs: 610_000 }), 1e9);
  assert.equal(retained({ nowMs: 660_000 }), 0);
  assert.equal(retained({ nowMs: 660_000, isMemberAway: true }), 2.5e9);
  assert.equal(retained({ nowMs: 660_000, isMemberAway: true, coldBytes: 0 }), 0);
});

test('writes slow down as the log for a peer with a snapshot uses up its space, and only then', () => {
  const log = new CatchUpLog();
  const rate = (facts: Partial<CatchUpFacts> = {}): number =>
    log.review({ ...FACTS, ...facts }).bytesPerMsMax;
  log.noteFetch(2, 10, 0);
  assert.equal(rate(), Infinity);
  log.noteSnapshot(2, 9, 0);
  assert.deepEqual([rate(), rate({ spaceBytes: 14e9 }), rate({ spaceBytes: 1e9 })], [24_000, 6_000, 2_000]);
  assert.equal(rate({ stateOf: () => 'away' }), Infinity);
  assert.deepEqual(log.review({ ...FACTS, stateOf: () => 'current' }), {
    retainedBytes: 0,
    bytesPerMsMax: Infinity,
  });
  assert.equal(rate(), Infinity);
});
