import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDisplacedBy } from './displacement.ts';
import type { Ownership } from './ownership.ts';

function shard(first: number, last: number, more: Partial<Ownership> = {}, lineage = 'original') {
  const ownership = { shard: 0, slots: { first, last }, shards: [], isSweeping: false, needsJoin: false };
  return { lineage, target: null, ownership: { ...ownership, ...more } };
}

const UPPER = shard(8_192, 16_383);

test('of two shards that serve the same hash slots, only the one that begins later is displaced', () => {
  assert.equal(isDisplacedBy(UPPER, shard(0, 16_383)), true);
  assert.equal(isDisplacedBy(shard(0, 16_383), UPPER), false);
  assert.equal(isDisplacedBy(UPPER, shard(0, 8_191)), false);
  assert.equal(isDisplacedBy(UPPER, UPPER), false);
});

test('a restored copy displaces a shard of its original, but an unrelated cluster does not', () => {
  assert.equal(isDisplacedBy(UPPER, shard(0, 16_383, { origin: 'original' }, 'copy')), true);
  assert.equal(isDisplacedBy(UPPER, shard(0, 16_383, {}, 'unrelated')), false);
});

test('a group that serves nothing neither displaces nor is displaced', () => {
  const target = { shard: 2, number: 2, slots: { first: 4_096, last: 8_191 }, endpoints: [] };
  assert.equal(isDisplacedBy(UPPER, shard(0, 16_383, { needsJoin: true })), false);
  assert.equal(isDisplacedBy(UPPER, { ...shard(0, 16_383), target }), false);
  assert.equal(isDisplacedBy({ ...UPPER, target }, shard(0, 16_383)), false);
});
