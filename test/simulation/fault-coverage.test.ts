/** Hundreds of seeds of the simulator, in which every kind of fault happens. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runGatewaySeed } from '../../node/simulation/gateway/run.ts';
import { runShardsSeed } from '../../node/simulation/shards/run.ts';
import { cleanRuns } from '../../node/simulation/testing/clean-runs.ts';
import { missingEvents } from '../../node/simulation/testing/missing-events.ts';
import { Totals } from '../../node/simulation/totals.ts';

/** After the 50 seeds of `simulate.test.ts`. `npm run simulate` runs as many as you like. */
const FIRST_SEED = 51;
const SEEDS = 300;

/** The rarest event occurs in about one run out of sixty. */
const GATEWAY_SEEDS_MAX = 600;
const GATEWAY_EVENTS = [
  'job delivered',
  'job returned',
  'job requeued',
  'message delivered',
  'last message delivered',
  'write refused',
  'search through a gateway',
  'link cut',
  'link stalled',
  'replies lost',
  'requests late',
  'links closed by the replica',
  'gateway killed',
  'gateway stopped',
  'gateway paused',
  'client gave up',
  'lineages refused',
  'crowd served',
  'session ended by a restore',
  'gateway recovered after its cluster',
  'follower chosen',
  'nearest replica left',
  'connection moved (nearest)',
  'own zone used',
  'crash',
  'partition',
  'connection moved (failure)',
  'connection moved (detached)',
  'connection moved (leader)',
  'connection closed (quorum_timeout)',
  'connection closed (not_resumable)',
];

/** The rarest event occurs in about one run out of sixty. */
const SHARD_SEEDS_MAX = 1_000;
const SHARD_EVENTS = [
  'abort',
  'give',
  'take',
  'decline',
  'drop',
  'reclaim',
  'disable',
  'join',
  'second target seeded',
  'recovered shard (open)',
  'recovered shard (given)',
  'recovered shard (completed)',
  'recovered target (open)',
  'recovered target (given)',
  'recovery lost writes',
  'restored shard (open)',
  'restored shard (given)',
  'restored shard (completed)',
  'restore lost writes',
  'flush answered',
  'flush refused',
  'scan answered',
  'scan refused',
  'scan through a gateway',
  'search after a handover',
  'indexing over its budget',
  'connection moved (redirected)',
  'job delivered',
  'last message delivered',
  'request across hash slots refused',
  'lock held across a handover',
  'contents compared across groups',
  'crash (primary)',
  'crash (standby)',
  'partition',
  'clock step',
];

test(`${SEEDS} seeds pass, and every kind of fault happens`, async (t) => {
  const totals = new Totals();
  for (const result of await cleanRuns(FIRST_SEED, SEEDS)) totals.add(result);
  t.diagnostic(`in ${totals.runs} runs: ${totals.text}`);
  assert.deepEqual(totals.missing, []);
});

test('runs with gateways deliver jobs and messages, and reach every fault of gateways and links', () => {
  assert.deepEqual(missingEvents(runGatewaySeed, GATEWAY_EVENTS, GATEWAY_SEEDS_MAX), []);
});

test('runs with shards reach the steps of splits, recoveries, restores, flushes and scans', () => {
  assert.deepEqual(missingEvents(runShardsSeed, SHARD_EVENTS, SHARD_SEEDS_MAX), []);
});
