import assert from 'node:assert/strict';
import { test } from 'node:test';
import { THOROUGH_ONLY } from '../../lib/testing/thorough.ts';
import { missingEvents } from '../testing/missing-events.ts';
import { runShardsSeed } from './run.ts';

/** About one run in eight uses the cluster port, and one in seven of those has the rarest event. */
const SEEDS_MAX = 500;
const CLUSTER_PORT_EVENTS = [
  'direct request redirected to another shard',
  'direct request redirected within its shard',
  'direct requests cut off (crash)',
  'direct transaction lost a race',
  'direct FLUSHDB in MULTI answered',
  'direct command for all keys outlasted a split',
  'missed WATCH',
  'client left while held',
  'client left while blocked',
  'map of hash slots read',
];

test('the clients of the cluster port reach every race with a split', THOROUGH_ONLY, () => {
  assert.deepEqual(missingEvents(runShardsSeed, CLUSTER_PORT_EVENTS, SEEDS_MAX), []);
});

test('a seed with clients of the cluster port repeats exactly, with or without a readable trace', () => {
  const result = runShardsSeed(3);
  assert.ok('direct request redirected to another shard' in result.counts);
  assert.deepEqual(
    runShardsSeed(3, () => undefined),
    result,
  );
});

test('a seed with shards and gateways repeats exactly, with or without a readable trace', () => {
  const result = runShardsSeed(319);
  for (const event of ['give', 'take', 'drop', 'reply']) assert.ok(event in result.counts, event);
  assert.deepEqual(
    runShardsSeed(319, () => undefined),
    result,
  );
});
