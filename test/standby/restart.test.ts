/** After a restart of all its replicas, and only then, a primary waits for news of its standby. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { RunningArchiver } from '../paxosctl/archive/testing/running-archiver.ts';
import { succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { type Site, StandbyPair } from '../testing/standby.ts';
import { replyOf } from './testing/single-requests.ts';

async function startPair(t: TestContext, replicas = 3, sources: string[] = []): Promise<StandbyPair> {
  const pair = await StandbyPair.start(t, { replicas, standbyReplicas: 1, replicators: false });
  pair.second.startReplicator([...pair.second.peerArguments, ...sources]);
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

function hasRefusedWrites({ cluster }: Site): boolean {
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
    assert.ok(!hasRefusedWrites(first));
  });

  await t.test('resumes when its own replicator finds the standby', async () => {
    await second.killReplicator();
    first.startReplicator();
    await restartAll(first);
    await acceptsWrites(first);
    assert.ok(!hasRefusedWrites(first));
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
      assert.ok(!hasRefusedWrites(first));
    },
  );

  await t.test('refuses writes after a full restart, and says why', async () => {
    assert.equal(await replyOf(cluster, ['SET', 'key', 'old']), 'OK');
    await restartAll(first);
    for (const reply of await writeEverywhere(first))
      assert.match(String(reply), /standby.*paxosctl resume-writes/, 'RestartAwaitsStandby');
    assert.equal(await replyOf(cluster, ['GET', 'key']), 'old');
    assert.ok(hasRefusedWrites(first));
    const { out, error } = await first.paxosctl(['status']);
    assert.match(out + error, /accepts no writes.*paxosctl resume-writes/);
  });

  await t.test('resumes only when a person confirms that the standby was not promoted', async () => {
    const { code, error } = await first.paxosctl(['resume-writes']);
    assert.equal(code, EXIT.usage, error);
    assert.equal((await first.replication()).awaitedStandbys?.length, 1);
    succeeded(await first.paxosctl(['resume-writes', '--standby-is-not-promoted']));
    await acceptsWrites(first);
    assert.equal((await first.replication()).standbys?.length, 1);
  });

  await t.test('no longer waits for a standby that it has been told to forget', async () => {
    succeeded(await first.paxosctl(['resume-writes', '--standby-is-not-promoted', '--forget']));
    await restartAll(first);
    assert.deepEqual(await writeEverywhere(first), ['OK', 'OK', 'OK']);
  });
});

test('a restarted primary that reaches its archive, but not its standby', async (t) => {
  const archive = scratchDirectory();
  const { first, second } = await startPair(t, 1, ['--archive', archive]);
  const archiver = await RunningArchiver.start(t, first.cluster, ['--to', archive]);
  await archiver.caughtUp();
  await poll('the standby has announced itself', () => Promise.resolve(existsSync(`${archive}/standbys`)));
  await second.killReplicator();

  await t.test('resumes if the standby was not promoted', async () => {
    await restartAll(first);
    await acceptsWrites(first);
  });

  await t.test('refuses writes if it was', async () => {
    await first.cluster.kill(0);
    const options = ['--primary-is-stopped', '--archive', archive, '--archive-quiet=0s'];
    succeeded(await second.paxosctl(['promote', ...options]));
    await second.cluster.kill(0);
    first.cluster.restart(0);
    await first.cluster.allReady();
    assert.match(String(await writeEverywhere(first)), /paxosctl resume-writes/, 'RestartAwaitsStandby');
    assert.match(archiver.printed, /was promoted/);
  });
});
