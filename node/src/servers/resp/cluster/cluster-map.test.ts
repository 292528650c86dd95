import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AWAITS_JOIN } from '../../../kv/sharding/refusals.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { type LoadBalancer, paddedId, Topology } from '../topology.ts';
import { type ClusterMap, clusterMap } from './cluster-map.ts';
import { clusterInfo, clusterNodes, clusterReplicas, clusterSlots } from './cluster-replies.ts';
import { ScriptedShards, SECOND_SHARD } from '../../sharding/testing/scripted-shards.ts';

function mapWith(changes: Partial<ScriptedShards>, loadBalancer?: LoadBalancer): ClusterMap {
  const [replica, shards] = [new StoreReplica(), new ScriptedShards()];
  shards.log('drop');
  Object.assign(shards, changes);
  replica.statusChanges = { replication: shards.status() };
  return clusterMap(new Topology({ replica, mode: 'cluster', loadBalancer }).announced(), shards.shards);
}

test('the leader of another shard is its master, and the other members are its replicas', () => {
  const map = mapWith({});
  const [a, b] = [paddedId('a'), paddedId('b')];
  assert.deepEqual(clusterReplicas(map, b), [`${a} a.invalid:5379@7379 slave ${b} 0 0 17 connected`]);
  assert.partialDeepStrictEqual(clusterReplicas(map, a), {
    message: 'ERR The specified node is not a master',
  });
  assert.partialDeepStrictEqual(clusterReplicas(map, 'x'), { message: 'ERR Unknown node x' });
});

test('a shard that has no leader or has never responded has a master, and the cluster stays usable', () => {
  for (const report of [null, { ...SECOND_SHARD, leader: null }]) {
    const map = mapWith({ report });
    assert.match(clusterNodes(map).text, / a\.invalid:5379@\d+ master .* 8192-16383\n/);
    assert.match(clusterInfo(map).text, /state:ok\s+cluster_slots_assigned:16384\s+cluster_slots_ok:8192\s/);
  }
});

test('behind load balancers, each shard is one node with an id of its own', () => {
  const report = { ...SECOND_SHARD, loadBalancer: { host: 'second.invalid', clusterPort: 2 } };
  assert.deepEqual(clusterSlots(mapWith({ report }, { host: 'first.invalid', clusterPort: 1 })), [
    [0, 8191, ['first.invalid', 1, paddedId('1'), []]],
    [8192, 16_383, ['second.invalid', 2, paddedId('2'), []]],
  ]);
});

test('a restored shard does not send clients to the shards of the original', () => {
  const { ownership } = new ScriptedShards();
  assert(ownership !== null);
  const map = mapWith({ ownership: { ...ownership, needsJoin: true } });
  assert.equal(clusterSlots(map), AWAITS_JOIN);
  assert.doesNotMatch(clusterNodes(map).text, /invalid/);
  assert.match(clusterInfo(map).text, /cluster_state:fail/);
});
