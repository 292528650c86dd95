import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nextSplit, reachableCounts, withRanges } from './layout.ts';
import { rangeText, slotCount } from './ownership.ts';

function grown(...counts: number[]) {
  const shards = [{ shard: 0, firstSlot: 0 }];
  for (const count of counts)
    for (let split = nextSplit(shards, count); split; split = nextSplit(shards, count)) shards.push(split);
  return shards;
}

test('four shards get a quarter of the hash slots each', () => {
  assert.deepEqual(
    withRanges(grown(4)).map(({ shard, slots }) => `${shard}: ${rangeText(slots)}`),
    ['0: 0-4095', '2: 4096-8191', '1: 8192-12287', '3: 12288-16383'],
  );
});

test('exactly the multiples of a number of shards are reachable, and their ranges are equally wide', () => {
  for (let count = 1; count <= 16; count += 1) {
    const multiples = Array.from({ length: Math.floor(16 / count) }, (_, index) => count * (index + 1));
    assert.deepEqual(reachableCounts(grown(count)), multiples);
    for (const multiple of multiples) {
      const widths = withRanges(grown(count, multiple)).map(({ slots }) => slotCount(slots));
      assert.equal(widths.length, multiple);
      assert.ok(Math.max(...widths) - Math.min(...widths) <= 1, String(widths));
    }
  }
});

test('callers with different goals choose the same source and the same number for the new shard', () => {
  const shards = grown(4).slice(0, 3);
  assert.deepEqual(reachableCounts(shards), [4, 8, 12, 16]);
  for (const count of [4, 8, 12, 16])
    assert.partialDeepStrictEqual(nextSplit(shards, count), { source: 1, shard: 3 });
});
