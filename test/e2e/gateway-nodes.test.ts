/** Gateways on nodes that join, are tainted, and leave. */
import assert from 'node:assert/strict';
import { mustKubectl } from '../testing/api-server.ts';
import { type Application, fromGatewayBinding, startApplication } from './testing/application.ts';
import type { Cluster } from './testing/cluster.ts';
import type { Pod } from './testing/kube.ts';
import { TAINT } from './testing/nodes.ts';
import { installOperator } from './testing/placement.ts';
import { type Prober, startProber } from './testing/prober.ts';
import { story, type World, UNBOUND } from './testing/story.ts';
import { until, untilTrue } from './testing/waiting.ts';

const SERVICE = 'demo-gateway:6379';
/**
 * This is less than the time for which a gateway lingers, so a gateway that lingers needlessly is noticed.
 */
const CHANGE_MS = 90_000;
/** A gateway that did not linger would close its connections after 5 s. */
const LAST_JOB_MS = 20_000;

interface Scene extends World {
  readonly cluster: Cluster;
  readonly node: string;
  /** Connects from that node. */
  readonly probe: Prober;
}

story(
  'applications get the gateway of their node until they stop, or else a refusal',
  async (world) => {
    const [node = ''] = world.nodes.workers;
    await world.nodes.taint(node);
    await installOperator(world, false, { refuseWithoutGateway: true });
    const cluster = await world.createCluster(1, { gateway: UNBOUND });
    const probe = await startProber(world.namespace, { name: 'prober', spec: placementOn(node) });
    const scene = { ...world, cluster, node, probe };
    await join(scene);
    await taintLater(scene);
    const worker = await startWorker(scene);
    await restartOnlyReplica(scene, worker);
    await leave(scene, worker);
  },
  { workers: 2, installed: false },
);

const placementOn = (nodeName: string): object => ({ nodeName, nodeSelector: {} });

async function startWorker({ namespace, node }: Scene, name = 'worker'): Promise<Application> {
  const env = [fromGatewayBinding('REDIS_URL', 'uri')];
  return await startApplication(namespace, { name, env, spec: placementOn(node) });
}

async function join(scene: Scene): Promise<void> {
  await scene.cluster.gatewaysReady(CHANGE_MS);
  await assertOutcome(scene, 'ECONNREFUSED');
  await scene.operator.scale(0);
  await scene.nodes.untaint(scene.node);
  await assertOutcome(scene, 'connected');
  await scene.operator.scale(1);
  scene.log('a node refused connections until it had a gateway, which it used without the operator');
}

/** An update deletes the gateway of a tainted node. It lingers only because an application uses it. */
async function taintLater(scene: Scene): Promise<void> {
  const { cluster, namespace, nodes, node } = scene;
  const worker = await startWorker(scene, 'early-worker');
  const before = await gatewaysOfNode(scene);
  await nodes.taint(node);
  await cluster.patch({ gateway: { quorumTimeoutSeconds: 40 } });
  await untilTrue('the other nodes are updated', CHANGE_MS, async () => {
    const { metadata, status } = await cluster.read();
    return (status?.conditions ?? []).some(
      ({ reason, observedGeneration }) =>
        reason === 'GatewaysMisscheduled' && observedGeneration === metadata.generation,
    );
  });
  assert.deepEqual(await gatewaysOfNode(scene), before, 'the node gets no new gateway');
  assert.ok((await namespace.get('pod', before[0] ?? '')).metadata.deletionTimestamp);
  assert.equal((await worker.assertExact()).closedConnections, 0);
  await cluster.patch({ gateway: { tolerations: [{ key: TAINT, operator: 'Exists' }] } });
  await cluster.gatewaysReady(CHANGE_MS);
  assert.notDeepEqual(await gatewaysOfNode(scene), before);
  await worker.assertExact();
  await namespace.must('delete', 'pod', 'early-worker');
  await nodes.untaint(node);
  await cluster.patch({ gateway: { tolerations: null } });
  await cluster.gatewaysReady(CHANGE_MS);
  scene.log('the condition reported the tainted node, and its advice got the gateway updated');
}

/** No peer can report the new address, and waiting for DNS could exceed the quorum timeout. */
async function restartOnlyReplica({ cluster, log }: Scene, worker: Application): Promise<void> {
  await cluster.patch({ pod: { annotations: { restarted: 'once' } } });
  await cluster.healthy(CHANGE_MS);
  const { closedConnections, longestWaitMs } = await worker.assertExact();
  assert.equal(closedConnections, 0);
  log(`the only replica was restarted, and the worker waited ${longestWaitMs} ms`);
}

/** As in the shutdown of a node, the gateway gets SIGTERM and no successor. */
async function leave(scene: Scene, worker: Application): Promise<void> {
  const { namespace, nodes, node } = scene;
  const [gateway = ''] = await gatewaysOfNode(scene);
  await mustKubectl(['drain', node, '--ignore-daemonsets', '--pod-selector=paxoskv.dev/gateway-of=demo']);
  assert.equal((await namespace.get('pod', gateway)).metadata.deletionTimestamp, undefined);
  await nodes.taint(node);
  assert.ok(await namespace.evict(gateway));
  for (const endMs = performance.now() + LAST_JOB_MS; performance.now() < endMs;) {
    assert.equal((await worker.assertExact()).closedConnections, 0, 'the worker keeps its connections');
    assert.deepEqual(await scene.probe(SERVICE), ['connected']);
  }
  await namespace.must('delete', 'pod', 'worker');
  await untilTrue('the gateway has left', CHANGE_MS, async () => (await gatewaysOfNode(scene)).length === 0);
  await assertOutcome(scene, 'ECONNREFUSED');
  scene.log('an evicted gateway served its worker, and left after it');
}

/** Waits for the first connection with this outcome. All later ones must have it too. */
async function assertOutcome({ probe }: Scene, expected: string): Promise<void> {
  await until(`the outcome of a connection is ${expected}`, CHANGE_MS, async () => {
    const [outcome] = await probe(SERVICE);
    return outcome === expected ? { done: true } : { yet: `it is ${outcome}` };
  });
  const outcomes = await probe(...Array.from({ length: 20 }, () => SERVICE));
  assert.deepEqual(new Set(outcomes), new Set([expected]));
}

async function gatewaysOfNode({ namespace, node }: Scene): Promise<string[]> {
  const pods = await namespace.list<Pod>('pods', 'paxoskv.dev/gateway-of=demo');
  return pods.filter(({ spec }) => spec.nodeName === node).map(({ metadata }) => metadata.name);
}
