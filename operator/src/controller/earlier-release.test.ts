/** Upgrades the operator of an existing cluster, and rolls it back. */
import assert from 'node:assert/strict';
import { suite, type TestContext, test } from 'node:test';
import { prunedByArgoCd } from '../../testing/argo-cd.ts';
import { earlierObjects } from '../../testing/earlier-objects.ts';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { FakeApiServer } from '../../testing/fake-api-server.ts';
import { healthy } from '../../testing/observed-example.ts';
import { PERSISTENT_VOLUME_CLAIM, POD, SECRET, STATEFUL_SET } from '../kube/builtin-kinds.ts';
import { KubeApi } from '../kube/kube-api.ts';
import type { KubeObject } from '../kube/kube-object.ts';
import type { RuntimeEvent } from '../kube/runtime-event.ts';
import { withHealth } from '../plan/conditions/health.ts';
import { decide } from '../plan/decide.ts';
import type { PaxosClusterStatus } from '../resource/status/status.ts';
import { type LooseObject, OWNED_KINDS, PAXOS_CLUSTER } from './cluster-objects.ts';
import { PaxosClusterController } from './paxos-cluster-controller.ts';
import { dataOf, type SecretData } from './secret-data.ts';

const NAME = { namespace: 'shop', name: 'demo' };
const KEPT = [
  ...[0, 1, 2, 3, 4].map((ordinal) => `data-demo-${ordinal}`),
  'demo-auth',
  'demo-cluster-secret',
];
const { objects, applied } = earlierObjects();

function kindOf({ kind }: KubeObject): (typeof OWNED_KINDS)[number] {
  const found = [PAXOS_CLUSTER, ...OWNED_KINDS].find((each) => each.kind === kind);
  assert.ok(found);
  return found;
}

function earlierServer(): FakeApiServer {
  const server = new FakeApiServer({ kinds: [PAXOS_CLUSTER] });
  for (const object of objects) server.restore(kindOf(object), object);
  return server;
}

/** A StatefulSet gives this label to its claims, and the Secrets of an old cluster have it too. */
function trackedServer(): FakeApiServer {
  const server = earlierServer();
  const labels = { 'app.kubernetes.io/instance': 'demo' };
  for (const object of kept(server).filter(({ metadata }) => KEPT.includes(metadata.name)))
    server.patch(kindOf(object), object.metadata, {
      metadata: {
        labels,
        annotations: { 'argocd.argoproj.io/sync-options': null, 'argocd.argoproj.io/compare-options': null },
      },
    });
  return server;
}

const apiOf = (server: FakeApiServer): KubeApi =>
  new KubeApi({ transport: server.transport(), fieldManager: 'paxoskv-operator' });

/** Reconciles everything twice with the current operator. */
async function operate(t: TestContext, server: FakeApiServer): Promise<void> {
  const seen: RuntimeEvent[] = [];
  const controller = new PaxosClusterController({
    api: apiOf(server),
    mayAct: () => true,
    namespaces: [],
    operator: undefined,
    documentation: 'docs',
    observer: (event) => void seen.push(event),
    reporter: 'paxoskv.dev/operator',
  });
  t.after(() => controller.stop());
  await controller.start();
  await eventually('two looks', () => seen.filter(({ kind }) => kind === 'reconciled').length >= 2);
  await controller.stop();
  const errors = seen.flatMap((event) => (event.kind === 'reconciled' ? [event.error] : []));
  assert.deepEqual(
    errors.filter((error) => error !== undefined),
    [],
  );
}

const statusIn = (server: FakeApiServer): PaxosClusterStatus =>
  (server.get(PAXOS_CLUSTER, NAME) as { status?: PaxosClusterStatus }).status ?? {};
const kept = (server: FakeApiServer): KubeObject[] => [
  ...server.list(PERSISTENT_VOLUME_CLAIM),
  ...server.list(SECRET),
];
const passwordsIn = (server: FakeApiServer): (string | undefined)[] =>
  (server.list(SECRET) as LooseObject[]).map(
    (secret) => dataOf(secret)?.['password'] ?? dataOf(secret)?.['secret'],
  );
const tracked = (server: FakeApiServer): string[] =>
  kept(server)
    .filter(({ metadata }) => metadata.labels?.['app.kubernetes.io/instance'] !== undefined)
    .map(({ metadata }) => metadata.name);

suite('a cluster that the previous operator has left', () => {
  test('keeps its pod template and its pods, also when that operator returns', async (t) => {
    const server = earlierServer();
    const state = (): object => ({
      generation: server.get(STATEFUL_SET, NAME).metadata.generation,
      pods: server.list(POD).map(({ metadata }) => metadata.uid),
    });
    const before = state();
    await operate(t, server);
    assert.deepEqual(state(), before);
    for (const object of applied) {
      const { resourceVersion: _, ...metadata } = object.metadata;
      await apiOf(server).apply(kindOf(object), { ...object, metadata });
    }
    assert.deepEqual(state(), before);
  });

  test('is safe from Argo CD after a reconcile', async (t) => {
    const server = trackedServer();
    const secrets = passwordsIn(server);
    assert.deepEqual(tracked(server), KEPT);
    await operate(t, server);
    assert.deepEqual(tracked(server), []);
    // This includes ordinals above the current pod count. Each object still has its cluster label.
    assert.deepEqual(
      kept(server).map(({ metadata }) => `${metadata.name} ${metadata.labels?.['paxoskv.dev/cluster']}`),
      [...KEPT, 'demo-service-binding'].map((name) => `${name} demo`),
    );
    assert.deepEqual(passwordsIn(server), secrets);
    server.delete(PAXOS_CLUSTER, NAME);
    assert.deepEqual(prunedByArgoCd(server, 'demo'), []);
  });

  test('is safe from Argo CD if the PaxosCluster was deleted before the upgrade', async (t) => {
    const server = trackedServer();
    server.delete(PAXOS_CLUSTER, NAME);
    assert.deepEqual(prunedByArgoCd(server, 'demo'), KEPT);
    await operate(t, server);
    assert.deepEqual(prunedByArgoCd(server, 'demo'), []);
    assert.deepEqual(tracked(server), []);
  });

  test('keeps its pods while its objects have no owner, between deletion and recreation of the PaxosCluster', async (t) => {
    const server = earlierServer();
    await operate(t, server);
    for (const kind of OWNED_KINDS.filter((each) => each !== POD)) {
      for (const { metadata } of server.list(kind))
        server.patch(kind, metadata, { metadata: { ownerReferences: null } });
    }
    server.delete(PAXOS_CLUSTER, NAME);
    assert.deepEqual(prunedByArgoCd(server, 'demo'), []);
  });

  test('passes labels on to its existing objects, and takes back only those', async (t) => {
    const server = earlierServer();
    const claim = { namespace: 'shop', name: 'data-demo-0' };
    server.patch(PERSISTENT_VOLUME_CLAIM, claim, { metadata: { labels: { own: 'a' } } });
    for (const inheritedMetadata of [{ labels: { team: 'a' }, annotations: { team: 'b' } }, null]) {
      server.patch(PAXOS_CLUSTER, NAME, { spec: { inheritedMetadata } });
      await operate(t, server);
      for (const { metadata } of OWNED_KINDS.flatMap((kind) => (kind === POD ? [] : server.list(kind)))) {
        assert.equal(metadata.labels?.['team'], inheritedMetadata?.labels.team, metadata.name);
        assert.equal(metadata.annotations?.['team'], inheritedMetadata?.annotations.team, metadata.name);
      }
    }
    assert.equal(server.get(PERSISTENT_VOLUME_CLAIM, claim).metadata.labels?.['own'], 'a');
  });

  test('keeps the Secret that its applications are bound to', async (t) => {
    const server = earlierServer();
    server.setStatus(PAXOS_CLUSTER, NAME, { ...statusIn(server), binding: { name: 'demo-auth' } });
    await operate(t, server);
    assert.deepEqual(statusIn(server).binding, { name: 'demo-auth' });
  });

  test('loses the key ssl of its binding, with which Spring Boot cannot start', async (t) => {
    const server = earlierServer();
    const binding = (): SecretData =>
      dataOf(server.find(SECRET, { ...NAME, name: 'demo-service-binding' })) ?? {};
    const before = binding();
    assert.equal(before['ssl'], 'false');
    await operate(t, server);
    assert.equal(binding()['ssl'], undefined);
    assert.equal(binding()['url'], before['uri']);
  });

  test('keeps each condition at its index', () => {
    const before = statusIn(earlierServer()).conditions?.map(({ type }) => type);
    const now = withHealth(decide(healthy()).status, healthy()).conditions.map(({ type }) => type);
    assert.deepEqual(now.slice(0, before?.length), before);
  });

  test('gets a binding with the password from a Secret of its user', async (t) => {
    const server = earlierServer();
    const mine = {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { ...NAME, name: 'mine' },
      data: { password: btoa('new\nold') },
    };
    server.create(SECRET, mine);
    server.patch(PAXOS_CLUSTER, NAME, { spec: { auth: { secretName: 'mine' } } });
    await operate(t, server);
    const binding = { name: 'demo-service-binding' };
    assert.partialDeepStrictEqual(server.get(PAXOS_CLUSTER, NAME), { status: { binding } });
    assert.partialDeepStrictEqual(server.get(SECRET, { ...NAME, ...binding }), {
      data: { password: btoa('new') },
    });
  });

  test('stays unchanged while it is paused', async (t) => {
    const server = trackedServer();
    server.patch(PAXOS_CLUSTER, NAME, { spec: { paused: true } });
    await operate(t, server);
    assert.deepEqual(tracked(server), KEPT);
  });

  test('a Secret that Argo CD manages keeps its tracking label', async (t) => {
    const server = trackedServer();
    const auth = { namespace: 'shop', name: 'demo-auth' };
    const annotations = { 'argocd.argoproj.io/sync-options': 'Replace=true' };
    server.patch(SECRET, auth, { metadata: { annotations } });
    await operate(t, server);
    assert.deepEqual(tracked(server), ['demo-auth']);
  });
});
