import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SECOND_SHARD } from '../../servers/sharding/testing/scripted-shards.ts';
import {
  addUp,
  type DatabaseFigures,
  lastKnown,
  mapAddedFields,
  type ShardFigures,
} from './shard-figures.ts';

function database(keys: number, expiringKeys = 0, meanExpiryMs = 0): DatabaseFigures {
  return { index: 0, keys, expiringKeys, meanExpiryMs };
}

function shard(first: number, last: number, keys: DatabaseFigures, maxmemory = 5): ShardFigures {
  const fields = { ...mapAddedFields(() => 1), maxmemory };
  return { revision: 1, slots: { first, last }, successor: null, databases: [keys], given: null, fields };
}

test('the keys of a moving range are counted once, whenever each side of the split was measured', () => {
  const whole = shard(0, 16_383, database(10));
  const dropped = shard(0, 8191, database(6));
  const giving = { ...dropped, given: database(4) };
  const taken = shard(8192, 16_383, database(4));
  const target = { ...whole, slots: null };
  for (const shards of [
    [whole, target],
    [taken, whole],
    [giving, target],
    [giving],
    [taken, giving],
    [dropped, taken],
  ])
    assert.deepEqual(addUp(shards).databases, [database(10)]);
});

test('expiry times are averaged over the keys, and a sum of limits is unlimited if one of them is', () => {
  const lower = shard(0, 8191, database(5, 1, 100));
  const { databases, fields } = addUp([lower, shard(8192, 16_383, database(5, 3, 500))]);
  assert.deepEqual([databases, fields.maxmemory, fields.used_memory], [[database(10, 4, 400)], 10, 2]);
  assert.equal(addUp([lower, shard(8192, 16_383, database(0), 0)]).fields.maxmemory, 0);
});

test('a shard that does not answer has the size in its report, unless its last answer is as new', () => {
  const answer = shard(8192, 16_383, database(4));
  const report = { ...SECOND_SHARD, keys: 9, dataBytes: 900, revision: 2 };
  for (const earlier of [undefined, answer]) {
    const { databases, fields } = addUp([lastKnown(earlier, report) ?? assert.fail('nothing is known')]);
    assert.deepEqual([databases, fields.used_memory], [[database(9)], 900]);
  }
  assert.equal(lastKnown(answer, { ...report, revision: 1 }), answer);
});
