/** Restores to a time at which the log time of a cluster was ahead of the wall clocks. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { timeText } from '../../../node/lib/cli/output.ts';
import type { RestoreTarget } from '../../../node/ctl/archive/restore-target.ts';
import { shardSources } from '../../../node/ctl/archive/shards/archived-shards.ts';
import { askShard } from '../../sharding/testing/rebuilt-shards.ts';
import { assertFails } from '../../standby/testing/replicator-checks.ts';
import { replyOf } from '../../standby/testing/single-requests.ts';
import { FAULTY, haveAccident } from '../../testing/clock-accident.ts';
import { paxosctl, succeeded } from '../../testing/paxosctl.ts';
import { poll } from '../../testing/poll.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { scratchDirectory } from '../../testing/scratch-directory.ts';
import { ShardedCluster } from '../../testing/sharded-cluster.ts';
import { Site } from '../../testing/standby.ts';
import { destinationAt, replyAt } from './testing/past-state.ts';
import { RunningArchiver } from './testing/running-archiver.ts';

/** Keeps the writes further from the chosen time than the error of its conversion. */
const MARGIN_MS = 1_000;

async function archiverOf(t: TestContext, { cluster }: Site, archive: string): Promise<RunningArchiver> {
  const archiver = await RunningArchiver.start(t, cluster, ['--to', archive]);
  await archiver.caughtUp();
  return archiver;
}

/** Returns a time between the writes of the values `wanted` and `mistake`. */
async function writeAround(set: (value: string) => Promise<unknown>): Promise<number> {
  await set('wanted');
  const timeMs = Date.now() + MARGIN_MS;
  await poll('the time has passed', () => Promise.resolve(Date.now() > timeMs + MARGIN_MS));
  await set('mistake');
  return timeMs;
}

test('a restore asks which clock is meant if they differed, and then uses that one', async (t) => {
  const archive = scratchDirectory();
  const site = new Site(t, await RealCluster.start(t, 1, FAULTY));
  const archiver = await archiverOf(t, site, archive);
  await replyOf(site.cluster, ['SET', 'key', 'outdated']);
  await haveAccident(site);
  await archiver.caughtUp();
  const timeMs = await writeAround((value) => replyOf(site.cluster, ['SET', 'key', value]));
  assert.equal(await archiver.stop('SIGTERM'), 0);

  const restore = ['restore', '--from', archive, '--time', timeText(timeMs), '--dir', scratchDirectory()];
  assertFails(await paxosctl(restore), 4, /ambiguous.* \d+ s ahead of the archiver's[^]*--clock archiver/);
  assertFails(await paxosctl([...restore, '--clock', 'mine']), 2, /--clock.* archiver or cluster/);
  succeeded(await paxosctl([...restore, '--clock', 'archiver']));
  const valueBy = (clock: RestoreTarget['clock']): Promise<unknown> =>
    replyAt(destinationAt(archive), { timeMs, clock }, 'GET', 'key');
  assert.deepEqual([await valueBy('archiver'), await valueBy('cluster')], ['wanted', 'outdated']);
});

for (const victim of [0, 1]) {
  test(`all shards are restored to one moment after an accident of shard ${victim}`, async (t) => {
    const archive = scratchDirectory();
    const cluster = await ShardedCluster.start(t, FAULTY);
    const archivers = await Promise.all(cluster.shards.map((site) => archiverOf(t, site, archive)));
    const caughtUp = (): Promise<unknown> => Promise.all(archivers.map((each) => each.caughtUp()));
    await haveAccident(cluster.shard(victim));
    await caughtUp();
    const timeMs = await writeAround((value) =>
      Promise.all(cluster.shards.map((site, shard) => askShard(t, site, 'SET', cluster.keyIn(shard), value))),
    );
    const endMs = Date.now() + MARGIN_MS;
    await poll('the time has passed', () => Promise.resolve(Date.now() > endMs));
    await caughtUp();
    for (const archiver of archivers) assert.equal(await archiver.stop('SIGTERM'), 0);

    const valuesAt = async (wanted: RestoreTarget): Promise<unknown[]> => {
      const sources = await shardSources(destinationAt(archive), wanted, () => undefined);
      return await Promise.all(
        sources.map(({ destination, target }, shard) =>
          replyAt(destination, target, 'GET', cluster.keyIn(shard)),
        ),
      );
    };
    await assert.rejects(valuesAt({}), /cannot be restored to one moment/);
    assert.deepEqual(await valuesAt({ clock: 'archiver' }), ['mistake', 'mistake']);
    // By the log times alone, the shard that jumped ahead had not yet received these writes.
    const byLogTime = await valuesAt({ clock: 'cluster' });
    assert.deepEqual([byLogTime[victim], byLogTime[1 - victim]], [null, 'mistake']);
    assert.deepEqual(await valuesAt({ timeMs, clock: 'archiver' }), ['wanted', 'wanted']);
  });
}
