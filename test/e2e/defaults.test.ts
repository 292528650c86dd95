/** What a cluster gets without any setting, if it is new, and if it comes from release 0.6.0. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { imagesOfRelease, NODE_IMAGE, OPERATOR_IMAGE } from '../../scripts/kubernetes/images.ts';
import { writeSources } from '../testing/commit-sources.ts';
import { scratchFolder } from '../testing/plugin.ts';
import { releaseNamed } from '../testing/releases.ts';
import { fromSecret, startApplication } from './testing/application.ts';
import { Cluster, conditionOf } from './testing/cluster.ts';
import { installCluster, testCluster } from './testing/cluster-chart.ts';
import { PRESENT } from './testing/operator.ts';
import { CREATION_TIMEOUT_MS, story, type World } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

const ROLLED_MS = 300_000;
/** Each release brings its own definition of the resource. */
const WITH_DEFINITION = { crds: { create: true } };
const EARLIER_RESOURCES = { requests: { cpu: '100m', memory: '256Mi' } };

story(
  'a cluster of 0.6.0 keeps its resources and gets gateways with its next image, and a new one has all defaults',
  async (world) => {
    const { context, namespace, operator } = world;
    const images = imagesOfRelease('0.6.0');
    const directory = scratchFolder(context);
    writeSources(releaseNamed('0.6.0').commit, directory, ['charts']);
    const chart = (name: string): string => path.join(directory, 'charts', name);
    await operator.install({ chart: chart('paxoskv-operator'), image: images.operator }, WITH_DEFINITION);
    const cluster = new Cluster(namespace, 'demo');
    installCluster(cluster, { image: images.node }, chart('paxoskv-cluster'));
    await cluster.healthy(CREATION_TIMEOUT_MS);

    await upgradeCharts(world, cluster);
    await upgradeImage(world, cluster);
    await cluster.remove();
    await installNew(world);
  },
  { installed: false },
);

async function upgradeCharts({ namespace, operator, log }: World, cluster: Cluster): Promise<void> {
  const uids = async (): Promise<unknown[]> => (await cluster.pods()).map(({ metadata }) => metadata.uid);
  const before = await uids();
  await operator.install(PRESENT, WITH_DEFINITION);
  await operator.leads(OPERATOR_IMAGE);
  assert.match(installCluster(cluster, {}), /It leads to demo\.\S+:6379, where a failure/);
  await cluster.condition('GatewaysReady', ({ message }) => message.includes('next image'), ROLLED_MS);
  const resource = await cluster.healthy(ROLLED_MS);
  for (const type of ['GatewaysReady', 'MemorySufficient', 'BackupsReady', 'MonitoringReady', 'StandbyReady'])
    assert.equal(conditionOf(resource, type)?.status, 'False', type);
  assert.partialDeepStrictEqual(resource.status, { reason: 'Serving' });
  assert.deepEqual(await uids(), before);
  assert.deepEqual(await namespace.list('daemonsets', 'paxoskv.dev/cluster=demo'), []);
  log('both charts are upgraded, and no pod has changed');
}

async function upgradeImage(world: World, cluster: Cluster): Promise<void> {
  const { namespace, log } = world;
  const load = await world.load(cluster);
  // The quota has room for the replicas, but for no gateway.
  const pods = await namespace.list('pods', '!paxoskv.dev/gateway-of');
  await namespace.must('create', 'quota', 'team', `--hard=pods=${pods.length}`);
  installCluster(cluster, { image: NODE_IMAGE });
  await cluster.condition('GatewaysReady', ({ message }) => message.includes('exceeded quota'), ROLLED_MS);
  await cluster.healthy(ROLLED_MS);
  assert.deepEqual(await resourcesOf(cluster), EARLIER_RESOURCES);
  assert.equal(await boundService(cluster), 'demo');
  log('the replicas have the new image and their resources, and the binding waits for the gateways');

  await namespace.must('delete', 'quota', 'team');
  await cluster.gatewaysReady(ROLLED_MS);
  assert.equal(await boundService(cluster), 'demo-gateway');
  log(await load.assertNothingLost());
  await outliveLeader(world, cluster);
}

async function installNew(world: World): Promise<void> {
  const cluster = new Cluster(world.namespace, 'fresh');
  assert.match(installCluster(cluster, { image: NODE_IMAGE }), /It leads to fresh-gateway\./);
  const resource = await cluster.healthy(CREATION_TIMEOUT_MS);
  for (const type of ['GatewaysReady', 'MemorySufficient'])
    assert.equal(conditionOf(resource, type)?.status, 'True', type);
  assert.deepEqual(await resourcesOf(cluster), {
    requests: { cpu: '100m', memory: '1Gi' },
    limits: { memory: '1Gi' },
  });
  assert.equal(await boundService(cluster), 'fresh-gateway');
  testCluster(cluster);
  world.log('a new release has bound gateways and 1Gi of memory');

  installCluster(cluster, { gateway: { enabled: false } });
  await untilTrue(
    'the gateways are gone',
    ROLLED_MS,
    async () => (await world.namespace.list('pods', 'paxoskv.dev/gateway-of=fresh')).length === 0,
  );
  assert.equal(await boundService(cluster), 'fresh');
}

async function outliveLeader({ namespace, log }: World, cluster: Cluster): Promise<void> {
  const env = [fromSecret(`${cluster.name}-service-binding`, 'REDIS_URL', 'uri')];
  const application = await startApplication(namespace, { name: 'worker', env });
  await namespace.killPod(await cluster.leader());
  assert.equal((await application.assertExact()).closedConnections, 0);
  await namespace.killPod('worker');
  log('an application that uses the binding has not noticed the death of the leader');
}

async function boundService({ namespace, name }: Cluster): Promise<string | undefined> {
  const host = await namespace.must(
    'get',
    'secret',
    `${name}-service-binding`,
    '--output=jsonpath={.data.host}',
  );
  return atob(host).split('.')[0];
}

async function resourcesOf({ namespace, name }: Cluster): Promise<unknown> {
  return JSON.parse(
    await namespace.must('get', 'pod', `${name}-0`, '--output=jsonpath={.spec.containers[0].resources}'),
  );
}
