/** A primary and its standby are upgraded one after the other, so their cluster versions differ. */
import assert from 'node:assert/strict';
import { describe, test, type TestContext } from 'node:test';
import { assertFails, assertStops } from '../standby/testing/replicator-checks.ts';
import { replyOf } from '../standby/testing/single-requests.ts';
import { type Said, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { programsOf, type Release, releasesSupporting, sourcesMissing } from '../testing/releases.ts';
import { Site, startStandby } from '../testing/standby.ts';
import { upgradeSite } from './testing/upgrade-site.ts';

async function startPair(
  t: TestContext,
  release: Release,
  environment: Readonly<Record<string, string>> = {},
): Promise<[primary: Site, standby: Site]> {
  const older = programsOf(release);
  const choices = { program: older.replica, environment };
  const primary = new Site(t, await RealCluster.start(t, 1, choices));
  primary.paxosctlChoices = { program: older.paxosctl };
  const standby = await startStandby(t, primary.argumentsAs('primary'), 1, choices, primary.paxosctlChoices);
  primary.peerArguments = standby.argumentsAs('primary');
  for (const site of [primary, standby]) site.startReplicator();
  await assertFollows(standby, primary);
  return [primary, standby];
}

async function upgrade(site: Site, version?: number): Promise<void> {
  await site.killReplicator();
  await upgradeSite(site, version);
  site.startReplicator();
}

async function assertFollows(standby: Site, primary: Site): Promise<void> {
  assert.equal(await replyOf(primary.cluster, ['INCR', 'writes'], ['SET', 'key', 'kept']), 'OK');
  await standby.assertSameContentAs(primary);
}

const switchOver = (from: Site, to: Site): Promise<Said> =>
  from.paxosctl(['switchover', ...to.argumentsAs('to')]);

for (const release of releasesSupporting(5)) {
  describe(`a pair of ${release.name}`, { skip: sourcesMissing(release) }, () => {
    test('an upgraded standby follows, and takes over once the primary is upgraded too', async (t) => {
      const [primary, standby] = await startPair(t, release);
      await upgrade(standby);
      await assertFollows(standby, primary);
      assertFails(
        await switchOver(primary, standby),
        4,
        new RegExp(`has cluster version ${release.version}, but`),
      );
      await upgrade(primary);
      await assertFollows(standby, primary);
      succeeded(await switchOver(primary, standby));
      await assertFollows(primary, standby);
    });

    test('a standby stops if its primary is upgraded first, and continues after its own upgrade', async (t) => {
      const [primary, standby] = await startPair(t, release);
      await upgrade(primary);
      assert.equal(await replyOf(primary.cluster, ['SET', 'key', 'newer']), 'OK');
      await assertStops(standby, 'version', /upgrade/i);
      await upgrade(standby);
      await assertFollows(standby, primary);
      await standby.until('the problem has ended', ({ problem }) => problem === null);
    });

    test('with a held version, the two releases switch over in both directions', async (t) => {
      const [primary, standby] = await startPair(t, release, {
        PAXOSKV_MAX_CLUSTER_VERSION: String(release.version),
      });
      await upgrade(standby, release.version);
      for (const [from, to] of [
        [primary, standby],
        [standby, primary],
      ] as const) {
        await assertFollows(to, from);
        succeeded(await switchOver(from, to));
      }
      await assertFollows(standby, primary);
    });
  });
}
