import assert from 'node:assert/strict';
import { test } from 'node:test';
import { QUEUES } from '../queues.ts';
import { followerZone, LEASE_LOADS, zoneLoads } from './loads.ts';

test('every load of the zones has its own name, which says where its clients are and what they use', () => {
  const loads = [...zoneLoads(QUEUES, 100), ...LEASE_LOADS];
  assert.equal(new Set(loads.map(({ name }) => name)).size, loads.length);
  for (const { name, at = 'leader', via = 'direct' } of loads)
    assert.ok(name.endsWith(`_${at}_${via}`), name);
});

test('zoneLoads() has only the given queues, with a fixed number of jobs', () => {
  const jobs = zoneLoads(['sidekiq'], 100).filter(({ queue }) => queue !== undefined);
  assert.deepEqual(
    [...new Set(jobs.map(({ queue, operations }) => `${queue} ${operations}`))],
    ['sidekiq 100'],
  );
});

test('followerZone() alternates between the zones without the leader', () => {
  const zones = [0, 1, 2].map((leader) => [0, 1, 2].map((turn) => followerZone(leader, turn)).join(''));
  assert.deepEqual(zones, ['121', '202', '010']);
});
