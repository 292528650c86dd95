/** Forced recoveries of shards whose survivors have missed the steps of a split. */
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { archiveDirectory } from '../paxosctl/archive/testing/running-archiver.ts';
import { succeeded } from '../testing/paxosctl.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import type { Site } from '../testing/standby.ts';
import { askShard, assertOneOwner, join, rebuilt } from './testing/rebuilt-shards.ts';

/** Copies the directory now. The returned function kills the shard, and recovers it from that copy. */
async function laggingSurvivor(t: TestContext, site: Site): Promise<() => Promise<Site>> {
  const { cluster: id } = await site.replication();
  const copy = archiveDirectory();
  site.cluster.signal(0, 'SIGSTOP');
  cpSync(site.cluster.directoryOf(0), copy, { recursive: true });
  site.cluster.signal(0, 'SIGCONT');
  return async () => {
    await site.cluster.kill(0);
    return (await rebuilt(t, 'recover', '--dir', copy, '--force', id)).site;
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

test('a source takes its range back from a target that is declared lost', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 1 });
  assert.equal(await askShard(t, cluster.shard(0), 'SET', 'a', 'kept'), 'OK');
  const split = await cluster.beginSplit();
  await split.runThrough('give');
  await split.target.cluster.kill(0);
  assert.equal((await join([split.source])).code, EXIT.refused);
  succeeded(await join([split.source], '--without-target'));
  await assertOneOwner(t, [split.source], { a: 'kept' });
});
