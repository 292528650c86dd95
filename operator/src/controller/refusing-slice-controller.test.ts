import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { AskedPermissions, permissionNames } from '../../testing/asked-permissions.ts';
import { FakeApiServer } from '../../testing/fake-api-server.ts';
import { type EndpointSlice, refusingSlices } from '../desired/gateway/refusing-slices.ts';
import { ENDPOINT_SLICE, NODE } from '../kube/builtin-kinds.ts';
import { KubeApi } from '../kube/kube-api.ts';
import { REFUSAL_PERMISSIONS } from './permissions.ts';
import { RefusingSliceController } from './refusing-slice-controller.ts';

const REFUSING = { namespace: 'shop', name: 'demo-gateway-refusing-0' };
const gatewayOn = (nodeName: string, serving = true) => ({
  addresses: ['10.1.0.1'],
  nodeName,
  conditions: { serving },
});
const GATEWAYS: EndpointSlice = {
  apiVersion: 'discovery.k8s.io/v1',
  kind: 'EndpointSlice',
  metadata: {
    namespace: 'shop',
    name: 'demo-gateway-x7k2p',
    labels: {
      'app.kubernetes.io/managed-by': 'paxoskv-operator',
      'paxoskv.dev/service': 'gateway',
      'kubernetes.io/service-name': 'demo-gateway',
    },
  },
  addressType: 'IPv4',
  endpoints: [gatewayOn('a')],
};

const statusWith = (address: string) => ({
  addresses: [
    { type: 'ExternalIP', address: '192.0.2.1' },
    { type: 'InternalIP', address },
  ],
});

function scene(t: TestContext) {
  const server = new FakeApiServer();
  const asked = new AskedPermissions(server, []);
  const api = new KubeApi({ transport: asked.transport(), fieldManager: 'test' });
  const controller = new RefusingSliceController({ api, namespaces: ['shop'], observer: () => {} });
  t.after(() => controller.stop());
  controller.start();
  const found = () =>
    server
      .find<EndpointSlice>(ENDPOINT_SLICE, REFUSING)
      ?.endpoints?.map(({ nodeName, addresses }) => `${nodeName} ${addresses.join()}`)
      .join(', ');
  return {
    server,
    asked,
    addNode: (name: string, status: object) =>
      server.create(NODE, { apiVersion: 'v1', kind: 'Node', metadata: { name }, status }),
    refuses: (expected: string | undefined) =>
      eventually(
        () => `${found()} is ${expected}`,
        () => found() === expected,
      ),
  };
}

test('exactly the nodes without a serving gateway refuse connections, as nodes and gateways come and go', async (t) => {
  const { server, asked, addNode, refuses } = scene(t);
  server.create(ENDPOINT_SLICE, GATEWAYS);
  addNode('a', statusWith('10.0.0.1'));
  addNode('c', {});
  addNode('b', statusWith('10.0.0.2'));
  await refuses('b 10.0.0.2');
  server.setStatus(NODE, { name: 'c' }, statusWith('10.0.0.3'));
  await refuses('b 10.0.0.2, c 10.0.0.3');
  server.patch(ENDPOINT_SLICE, GATEWAYS.metadata, {
    endpoints: [gatewayOn('a'), gatewayOn('b'), gatewayOn('c', false)],
  });
  await refuses('c 10.0.0.3');
  server.delete(ENDPOINT_SLICE, REFUSING);
  await refuses('c 10.0.0.3');
  server.delete(NODE, { name: 'c' });
  await refuses(undefined);
  assert.deepEqual(asked.names, new Set(permissionNames(REFUSAL_PERMISSIONS)));
});

test('many nodes get several slices in the family of the Service, which never compete with a ready gateway', () => {
  const nodes = Array.from({ length: 2_001 }, (_, index) => ({
    name: `n${index}`,
    addresses: ['10.0.0.1', `fd00::${index}`],
  }));
  const slices = refusingSlices([{ ...GATEWAYS, addressType: 'IPv6' }], nodes);
  assert.deepEqual(
    slices.map(({ endpoints }) => endpoints?.length),
    [1_000, 1_000, 1],
  );
  assert.equal(new Set(slices.map(({ metadata }) => metadata.name)).size, 3);
  assert.partialDeepStrictEqual(slices[0]?.endpoints?.[0], {
    addresses: ['fd00::0'],
    conditions: { ready: false },
  });
  assert.deepEqual(refusingSlices([{ ...GATEWAYS, endpoints: null }, ...slices], nodes), []);
});
