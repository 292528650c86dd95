/** Upgrades a cluster with Helm, returns to the previous release, and then finishes the upgrade. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { VERSION } from '../../node/src/paxos/cluster-version.ts';
import { imagesOfRelease, NODE_IMAGE } from '../../scripts/kubernetes/images.ts';
import { writeSources } from '../testing/commit-sources.ts';
import { PREVIOUS_RELEASE as release } from '../testing/releases.ts';
import { fromGatewayBinding, startApplication } from './testing/application.ts';
import { Cluster } from './testing/cluster.ts';
import { installCluster, rollBackCluster } from './testing/cluster-chart.ts';
import { CREATION_TIMEOUT_MS, SMALL_DEFAULTS, story } from './testing/story.ts';
import { until } from './testing/waiting.ts';

const ROLLED_MS = 240_000;

story(`helm rollback returns to ${release.name} under load, until the upgrade is finished`, async (world) => {
  const earlier = imagesOfRelease(release.name).node;
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-upgrade-'));
  world.context.after(() => rmSync(directory, { recursive: true, force: true }));
  writeSources(release.commit, directory, ['charts']);
  const cluster = new Cluster(world.namespace, 'demo');
  installCluster(
    cluster,
    { ...SMALL_DEFAULTS, image: earlier, gateway: { lingerSeconds: 0 } },
    path.join(directory, 'charts', 'paxoskv-cluster'),
  );
  await cluster.healthy(CREATION_TIMEOUT_MS);
  await cluster.gatewaysReady(ROLLED_MS);
  const env = [fromGatewayBinding('REDIS_URL', 'uri')];
  const application = await startApplication(world.namespace, { name: 'app', env });
  const upgrade = { image: NODE_IMAGE, gateway: { image: earlier } };
  const load = await world.load(cluster);
  const runs = async (image: string, version: number): Promise<void> => {
    await until(`all replicas run ${image}`, ROLLED_MS, async () => {
      const images = (await cluster.pods()).map(({ spec }) => spec.containers[0]?.image);
      return images.every((each) => each === image) ? { done: true } : { yet: images.join() };
    });
    assert.equal((await cluster.healthy(ROLLED_MS)).status?.clusterVersion, version);
    await load.progress(300);
    world.log(`all replicas run ${image} at cluster version ${version}`);
  };

  assert.match(installCluster(cluster, upgrade), /finishes by itself.* set the value clusterVersion/);
  await runs(NODE_IMAGE, release.version);
  const { message } = await cluster.condition(
    'UpgradeFinished',
    (condition) => condition.message.includes('You can roll back until'),
    ROLLED_MS,
  );
  assert.match(message, new RegExp(`${release.name} can still take over.*spec.clusterVersion to ${VERSION}`));
  await cluster.names('UpgradeUnfinished');
  rollBackCluster(cluster);
  await runs(earlier, release.version);

  installCluster(cluster, upgrade);
  await runs(NODE_IMAGE, release.version);
  const uids = async (): Promise<unknown[]> => (await cluster.pods()).map(({ metadata }) => metadata.uid);
  const before = await uids();
  assert.doesNotMatch(installCluster(cluster, { clusterVersion: VERSION }), /finishes by itself/);
  await cluster.condition('UpgradeFinished', ({ status }) => status === 'True', ROLLED_MS);
  await runs(NODE_IMAGE, VERSION);
  assert.deepEqual(await uids(), before, 'finishing restarts no pod');
  await application.assertExact();
  world.log('the pinned gateways have closed no connection');

  // The tag of this image does not name its release, so only a pod can find out that it is too old.
  rollBackCluster(cluster, 1);
  const refusal = await cluster.condition('Stalled', ({ reason }) => reason === 'ImageTooOld', ROLLED_MS);
  assert.match(refusal.message, new RegExp(`too old for cluster version ${VERSION}, so the pods keep`));
  await cluster.condition('MembersReady', ({ status }) => status === 'True', ROLLED_MS);
  const pods = await cluster.pods();
  assert.deepEqual(
    pods.map(({ spec }) => spec.containers[0]?.image),
    [NODE_IMAGE, NODE_IMAGE, NODE_IMAGE],
  );
  assert.equal(
    pods.filter(({ metadata }) => !before.includes(metadata.uid)).length,
    1,
    'one pod has restarted',
  );
  world.log(refusal.message);
  installCluster(cluster, { image: NODE_IMAGE });
  await runs(NODE_IMAGE, VERSION);
  await cluster.condition('UpgradeFinished', ({ status }) => status === 'True', ROLLED_MS);
  world.log(await load.assertNothingLost());
});
