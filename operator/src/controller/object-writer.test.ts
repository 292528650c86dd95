/** Writes to objects that exist already, on a fake API server. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { FakeApiServer } from '../../testing/fake-api-server.ts';
import { Refused } from '../../testing/refused.ts';
import { inputExample } from '../desired/testing/input-example.ts';
import { ServerSideApplier } from '../kube/server-side-apply.ts';
import {
  CONFIG_MAP,
  PERSISTENT_VOLUME_CLAIM,
  SERVICE,
  SERVICE_ACCOUNT,
  STATEFUL_SET,
} from '../kube/builtin-kinds.ts';
import { KubeApi } from '../kube/kube-api.ts';
import type { KubeObject } from '../kube/kube-object.ts';
import { CachedObjects, type ClusterObjects, type LooseObject } from './cluster-objects.ts';
import { ObjectWriter, type WriteRefusal } from './object-writer.ts';

const wanted = inputExample();
const { namespace, name, uid } = wanted.metadata;
const LABEL = 'paxoskv.dev/cluster';
const NOTHING: ClusterObjects = {
  resource: { metadata: wanted.metadata } as unknown as LooseObject,
  statefulSet: undefined,
  pods: [],
  claims: [],
  orders: undefined,
};

/** Writes the objects of a cluster to a server that has one object of this kind and name. */
async function writeBeside(
  kind: typeof SERVICE,
  metadata: KubeObject['metadata'],
): Promise<{ server: FakeApiServer; written: WriteRefusal[]; refused: string[] }> {
  const server = new FakeApiServer();
  server.create(kind, {
    apiVersion: kind.apiVersion,
    kind: kind.kind,
    metadata: { ...metadata, namespace },
  });
  const api = new KubeApi({ transport: server.transport(), fieldManager: 'paxoskv-operator' });
  const writer = new ObjectWriter({
    api,
    applier: new ServerSideApplier(api),
    cached: new CachedObjects(new Map()),
  });
  const written = await writer.write(wanted, NOTHING);
  return { server, written, refused: written.map((refusal) => `${refusal.kind} ${refusal.name}`) };
}

suite('ObjectWriter', () => {
  test('reports an object of another cluster with the same name, and leaves it unchanged', async () => {
    const taken = { name: `${name}-leader`, labels: { [LABEL]: `${name}-leader` } };
    const { server, written, refused } = await writeBeside(SERVICE, taken);
    assert.deepEqual(refused, [`Service ${name}-leader`]);
    assert.match(written[0]?.message ?? '', new RegExp(`belongs to the PaxosCluster ${name}-leader`));
    assert.deepEqual(server.get(SERVICE, { namespace, name: taken.name }).metadata.labels, taken.labels);
    assert.ok(server.find(SERVICE, { namespace, name }) !== undefined);
  });

  test('reports an object of a user, and creates no pods while they need it', async () => {
    const { server, written, refused } = await writeBeside(CONFIG_MAP, { name: `${name}-orders` });
    assert.deepEqual(refused, [`ConfigMap ${name}-orders`]);
    assert.match(written[0]?.message ?? '', /does not belong to this cluster/);
    assert.equal(server.find(STATEFUL_SET, { namespace, name }), undefined);
  });

  test('uses an existing ServiceAccount and leaves it unchanged', async () => {
    const { server, refused } = await writeBeside(SERVICE_ACCOUNT, { name, labels: { own: 'a' } });
    assert.deepEqual(refused, []);
    assert.ok(server.find(STATEFUL_SET, { namespace, name }) !== undefined);
    const { metadata } = server.get(SERVICE_ACCOUNT, { namespace, name });
    assert.deepEqual([metadata.labels, metadata.ownerReferences], [{ own: 'a' }, undefined]);
    const labels = { [LABEL]: 'other' };
    assert.deepEqual((await writeBeside(SERVICE_ACCOUNT, { name, labels })).refused, [
      `ServiceAccount ${name}`,
    ]);
  });

  test('restores removed labels of its objects', async () => {
    const owner = { apiVersion: 'paxoskv.dev/v1alpha1', kind: 'PaxosCluster', name, uid };
    const { server, refused } = await writeBeside(SERVICE, { name, ownerReferences: [owner] });
    assert.deepEqual(refused, []);
    assert.equal(server.get(SERVICE, { namespace, name }).metadata.labels?.[LABEL], name);
  });

  test('forgets refusals when the cluster is gone', async () => {
    const server = new FakeApiServer();
    const api = new KubeApi({ transport: server.transport(), fieldManager: 'paxoskv-operator' });
    const writer = new ObjectWriter({
      api,
      applier: new ServerSideApplier(api),
      cached: new CachedObjects(new Map()),
    });
    server.fail(1, new Refused(403, 'Forbidden', 'exceeded quota'), ({ method }) => method === 'PATCH');
    assert.equal((await writer.write(wanted, NOTHING))[0]?.isNew, true);
    assert.equal((await writer.write(wanted, NOTHING))[0]?.isNew, false);
    writer.forget({ namespace, name });
    assert.deepEqual(await writer.write(wanted, NOTHING), []);
  });

  test('labels a claim that a user created for a pod', async () => {
    const server = new FakeApiServer();
    const claim = { namespace, name: `data-${name}-1` };
    const { apiVersion, kind } = PERSISTENT_VOLUME_CLAIM;
    server.create(PERSISTENT_VOLUME_CLAIM, {
      apiVersion,
      kind,
      metadata: { ...claim, labels: { own: 'a' } },
    });
    const api = new KubeApi({ transport: server.transport(), fieldManager: 'paxoskv-operator' });
    const writer = new ObjectWriter({
      api,
      applier: new ServerSideApplier(api),
      cached: new CachedObjects(new Map()),
    });
    // The volume of the first pod is lost, and the writer must not recreate it.
    const pods = [0, 1].map((ordinal) => ({ metadata: { name: `${name}-${ordinal}` } }) as LooseObject);
    assert.deepEqual(await writer.write(wanted, { ...NOTHING, pods }), []);
    const [only, ...more] = server.list(PERSISTENT_VOLUME_CLAIM);
    assert.deepEqual(more, []);
    assert.equal(only?.metadata.labels?.['own'], 'a');
    assert.equal(only?.metadata.labels?.[LABEL], name);
    assert.equal(only?.metadata.labels?.['app.kubernetes.io/managed-by'], 'paxoskv-operator');
  });

  test('adopts the objects of an earlier cluster of the same name', async () => {
    const { refused } = await writeBeside(SERVICE, { name, labels: { [LABEL]: name } });
    assert.deepEqual(refused, []);
  });
});
