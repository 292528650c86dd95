/** How new and existing clusters come to have bound gateways, with the real controller. */
import assert from 'node:assert/strict';
import { suite, test, type TestContext } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { Refused } from '../../testing/refused.ts';
import { DAEMON_SET, NODE, SERVICE, STATEFUL_SET } from '../kube/builtin-kinds.ts';
import { PAXOS_CLUSTER } from './cluster-objects.ts';
import { ControlledCluster } from './testing/controlled-cluster.ts';
import { GATEWAY, reports, schedule } from './testing/gateway-rollout.ts';

const DEMO = { namespace: 'shop', name: 'demo' };
const [DIRECT, THROUGH_GATEWAY] = ['demo.shop.svc', 'demo-gateway.shop.svc'];

const hostOf = (cluster: ControlledCluster): string | undefined =>
  cluster.secret('demo-service-binding')?.['host'];
const templateOf = ({ server }: ControlledCluster): string => JSON.stringify(server.get(STATEFUL_SET, DEMO));

function addNode({ server }: ControlledCluster, name: string, system: string): void {
  const labels = { 'kubernetes.io/os': system };
  server.create(NODE, { apiVersion: 'v1', kind: 'Node', metadata: { name, labels } });
  const ready = { type: 'Ready', status: 'True', lastTransitionTime: '2026-01-01T00:00:00Z' };
  server.setStatus(NODE, { name }, { conditions: [ready] });
}

/** Leaves the resource as release 0.6.0 would, which knows none of the new fields. */
async function earlier(
  t: TestContext,
  more: object = {},
  cluster = new ControlledCluster(),
): Promise<ControlledCluster> {
  t.after(() => cluster.stop());
  addNode(cluster, 'a', 'linux');
  await cluster.start({ replicas: 3, ...more });
  await cluster.settled();
  await cluster.whileOperatorIsDown(async () => {
    await cluster.patch({ gateway: null });
    cluster.server.setStatus(PAXOS_CLUSTER, DEMO, { gatewaysByDefault: undefined });
  });
  await reports(cluster, /^False NotAskedFor: .* with its next image$/);
  return cluster;
}

suite('default gateways', { concurrency: true }, () => {
  test('come to an existing cluster with its next image, and are bound when every node has one', async (t) => {
    const cluster = await earlier(t, { sentinel: {} });
    assert.equal(cluster.server.find(SERVICE, GATEWAY), undefined);
    await cluster.patch({ image: 'good:2' });
    await schedule(cluster, 3, 2, 3);
    await reports(cluster, /^False GatewaysMissing/);
    await cluster.settled();
    assert.equal(hostOf(cluster), DIRECT);
    assert.match(templateOf(cluster), /--sentinel-master-address=demo\./);
    const { generation } = cluster.server.get(DAEMON_SET, GATEWAY).metadata;

    await schedule(cluster, 3, 3, 3);
    await reports(cluster, /^True Serving/);
    assert.deepEqual(
      [hostOf(cluster), cluster.secret('demo-auth')?.['host']],
      [THROUGH_GATEWAY, THROUGH_GATEWAY],
    );
    assert.match(cluster.secret('demo-service-binding')?.['write-uri'] ?? '', /@demo-gateway\.shop/);
    assert.match(templateOf(cluster), /--sentinel-master-address=demo-gateway\./);
    assert.equal(cluster.server.get(DAEMON_SET, GATEWAY).metadata.generation, generation);

    await schedule(cluster, 4, 3, 4);
    await reports(cluster, /^False GatewaysMissing/);
    assert.equal(hostOf(cluster), THROUGH_GATEWAY, 'a new node does not undo the binding');
  });

  test('are not bound while some node cannot run one', async (t) => {
    const cluster = new ControlledCluster();
    addNode(cluster, 'b', 'windows');
    await earlier(t, {}, cluster);
    await cluster.patch({ image: 'good:2' });
    await schedule(cluster, 1, 1, 1);
    await reports(cluster, /^False GatewaysNotBound: .* the node b cannot run a gateway/);
    assert.equal(hostOf(cluster), DIRECT);
    await cluster.patch({ gateway: { bind: true } });
    await eventually('the owner has decided', () => hostOf(cluster) === THROUGH_GATEWAY);
  });

  test('are bound by an operator that may not read Nodes, unless the spec restricts them', async (t) => {
    const cluster = new ControlledCluster();
    cluster.server.fail(1_000, new Refused(403, 'Forbidden', 'nodes is forbidden'), ({ path }) =>
      path.includes('/nodes'),
    );
    await earlier(t, {}, cluster);
    await cluster.patch({ image: 'good:2', gateway: { nodeSelector: { pool: 'shop' } } });
    await eventually('the gateways tolerate all taints', () =>
      JSON.stringify(cluster.server.find(DAEMON_SET, GATEWAY) ?? {}).includes('{"operator":"Exists"}'),
    );
    await schedule(cluster, 1, 1, 1);
    await reports(cluster, /^False GatewaysNotBound: .*spec.gateway.nodeSelector/);
    await cluster.patch({ gateway: null });
    await reports(cluster, /^False GatewaysUpdating/);
    await schedule(cluster, 3, 3, 3);
    await reports(cluster, /^True Serving/);
    assert.equal(hostOf(cluster), THROUGH_GATEWAY);
  });

  test('are never bound to a Service of somebody else', async (t) => {
    const cluster = await earlier(t);
    cluster.server.create(SERVICE, { apiVersion: 'v1', kind: 'Service', metadata: GATEWAY });
    await cluster.patch({ image: 'good:2' });
    await schedule(cluster, 1, 1, 1);
    await reports(cluster, /^False GatewaysNotBound: .* has not created the Service/);
    assert.equal(hostOf(cluster), DIRECT);
  });

  test('stay bound if the spec loses bind, and restart no replica of an earlier release', async (t) => {
    const cluster = await earlier(t, { sentinel: {} });
    const { generation } = cluster.server.get(STATEFUL_SET, DEMO).metadata;
    await cluster.patch({ gateway: { bind: true } });
    await schedule(cluster, 1, 1, 1);
    await reports(cluster, /^True Serving/);
    await cluster.patch({ gateway: null });
    await eventually(
      'the change is seen',
      () => cluster.condition('Ready')?.observedGeneration === cluster.generation(),
    );
    assert.equal(hostOf(cluster), THROUGH_GATEWAY);
    assert.equal(cluster.server.get(STATEFUL_SET, DEMO).metadata.generation, generation);
    await cluster.patch({ gateway: { enabled: false } });
    await reports(cluster, /^False NotAskedFor/);
    assert.equal(hostOf(cluster), DIRECT);
  });

  test('do not hold up a new cluster that lacks their client certificate', async (t) => {
    const cluster = new ControlledCluster();
    t.after(() => cluster.stop());
    const tls = { managed: true, clientAuthoritySecretName: 'demo-tls-server' };
    await cluster.start({ replicas: 1, gateway: undefined, tls });
    await cluster.settled();
    await reports(
      cluster,
      /^False GatewayCertificateUnusable: .*spec.gateway.clientCertificateSecretName must be set/,
    );
    assert.equal(hostOf(cluster), DIRECT);
    assert.equal(cluster.server.find(DAEMON_SET, GATEWAY), undefined);
  });
});
