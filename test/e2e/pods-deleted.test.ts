/** Deletes pods faster than they can restart, during a rolling update. */
import { setTimeout as pause } from 'node:timers/promises';
import { OTHER_NODE_IMAGE } from '../../scripts/kubernetes/images.ts';
import { story } from './testing/story.ts';

const STORM_MS = 60_000;
const EVERY_MS = 1_500;
const BACK_MS = 240_000;

story('the cluster recovers after many pods are deleted during a rolling update', async (world) => {
  const cluster = await world.createCluster(3);
  const load = await world.load(cluster);
  await cluster.patch({ image: OTHER_NODE_IMAGE });
  const startedAt = performance.now();
  let deleted = 0;
  await cluster.names('QuorumLost', async () => {
    while (performance.now() - startedAt < STORM_MS) {
      const pod = `demo-${Math.floor(Math.random() * 3)}`;
      const how = deleted % 3 === 0 ? ['--grace-period=0', '--force'] : [];
      // The pod may not exist at the moment.
      const { accepted } = await world.namespace.run('delete', 'pod', pod, '--wait=false', ...how);
      if (accepted) deleted += 1;
      await pause(EVERY_MS);
    }
  });
  world.log(`${deleted} pods were deleted`);
  await cluster.healthy(BACK_MS);
  await load.progress(100);
  world.log(await load.assertNothingLost());
});
