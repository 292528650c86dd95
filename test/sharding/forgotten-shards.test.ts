/** A person joins shards while one of them is down, and forgets that one. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { assertFails } from '../standby/testing/replicator-checks.ts';
import { succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import type { Site } from '../testing/standby.ts';
import { askShard, assertOneOwner, join, rebuiltAt } from './testing/rebuilt-shards.ts';

/** The key `a` belongs to the forgotten shard, where it is `kept`, and `b` to the other one. */
async function assertFencedAndReinstated(t: TestContext, joined: Site, forgotten: Site): Promise<void> {
  for (const key of ['a', 'b']) assert.equal(await askShard(t, joined, 'SET', key, 'since'), 'OK');
  forgotten.cluster.restart(0);
  await forgotten.cluster.allReady();
  await forgotten.until('it is fenced', ({ ownership }) => ownership?.isFenced === true);
  assert.ok((await askShard(t, forgotten, 'SET', 'a', 'twice')) instanceof Error, 'OneOwner');
  assert.equal(await askShard(t, joined, 'GET', 'a'), 'since');
  for (const site of [joined, forgotten]) {
    const { out } = await poll('the status reports the conflict', async () => {
      const said = await site.paxosctl(['shards', 'status']);
      return said.code === 1 && said;
    });
    assert.match(out, /shard 1 is fenced, because it was left out.*--reinstate/s);
  }
  assertFails(await join([joined, forgotten]), 4, /is fenced.*--reinstate/s);
  succeeded(await join([joined, forgotten], '--reinstate'));
  await assertOneOwner(t, [joined, forgotten], { a: 'kept', b: 'since' });
}

test('a shard stops serving when its source has been restored and joined without it', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 1 });
  const backup = path.join(scratchDirectory(), 'backup');
  succeeded(await cluster.shard(0).paxosctl(['backup', backup, '--shard=0']));
  await cluster.growTo(2);
  assert.equal(await askShard(t, cluster.shard(1), 'SET', 'a', 'kept'), 'OK');
  await Promise.all(cluster.shards.map((site) => site.cluster.kill(0)));
  const { site } = await rebuiltAt(t, cluster.address(0).redisPort, ['restore', backup, '--shard=0']);
  succeeded(await join([site]));
  await assertFencedAndReinstated(t, site, cluster.shard(1));
});

test('a new shard stops serving when it returns after it was declared lost', async (t) => {
  const split = await (await ShardedCluster.start(t, { shards: 1 })).beginSplit();
  await split.runThrough('take');
  assert.equal(await askShard(t, split.target, 'SET', 'a', 'kept'), 'OK');
  await split.target.cluster.kill(0);
  succeeded(await join([split.source], '--without-target'));
  await assertFencedAndReinstated(t, split.source, split.target);
});
