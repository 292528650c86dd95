/** Splits whose replicator disappears after `give`. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { HANDOVER_DELAY_MS } from '../../node/src/sharding/split-finisher.ts';
import { succeeded } from '../testing/paxosctl.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import type { Site } from '../testing/standby.ts';
import type { SteppedSplit } from '../testing/stepped-split.ts';
import { askShard, assertOneOwner } from './testing/rebuilt-shards.ts';

/** The target has replayed nothing, and is down. The key `a` moves, and `b` stays. */
async function givenSplit(t: TestContext): Promise<SteppedSplit> {
  const cluster = await ShardedCluster.start(t, { shards: 1, handoverDelayMs: HANDOVER_DELAY_MS });
  const split = await cluster.seedSplit(2);
  const { cluster: to } = await split.target.replication();
  await split.target.cluster.kill(0);
  for (const key of ['a', 'b']) assert.equal(await askShard(t, split.source, 'SET', key, 'late'), 'OK');
  assert.equal((await split.source.step({ step: 'give', number: split.number, to })).refusal, null);
  return split;
}

async function untilPhase(source: Site, phase: string): Promise<void> {
  await source.until(`the split is ${phase}`, ({ handover }) => handover?.phase === phase);
}

test('the replicas finish a split once both groups run, and until then the status names the range', async (t) => {
  const { source, target } = await givenSplit(t);
  const { code, out } = await source.paxosctl(['shards', 'status']);
  assert.equal(code, 1);
  assert.match(out, /Shard 0 no longer serves the hash slots 8192-16383/);
  await source.cluster.kill(0);
  for (const { cluster } of [source, target]) cluster.restart(0);
  await untilPhase(source, 'completed');
  await assertOneOwner(t, [source, target], { a: 'late', b: 'late' });
  succeeded(await source.paxosctl(['shards', 'status']));
});

test('the source reclaims the range from a target that cannot follow', async (t) => {
  const { source, target } = await givenSplit(t);
  await source.cluster.kill(0);
  target.cluster.restart(0);
  await target.cluster.allReady();
  const { term } = await target.replication();
  await target.step({ step: 'report', term, problem: { cause: 'digest', detail: 'the data differs' } });
  source.cluster.restart(0);
  await untilPhase(source, 'reclaimed');
  await assertOneOwner(t, [source], { a: 'late', b: 'late' });
});
