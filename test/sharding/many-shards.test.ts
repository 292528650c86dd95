import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SHARDS_MAX } from '../../node/lib/sharding/layout.ts';
import { keySlot } from '../../node/lib/redis/key-slot.ts';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import { poll } from '../testing/poll.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { incrementSpreadKeys, SPREAD_KEYS } from './testing/spread-keys.ts';

const COUNTS = THOROUGH ? [1, 4, SHARDS_MAX] : [1, 3, 6];

test(`${COUNTS.at(-1)} shards serve, and each holds only its own keys`, async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 1 });
  for (const [round, count] of COUNTS.entries()) {
    await cluster.growTo(count);
    await incrementSpreadKeys(cluster.address(count - 1).clusterPort, round + 1);
  }
  for (const [shard, site] of cluster.shards.entries()) {
    const own = SPREAD_KEYS.filter((key) => cluster.shardOf(keySlot(key)) === shard);
    assert.ok(own.length > 0);
    assert.equal((await site.cluster.status(0))?.keys, own.length);
  }
  const { out } = await poll('paxosctl finds that all shards serve', async () => {
    const said = await cluster.shard(1).paxosctl(['shards', 'status']);
    return said.code === 0 && said;
  });
  assert.equal(out.match(/ serving/g)?.length, cluster.shards.length, out);
});
