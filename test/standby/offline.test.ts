/** The offline tools, on the data of a standby, of a frozen cluster and of a former standby. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { RunningArchiver } from '../paxosctl/archive/testing/running-archiver.ts';
import { addressesFor, paxosctl, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { Site, StandbyPair, startStandby } from '../testing/standby.ts';
import { assertRefusesWrites, replyOf, staleValue } from './testing/single-requests.ts';

/** Runs a command whose last argument is the option for the new directory, and starts that replica. */
async function created(t: TestContext, args: readonly string[], report: RegExp): Promise<Site> {
  const [directory, portBase] = [scratchDirectory(), await freePortBase(1)];
  const said = succeeded(await paxosctl([...args, `${directory}/replica-0`, ...addressesFor(portBase, 1)]));
  assert.match(said.out + said.error, report);
  return new Site(t, await RealCluster.start(t, 1, { directory, portBase }));
}

async function recovered(t: TestContext, lost: Site, report: RegExp): Promise<Site> {
  const { cluster } = await lost.replication();
  await lost.killReplicator();
  await lost.cluster.kill(0);
  return await created(
    t,
    ['recover', '--dir', lost.cluster.directoryOf(0), '--force', cluster, '--into'],
    report,
  );
}

async function assertIndependent(site: Site, value: string): Promise<void> {
  assert.equal(await replyOf(site.cluster, ['GETSET', 'key', 'changed']), value);
  const { cluster, lineage, peerEndpoints } = await site.replication();
  assert.deepEqual([lineage, peerEndpoints], [cluster, []]);
}

test('backups and archives of a standby can be used before and after it takes over', async (t) => {
  const pair = await StandbyPair.start(t);
  const { first, second } = pair;
  const [archive, backup] = [scratchDirectory(), `${scratchDirectory()}/backup`];
  const archiver = await RunningArchiver.start(t, second.cluster, ['--to', archive]);
  await archiver.caughtUp();
  await replyOf(first.cluster, ['SET', 'key', 'followed', 'EX', '3600']);
  await pair.caughtUp();
  assert.match((await second.paxosctl(['backup', backup])).error, /not the primary.*\n.*--allow-stale/);
  succeeded(await second.paxosctl(['backup', backup, '--allow-stale']));
  const time = new Date().toISOString();
  succeeded(await second.paxosctl(['verify']));
  assert.match((await second.paxosctl(['export'])).error, /admin ports of the primary/);
  succeeded(await pair.switchover());
  await replyOf(second.cluster, ['SET', 'key', 'taken over']);
  await archiver.caughtUp();

  await t.test('restore and export', async (step) => {
    const ofStandby = /comes from a standby of cluster \w+, and has every write .* before \d{4}/;
    await assertIndependent(await created(step, ['restore', backup, '--dir'], ofStandby), 'followed');
    const from = ['restore', '--from', archive];
    await assertIndependent(await created(step, [...from, '--time', time, '--dir'], ofStandby), 'followed');
    await assertIndependent(await created(step, [...from, '--dir'], /independent/), 'taken over');
    for (const source of [[backup], [archive, '--time', time]])
      assert.match(
        succeeded(await paxosctl(['export', '--format=rdb', '--from', ...source])).out,
        /followed/,
      );
  });

  await t.test('log shows the steps of replication', async () => {
    const { out } = succeeded(
      await paxosctl(['log', '--dir', second.cluster.directoryOf(0), '--kind=replication']),
    );
    assert.match(out, /replication: follow through slot \d+.*replication: .*take 1/s);
  });

  await t.test('seed replays the part of the archive that a standby wrote', async (step) => {
    const third = await startStandby(step, ['--archive', archive]);
    assert.equal(await staleValue(third.cluster, 'key'), 'taken over');
    third.startReplicator();
    await third.assertSameContentAs(second);
  });

  await assertIndependent(await recovered(t, second, /Seed its standby again/), 'taken over');
});

test('recover keeps a standby exact, and never lets a frozen cluster serve', async (t) => {
  const pair = await StandbyPair.start(t, { replicators: false });
  const { first, second } = pair;
  second.startReplicator();
  await replyOf(first.cluster, ['SET', 'key', 'kept']);
  const handover = { number: 1, to: (await second.replication()).cluster };
  assert.equal((await first.step({ step: 'open', ...handover, endpoints: [] })).refusal, null);
  await pair.caughtUp();

  const standby = await recovered(t, second, /new cluster is a standby/);
  assert.partialDeepStrictEqual(await standby.replication(), { role: 'standby', declined: 1 });
  standby.startReplicator([]);
  await replyOf(first.cluster, ['SET', 'later', 'followed']);
  await standby.assertSameContentAs(first);

  assert.equal((await first.step({ step: 'give', ...handover })).refusal, null);
  const backup = `${scratchDirectory()}/backup`;
  succeeded(await first.paxosctl(['backup', backup, '--allow-stale']));
  await assertIndependent(await created(t, ['restore', backup, '--dir'], /may have newer writes/), 'kept');
  const fenced = await recovered(t, first, /new cluster is fenced/);
  await assertRefusesWrites(fenced.cluster);
  assert.equal(await staleValue(fenced.cluster, 'key'), 'kept');
  succeeded(await fenced.paxosctl(['promote', '--primary-is-stopped']));
  assert.equal(await replyOf(fenced.cluster, ['GETSET', 'key', 'changed']), 'kept');
});
