/** The short test of shards that the gate runs. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { incrementSpreadKeys, SPREAD_KEYS } from './testing/spread-keys.ts';

test('a split survives a kill of both shards during the handover, and keeps each key once', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 1 });
  await incrementSpreadKeys(cluster.address(0).clusterPort, 1);
  const split = await cluster.beginSplit();
  await incrementSpreadKeys(cluster.address(0).clusterPort, 2);
  await split.runThrough('give');
  const groups = [split.source.cluster, split.target.cluster];
  await Promise.all(groups.map((group) => group.kill(0)));
  for (const group of groups) group.restart(0);
  await split.startReplicator();
  await split.finish();
  await incrementSpreadKeys(cluster.address(1).clusterPort, 3);
  const [kept = 0, moved = 0] = await Promise.all(groups.map(async (group) => (await group.status(0))?.keys));
  assert.ok(kept > 0 && moved > 0);
  assert.equal(kept + moved, SPREAD_KEYS.length);
});
