/** Upgrades both charts and both images from the previous release, and rolls the operator back. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { writeSources } from '../testing/commit-sources.ts';
import { PREVIOUS_RELEASE as release, sourcesMissing } from '../testing/releases.ts';
import { imagesOfRelease, NODE_IMAGE, OPERATOR_IMAGE } from '../../scripts/kubernetes/images.ts';
import { Cluster } from './testing/cluster.ts';
import { installCluster } from './testing/cluster-chart.ts';
import type { Namespace } from './testing/kube.ts';
import { PRESENT } from './testing/operator.ts';
import { CREATION_TIMEOUT_MS, SMALL_DEFAULTS, story, type World } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

const OBSERVED_MS = 60_000;
const ROLLED_MS = 300_000;
/** The release brings its own definition of the resource. */
const WITH_DEFINITION = { crds: { create: true } };

story(
  `the operator is upgraded from ${release.name}, rolled back and upgraded again, and no pod of a cluster restarts`,
  upgrade,
  { installed: false },
);

async function upgrade(world: World): Promise<void> {
  const { operator } = world;
  const images = imagesOfRelease(release.name);
  const missing = sourcesMissing(release);
  assert.ok(missing === false, String(missing));
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-upgrade-'));
  world.context.after(() => rmSync(directory, { recursive: true, force: true }));
  writeSources(release.commit, directory, ['charts']);
  const earlier = {
    chart: path.join(directory, 'charts', 'paxoskv-operator'),
    image: images.operator,
  };
  await operator.install(earlier, WITH_DEFINITION);
  await operator.leads(images.operator);
  const cluster = new Cluster(world.namespace, 'demo');
  installCluster(
    cluster,
    { ...SMALL_DEFAULTS, image: images.node },
    path.join(directory, 'charts', 'paxoskv-cluster'),
  );
  await cluster.healthy(CREATION_TIMEOUT_MS);
  // Since 0.7.0, its replicas must be told that they have no password.
  const open = new Cluster(world.namespace, 'open');
  await open.apply({ ...SMALL_DEFAULTS, replicas: 1, image: images.node, auth: { enabled: false } });
  await open.healthy(CREATION_TIMEOUT_MS);
  const livesOfOpen = await livesOf(open);
  const load = await world.load(cluster);
  const lives = await livesOf(cluster);
  const { clusterId } = (await cluster.read()).status ?? {};

  const steps = [
    ['upgraded', OPERATOR_IMAGE, () => operator.install(PRESENT, WITH_DEFINITION)],
    ['rolled back', images.operator, () => operator.rollBack()],
    ['upgraded again', OPERATOR_IMAGE, () => operator.install(PRESENT, WITH_DEFINITION)],
  ] as const;
  for (const [what, image, take] of steps) {
    await take();
    const leader = await operator.leads(image);
    // This changes a Service but no pod, and proves that the active operator reconciles.
    await cluster.patch({ service: { annotations: { 'example.com/seen-by': leader } } });
    const { status } = await cluster.healthy(OBSERVED_MS);
    assert.equal(status?.clusterId, clusterId);
    assert.ok(
      Object.hasOwn(status ?? {}, 'replacesByDefault'),
      'a cluster keeps the default for replacements with which it was created',
    );
    await load.progress(300);
    assert.deepEqual(await livesOf(cluster), lives, 'no pod was replaced or restarted');
    assert.equal(await load.command(['PING']), '+PONG\r\n', 'the Service accepts new connections');
    if (image === OPERATOR_IMAGE) await assertUntracked(world.namespace);
    world.log(`the operator is ${what}: ${leader} is active, and no pod has restarted`);
  }

  await open.healthy(OBSERVED_MS);
  assert.deepEqual(await livesOf(open), livesOfOpen, 'the cluster without a password has not restarted');
  await open.patch({ image: NODE_IMAGE });
  await open.healthy(ROLLED_MS);
  assert.equal((await open.pods())[0]?.spec.containers[0]?.image, NODE_IMAGE);

  installCluster(cluster, {});
  await cluster.healthy(OBSERVED_MS);
  assert.deepEqual(await livesOf(cluster), lives, 'the new chart of the cluster restarts no pod');
  await assertServedWithoutOperator(world);
  installCluster(cluster, { image: NODE_IMAGE });
  await cluster.healthy(ROLLED_MS);
  for (const { spec } of await cluster.pods()) assert.equal(spec.containers[0]?.image, NODE_IMAGE);
  world.log('the replicas run the current release, too');
  world.log(await load.assertNothingLost());
}

async function assertServedWithoutOperator({ namespace, operator, log }: World): Promise<void> {
  await operator.scale(0);
  const { uid } = (await namespace.get('pod', 'demo-2')).metadata;
  await namespace.must('delete', 'pod', 'demo-2');
  await untilTrue('the new pod joins the Service', OBSERVED_MS, async () => {
    const ready = await namespace.must(
      'get',
      'endpointslices',
      '--selector=kubernetes.io/service-name=demo',
      '--output=jsonpath={.items[*].endpoints[?(@.conditions.ready==true)].targetRef.uid}',
    );
    return (
      ready
        .trim()
        .split(' ')
        .filter((each) => each !== uid).length === 3
    );
  });
  log('a pod that was recreated while the operator was down has joined the Service');
  await operator.scale(1);
}

/** No object that outlives the PaxosCluster has the tracking label of Argo CD. */
async function assertUntracked(namespace: Namespace): Promise<void> {
  const kept = await namespace.list('pvc,secret', 'paxoskv.dev/cluster=demo');
  assert.equal(kept.length, 6);
  const tracked = kept.filter(
    ({ metadata }) => metadata.labels?.['app.kubernetes.io/instance'] !== undefined,
  );
  assert.deepEqual(tracked, []);
}

/** Uids and restart counts, which change when a pod is replaced or restarted. */
async function livesOf(cluster: Cluster): Promise<Record<string, string>> {
  const pods = await cluster.pods();
  return Object.fromEntries(
    pods.map(({ metadata, status }) => [
      metadata.name,
      `${metadata.uid}, restarted ${status.containerStatuses?.[0]?.restartCount} times`,
    ]),
  );
}
