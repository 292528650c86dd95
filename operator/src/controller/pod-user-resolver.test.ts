import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { FakeApiServer } from '../../testing/fake-api-server.ts';
import { IMAGE_USER, type PodUser } from '../desired/pod-user.ts';
import { NAMESPACE } from '../kube/builtin-kinds.ts';
import { KubeApi } from '../kube/kube-api.ts';
import type { ClusterObjects, LooseObject } from './cluster-objects.ts';
import { PodUserResolver } from './pod-user-resolver.ts';

const ASSIGNED = { runAsUser: 1_000, fsGroup: 2_000 };
const OPENSHIFT = {
  'openshift.io/sa.scc.uid-range': '1000/10',
  'openshift.io/sa.scc.supplemental-groups': '2000/10',
};

const object = (spec: object): LooseObject => ({
  apiVersion: 'v1',
  kind: 'Any',
  metadata: { name: 'demo', uid: 'u', resourceVersion: '1' },
  spec,
});
const secured = (user: PodUser): object => ({ securityContext: { runAsNonRoot: true, ...user } });

function objectsOf(template?: PodUser, ...pods: readonly PodUser[]): ClusterObjects {
  return {
    resource: object({}),
    statefulSet: template === undefined ? undefined : object({ template: { spec: secured(template) } }),
    pods: pods.map((user) => object(secured(user))),
    claims: [],
    orders: undefined,
  };
}

function started(annotations: Readonly<Record<string, string>>): { server: FakeApiServer; api: KubeApi } {
  const server = new FakeApiServer({ kinds: [NAMESPACE] });
  server.create(NAMESPACE, { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop', annotations } });
  const api = new KubeApi({ transport: server.transport(), fieldManager: 'paxoskv-operator' });
  return { server, api };
}

const NAME = { namespace: 'shop', name: 'demo' };
const REFUSED_MS = 10_000;

async function podUserOf(api: KubeApi, objects: ClusterObjects): Promise<PodUser> {
  return await new PodUserResolver(api).userOf(NAME, objects);
}

suite('PodUserResolver', () => {
  test('returns the user of the image, and on OpenShift the one of the namespace', async () => {
    assert.deepEqual(await podUserOf(started({}).api, objectsOf()), IMAGE_USER);
    assert.deepEqual(await podUserOf(started(OPENSHIFT).api, objectsOf()), ASSIGNED);
  });

  test('keeps the user of running pods, whatever the namespace says', async () => {
    const { api, server } = started(OPENSHIFT);
    assert.deepEqual(await podUserOf(api, objectsOf(IMAGE_USER, IMAGE_USER)), IMAGE_USER);
    assert.deepEqual(await podUserOf(started({}).api, objectsOf(ASSIGNED, ASSIGNED)), ASSIGNED);
    assert.deepEqual(server.requests, [], 'nothing is asked');
  });

  test('changes the user if no pod with the current one was admitted', async () => {
    const { api } = started(OPENSHIFT);
    assert.deepEqual(await podUserOf(api, objectsOf(IMAGE_USER, ASSIGNED, ASSIGNED)), ASSIGNED);
    let nowMs = 0;
    const users = new PodUserResolver(api, () => nowMs);
    assert.deepEqual(await users.userOf(NAME, objectsOf(IMAGE_USER)), IMAGE_USER);
    nowMs = REFUSED_MS;
    assert.deepEqual(await users.userOf(NAME, objectsOf(IMAGE_USER)), ASSIGNED);
  });

  test('keeps the user while the only pod restarts', async () => {
    const { api } = started(OPENSHIFT);
    let nowMs = 0;
    const users = new PodUserResolver(api, () => nowMs);
    for (; nowMs < 3 * REFUSED_MS; nowMs += REFUSED_MS / 2) {
      assert.deepEqual(await users.userOf(NAME, objectsOf(IMAGE_USER)), IMAGE_USER);
      assert.deepEqual(await users.userOf(NAME, objectsOf(IMAGE_USER, IMAGE_USER)), IMAGE_USER);
    }
  });
});
