/** Holds the cluster version during an upgrade, and returns to the previous release. */
import assert from 'node:assert/strict';
import { RELEASES } from '../testing/releases.ts';
import { imagesOfRelease, NODE_IMAGE } from '../../scripts/kubernetes/images.ts';
import { story } from './testing/story.ts';
import { until } from './testing/waiting.ts';

const ROLLED_MS = 240_000;
const { name, version } = RELEASES.at(-1) ?? assert.fail('there is no earlier release');

story(`with a held cluster version, an upgrade from ${name} is rolled back under load`, async (world) => {
  const earlier = imagesOfRelease(name).node;
  const cluster = await world.createCluster(3, { image: earlier });
  const load = await world.load(cluster);
  for (const image of [NODE_IMAGE, earlier]) {
    await cluster.patch({ image, engine: { maxClusterVersion: version, quorumLossTimeoutSeconds: 20 } });
    await cluster.healthy(ROLLED_MS);
    await load.progress(300);
    for (const { spec } of await cluster.pods()) assert.equal(spec.containers[0]?.image, image);
    // The paxosctl of an earlier release reaches a restarted replica only when DNS has caught up.
    await until(`all replicas report cluster version ${version}`, ROLLED_MS, async () => {
      const rows = await cluster.replicas();
      return rows.filter((row) => row.version === version).length === 3
        ? { done: true }
        : { yet: JSON.stringify(rows) };
    });
    world.log(`all replicas run ${image} at cluster version ${version}`);
  }
  world.log(await load.assertNothingLost());
});
