/**
 * An image that does not exist, or a pod that keeps crashing, does no harm, and correcting the spec is
 * enough.
 */
import assert from 'node:assert/strict';
import { Cluster, conditionOf } from './testing/cluster.ts';
import { NODE_IMAGE } from '../../scripts/kubernetes/images.ts';
import { isReady } from './testing/kube.ts';
import { CREATION_TIMEOUT_MS, SMALL_SPEC, story } from './testing/story.ts';

const BAD_IMAGE = 'paxoskv/node:no-such-version';
const REPORT_TIMEOUT_MS = 90_000;
const MENDED_MS = 180_000;

story(
  'the other pods serve while an image does not exist, and correcting the spec is enough',
  async (world) => {
    const cluster = await world.createCluster(3);
    const load = await world.load(cluster);
    await cluster.patch({ image: BAD_IMAGE });
    const degraded = await cluster.condition(
      'Degraded',
      ({ status, message }) => status === 'True' && /Image|ErrImage/.test(message),
      REPORT_TIMEOUT_MS,
    );
    world.log(`reported: ${degraded.message}`);
    world.log(await cluster.names('ImagePullBackOff'));
    await load.progress(300);
    const pods = await cluster.pods();
    assert.equal(pods.filter(isReady).length, 2, 'only one pod is affected');
    assert.equal(conditionOf(await cluster.read(), 'Available')?.status, 'True');
    await cluster.patch({ image: NODE_IMAGE });
    await cluster.healthy(MENDED_MS);
    world.log('the spec is correct again, and all three pods are healthy');
    world.log(await load.assertNothingLost());
  },
);

story('a new cluster starts after its image is corrected', async (world) => {
  const cluster = new Cluster(world.namespace, 'demo');
  await cluster.apply({ ...SMALL_SPEC, image: BAD_IMAGE, replicas: 3 });
  await cluster.condition(
    'Degraded',
    ({ status, message }) => status === 'True' && /Image|ErrImage/.test(message),
    REPORT_TIMEOUT_MS,
  );
  await cluster.names('ImagePullBackOff');
  await cluster.patch({ image: NODE_IMAGE });
  await cluster.healthy(CREATION_TIMEOUT_MS);
});

story('a rollout stops at a pod that keeps crashing', async (world) => {
  const cluster = await world.createCluster(3);
  const env = [{ name: 'NODE_OPTIONS', value: '--no-such-option' }];
  world.log(await cluster.names('CrashLoopBackOff', () => cluster.patch({ pod: { env } })));
  assert.equal((await cluster.pods()).filter(isReady).length, 2, 'only one pod is affected');
  await cluster.patch({ pod: { env: null } });
  await cluster.healthy(MENDED_MS);
  await cluster.names('Serving');
});
