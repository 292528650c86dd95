/** The gateways of a cluster that the real controller runs in a simulated world. */
import assert from 'node:assert/strict';
import { suite, test, type TestContext } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { Refused } from '../../testing/refused.ts';
import {
  DAEMON_SET,
  ENDPOINT_SLICE,
  NETWORK_POLICY,
  POD,
  SERVICE,
  STATEFUL_SET,
} from '../kube/builtin-kinds.ts';
import { type LooseObject, OWNED_KINDS } from './cluster-objects.ts';
import { ControlledCluster } from './testing/controlled-cluster.ts';
import { GATEWAY, reports, schedule } from './testing/gateway-rollout.ts';

const DEMO = { namespace: 'shop', name: 'demo' };
const EXCLUDED = 'velero.io/exclude-from-backup';

async function running(
  t: TestContext,
  cluster = new ControlledCluster(),
  more = {},
): Promise<ControlledCluster> {
  t.after(() => cluster.stop());
  await cluster.start({ replicas: 1, ...more });
  await cluster.settled();
  return cluster;
}

function objectsOf({ server }: ControlledCluster): string[] {
  return OWNED_KINDS.flatMap((kind) =>
    server.list(kind).map(({ metadata }) => `${kind.kind} ${metadata.name}`),
  );
}

function areAdmitted({ server }: ControlledCluster): boolean {
  return JSON.stringify(server.get(NETWORK_POLICY, DEMO)).includes('gateway-of');
}

suite('gateways', { concurrency: true }, () => {
  test('are added, updated and removed without a change to the replicas', async (t) => {
    const cluster = await running(t, undefined, { tls: { managed: true } });
    const ofReplicas = (): unknown => [
      cluster.server.get(STATEFUL_SET, DEMO).metadata.generation,
      cluster.secret('demo-tls-server'),
    ];
    const [before, count] = [ofReplicas(), objectsOf(cluster).length];
    await cluster.patch({ gateway: { enabled: true, bind: false } });
    await schedule(cluster, 0, 0, 0);
    await reports(cluster, /^False NoGatewayNodes/);
    await schedule(cluster, 3, 2, 3);
    await reports(cluster, /^False GatewaysMissing: 2 of 3/);
    await cluster.settled();
    await schedule(cluster, 3, 3, 3);
    await reports(cluster, /^True Serving/);
    assert.equal(
      cluster.secret('demo-gateway-binding')?.['uri'],
      `rediss://default:${cluster.secret('demo-auth')?.['password']}@demo-gateway.shop.svc:6379`,
    );
    await eventually('the replicas admit the gateways', () => areAdmitted(cluster));
    await cluster.patch({ gateway: { quorumTimeoutSeconds: 60 } });
    await reports(cluster, /^False GatewaysUpdating/);
    await schedule(cluster, 3, 3, 1);
    await reports(cluster, /^False GatewaysUpdating: 1 of 3/);
    await cluster.patch({ gateway: { enabled: false } });
    await eventually(
      () => `no gateway is in ${objectsOf(cluster).join()}`,
      () => objectsOf(cluster).length === count,
    );
    await eventually('the replicas admit no gateways', () => !areAdmitted(cluster));
    await reports(cluster, /^False NotAskedFor: .* spec.gateway.enabled is false$/);
    assert.deepEqual(ofReplicas(), before);
  });

  test('hold up only the first Ready of a new cluster, whose Secrets all lead to them', async (t) => {
    const cluster = new ControlledCluster();
    t.after(() => cluster.stop());
    await cluster.start({ replicas: 1, gateway: undefined });
    await schedule(cluster, 3, 2, 3);
    await eventually(
      'Ready names the gateways',
      () => cluster.condition('Ready')?.reason === 'GatewaysMissing',
    );
    for (const name of ['demo-service-binding', 'demo-auth', 'demo-gateway-binding'])
      assert.match(cluster.secret(name)?.['uri'] ?? '', /@demo-gateway\.shop\.svc:6379$/);
    assert.match(JSON.stringify(cluster.server.get(DAEMON_SET, GATEWAY)), /\{"operator":"Exists"\}/);
    await schedule(cluster, 3, 3, 3);
    await cluster.settled();
    await schedule(cluster, 4, 3, 4);
    await reports(cluster, /^False GatewaysMissing: 3 of 4/);
    assert.equal(cluster.condition('Ready')?.status, 'True');
  });

  test('of an earlier release are labelled in place, and use their own namespace with the next image', async (t) => {
    const cluster = await running(t, undefined, { gateway: { bind: false } });
    const { server } = cluster;
    const template = (): string => JSON.stringify((server.get(DAEMON_SET, GATEWAY) as LooseObject)['spec']);
    await schedule(cluster, 1, 1, 1);
    assert.doesNotMatch(template(), /shop/);
    const pod = { namespace: 'shop', name: 'demo-gateway-x' };
    await cluster.whileOperatorIsDown(() => {
      server.patch(DAEMON_SET, GATEWAY, {
        spec: {
          template: {
            metadata: { labels: { [EXCLUDED]: null } },
            spec: { containers: [{ name: 'gateway', image: 'good:1' }] },
          },
        },
      });
      const labels = { 'paxoskv.dev/gateway-of': 'demo', 'app.kubernetes.io/component': 'gateway' };
      server.create(POD, { apiVersion: 'v1', kind: 'Pod', metadata: { ...pod, labels } });
    });
    await eventually(
      'the pod has the label',
      () => server.get(POD, pod).metadata.labels?.[EXCLUDED] === 'true',
    );
    await eventually('the template is that of the earlier release', () =>
      template().includes('demo.shop.svc'),
    );
    assert.doesNotMatch(template(), /POD_NAMESPACE|velero/);
    await cluster.patch({ image: 'good:2' });
    await eventually('the template names no namespace', () => !template().includes('shop'));
    assert.match(template(), /velero/);
  });

  test('stop during hibernation', async (t) => {
    const cluster = await running(t);
    await cluster.patch({ gateway: { enabled: true, bind: false } });
    await schedule(cluster, 1, 1, 1);
    await cluster.patch({ hibernated: true });
    await reports(cluster, /^Unknown Hibernated/);
    await eventually('no pods are left', () => !/^(?:Pod|DaemonSet) /m.test(objectsOf(cluster).join('\n')));
    assert.ok(cluster.secret('demo-gateway-binding'));
    await cluster.patch({ hibernated: null });
    await schedule(cluster, 1, 1, 1);
    await reports(cluster, /^True Serving/);
  });

  test('are not ready while one runs on a node that was tainted later, unless that node is down', async (t) => {
    const cluster = await running(t, undefined, { gateway: { bind: false } });
    await schedule(cluster, 2, 2, 2);
    const podLabels = { 'paxoskv.dev/gateway-of': 'demo', 'app.kubernetes.io/component': 'gateway' };
    const setReady = (name: string, status: string) =>
      cluster.server.setStatus(POD, { ...DEMO, name }, { conditions: [{ type: 'Ready', status }] });
    for (const name of ['a', 'b', 'tainted']) {
      cluster.server.create(POD, {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { ...DEMO, name, labels: podLabels },
      });
      setReady(name, 'True');
    }
    cluster.server.setStatus(DAEMON_SET, GATEWAY, { numberMisscheduled: 1 });
    await reports(cluster, /^False GatewaysMisscheduled: .* on 1 node .*spec.gateway.tolerations/);
    // Without EndpointSlices, the pods tell whether the node is down.
    await cluster.whileOperatorIsDown(() => setReady('tainted', 'False'));
    await reports(cluster, /^True Serving/);
    await cluster.whileOperatorIsDown(() => setReady('tainted', 'True'));
    await reports(cluster, /^False GatewaysMisscheduled/);
    const { labels } = cluster.server.get(SERVICE, GATEWAY).metadata;
    cluster.server.create(ENDPOINT_SLICE, {
      apiVersion: ENDPOINT_SLICE.apiVersion,
      kind: ENDPOINT_SLICE.kind,
      metadata: { ...GATEWAY, labels: { ...labels, 'kubernetes.io/service-name': GATEWAY.name } },
      endpoints: ['a', 'b', 'down'].map((nodeName) => ({
        nodeName,
        conditions: { serving: nodeName !== 'down' },
      })),
    });
    await cluster.whileOperatorIsDown(() => undefined);
    await reports(
      cluster,
      /^True Serving: every selected node has a ready gateway, but only the Secret demo-gateway-binding leads to them$/,
    );
  });

  test('serve, with a warning, if the operator may not read EndpointSlices', async (t) => {
    const cluster = new ControlledCluster();
    const forbidden = new Refused(403, 'Forbidden', 'endpointslices is forbidden');
    cluster.server.fail(1_000, forbidden, ({ path }) => path.includes('/endpointslices'));
    await running(t, cluster, { gateway: { bind: false } });
    await schedule(cluster, 1, 1, 1);
    await reports(cluster, /^True Serving: .* hang.*rbac.refuseWithoutGateway=true/);
  });

  test('do not start without their NetworkPolicy', async (t) => {
    const cluster = await running(t);
    cluster.server.create(NETWORK_POLICY, {
      apiVersion: NETWORK_POLICY.apiVersion,
      kind: 'NetworkPolicy',
      metadata: GATEWAY,
    });
    await cluster.patch({ gateway: { enabled: true, bind: false } });
    await cluster.event('ApplyRefused', /^NetworkPolicy demo-gateway/);
    assert.ok(!areAdmitted(cluster));
    assert.equal(cluster.server.find(DAEMON_SET, GATEWAY), undefined);
  });

  test("do not start with the replicas' certificate", async (t) => {
    const gateway = { bind: false, tlsSecretName: 'demo-tls-server' };
    const cluster = await running(t, undefined, { tls: { managed: true }, gateway });
    await reports(cluster, /^False GatewayCertificateUnusable: .* could pose as a replica/);
    assert.equal(cluster.server.find(DAEMON_SET, GATEWAY), undefined);
  });
});
