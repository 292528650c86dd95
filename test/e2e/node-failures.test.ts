/** What an application sees through the Services while nodes are drained, cut off and switched off. */
import assert from 'node:assert/strict';
import { OPERATOR_IMAGE } from '../../scripts/kubernetes/images.ts';
import type { Cluster } from './testing/cluster.ts';
import { type Connector, startConnector } from './testing/connector.ts';
import type { KubeObject, Pod } from './testing/kube.ts';
import { preparePartition } from './testing/pod-partition.ts';
import { story, type World } from './testing/story.ts';
import { until, untilTrue } from './testing/waiting.ts';

/** The times that the manual promises. */
const REROUTED_MS = 10_000;
const REROUTED_BY_STANDBY_MS = 30_000;
const BACK_MS = 120_000;

interface Scene extends World {
  readonly cluster: Cluster;
  readonly connector: Connector;
}

interface EndpointSlice extends KubeObject {
  readonly endpoints:
    | readonly {
        readonly conditions: { readonly ready: boolean };
        readonly targetRef: { readonly name: string };
      }[]
    | null;
}

story(
  'the Services lead to working replicas while nodes fail',
  async (world) => {
    const operators = await world.operator.pods();
    assert.equal(new Set(operators.map(nodeOf)).size, 2, 'the operators run on different nodes');
    const cluster = await world.createCluster(3, { readService: {} });
    const [load, connector] = await Promise.all([world.load(cluster), startConnector(cluster)]);
    const scene = { ...world, cluster, connector };
    const { context } = world;
    context.beforeEach(() => allServe(scene));
    await context.test('each node is drained', () => drainEachNode(scene));
    await context.test('a replica is cut off from its peers only', () => cutOffLeader(scene));
    await context.test('a node loses power', () => killFollower(scene));
    await context.test('the node of the leader and the operator loses power', () => killOperator(scene));
    await context.test('the cluster is scaled down', () => scaleDown(scene));
    world.log(await load.assertNothingLost());
  },
  { workers: 3, operators: 2 },
);

async function drainEachNode(scene: Scene): Promise<void> {
  const { connector, nodes, log } = scene;
  await connector.mark();
  // One of these drains evicts the leader together with the active operator.
  for (const pod of await scene.cluster.pods()) {
    await makeLeader(scene, pod);
    await nodes.drain(nodeOf(pod));
    await nodes.uncordon(nodeOf(pod));
    await allServe(scene);
    log(`${nodeOf(pod)} was drained while ${pod.metadata.name} led`);
  }
  await assertUndisturbed(scene);
}

async function scaleDown(scene: Scene): Promise<void> {
  await makeLeader(scene, await scene.namespace.get<Pod>('pod', 'demo-2'));
  await scene.connector.mark();
  await scene.cluster.patch({ replicas: 1 });
  await scene.cluster.healthy(BACK_MS);
  await assertUndisturbed(scene);
}

async function assertUndisturbed({ connector, log }: Scene): Promise<void> {
  const { failures, errorReplies, succeeded } = await connector.quiet();
  assert.deepEqual(failures, [], 'no Service is ever empty');
  assert.deepEqual(errorReplies, [], 'a planned restart costs a client a reconnection and nothing else');
  log(`all ${succeeded} new connections worked`);
}

async function cutOffLeader(scene: Scene): Promise<void> {
  const leader = await scene.cluster.leader();
  const peers = (await scene.cluster.pods()).filter(({ metadata }) => metadata.name !== leader);
  const partition = await preparePartition(scene.namespace, leader, peers);
  try {
    await assertRerouted(scene, leader, REROUTED_MS, () => partition.begin());
  } finally {
    await partition.end();
  }
  await allServe(scene);
}

async function killFollower(scene: Scene): Promise<void> {
  const spared = await nodeOfOperator(scene);
  const leader = await scene.cluster.leader();
  const pod = (await scene.cluster.pods()).find(
    (each) => nodeOf(each) !== spared && each.metadata.name !== leader,
  );
  assert.ok(pod, 'each replica has its own node');
  await cutPower(scene, pod, REROUTED_MS);
}

async function killOperator(scene: Scene): Promise<void> {
  const node = await nodeOfOperator(scene);
  const pod = (await scene.cluster.pods()).find((each) => nodeOf(each) === node);
  assert.ok(pod, 'each node has a replica');
  await makeLeader(scene, pod);
  await cutPower(scene, pod, REROUTED_BY_STANDBY_MS);
}

async function cutPower(scene: Scene, pod: Pod, limitMs: number): Promise<void> {
  await assertRerouted(scene, pod.metadata.name, limitMs, () => scene.nodes.kill(nodeOf(pod)));
  await scene.nodes.start(nodeOf(pod));
  await allServe(scene);
}

async function assertRerouted(
  scene: Scene,
  pod: string,
  limitMs: number,
  fault: () => Promise<unknown>,
): Promise<void> {
  const { cluster, connector, log } = scene;
  await connector.mark();
  await fault();
  const sinceMs = performance.now();
  const leader = await until('the status reports the failure', limitMs, async () => {
    const { status = {} } = await cluster.read();
    return status.ready === '2/3' && status.leader !== undefined && status.leader !== pod
      ? { done: status.leader }
      : { yet: `${status.ready} are ready, and ${status.leader} leads` };
  });
  const statusMs = Math.round(performance.now() - sinceMs);
  const { failures, lastFailureMs } = await connector.quiet();
  assert.ok(failures.length > 0, 'the fault has an effect');
  const failingMs = lastFailureMs - Math.min(...failures.map(({ atMs }) => atMs));
  log(
    `${pod} failed: some new connections failed for ${failingMs} ms, and the status knew after ${statusMs} ms`,
  );
  assert.ok(failingMs < limitMs, `new connections failed for ${failingMs} ms`);
  const others = ['demo-0', 'demo-1', 'demo-2'].filter((name) => name !== pod);
  assert.deepEqual(await endpoints(scene, 'demo'), others);
  assert.deepEqual(await endpoints(scene, 'demo-leader'), [leader]);
  assert.deepEqual(
    await endpoints(scene, 'demo-read'),
    others.filter((name) => name !== leader),
  );
  assert.ok((await endpoints(scene, 'demo-peers')).includes(pod), 'its peers can still find the replica');
}

async function allServe(scene: Scene): Promise<void> {
  await scene.cluster.healthy(BACK_MS);
  await untilTrue(
    'all replicas are in the Service',
    BACK_MS,
    async () => (await endpoints(scene, 'demo')).length === 3,
  );
  await scene.operator.ready(2);
}

async function makeLeader(scene: Scene, { metadata: { name } }: Pod): Promise<void> {
  await scene.cluster.makeLeader(name);
  await untilTrue(
    `the leader's Service selects ${name}`,
    BACK_MS,
    async () => (await endpoints(scene, 'demo-leader')).join() === name,
  );
}

async function endpoints({ namespace }: Scene, service: string): Promise<string[]> {
  const slices = await namespace.list<EndpointSlice>(
    'endpointslices',
    `kubernetes.io/service-name=${service}`,
  );
  const ready = slices.flatMap((slice) => slice.endpoints ?? []).filter(({ conditions }) => conditions.ready);
  return ready.map(({ targetRef }) => targetRef.name).toSorted();
}

async function nodeOfOperator({ namespace, operator }: Scene): Promise<string> {
  return nodeOf(await namespace.get<Pod>('pod', await operator.leads(OPERATOR_IMAGE)));
}

function nodeOf({ spec }: Pod): string {
  return spec.nodeName ?? '';
}
