import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { podExample, NEW_REPLICA_ID, volumeExample } from '../../testing/observed-example.ts';
import type { ClusterObjects, LooseObject } from './cluster-objects.ts';
import { isMounted, readPodsAndVolumes, surplusVolumesGo } from './read-objects.ts';

const metadata = { name: 'demo', namespace: 'shop', uid: 'u', resourceVersion: '1', generation: 2 };
const mounting = (secretName: string): object => ({
  volumes: [
    { name: 'orders', configMap: { name: 'demo-orders' } },
    { name: 'auth', secret: { secretName } },
  ],
});

const object = (fields: object): LooseObject => ({ apiVersion: 'v1', kind: 'Any', metadata, ...fields });

function objectsOf(template: object, observedGeneration: number, ...pods: readonly object[]): ClusterObjects {
  return {
    resource: object({}),
    statefulSet: object({ spec: { template: { spec: template } }, status: { observedGeneration } }),
    pods: pods.map((spec) => object({ spec })),
    claims: [],
    orders: undefined,
  };
}

suite('isMounted()', () => {
  const [old, anew] = [mounting('demo-auth'), mounting('mine')];

  test('is true while a pod mounts the Secret, or may mount it after a restart', () => {
    assert.ok(isMounted('demo-auth', objectsOf(anew, 2, anew, old)));
    assert.ok(isMounted('demo-auth', objectsOf(old, 2, anew, anew)));
    assert.ok(isMounted('demo-auth', objectsOf(anew, 1, anew, anew)));
  });

  test('is false if no pod mounts the Secret', () => {
    assert.ok(!isMounted('demo-auth', objectsOf(anew, 2, anew, anew)));
    assert.ok(!isMounted('demo-auth', objectsOf({}, 2, {}, {})));
    assert.ok(!isMounted('demo-auth', { ...objectsOf(anew, 1), statefulSet: undefined }));
  });
});

const volumes = (one: object, two: object): ReturnType<typeof volumeExample>[] => [
  volumeExample(0),
  volumeExample(1, one),
  volumeExample(2, two),
];

suite('surplusVolumesGo()', () => {
  const pods = [0, 1, 2].map((ordinal) => podExample(ordinal));
  const marked = { replicaId: undefined, removedReplicaId: NEW_REPLICA_ID };

  test('is true while all volumes of surplus pods belong to removed replicas', () => {
    assert.ok(surplusVolumesGo(1, { pods, volumes: volumes(marked, marked) }));
    assert.ok(surplusVolumesGo(2, { pods, volumes: volumes({}, marked) }));
  });

  test('is true for a surplus pod that was never scheduled', () => {
    const unmade = { replicaId: undefined, clusterId: undefined, bound: false };
    assert.ok(surplusVolumesGo(1, { pods, volumes: volumes(marked, unmade) }));
    assert.ok(!surplusVolumesGo(1, { pods, volumes: volumes(marked, { ...unmade, bound: true }) }));
  });

  test('ignores a retained volume without a pod', () => {
    const kept = { replicaId: undefined, clusterId: undefined };
    assert.ok(surplusVolumesGo(1, { pods: pods.slice(0, 2), volumes: volumes(marked, kept) }));
  });

  test('is false while one of the volumes may belong to a member', () => {
    assert.ok(!surplusVolumesGo(1, { pods, volumes: volumes({}, marked) }));
    const unknown = { replicaId: undefined };
    assert.ok(!surplusVolumesGo(1, { pods, volumes: volumes(unknown, marked) }));
    assert.ok(
      !surplusVolumesGo(1, { pods, volumes: volumes({}, marked).filter(({ ordinal }) => ordinal !== 1) }),
    );
  });

  test('is false without surplus pods', () => {
    assert.ok(!surplusVolumesGo(3, { pods, volumes: volumes({}, {}) }));
    assert.ok(!surplusVolumesGo(2, { pods: pods.slice(0, 2), volumes: volumes({}, marked) }));
  });
});

test('readPodsAndVolumes() names a sidecar that keeps a running replica from being ready', () => {
  const containerStatuses = [
    { name: 'node', state: { running: {} } },
    { name: 'proxy', restartCount: 1, state: { running: { startedAt: '1970-01-01T00:00:01Z' } } },
    { name: 'side', state: { waiting: { reason: 'CrashLoopBackOff' } } },
  ];
  const pods = [object({ metadata: { name: 'demo-0' }, status: { containerStatuses } })];
  assert.partialDeepStrictEqual(readPodsAndVolumes('demo', { pods, claims: [] }).pods, [
    {
      running: true,
      sidecars: [{ startedMs: 1_000, restarted: true }],
      waitingReason: 'CrashLoopBackOff of the container side',
    },
  ]);
});

const named = (name: string, fields: object = {}, more: object = {}): LooseObject => ({
  ...object(fields),
  metadata: { ...metadata, name, ...more },
});

test('pods and volumes are read in the same order from any source', () => {
  const ordinals = [2, 0, 1];
  const read = readPodsAndVolumes('demo', {
    pods: ordinals.map((each) => named(`demo-${each}`)),
    claims: ordinals.map((each) => named(`data-demo-${each}`)),
  });
  for (const list of [read.pods, read.volumes])
    assert.deepEqual(
      list.map(({ ordinal }) => ordinal),
      [0, 1, 2],
    );
});

const ended = (reason: string, exitCode: number, minute: number) => ({
  terminated: { reason, exitCode, finishedAt: `2026-01-01T00:0${minute}:00Z` },
});

test('the newest failure of any container is read, also after it has restarted', () => {
  const status = {
    initContainerStatuses: [{ name: 'prepare', state: ended('Completed', 0, 3) }],
    containerStatuses: [
      { name: 'proxy', state: { running: {} }, lastState: ended('Error', 1, 1) },
      { name: 'node', state: { running: {} }, lastState: ended('OOMKilled', 137, 2) },
    ],
  };
  const [pod] = readPodsAndVolumes('demo', { pods: [named('demo-0', { status })], claims: [] }).pods;
  assert.deepEqual(pod?.lastFailure, {
    container: 'node',
    reason: 'OOMKilled',
    exitCode: 137,
    endedMs: Date.UTC(2026, 0, 1, 0, 2),
  });
});

const isReplaceable = (more: object, source: object = {}): boolean | undefined => {
  const fields = {
    spec: { resources: { requests: { storage: '1Gi' } }, ...source },
    status: { phase: 'Pending' },
  };
  const claims = [named('data-demo-0', fields, more)];
  return readPodsAndVolumes('demo', { pods: [], claims }).volumes[0]?.pending?.replaceable;
};

test('only a generated claim without a source is replaceable', () => {
  const generated = { labels: { 'app.kubernetes.io/instance': 'demo' } };
  assert.equal(isReplaceable(generated), true);
  assert.equal(
    isReplaceable({ annotations: { 'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false' } }),
    true,
  );
  assert.equal(isReplaceable({ labels: { 'paxoskv.dev/cluster': 'demo' } }), false);
  for (const source of [{ volumeName: 'kept' }, { dataSource: { name: 'monday' } }])
    assert.equal(isReplaceable(generated, source), false);
});

const infeasibility = (storage: string, state: string): string | undefined => {
  const status = {
    allocatedResources: { storage: '1Pi' },
    allocatedResourceStatuses: { storage: state },
    conditions: [{ type: 'ControllerResizeError', message: 'the maximum is 64Ti' }],
  };
  const claims = [named('data-demo-0', { spec: { resources: { requests: { storage } } }, status })];
  return readPodsAndVolumes('demo', { pods: [], claims }).volumes[0]?.infeasibility;
};

test('an expansion is infeasible only if the storage says so about the present request', () => {
  assert.equal(
    infeasibility('1Pi', 'ControllerResizeInfeasible'),
    'ControllerResizeInfeasible: the maximum is 64Ti',
  );
  assert.equal(infeasibility('1Pi', 'ControllerResizeInProgress'), undefined);
  assert.equal(infeasibility('20Gi', 'ControllerResizeInfeasible'), undefined);
});

const resizing = (observedGeneration: number) => {
  const spec = { containers: [{ name: 'node', resources: { limits: { memory: '2Gi' } } }] };
  const status = {
    conditions: [{ type: 'PodResizePending', reason: 'Deferred', message: 'no room', observedGeneration }],
    containerStatuses: [{ name: 'node', state: { running: {} }, resources: { limits: { memory: '1Gi' } } }],
  };
  return readPodsAndVolumes('demo', { pods: [named('demo-0', { spec, status })], claims: [] }).pods[0]
    ?.resources;
};

test('a pod has the limit that its kubelet reports, and only the obstacle of its last resize', () => {
  assert.partialDeepStrictEqual(resizing(2), { limit: 2 ** 30, obstacle: 'Deferred: no room' });
  assert.equal(resizing(1)?.obstacle, undefined);
});
