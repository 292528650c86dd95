/** A primary and its standby are upgraded one after the other, so their cluster versions differ. */
import assert from 'node:assert/strict';
import { describe, test, type TestContext } from 'node:test';
import { VERSION } from '../../node/src/paxos/cluster-version.ts';
import { assertFails, assertStops } from '../standby/testing/replicator-checks.ts';
import { replyOf } from '../standby/testing/single-requests.ts';
import { finishUpgrade } from '../testing/finish-upgrade.ts';
import { type Said, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { Site, startStandby } from '../testing/standby.ts';
import { upgradeSite } from './testing/upgrade-site.ts';

const RELEASE = releaseNamed('0.6.0');

async function startPair(t: TestContext): Promise<[primary: Site, standby: Site]> {
  const older = programsOf(RELEASE);
  const choices = { program: older.replica };
  const primary = new Site(t, await RealCluster.start(t, 1, choices));
  primary.paxosctlChoices = { program: older.paxosctl };
  const standby = await startStandby(t, primary.argumentsAs('primary'), 1, choices, primary.paxosctlChoices);
  primary.peerArguments = standby.argumentsAs('primary');
  for (const site of [primary, standby]) site.startReplicator();
  await assertFollows(standby, primary);
  return [primary, standby];
}

async function upgrade(site: Site): Promise<void> {
  await site.killReplicator();
  await upgradeSite(site);
  site.startReplicator();
}

async function assertFollows(standby: Site, primary: Site): Promise<void> {
  assert.equal(await replyOf(primary.cluster, ['INCR', 'writes'], ['SET', 'key', 'kept']), 'OK');
  await standby.assertSameContentAs(primary);
}

const finish = (site: Site): Promise<Said> => site.paxosctl(['upgrade', 'finish']);
const switchOver = (from: Site, to: Site): Promise<Said> =>
  from.paxosctl(['switchover', ...to.argumentsAs('to')]);

describe(`a pair of ${RELEASE.name}`, { skip: sourcesMissing(RELEASE) }, () => {
  test('a standby stops if the upgrade of its primary is finished by force, and continues after its own upgrade', async (t) => {
    const [primary, standby] = await startPair(t);
    await upgrade(primary);
    await finishUpgrade(primary.cluster, ['--force']);
    assert.equal(await replyOf(primary.cluster, ['SET', 'key', 'newer']), 'OK');
    await assertStops(standby, 'version', /upgrade/i);
    await upgrade(standby);
    await assertFollows(standby, primary);
    await standby.until('the standby has the version of its primary', ({ version }) => version === VERSION);
    await standby.until('the problem has ended', ({ problem }) => problem === null);
  });

  test('the two releases switch over in both directions', async (t) => {
    const [primary, standby] = await startPair(t);
    await upgrade(standby);
    for (const [from, to] of [
      [primary, standby],
      [standby, primary],
    ] as const) {
      await assertFollows(to, from);
      succeeded(await switchOver(from, to));
    }
    await assertFollows(standby, primary);
  });

  test('a primary is upgraded first, and its standby follows when the upgrade is finished', async (t) => {
    const [primary, standby] = await startPair(t);
    const { cluster: id } = await standby.replication();
    await upgrade(primary);
    await assertFollows(standby, primary);
    assertFails(await finish(primary), 4, new RegExp(`standby ${id} has not reported that it supports`));
    // The replicas alone are not enough, because the older replicator could not read the log.
    await upgradeSite(standby);
    await assertFollows(standby, primary);
    assertFails(await finish(primary), 4, new RegExp(`standby ${id} has not reported that it supports`));
    await standby.killReplicator();
    standby.startReplicator();
    succeeded(await switchOver(primary, standby));
    await assertFollows(primary, standby);
    assertFails(await finish(primary), 4, /this cluster is a standby.*finish the upgrade of the primary/);
    succeeded(await switchOver(standby, primary));
    assert.equal((await primary.replication()).version, RELEASE.version);

    await finishUpgrade(primary.cluster);
    await assertFollows(standby, primary);
    assert.equal((await standby.replication()).version, VERSION);
    succeeded(await switchOver(primary, standby));
    await assertFollows(primary, standby);
    assert.doesNotMatch(standby.replicatorLines.join('\n'), /newer cluster version/);
  });

  test('a standby from a backup of the older version reaches the version of its primary', async (t) => {
    const primary = new Site(t, await RealCluster.start(t, 1, { program: programsOf(RELEASE).replica }));
    await upgradeSite(primary);
    const standby = await startStandby(t, primary.argumentsAs('primary'), 3);
    await finishUpgrade(primary.cluster);
    standby.startReplicator();
    await assertFollows(standby, primary);
    assert.equal((await standby.replication()).version, VERSION);
    assert.doesNotMatch(standby.replicatorLines.join('\n'), /does not follow/);
  });
});
