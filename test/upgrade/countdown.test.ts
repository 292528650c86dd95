/** An upgrade finishes by itself once it has had no obstacle for a while. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { parseReplicaStatus } from '../../node/lib/admin-api/replica-status.ts';
import type { UpgradeProgress } from '../../node/lib/admin-api/upgrade-progress.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { RunningArchiver } from '../paxosctl/archive/testing/running-archiver.ts';
import { replyOf } from '../standby/testing/single-requests.ts';
import { paxosctlAt, succeeds } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { Site, startStandby } from '../testing/standby.ts';
import { MixedCluster } from './testing/mixed-cluster.ts';
import { upgradeSite } from './testing/upgrade-site.ts';

const RELEASE = releaseNamed('0.6.0');
const DAY_MS = 24 * 3_600_000;
const SOON = { PAXOSKV_FINISH_UPGRADE_AFTER: '1s' };

async function getJson(cluster: RealCluster, index: number, path: string): Promise<unknown> {
  return await (await fetch(`http://127.0.0.1:${cluster.address(index).adminPort}${path}`)).json();
}

/** Waits until the leader reports such a progress. */
async function progressWhere(
  cluster: RealCluster,
  matches: (progress: UpgradeProgress) => boolean,
): Promise<UpgradeProgress> {
  let progress: UpgradeProgress | undefined;
  return await poll(
    () => `the upgrade makes the expected progress: ${JSON.stringify(progress)}`,
    async () => {
      progress = parseReplicaStatus(await getJson(cluster, await cluster.leader(), '/v1/status')).upgrade;
      return progress !== undefined && matches(progress) && progress;
    },
  );
}

async function assertHeld(cluster: RealCluster, obstacle: RegExp): Promise<void> {
  const progress = await progressWhere(cluster, ({ obstacles }) => obstacle.test(obstacles.join('\n')));
  assert.equal(progress.finishesInMs, null);
}

/** Waits until the countdown of a day has run for `elapsedMs`, and returns when it began. */
async function countdownStart(cluster: RealCluster, elapsedMs = 0): Promise<number> {
  const progress = await progressWhere(
    cluster,
    ({ finishesInMs }) => finishesInMs !== null && finishesInMs <= DAY_MS - elapsedMs,
  );
  return performance.now() + (progress.finishesInMs ?? 0) - DAY_MS;
}

async function assertFinishes(...sites: Site[]): Promise<void> {
  for (const site of sites) await site.until('the upgrade is finished', ({ version }) => version === 8);
}

describe(`an upgrade from ${RELEASE.name}`, { skip: sourcesMissing(RELEASE) }, () => {
  test('waits for a day after each obstacle, but not after a change of the leader', async (t) => {
    const older = programsOf(RELEASE);
    const environment = { PAXOSKV_MAX_CLUSTER_VERSION: '', PAXOSKV_FINISH_UPGRADE_AFTER: '' };
    const mixed = await MixedCluster.start(t, 3, older.replica, { environment });
    const { cluster } = mixed;
    const status = async (): Promise<string> =>
      (await succeeds(() => paxosctlAt(cluster, cluster.indexes, ['status']))).error;
    for (const index of [0, 1]) await mixed.restart(index, REPLICA_PROGRAM);
    await mixed.makeLeader(0);
    await assertHeld(cluster, /replica \w+ does not support cluster version 8/);
    environment.PAXOSKV_MAX_CLUSTER_VERSION = '7';
    await mixed.restart(2, REPLICA_PROGRAM);
    await assertHeld(cluster, /replica \w+ holds the cluster at version 7/);
    assert.match(await status(), /waits for these obstacles: replica \w+ holds the cluster/);
    environment.PAXOSKV_MAX_CLUSTER_VERSION = '';
    await mixed.restart(2, REPLICA_PROGRAM);

    await countdownStart(cluster, 3_000);
    assert.match(await status(), /finishes by itself at \d{4}-\d\d-\d\d \d\d:\d\d UTC/);
    const transferredAtMs = performance.now();
    await mixed.makeLeader(1);
    assert.ok((await countdownStart(cluster)) < transferredAtMs);

    await mixed.stop(2);
    await assertHeld(cluster, /replica \w+ is not connected/);
    const launchedAtMs = performance.now();
    mixed.launch(2, REPLICA_PROGRAM);
    assert.ok((await countdownStart(cluster)) > launchedAtMs);

    const options = ['--to', temporaryDirectory(t, 'paxoskv-upgrade')];
    const archiver = await RunningArchiver.start(t, cluster, options, {}, older.paxosctl);
    await assertHeld(cluster, /the archiver at 127\.0\.0\.1 does not support cluster version 8/);
    await archiver.stop('SIGTERM');
    const replacedAtMs = performance.now();
    await RunningArchiver.start(t, cluster, options);
    assert.ok((await countdownStart(cluster)) > replacedAtMs);

    Object.assign(environment, SOON);
    for (const index of cluster.indexes) await mixed.restart(index, REPLICA_PROGRAM);
    await mixed.agreesOn(8);
    assert.doesNotMatch(await status(), /unfinished/);
    await eventually('the leader has logged the finish', () =>
      /finishes by itself at[^]*its countdown has ended/.test(cluster.story()),
    );
    assert.match(cluster.story(), /when these obstacles are gone: the archiver/);
  });

  test('finishes in no shard while another has an obstacle, and then in both', async (t) => {
    const sharded = await ShardedCluster.start(t, {
      program: programsOf(RELEASE).replica,
      environment: SOON,
    });
    const [first, second] = [sharded.shard(0), sharded.shard(1)];
    await upgradeSite(first, 7);
    const { lineage } = await first.replication();
    await poll('the countdown of the first shard has ended', async () => {
      const own = await getJson(first.cluster, 0, `/v1/shard/upgrade?lineage=${lineage}&shard=0`);
      return (own as UpgradeProgress).finishesInMs === 0;
    });
    await assertHeld(first.cluster, /shard 1: no leader of this release responds/);
    await upgradeSite(second, 8);
    await assertFinishes(first);
  });

  test('finishes in a standby only through its primary, which waits for the replicator', async (t) => {
    const older = programsOf(RELEASE);
    const choices = { program: older.replica, environment: SOON };
    const primary = new Site(t, await RealCluster.start(t, 1, choices));
    primary.paxosctlChoices = { program: older.paxosctl };
    const standby = await startStandby(
      t,
      primary.argumentsAs('primary'),
      1,
      choices,
      primary.paxosctlChoices,
    );
    standby.startReplicator();
    await primary.until('it has recorded the standby', ({ standbys }) => standbys?.length === 1);
    await standby.killReplicator();
    await upgradeSite(standby, 7);
    await assertHeld(standby.cluster, /this cluster is a standby/);
    await upgradeSite(primary, 7);
    await assertHeld(primary.cluster, /standby \w+ has not read the log recently/);
    assert.equal((await standby.replication()).version, 7);
    standby.startReplicator();
    await assertFinishes(primary, standby);
    assert.equal(await replyOf(primary.cluster, ['SET', 'key', 'kept']), 'OK');
    await standby.assertSameContentAs(primary);
  });
});
