/** Tests user-created Secrets that have the names the operator would choose. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { FakeApiServer } from '../../testing/fake-api-server.ts';
import { ownAuthSecretName } from '../desired/names.ts';
import { inputExample } from '../desired/testing/input-example.ts';
import { ServerSideApplier } from '../kube/server-side-apply.ts';
import { SECRET, STATEFUL_SET } from '../kube/builtin-kinds.ts';
import { KubeApi } from '../kube/kube-api.ts';
import { CachedObjects, type ClusterObjects, type LooseObject } from './cluster-objects.ts';
import { ObjectWriter } from './object-writer.ts';

const wanted = inputExample({ storage: { retentionPolicy: { whenDeleted: 'Delete' } } });
const { namespace, name } = wanted.metadata;
const AUTH = { namespace, name: ownAuthSecretName(name) };
const PASSWORD = Buffer.from('open sesame').toString('base64');
const NOTHING: ClusterObjects = {
  resource: { metadata: wanted.metadata } as unknown as LooseObject,
  statefulSet: undefined,
  pods: [],
  claims: [],
  orders: undefined,
};

interface Secret extends LooseObject {
  readonly type?: string;
  readonly data: Readonly<Record<string, string>>;
}

/** Reconciles a cluster whose Secret exists already. */
async function writeOver(
  secret: object,
  metadata: object = {},
): Promise<{ server: FakeApiServer; before: Secret; after: Secret }> {
  const server = new FakeApiServer();
  const given = { apiVersion: 'v1', kind: 'Secret', data: { password: PASSWORD }, ...secret };
  const before = server.create(SECRET, { ...given, metadata: { ...AUTH, ...metadata } }) as unknown as Secret;
  const api = new KubeApi({ transport: server.transport(), fieldManager: 'paxoskv-operator' });
  const writer = new ObjectWriter({
    api,
    applier: new ServerSideApplier(api),
    cached: new CachedObjects(new Map()),
  });
  assert.deepEqual(await writer.write(wanted, NOTHING), []);
  server.forgetRequests();
  await writer.write(wanted, NOTHING);
  const asked = server.requests.filter(({ path }) => path.endsWith(`/${AUTH.name}`));
  if (before.metadata.labels === undefined) assert.deepEqual(asked, [], 'it is looked at once in a while');
  assert.ok(server.find(STATEFUL_SET, { namespace, name }) !== undefined, 'there are pods');
  return { server, before, after: server.get(SECRET, AUTH) as unknown as Secret };
}

suite('an existing Secret with the password', () => {
  for (const type of [undefined, 'Opaque', 'kubernetes.io/basic-auth', 'servicebinding.io/redis']) {
    test(`keeps its type (${type}), password and owner, and gets the connection details`, async () => {
      const { after } = await writeOver(type === undefined ? {} : { type });
      assert.equal(after.type, type);
      assert.equal(after.data['password'], PASSWORD);
      assert.equal(Buffer.from(after.data['host'] ?? '', 'base64').toString(), `${name}.${namespace}.svc`);
      assert.deepEqual([after.metadata.labels, after.metadata.ownerReferences], [undefined, undefined]);
    });
  }

  test('keeps all its keys, and the added ones follow the cluster', async () => {
    const username = Buffer.from('shop').toString('base64');
    const type = 'kubernetes.io/basic-auth';
    const { server, after } = await writeOver({ type, data: { username, password: PASSWORD } });
    const uriOf = ({ data }: Secret): string => Buffer.from(data['uri'] ?? '', 'base64').toString();
    assert.deepEqual([after.data['username'], uriOf(after).slice(0, 8)], [username, 'redis://']);
    const api = new KubeApi({ transport: server.transport(), fieldManager: 'paxoskv-operator' });
    const writer = new ObjectWriter({
      api,
      applier: new ServerSideApplier(api),
      cached: new CachedObjects(new Map()),
    });
    await writer.write(inputExample({ tls: { secretName: 'mine' } }), NOTHING);
    const secured = server.get(SECRET, AUTH) as unknown as Secret;
    assert.deepEqual([secured.data['username'], uriOf(secured).slice(0, 9)], [username, 'rediss://']);
  });

  test('stays unchanged if it is immutable or managed by a controller', async () => {
    const owner = { apiVersion: 'external-secrets.io/v1', kind: 'ExternalSecret', name: 'x', uid: 'u-9' };
    for (const [secret, metadata] of [
      [{ immutable: true }, {}],
      [{}, { ownerReferences: [{ ...owner, controller: true }] }],
    ] as const) {
      const { before, after } = await writeOver(secret, metadata);
      assert.deepEqual(after, before);
    }
  });

  test('is adopted if it belongs to an earlier cluster of the same name, whatever its type, also if it is immutable', async () => {
    const labels = { 'paxoskv.dev/cluster': name };
    for (const secret of [{ type: 'Opaque' }, { type: 'Opaque', immutable: true }]) {
      const { before, after } = await writeOver(secret, { labels });
      assert.equal(after.type, 'Opaque');
      assert.equal(after.metadata.ownerReferences?.[0]?.uid, wanted.metadata.uid);
      assert.equal(after.data['host'] === undefined, 'immutable' in before);
    }
  });
});
