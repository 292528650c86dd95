/** After a restart of all its replicas, and only then, a primary waits for news of its standby. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { type Site, StandbyPair } from '../testing/standby.ts';
import { replyOf } from './testing/single-requests.ts';

async function startPair(t: TestContext): Promise<StandbyPair> {
  const pair = await StandbyPair.start(t, { replicas: 3, standbyReplicas: 1, replicators: false });
  pair.second.startReplicator();
  const { cluster } = await pair.second.replication();
  await pair.first.until(
    'it has recorded its standby',
    ({ standbys }) => standbys?.includes(cluster) === true,
  );
  return pair;
}

async function restartAll({ cluster }: Site): Promise<void> {
  await cluster.kill(...cluster.indexes);
  for (const index of cluster.indexes) cluster.restart(index);
  await cluster.allReady();
}

async function writeEverywhere({ cluster }: Site): Promise<unknown[]> {
  return await Promise.all(
    cluster.addresses.map(({ redisPort }) => replyOf(redisPort, ['SET', 'key', 'new'])),
  );
}

async function acceptsWrites(site: Site): Promise<void> {
  await poll('all replicas accept writes', async () =>
    (await writeEverywhere(site)).every((reply) => reply === 'OK'),
  );
}

function hasGivenUp({ cluster }: Site): boolean {
  return cluster.indexes.some((index) =>
    cluster.lines(index).some((line) => line.includes('without news of standby')),
  );
}

test('an old primary that restarts after a promotion serves reads, and acknowledges no write', async (t) => {
  const { first, second } = await startPair(t);
  const { cluster } = first;
  await cluster.kill(...cluster.indexes);
  succeeded(await second.paxosctl(['promote', '--primary-is-stopped']));
  for (const index of cluster.indexes) cluster.restart(index);
  await cluster.allReady();
  const replies = writeEverywhere(first);
  assert.equal(await replyOf(cluster, ['GET', 'key']), null);
  first.startReplicator();
  for (const reply of await replies)
    assert.match(String(reply), /^READONLY |connection closed/, 'RestartAwaitsStandby');
  assert.equal((await first.replication()).role, 'fenced');
});

test('a primary with a standby that was not promoted', async (t) => {
  const { first, second } = await startPair(t);
  const { cluster } = first;

  await t.test('resumes when the standby follows again', async () => {
    await restartAll(first);
    await acceptsWrites(first);
    assert.ok(!hasGivenUp(first));
  });

  await t.test('resumes when its own replicator finds the standby', async () => {
    await second.killReplicator();
    first.startReplicator();
    await restartAll(first);
    await acceptsWrites(first);
    assert.ok(!hasGivenUp(first));
  });

  await t.test(
    'does not wait after elections and a rolling restart, although the standby is down',
    async () => {
      await second.cluster.kill(0);
      for (const index of cluster.indexes) {
        await cluster.kill(index);
        cluster.restart(index);
        await cluster.allReady();
        await acceptsWrites(first);
      }
      assert.ok(!hasGivenUp(first));
    },
  );

  await t.test('executes the held writes when it has waited in vain', async () => {
    await restartAll(first);
    assert.equal((await first.replication()).awaitedStandbys?.length, 1);
    assert.deepEqual(await writeEverywhere(first), ['OK', 'OK', 'OK']);
    await poll('it warns', () => Promise.resolve(hasGivenUp(first)));
  });
});
