import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PaxosCluster } from '../../src/resource/paxos-cluster.ts';
import { redirectedShard } from './sharded-session.ts';

test('a redirection finds a shard that the status lacks, but never leaves the cluster', () => {
  const cluster = { metadata: { name: 'demo' }, status: {} } as PaxosCluster;
  assert.equal(redirectedShard(cluster, 'MOVED 9 demo-s12-1.demo-s12-peers.shop.svc:5379'), 'demo-s12');
  assert.equal(redirectedShard(cluster, 'MOVED 9 demo-2.demo-peers.shop.svc:5379'), 'demo');
  assert.equal(redirectedShard(cluster, 'MOVED 9 other-0.other-peers.shop.svc:5379'), undefined);
  assert.equal(redirectedShard(cluster, 'ERR MOVED 9 demo-0:5379'), undefined);
});
