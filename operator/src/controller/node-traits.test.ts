/** How the gateways are adapted to the nodes, with the real controller. */
import assert from 'node:assert/strict';
import { suite, test, type TestContext } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { Refused } from '../../testing/refused.ts';
import { mayRunOn, type SchedulablePod, type SelectableNode } from '../desired/node-selection.ts';
import { DAEMON_SET, NODE, STATEFUL_SET } from '../kube/builtin-kinds.ts';
import { type LooseObject, PAXOS_CLUSTER } from './cluster-objects.ts';
import { templateSpec } from './pod-specs.ts';
import { ControlledCluster } from './testing/controlled-cluster.ts';
import { GATEWAY, reports, schedule } from './testing/gateway-rollout.ts';

const DEMO = { namespace: 'shop', name: 'demo' };
const LINUX = { 'kubernetes.io/os': 'linux' };
const tainted = (key: string): SelectableNode => ({
  name: 'tainted',
  labels: LINUX,
  taints: [{ key, effect: 'NoExecute' }],
});
const WITHOUT_AGENT = tainted('node.cilium.io/agent-not-ready');
const RESERVED = tainted('team');
const FARGATE = {
  name: 'fargate',
  labels: { ...LINUX, 'eks.amazonaws.com/compute-type': 'fargate' },
  taints: [],
};
const CILIUM_IS_UP = { type: 'NetworkUnavailable', status: 'False', reason: 'CiliumIsUp' };

function newCluster(t: TestContext): ControlledCluster {
  const cluster = new ControlledCluster();
  t.after(() => cluster.stop());
  return cluster;
}

function addNode(
  { server }: ControlledCluster,
  { name, labels, taints }: SelectableNode,
  ...conditions: object[]
): void {
  const object = { apiVersion: 'v1', kind: 'Node', metadata: { name, labels }, spec: { taints } };
  server.create(NODE, object);
  server.setStatus(NODE, { name }, { conditions });
}

async function gatewayPod({ server }: ControlledCluster): Promise<SchedulablePod> {
  const daemonSet = await eventually('the DaemonSet exists', () => server.find(DAEMON_SET, GATEWAY));
  return templateSpec(daemonSet as LooseObject) as SchedulablePod;
}

/** A new process has no list of nodes. It has decided once it reports a state of the gateways that is new. */
async function restartOperator(cluster: ControlledCluster, change: () => void): Promise<void> {
  await cluster.whileOperatorIsDown(async () => {
    change();
    await schedule(cluster, 2, 1, 2);
  });
  await reports(cluster, /^False GatewaysMissing/);
}

function forbidNodes({ server }: ControlledCluster): void {
  server.fail(1_000, new Refused(403, 'Forbidden', 'nodes is forbidden'), ({ path }) =>
    path.includes('/nodes'),
  );
}

suite('the gateways', { concurrency: true }, () => {
  test('have no affinity and tolerate everything on ordinary nodes', async (t) => {
    const cluster = newCluster(t);
    addNode(cluster, RESERVED);
    await cluster.start({ replicas: 1, gateway: {} });
    const pod = await gatewayPod(cluster);
    assert.equal(pod.affinity, undefined);
    assert.ok(mayRunOn(pod, tainted('unknown')));
  });

  test('avoid virtual nodes, wait for Cilium, and are not replaced when such nodes leave', async (t) => {
    const cluster = newCluster(t);
    addNode(cluster, FARGATE);
    addNode(cluster, RESERVED, CILIUM_IS_UP);
    await cluster.start({ replicas: 1, gateway: {} });
    const pod = await gatewayPod(cluster);
    assert.deepEqual(
      [FARGATE, WITHOUT_AGENT, RESERVED].map((node) => mayRunOn(pod, node)),
      [false, false, true],
    );
    await restartOperator(cluster, () => {
      for (const { name } of [FARGATE, RESERVED]) cluster.server.delete(NODE, { name });
      addNode(cluster, tainted('ebs.csi.aws.com/agent-not-ready'));
    });
    assert.deepEqual(await gatewayPod(cluster), pod);
  });

  test('avoid virtual nodes if the operator may not read Nodes', async (t) => {
    const cluster = newCluster(t);
    forbidNodes(cluster);
    await cluster.start({ replicas: 1, gateway: {} });
    assert.ok(!mayRunOn(await gatewayPod(cluster), FARGATE));
  });

  test('lose their affinity if GKE Autopilot refuses it', async (t) => {
    const cluster = newCluster(t);
    forbidNodes(cluster);
    const refusal =
      'admission webhook "warden" denied the request: [denied by autogke-node-affinity-selector-limitation]';
    cluster.server.fail(
      1_000,
      new Refused(400, 'BadRequest', refusal),
      ({ path, body }) =>
        path.includes('/daemonsets') && JSON.stringify(body ?? {}).includes('virtual-kubelet'),
    );
    await cluster.start({ replicas: 1, gateway: {} });
    await schedule(cluster, 1, 1, 1);
    await cluster.settled();
    assert.equal((await gatewayPod(cluster)).affinity, undefined);
  });

  test('and the replicas of release 0.6.0 get the new rules only with their next image', async (t) => {
    const cluster = newCluster(t);
    const { server } = cluster;
    await cluster.start({ replicas: 1, gateway: { bind: true } });
    await schedule(cluster, 1, 1, 1);
    await cluster.settled();
    await cluster.whileOperatorIsDown(async () => {
      server.setStatus(PAXOS_CLUSTER, DEMO, { gatewaysByDefault: undefined });
      addNode(cluster, RESERVED, CILIUM_IS_UP);
      await cluster.patch({ mesh: 'IstioAmbient', podTemplate: { spec: { hostUsers: false } } });
    });
    const replicas = (): string => JSON.stringify(server.get(STATEFUL_SET, DEMO));
    await eventually('the replicas have the spec', () => replicas().includes('"hostUsers":false'));
    assert.doesNotMatch(replicas(), /use-waypoint|kubernetes\.io\/os/);
    await eventually(
      'the change is seen',
      () => cluster.condition('Ready')?.observedGeneration === cluster.generation(),
    );
    const earlier = await gatewayPod(cluster);
    assert.deepEqual([earlier.hostUsers, mayRunOn(earlier, WITHOUT_AGENT)], [undefined, true]);

    await cluster.patch({ image: 'good:2' });
    await eventually(
      'the gateways have the image',
      async () => (await gatewayPod(cluster)).containers[0]?.image === 'good:2',
    );
    const later = await gatewayPod(cluster);
    assert.deepEqual([later.hostUsers, mayRunOn(later, WITHOUT_AGENT)], [false, false]);
    assert.match(replicas(), /use-waypoint.*kubernetes\.io\/os/);
  });
});
