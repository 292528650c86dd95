/** A person joins a shard without the others, which are down and forgotten, or alive and not meant. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { describe, test, type TestContext } from 'node:test';
import { isFenced } from '../../node/lib/admin-api/replication.ts';
import { assertFails } from '../standby/testing/replicator-checks.ts';
import { succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import type { ClusterChoices } from '../testing/real-cluster.ts';
import { call, connectTo } from '../testing/redis-contents.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import type { Site } from '../testing/standby.ts';
import { askShard, assertOneOwner, join, rebuiltAt } from './testing/rebuilt-shards.ts';

/** Returns two shards, and the arguments that restore shard 0 from before the split. `a` is in shard 1. */
async function splitAfterBackup(
  t: TestContext,
  choices: ClusterChoices & { readonly replicas?: number } = {},
): Promise<[ShardedCluster, string[]]> {
  const cluster = await ShardedCluster.start(t, { ...choices, shards: 1 });
  const backup = path.join(scratchDirectory(), 'backup');
  succeeded(await cluster.shard(0).paxosctl(['backup', backup, '--shard=0']));
  await cluster.growTo(2);
  await untilServed(t, cluster.shard(1));
  return [cluster, ['restore', backup, '--shard=0']];
}

async function forgetShard(
  t: TestContext,
  choices?: ClusterChoices,
): Promise<[joined: Site, forgotten: Site]> {
  const [cluster, restore] = await splitAfterBackup(t, choices);
  await Promise.all(cluster.shards.map((site) => site.cluster.kill(0)));
  const { site } = await rebuiltAt(t, cluster.address(0).redisPort, restore, choices);
  succeeded(await join([site]));
  return [site, cluster.shard(1)];
}

async function untilServed(t: TestContext, { cluster }: Site): Promise<void> {
  await poll('the shard serves', async () => {
    const connection = await connectTo(t, cluster.address(await cluster.leader()).clusterPort);
    return (await call(connection, 'SET', 'a', 'kept')) === 'OK';
  });
}

/** Sends writes from the moment at which the port opens, until the shard reports its fence. */
async function assertNeverServes(t: TestContext, forgotten: Site): Promise<void> {
  forgotten.cluster.restart(0);
  const { clusterPort } = forgotten.cluster.address(0);
  const connection = await poll('the port opens', () => connectTo(t, clusterPort).catch(() => undefined));
  await poll('a write is refused', async () => {
    const reply = await call(connection, 'SET', 'a', 'twice');
    assert.ok(reply instanceof Error, 'OneOwner');
    return /is fenced|shards join/.test(reply.message);
  });
  assert.ok((await askShard(t, forgotten, 'GET', 'a')) instanceof Error, 'OneOwner');
}

async function assertReported(sites: readonly Site[]): Promise<void> {
  for (const site of sites) {
    const { out } = await poll('the status reports the conflict', async () => {
      const said = await site.paxosctl(['shards', 'status']);
      return said.code === 1 && said.out.includes('is fenced') && said;
    });
    assert.match(out, /shard 1 is fenced, because it was left out.*--reinstate/s);
  }
}

async function assertFencedAndReinstated(t: TestContext, joined: Site, forgotten: Site): Promise<void> {
  for (const key of ['a', 'b']) assert.equal(await askShard(t, joined, 'SET', key, 'since'), 'OK');
  await assertNeverServes(t, forgotten);
  await forgotten.until('it is fenced', ({ ownership }) => ownership?.isFenced === true);
  assert.equal(await askShard(t, joined, 'GET', 'a'), 'since');
  await assertReported([joined, forgotten]);
  assertFails(await join([joined, forgotten]), 4, /is fenced.*--reinstate/s);
  succeeded(await join([joined, forgotten], '--reinstate'));
  const late = await forgotten.step({ step: 'fenceShard', number: 1 });
  assert.match(late.refusal ?? '', /the next fence has the number 2/);
  await assertOneOwner(t, [joined, forgotten], { a: 'kept', b: 'since' });
}

// Each join waits for six seconds, in which a running shard would make itself known.
describe('a join without the other shards', { concurrency: 3 }, () => {
  test('stops a shard that was down, before it serves a request', async (t) => {
    await assertFencedAndReinstated(t, ...(await forgetShard(t)));
  });

  test('stops a new shard that returns after it was declared lost', async (t) => {
    const split = await (await ShardedCluster.start(t, { shards: 1 })).beginSplit();
    await split.runThrough('take');
    assert.equal(await askShard(t, split.target, 'SET', 'a', 'kept'), 'OK');
    await split.target.cluster.kill(0);
    succeeded(await join([split.source], '--without-target'));
    await assertFencedAndReinstated(t, split.source, split.target);
  });

  test('stops a shard whose range has been split off again', async (t) => {
    const [joined, forgotten] = await forgetShard(t);
    const cluster = new ShardedCluster(t, joined.cluster);
    await cluster.growTo(2);
    assert.equal(await askShard(t, cluster.shard(1), 'SET', 'a', 'since'), 'OK');
    await assertNeverServes(t, forgotten);
    await assertReported([joined, forgotten]);
    assertFails(await join([joined, forgotten]), 4, /is fenced.*--reinstate/s);
    assertFails(await join([joined, forgotten], '--reinstate', '--wait=1ms'), 4, /shard 1 .* is running/);
    assert.equal(await askShard(t, cluster.shard(1), 'GET', 'a'), 'since');
    await cluster.shard(1).cluster.kill(0);
    succeeded(await join([joined, forgotten], '--reinstate'));
    await assertOneOwner(t, [joined, forgotten], { a: 'kept' });
  });

  test('fences nothing if it is a restore drill at the address of one live replica', async (t) => {
    const [cluster, restore] = await splitAfterBackup(t, { replicas: 3 });
    const [first, second] = [cluster.shard(0).cluster, cluster.shard(1)];
    // The other shard polls only the leader, so it does not object to the join.
    const borrowed = (await first.leader()) === 0 ? 1 : 0;
    const others = first.indexes.filter((index) => index !== borrowed);
    await first.kill(borrowed);
    const { site: drill } = await rebuiltAt(t, first.address(borrowed).redisPort, restore);
    succeeded(await join([drill]));
    // Without any replica of the real shard, the drill looks like its successor.
    await first.kill(...others);
    const { ownership } = await second.until('it is suspended', isFenced);
    assert.equal(ownership?.needsJoin, false);
    for (const index of others) first.restart(index);
    await untilServed(t, second);
    assert.equal((await second.replication()).ownership?.fences, undefined);
  });
});
