/** Splits whose leaders and replicators are killed after each step. */
import type { TestContext } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { THOROUGH } from '../../../node/lib/testing/thorough.ts';
import { ShardedCluster } from '../../testing/sharded-cluster.ts';
import type { SteppedSplit } from '../../testing/stepped-split.ts';
import { CounterLoad } from './counter-load.ts';

/** `anywhere` kills two real replicators while they are at work. */
const STEPS = ['decline', 'split', 'give', 'take', 'drop', 'anywhere'] as const;
type Side = 'source' | 'target';

async function advanceTo(step: (typeof STEPS)[number], split: SteppedSplit): Promise<void> {
  if (step === 'split') return;
  if (step === 'anywhere') {
    await Promise.all([split.startReplicator(), split.startReplicator()]);
    await eventually('a replicator has logged a step', () =>
      split.target.replicatorLines.some((line) => line.includes('logged the step')),
    );
    return;
  }
  await split.runThrough(step === 'decline' ? 'give' : step);
  if (step === 'decline') await split.target.step({ step, number: split.number });
}

/** At its large size, this takes minutes. The time limit applies to a file, so each call has its own. */
export async function assertSplitsSurviveKills(t: TestContext, sides: readonly Side[]): Promise<void> {
  const cluster = await ShardedCluster.start(t, { shards: 1, replicas: THOROUGH ? 3 : 1 });
  const load = new CounterLoad(t);
  load.add(cluster.shard(0).cluster);
  for (const step of STEPS) {
    const split = await cluster.beginSplit(8);
    load.add(split.target.cluster);
    await load.progress();
    const victims = await Promise.all(
      sides.map(async (side) => [split[side].cluster, await split[side].cluster.leader()] as const),
    );
    await advanceTo(step, split);
    await Promise.all([
      split.target.killReplicator(),
      ...victims.map(([group, leader]) => group.kill(leader)),
    ]);
    for (const [group, leader] of victims) group.restart(leader);
    await split.startReplicator();
    if (step === 'decline') {
      await split.source.until('it reclaims the range', ({ handover }) => handover?.phase === 'reclaimed');
      await load.progress();
      await split.cancel();
    } else await split.finish();
    await split.target.killReplicator();
    for (const site of cluster.shards) await site.cluster.allReady();
  }
  t.diagnostic(`${await load.assertLinearizable()} calls`);
  for (const site of cluster.shards) await site.cluster.assertSameState();
}
