/**
 * A primary and its standby, which have switched over and back. Their snapshots were taken between the two
 * switchovers, and the last write has reached only the primary and its archive.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { assertRefusesWrites, replyOf, staleValue } from '../../standby/testing/single-requests.ts';
import { succeeded } from '../../testing/paxosctl.ts';
import { scratchDirectory } from '../../testing/scratch-directory.ts';
import type { Site } from '../../testing/standby.ts';
import { contentOf, definitionsOf } from './content.ts';
import type { RecordedSites } from './recorded-sites.ts';
import { storeTypes } from './stored-types.ts';
import { storeVersion6, useIndexes } from './stored-version-6.ts';

export async function recordStandby(_t: TestContext, sites: RecordedSites): Promise<void> {
  const primary = await sites.start();
  await storeTypes(primary.cluster, 0);
  const archiver = await sites.archive(primary);
  const { site: standby } = await sites.create(['seed', ...primary.argumentsAs('primary')]);
  startReplicators(primary, standby);
  succeeded(await primary.paxosctl(['switchover', ...standby.argumentsAs('to')]));
  assert.equal(await replyOf(standby.cluster, ['INCR', 'writes']), 1);
  await storeVersion6(standby.cluster, 0, 'snapshot');
  for (const site of [primary, standby]) succeeded(await site.paxosctl(['snapshot']));
  succeeded(await standby.paxosctl(['switchover', ...primary.argumentsAs('to')]));
  assert.equal(await replyOf(primary.cluster, ['INCR', 'writes']), 2);
  await standby.assertSameContentAs(primary);
  for (const site of [primary, standby]) await site.killReplicator();
  await sites.keep(standby, 'standby');

  assert.equal(await replyOf(primary.cluster, ['INCR', 'writes']), 3);
  sites.write('content.json', await dataOf(primary));
  await archiver.caughtUp();
  await archiver.stop('SIGTERM');
  await sites.keep(primary, 'primary');
}

export async function useStandby(t: TestContext, sites: RecordedSites): Promise<void> {
  const [primary, standby] = await Promise.all([sites.open('primary'), sites.open('standby')]);
  const assertServes = async (site: Site, name: string): Promise<void> => {
    assert.deepEqual(await dataOf(site), sites.read('content.json'));
    assert.equal(await replyOf(site.cluster, ['INCR', 'writes']), 4);
    if (sites.hasDocuments) sites.answers[`${name} searches`] = await useIndexes(site.cluster, ['snapshot']);
  };

  await t.test('the standby continues to follow, and takes over', async () => {
    assert.equal(await staleValue(standby.cluster, 'writes'), '2');
    await assertRefusesWrites(standby.cluster);
    await sites.get('primary', primary, '/v1/replication');
    await sites.get('standby', standby, '/v1/replication');
    startReplicators(primary, standby);
    await standby.assertSameContentAs(primary);
    await sites.run('switchover', ['--endpoints', primary.endpoints, ...standby.argumentsAs('to')]);
    await assertServes(standby, 'switchover');
    await primary.assertSameContentAs(standby);
    await sites.run('seed', [...standby.argumentsAs('primary'), '--dir', scratchDirectory()]);
  });
  for (const site of [primary, standby]) {
    await site.killReplicator();
    await site.cluster.end();
  }

  await t.test('the standby is promoted with the last write from the archive', async () => {
    const site = await sites.open('standby');
    const archive = ['--archive', sites.path('archive')];
    const stopped = [...primary.argumentsAs('primary'), '--primary-is-stopped', '--archive-quiet=0s'];
    await sites.run('promote', ['--endpoints', site.endpoints, ...archive, ...stopped]);
    await assertServes(site, 'promotion');
  });
}

function startReplicators(first: Site, second: Site): void {
  first.startReplicator(second.argumentsAs('primary'));
  second.startReplicator(first.argumentsAs('primary'));
}

async function dataOf({ cluster }: Site): Promise<object> {
  return { keys: (await contentOf(cluster, 0)).keys, definitions: await definitionsOf(cluster, 0) };
}
