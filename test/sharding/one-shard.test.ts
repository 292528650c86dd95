/** One shard is restored or recovered, and put back, while the other one serves through a gateway. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { isFenced } from '../../node/lib/admin-api/replication.ts';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { parseRestoredShards } from '../../node/lib/sharding/restored-shards.ts';
import { RunningArchiver } from '../paxosctl/archive/testing/running-archiver.ts';
import { assertFails } from '../standby/testing/replicator-checks.ts';
import { paxosctl, succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { PushClient } from '../testing/push-client.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { call, connectTo } from '../testing/redis-contents.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import type { Site } from '../testing/standby.ts';
import { askShard, assertOneOwner, join, rebuilt, rebuiltAt } from './testing/rebuilt-shards.ts';
import { clusterClientOf } from './testing/spread-keys.ts';
import { countSteadily } from './testing/steady-counter.ts';

async function timeOf(archiver: RunningArchiver): Promise<string> {
  const time = (await archiver.caughtUp()).log?.time ?? '';
  await archiver.caughtUp();
  return time;
}

/** Waits until the archiver has found the group that now runs at its endpoints. */
async function archived(archiver: RunningArchiver, site: Site): Promise<void> {
  const { cluster } = await site.replication();
  await archiver.until('it has found the new group', (status) => status.cluster === cluster);
  await archiver.caughtUp();
}

async function subscribe(t: TestContext, { cluster }: Site): Promise<PushClient> {
  const subscriber = await PushClient.open(t, cluster.address(0).redisPort);
  await subscriber.ask('SUBSCRIBE news');
  return subscriber;
}

// The key `b` lies in shard 0, and `a` in shard 1.
test('one shard is put back while the other serves', async (t) => {
  const archive = scratchDirectory();
  const archiverOf = (site: Site): Promise<RunningArchiver> =>
    RunningArchiver.start(t, site.cluster, ['--to', archive]);
  const alone = (shard: number): string[] => ['restore', '--from', archive, `--shard=${shard}`, '--alone'];
  const cluster = await ShardedCluster.start(t, { shards: 0 });
  const original = cluster.shard(0);
  const { lineage } = await original.replication();
  const firstArchiver = await archiverOf(original);
  const beforeSharding = await timeOf(firstArchiver);
  await cluster.enable();
  for (const key of ['a', 'b', '{a}deleted'])
    assert.equal(await askShard(t, original, 'SET', key, 'old'), 'OK');
  const beforeSplit = await timeOf(firstArchiver);
  await cluster.growTo(2);
  let [first, second] = [original, cluster.shard(1)];
  const secondArchiver = await archiverOf(second);
  // A gateway that waited for its quorum timeout would make the test fail.
  const { port } = await RealGateway.start(original.cluster, {
    t,
    args: ['--quorum-timeout=5m', `--cluster-id=${lineage}`],
  });
  const ask = async (...words: string[]): Promise<unknown> => await call(await connectTo(t, port), ...words);
  assert.deepEqual([await ask('SET', 'a', 'new'), await ask('DEL', '{a}deleted')], ['OK', 1]);
  assert.equal(await ask('SET', 'b', 'damaged'), 'OK');
  assert.equal(await ask('ACL', 'SETUSER', 'late', 'on', '>secret'), 'OK');
  await secondArchiver.caughtUp();

  await t.test('data that could not join is refused before anything is stopped', async () => {
    for (const [args, reason] of [
      [[...alone(0), '--time', beforeSharding], /sharding was not enabled at that time/],
      [[...alone(1), '--time', beforeSplit], /shard 1 did not exist yet/],
      [[...alone(1), `--lineage=${'0'.repeat(32)}`], /no archive of shard 1 in the lineage/],
      [[...alone(0), `--lineage=${'0'.repeat(32)}`, `--cluster=${lineage}`], /cannot join the shards of/],
    ] as const)
      assertFails(await paxosctl([...args, '--dry-run']), EXIT.refused, reason);
  });

  await t.test('shard 0 returns to a time before the split, at another address', async (context) => {
    const stopCounting = await countSteadily(context, port, '{a}counter');
    const witness = await connectTo(context, port);
    assert.equal(await call(witness, 'GET', 'b'), 'damaged');
    const early = await subscribe(context, original);
    await askShard(context, second, 'PUBLISH', 'news', 'delivered');
    await early.through('message news delivered');

    ({ site: first } = await rebuilt(t, ...alone(0), '--time', beforeSplit, `--lineage=${lineage}`));
    const late = await subscribe(context, first);
    const hasty = await join([second, first], '--wait=1ms');
    assertFails(
      hasty,
      EXIT.refused,
      /shard 0 .* is running at .* If another group has replaced it, stop it/s,
    );
    await original.cluster.kill(0);
    assert.match(succeeded(await join([first, second])).error, /the user "late" is not defined in shard 0/);
    assert.equal(await ask('GET', 'b'), 'old');
    assert.ok((await call(witness, 'GET', 'b')) instanceof Error, 'its connection has seen a lost write');
    await late.closed();
    assert.deepEqual(late.pushes, [], 'MessagesAtMostOnce');
    await stopCounting();
    await assertOneOwner(context, [first, second], { a: 'new', b: 'old' });
    assert.equal((await first.replication()).lineage, lineage);
  });

  await t.test('the old shard 0 comes back, and serves nothing', async (context) => {
    original.cluster.restart(0);
    const { clusterPort } = original.cluster.address(0);
    const connection = await poll('the port opens', () =>
      connectTo(context, clusterPort).catch(() => undefined),
    );
    await poll('a write is refused', async () => {
      const reply = await call(connection, 'SET', 'b', 'twice');
      assert.ok(reply instanceof Error, 'OneOwner');
      return reply.message.includes('is fenced');
    });
    assert.equal(await ask('SET', 'b', 'since'), 'OK');
    assert.ok(!isFenced(await first.replication()));
    await original.cluster.kill(0);
  });

  await firstArchiver.stop('SIGKILL');
  const restoredArchiver = await archiverOf(first);
  const client = clusterClientOf(first.cluster.address(0).clusterPort);
  t.after(() => client.disconnect());
  const replaceSecond = async (
    context: TestContext,
    args: readonly string[],
    lose: boolean,
  ): Promise<void> => {
    const stopCounting = await countSteadily(context, port, '{b}counter');
    const value = String(await client.incr('{a}count'));
    await archived(secondArchiver, second);
    await second.cluster.kill(0);
    if (lose) rmSync(second.cluster.directoryOf(0), { recursive: true });
    ({ site: second } = await rebuiltAt(t, second.cluster.address(0).redisPort, args));
    const waiting = ask('GET', '{a}count');
    succeeded(await join([first, second]));
    assert.deepEqual([await waiting, await client.get('{a}count')], [value, value]);
    await stopCounting();
  };

  await t.test('shard 1 is recovered by force', async (context) => {
    const { cluster: id } = await second.replication();
    await replaceSecond(context, ['recover', '--dir', second.cluster.directoryOf(0), '--force', id], false);
  });

  await t.test(
    'shard 1 loses its disk, and is restored from the archive of its last group',
    async (context) => {
      await replaceSecond(context, alone(1), true);
      const subscriber = await subscribe(context, second);
      await poll('messages cross the shards again', async () => {
        await askShard(context, first, 'PUBLISH', 'news', 'again');
        return subscriber.connection.isClosed || subscriber.pushes.length > 0;
      });
      assert.equal(subscriber.pushes[0], 'message news again');
    },
  );

  await t.test('all shards are restored from the archives of their last groups', async (context) => {
    assert.equal(await ask('SET', 'a', 'last'), 'OK');
    await archived(secondArchiver, second);
    await restoredArchiver.caughtUp();
    const { site, said } = await rebuilt(context, 'restore', '--from', archive, '--shard=0');
    const { time } = parseRestoredShards(said.error) ?? assert.fail(said.error);
    const other = await rebuilt(context, 'restore', '--from', archive, '--shard=1', '--time', time);
    succeeded(await join([site, other.site]));
    await assertOneOwner(context, [site, other.site], { a: 'last', b: 'since', '{a}count': '2' });
  });
});
