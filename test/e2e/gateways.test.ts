/** What an unmodified client sees through the gateway of its node, and through the sidecar of the sample. */
import assert from 'node:assert/strict';
import { type Application, fromGatewayBinding, startApplication } from './testing/application.ts';
import type { Cluster } from './testing/cluster.ts';
import type { Pod } from './testing/kube.ts';
import { installOperator } from './testing/placement.ts';
import { SIDECAR_SAMPLE, sidecarSample } from './testing/sidecar.ts';
import { story, type World, UNBOUND } from './testing/story.ts';

/** The time that the manual promises. */
const FAILOVER_MS = 2_000;
const BACK_MS = 180_000;
/** An old gateway that missed its successor would linger for longer than this. */
const UPDATE_MS = 100_000;

interface Scene extends World {
  readonly cluster: Cluster;
  /** The node of both applications. */
  readonly nodeName: string;
  readonly viaNode: Application;
  readonly viaSidecar: Application;
}

const uidsOf = (pods: readonly Pod[]): string[] => pods.map(({ metadata }) => metadata.uid);

story(
  'commands run exactly once through gateways',
  async (world) => {
    const { context, namespace } = world;
    await installOperator(world, false);
    const cluster = await world.createCluster(3);
    const replicas = await cluster.pods();
    await cluster.patch({ gateway: UNBOUND });
    assert.equal((await cluster.gatewaysReady(BACK_MS)).length, world.nodes.workers.length);
    assert.deepEqual(uidsOf(await cluster.pods()), uidsOf(replicas), 'no replica restarts');
    const leader = await cluster.leader();
    const nodeName = replicas.find(({ metadata }) => metadata.name !== leader)?.spec.nodeName ?? '';
    const spec = { nodeName, nodeSelector: {} };
    const [viaNode, viaSidecar] = await Promise.all([
      startApplication(namespace, { name: 'via-node', env: [fromGatewayBinding('REDIS_URL', 'uri')], spec }),
      startWithSidecar(world, spec),
    ]);
    const scene = { ...world, cluster, nodeName, viaNode, viaSidecar };
    await context.test("the leader's node loses power", () => cutPower(scene));
    await context.test('the replicas are restarted', () => restartReplicas(scene));
    await context.test('the gateways are updated', () => updateGateways(scene));
  },
  { workers: 3, installed: false },
);

async function startWithSidecar({ namespace }: World, placement: object): Promise<Application> {
  await namespace.must('apply', '--dry-run=server', '--filename', SIDECAR_SAMPLE);
  const { initContainers, env } = sidecarSample();
  const spec = { ...placement, initContainers };
  return await startApplication(namespace, { name: 'via-sidecar', env, spec });
}

async function cutPower(scene: Scene): Promise<void> {
  const { cluster, namespace, nodes } = scene;
  const { nodeName = '' } = (await namespace.get<Pod>('pod', await cluster.leader())).spec;
  assert.notEqual(nodeName, scene.nodeName);
  const waitMs = await longestWaitMs(scene, () => nodes.kill(nodeName));
  await cluster.condition('Degraded', ({ status }) => status === 'True', BACK_MS);
  await nodes.start(nodeName);
  await cluster.healthy(BACK_MS);
  assert.ok(waitMs <= FAILOVER_MS, `an application waited ${waitMs} ms`);
}

/** Every replica gets a new address, which the name servers may not return for 30 s. */
async function restartReplicas(scene: Scene): Promise<void> {
  const waitMs = await longestWaitMs(scene, async () => {
    await scene.cluster.patch({ pod: { annotations: { restarted: 'once' } } });
    await scene.cluster.healthy(BACK_MS);
  });
  assert.ok(waitMs <= FAILOVER_MS, `an application waited ${waitMs} ms`);
}

/** Also asserts that the applications notice nothing else. */
async function longestWaitMs(
  { viaNode, viaSidecar, log }: Scene,
  fault: () => Promise<void>,
): Promise<number> {
  await Promise.all([viaNode.mark(), viaSidecar.mark()]);
  await fault();
  const reports = [await viaNode.assertExact(), await viaSidecar.assertExact()];
  log(JSON.stringify(reports));
  for (const { closedConnections } of reports) assert.equal(closedConnections, 0, 'no connection breaks');
  return Math.max(...reports.map((report) => report.longestWaitMs));
}

async function updateGateways({ cluster, viaNode, viaSidecar, log }: Scene): Promise<void> {
  await viaNode.mark();
  await cluster.patch({ gateway: { quorumTimeoutSeconds: 40 } });
  await cluster.gatewaysReady(UPDATE_MS);
  const report = await viaNode.assertExact();
  log(JSON.stringify(report));
  assert.equal(report.closedConnections, 2, 'each of the two clients reconnects once');
  assert.equal((await viaSidecar.assertExact()).closedConnections, 0);
}
