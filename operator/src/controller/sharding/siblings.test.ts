import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ObjectName } from '../../kube/kube-object.ts';
import { parsePaxosCluster } from '../../resource/paxos-cluster.ts';
import { API_VERSION, KIND } from '../../resource/release.ts';
import { CachedObjects } from '../cluster-objects.ts';
import { lowShardOf } from './siblings.ts';

/** What shard 0 finds if shard 1 has this status and spec. */
function lowShardWith(status: object, spec: object = {}): ReturnType<typeof lowShardOf> {
  const resources = new Map<string, object>([
    ['demo', { metadata: {}, status: { shards: { count: 2 } } }],
    ['demo-s1', { metadata: {}, spec, status }],
  ]);
  const cached = Object.assign(new CachedObjects(new Map()), {
    find: (_kind: unknown, { name }: ObjectName) => resources.get(name),
  });
  const metadata = { namespace: 'shop', name: 'demo', uid: 'u', generation: 1, resourceVersion: '1' };
  const parsed = parsePaxosCluster({ apiVersion: API_VERSION, kind: KIND, metadata, spec: { shards: 2 } });
  assert.equal(parsed.kind, 'parsed');
  return lowShardOf(cached, parsed.cluster);
}

test('a shard holds the image while it serves below version 7, or at an unknown version', () => {
  assert.deepEqual(lowShardWith({ readyReplicas: 3, clusterVersion: 6 }), { name: 'demo-s1', version: 6 });
  assert.deepEqual(lowShardWith({ readyReplicas: 3 }), { name: 'demo-s1', version: undefined });
  assert.equal(lowShardWith({ readyReplicas: 3, clusterVersion: 7 }), undefined);
});

test('a shard that is stopped, or is stopping for a cold upgrade, does not hold the image', () => {
  assert.equal(lowShardWith({ readyReplicas: 0, clusterVersion: 6 }), undefined);
  assert.equal(lowShardWith({ readyReplicas: 3, clusterVersion: 6 }, { hibernated: true }), undefined);
});
