import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LooseObject } from '../controller/cluster-objects.ts';
import { fleetOf } from './fleet-view.ts';

function resource(name: string, spec: object, available = 'True', more: object = {}): LooseObject {
  const metadata = { namespace: 'shop', name, uid: name, resourceVersion: '1' };
  const status = { conditions: [{ type: 'Available', status: available }], ...more };
  return { apiVersion: 'paxoskv.dev/v1alpha1', kind: 'PaxosCluster', metadata, spec, status };
}

const members = [
  { name: 'demo', slots: '0-8191' },
  { name: 'demo-s1', slots: '8192-16383', hot: true },
];
const PARENT = resource('demo', { shards: 4 }, 'True', { shards: { members } });

function child(shard: number, available = 'True', split?: object): LooseObject {
  return resource(`demo-s${shard}`, { shardOf: { name: 'demo', shard, split } }, available);
}

function shown(...resources: LooseObject[]): string[] {
  return fleetOf(resources).map(
    ({ name, standing, reason, shards = [] }) =>
      `${name} ${standing} (${reason}) ${shards.map(({ slots }) => slots).join()}`,
  );
}

test('shards appear under their cluster, which is as healthy as the worst of them', () => {
  assert.deepEqual(shown(child(1), PARENT), ['demo serves () 0-8191,8192-16383']);
  assert.deepEqual(shown(resource('a', {}), PARENT, child(1, 'False')), [
    'demo down (demo-s1) 0-8191,8192-16383',
    'a serves () ',
  ]);
});

test('a missing shard is an outage, but a new shard that is still starting is not', () => {
  assert.deepEqual(shown(PARENT), ['demo down (demo-s1) 0-8191,8192-16383']);
  assert.deepEqual(shown(PARENT, child(2, 'False', {}), child(1)), ['demo serves () 0-8191,8192-16383,']);
});

test('a shard without its cluster stays visible, even if another namespace has one of that name', () => {
  const other = resource('demo', { shards: 1 });
  const elsewhere = { ...other, metadata: { ...other.metadata, namespace: 'test' } };
  assert.deepEqual(shown(elsewhere, child(1)), ['demo-s1 serves () ', 'demo serves () ']);
});

test('the hot shard is marked, and shard 0 is not blamed for the outage of another one', () => {
  const conditions = [{ type: 'Available', status: 'False', reason: 'ShardUnavailable' }];
  const parent = resource('demo', { shards: 2 }, 'False', { conditions, shards: { members } });
  assert.deepEqual(shown(parent, child(1, 'False')), ['demo down (demo-s1) 0-8191,8192-16383']);
  assert.deepEqual(
    fleetOf([PARENT, child(1)])[0]?.shards?.map(({ isHot }) => isHot),
    [false, true],
  );
});
