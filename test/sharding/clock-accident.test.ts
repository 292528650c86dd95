/** A split after the clocks of its source were ahead for a moment. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FAULTY, haveAccident } from '../testing/clock-accident.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { askShard } from './testing/rebuilt-shards.ts';

test('a new shard continues from the log time of its source, and keeps a TTL', async (t) => {
  const cluster = await ShardedCluster.start(t, { ...FAULTY, shards: 1 });
  const split = await cluster.beginSplit();
  await haveAccident(split.source);
  const lock = split.keyInside();
  assert.equal(await askShard(t, split.source, 'SET', lock, 'held', 'EX', '300'), 'OK');
  await split.finish();
  const ttl = Number(await askShard(t, split.target, 'TTL', lock));
  assert.ok(ttl > 0 && ttl <= 300, `the lock has a TTL of ${ttl}`);
});
