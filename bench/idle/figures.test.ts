import assert from 'node:assert/strict';
import { test } from 'node:test';
import { originOf } from '../origin.ts';
import { describeIdle, idleCostOf } from './figures.ts';

test('idleCostOf() gives the millicores of the leader, and the mean of the followers', () => {
  assert.deepEqual(idleCostOf([100e6, 700e6, 300e6], 1, 10_000), { leader: 70, follower: 20 });
});

test('describeIdle() compares PaxosKV with each other system in the same role', () => {
  const millicores = { paxoskv: [{ leader: 30, follower: 10 }], etcd: [{ leader: 15, follower: 20 }] };
  const text = describeIdle({ ...originOf({}, 1, 1), millicores });
  assert.match(text, /^etcd, leader +15 +15\.\.15 +2$/m);
  assert.match(text, /^etcd, follower +20 +20\.\.20 +0\.5$/m);
});
