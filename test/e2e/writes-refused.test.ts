/** A cluster that refuses writes says so, and can still be changed. */
import assert from 'node:assert/strict';
import { type Cluster, conditionOf } from './testing/cluster.ts';
import { startFiller } from './testing/filler.ts';
import { BOUNDED_CLASS, story, type World } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

const REPORTED_MS = 60_000;
const ROLLED_MS = 240_000;

async function assertReported({ namespace, log }: World, cluster: Cluster, reason: string): Promise<void> {
  log(await cluster.names(reason));
  const resource = await cluster.healthy(REPORTED_MS);
  log(resource.status?.message ?? '');
  assert.deepEqual(
    [conditionOf(resource, 'Writable')?.status, conditionOf(resource, 'Ready')?.status],
    ['False', 'True'],
  );
  await untilTrue('there is an event', REPORTED_MS, async () => (await namespace.events(reason)).length > 0);
  assert.match(
    await namespace.must('logs', await cluster.leader(), '--container=node'),
    /Writes that add data are refused/,
  );
}

story('the quota is reached, and a higher one is rolled out', async (world) => {
  const cluster = await world.createCluster(3, { engine: { dataQuota: '4Mi' } });
  const filler = await startFiller(cluster);
  assert.match((await filler.fill('strings', 16)).errors.join(''), /^-OOM /);
  await assertReported(world, cluster, 'QuotaReached');
  await cluster.patch({ engine: { dataQuota: '64Mi' } });
  await cluster.healthy(ROLLED_MS);
  await cluster.names('Serving');
  assert.deepEqual((await filler.fill('strings', 4)).errors, []);
});

story('the disks are full, pods can still be updated, and deleting data makes room', async (world) => {
  if (BOUNDED_CLASS === undefined) return world.context.skip('E2E_BOUNDED_STORAGE_CLASS is not set');
  const cluster = await world.createCluster(3, {
    storage: { size: '256Mi', storageClassName: BOUNDED_CLASS },
  });
  const filler = await startFiller(cluster);
  const { values, errors } = await filler.fill('strings', 256);
  assert.match(errors.join(''), /disk/);
  await assertReported(world, cluster, 'DiskFull');
  world.log(await world.namespace.must('get', 'paxoscluster', '-o', 'wide'));
  await cluster.patch({ pod: { annotations: { 'example.com/restart': '1' } } });
  await cluster.healthy(ROLLED_MS);
  assert.equal(await filler.command('DBSIZE'), `:${values}\r\n`);
  assert.equal(await filler.command('FLUSHALL'), '+OK\r\n');
  await cluster.names('Serving');
  assert.equal(await filler.command('SET', 'again', 'yes'), '+OK\r\n');
});
