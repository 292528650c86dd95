/** All pods stop at once. */
import assert from 'node:assert/strict';
import { story } from './testing/story.ts';

const BACK_MS = 120_000;

story('after all pods are deleted at once, the cluster recovers', async (world) => {
  const cluster = await world.createCluster(3);
  const load = await world.load(cluster);
  const { clusterId, members } = (await cluster.read()).status ?? {};
  await cluster.names('QuorumLost', () => cluster.killAllPods());
  await load.progress(300);
  const { status } = await cluster.healthy(BACK_MS);
  assert.equal(status?.clusterId, clusterId);
  assert.deepEqual(
    status?.members?.map(({ id }) => id).toSorted(),
    members?.map(({ id }) => id).toSorted(),
    'the same replicas',
  );
  world.log(await load.assertNothingLost());
});
