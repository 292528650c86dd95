/** A cluster with the default gateways, used through the Secret that its status names. */
import assert from 'node:assert/strict';
import { fromSecret, startApplication } from './testing/application.ts';
import { Cluster } from './testing/cluster.ts';
import type { Pod } from './testing/kube.ts';
import { installOperator } from './testing/placement.ts';
import { startProber } from './testing/prober.ts';
import { CREATION_TIMEOUT_MS, SMALL_SPEC, story, type World } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

const BOUND = { gateway: undefined };
/** Kubernetes takes 50 s to notice that a node is down, and the operator names a node after 60 s. */
const NOTICED_MS = 150_000;

story(
  'a bound application outlives the node of the leader, and the status names nodes without a gateway',
  async (world) => {
    await installOperator(world, true, { refuseWithoutGateway: true });
    const cluster = await world.createCluster(3, BOUND);
    const { status } = await cluster.read();
    assert.equal(
      status?.gateway?.readyNodes,
      world.nodes.workers.length + 1,
      'Ready has waited for all nodes',
    );
    const victim = await loseLeadersNode(world, cluster);
    await startBesideDeadNode(world, cluster);
    await rejectGateway(world, cluster, world.nodes.workers.find((node) => node !== victim) ?? '');
  },
  { workers: 3, installed: false },
);

async function loseLeadersNode({ namespace, nodes, log }: World, cluster: Cluster): Promise<string> {
  const { binding, leader = '' } = (await cluster.read()).status ?? {};
  // The application runs on the control plane, which has a taint.
  const env = [fromSecret(binding?.name ?? '', 'REDIS_URL', 'uri')];
  const application = await startApplication(namespace, { name: 'worker', env });
  const { nodeName = '' } = (await namespace.get<Pod>('pod', leader)).spec;
  await nodes.kill(nodeName);
  await untilTrue(
    'the node is down',
    NOTICED_MS,
    async () => (await cluster.read()).status?.gateway?.downNodes === 1,
  );
  const { closedConnections, longestWaitMs } = await application.assertExact();
  assert.equal(closedConnections, 0);
  await namespace.must('delete', 'pod', 'worker');
  log(`the leader's node lost its power, and the application waited ${longestWaitMs} ms`);
  return nodeName;
}

async function startBesideDeadNode({ namespace, log }: World, cluster: Cluster): Promise<void> {
  await cluster.condition('GatewaysReady', ({ status }) => status === 'True', NOTICED_MS);
  const second = new Cluster(namespace, 'second');
  await second.apply({ ...SMALL_SPEC, ...BOUND, replicas: 1 });
  await second.condition('Ready', ({ status }) => status === 'True', CREATION_TIMEOUT_MS);
  assert.partialDeepStrictEqual((await second.read()).status?.gateway, { readyNodes: 3, downNodes: 1 });
  log('a new cluster did not wait for the gateway of the dead node');
}

async function rejectGateway({ namespace, log }: World, cluster: Cluster, nodeName: string): Promise<void> {
  const probe = await startProber(namespace, { name: 'prober', spec: { nodeName, nodeSelector: {} } });
  await namespace.must('create', 'quota', 'team', '--hard=pods=1');
  await untilTrue('the quota applies', NOTICED_MS, async () =>
    (await namespace.must('get', 'quota')).includes('/1'),
  );
  const selection = ['--selector=paxoskv.dev/gateway-of=demo', `--field-selector=spec.nodeName=${nodeName}`];
  await namespace.must('delete', 'pods', ...selection, '--grace-period=1');
  const rejected = new Cluster(namespace, 'rejected');
  await rejected.apply({ ...SMALL_SPEC, replicas: 1 });
  await untilTrue('the status repeats why the pods were rejected', NOTICED_MS, async () =>
    /exceeded quota: team/.test((await rejected.read()).status?.message ?? ''),
  );
  const named = new RegExp(`The node ${nodeName} has none \\(FailedCreate\\): .*exceeded quota: team`);
  await cluster.condition('GatewaysReady', ({ message }) => named.test(message), NOTICED_MS);
  assert.deepEqual(await probe('demo-gateway:6379'), ['ECONNREFUSED']);
  log('a node without a gateway refused connections, and the condition named it and the quota');
}
