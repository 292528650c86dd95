import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecentEntries } from './recent-entries.ts';

test('the newest records that fit are returned exactly, wherever the ring wraps', () => {
  const recent = new RecentEntries(50, 0);
  const records: Buffer[] = [];
  for (let slot = 1; slot <= 200; slot += 1) {
    const record = Buffer.alloc(slot % 40 === 0 ? 49 + slot / 40 : 1 + ((slot * 7) % 23), slot);
    records.push(record);
    recent.add(record);
    for (let from = Math.max(1, slot - 8); from <= slot + 2; from += 1) {
      const expected = Buffer.concat(records.slice(from - 1));
      assert.deepEqual(recent.read(from), expected.length <= 50 ? expected : undefined);
    }
  }
});

test('slots from before the start, a skip or the newest 4,096 are not returned', () => {
  const recent = new RecentEntries(10_000, 7);
  assert.equal(recent.read(7), undefined);
  recent.add(Buffer.of(8));
  recent.skipThrough(100);
  assert.equal(recent.read(8), undefined);
  for (let count = 0; count < 4_097; count += 1) recent.add(Buffer.of(1));
  assert.deepEqual([recent.bytesFrom(101), recent.bytesFrom(102)], [undefined, 4_096]);
});
