/** Forced recoveries of shards whose survivors have missed the steps of a split. */
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { freePortBase } from '../../node/local/free-ports.ts';
import { paxosctl, succeeded } from '../testing/paxosctl.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import type { Site } from '../testing/standby.ts';
import { askShard, assertOneOwner, join, rebuiltAt } from './testing/rebuilt-shards.ts';

/** Copies the directory now. The returned function kills the shard, and recovers it from that copy. */
async function laggingSurvivor(t: TestContext, site: Site): Promise<(portBase?: number) => Promise<Site>> {
  const { cluster: id } = await site.replication();
  const copy = scratchDirectory();
  site.cluster.signal(0, 'SIGSTOP');
  cpSync(site.cluster.directoryOf(0), copy, { recursive: true });
  site.cluster.signal(0, 'SIGCONT');
  return async (portBase) => {
    await site.cluster.kill(0);
    const args = ['recover', '--dir', copy, '--force', id];
    return (await rebuiltAt(t, portBase ?? (await freePortBase(1)), args)).site;
  };
}

test('a source and a target that have forgotten their split each get their own range back', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 1 });
  for (const key of ['a', 'b']) assert.equal(await askShard(t, cluster.shard(0), 'SET', key, 'old'), 'OK');
  const split = await cluster.beginSplit();
  const recoverSource = await laggingSurvivor(t, split.source);
  const recoverTarget = await laggingSurvivor(t, split.target);
  await split.finish();
  assert.equal(await askShard(t, split.target, 'SET', 'a', 'new'), 'OK');

  const source = await recoverSource();
  assert.ok((await askShard(t, source, 'GET', 'a')) instanceof Error, 'OneOwner');
  const alone = await join([source]);
  assert.equal(alone.code, EXIT.refused);
  assert.match(alone.error, /may own the hash slots 8192-16383/);
  succeeded(await join([source, split.target]));
  await assertOneOwner(t, [source, split.target], { a: 'new', b: 'old' });

  const target = await recoverTarget();
  succeeded(await join([source, target]));
  await assertOneOwner(t, [source, target], { a: 'old', b: 'old' });
});

test('a source that knows nothing of its split does not join without the target', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 1 });
  const recoverSource = await laggingSurvivor(t, cluster.shard(0));
  const split = await cluster.beginSplit();
  await split.finish();
  assert.equal(await askShard(t, split.target, 'SET', 'a', 'new'), 'OK');
  const source = await recoverSource(split.source.cluster.address(0).redisPort);
  for (const [options, reason] of [
    [[], /If a shard 1 exists/],
    [['--shards=2'], /--shards is 2, but the groups represent 1/],
    [['--shards=1', '--wait=3s'], /shard 1 .* is running at .*, but is not among the groups/],
  ] as const) {
    const { code, error } = await paxosctl(['shards', 'join', `--group=${source.endpoints}`, ...options]);
    assert.match(error, reason);
    assert.equal(code, EXIT.refused);
  }
  succeeded(await join([source, split.target]));
  await assertOneOwner(t, [source, split.target], { a: 'new' });
});

test('a source takes its range back from a target that is declared lost', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 1 });
  assert.equal(await askShard(t, cluster.shard(0), 'SET', 'a', 'kept'), 'OK');
  const split = await cluster.beginSplit();
  await split.runThrough('give');
  const early = await join([split.source], '--without-target', '--wait=1ms');
  assert.match(early.error, /shard 1 .* is running/);
  await split.target.cluster.kill(0);
  assert.equal((await join([split.source])).code, EXIT.refused);
  succeeded(await join([split.source], '--without-target'));
  await assertOneOwner(t, [split.source], { a: 'kept' });
});
