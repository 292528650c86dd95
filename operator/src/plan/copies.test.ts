import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  CLUSTER,
  healthy,
  kindsOf,
  memberExample,
  notBootstrapped,
  OTHER_CLUSTER,
  reportExample,
} from '../../testing/observed-example.ts';
import { withHealth } from './conditions/health.ts';
import { decide } from './decide.ts';
import type { Observed } from './observed.ts';

/** The cluster of the namespace `shop`, restored into `drill`. */
function restored(changes: Partial<Observed> = {}): Observed {
  return healthy(3, {
    namespace: 'drill',
    status: notBootstrapped().status,
    reports: new Map(),
    orders: undefined,
    ...changes,
  });
}

const summaryOf = (observed: Observed) => withHealth(decide(observed).status, observed).summary;

test('the replicas of a copy are held, also while it is paused, and its status says what to do', () => {
  for (const paused of [false, true]) {
    const { orders, status, actions } = decide(restored({ spec: { ...healthy().spec, paused } }));
    assert.partialDeepStrictEqual(orders.recovery, { fromCluster: CLUSTER, seedPod: '' });
    assert.deepEqual([status.copyOf, actions], ['shop', []]);
  }
  assert.equal(summaryOf(restored())?.reason, 'RestoredCopy');
  assert.match(
    summaryOf(restored())?.message ?? '',
    /copy of the cluster in the namespace shop.*paxoscluster demo paxoskv.dev\/detach-copy=drill --namespace=drill$/,
  );
});

test('the restored pods reveal a copy whose volumes an earlier release has annotated', () => {
  const { pods, volumes } = restored();
  const earlier = { volumes: volumes.map((volume) => ({ ...volume, namespace: undefined })) };
  const { status } = decide(
    restored({ ...earlier, pods: pods.map((pod) => ({ ...pod, announcedNamespace: 'shop' })) }),
  );
  assert.equal(status.copyOf, 'shop');
  assert.equal(decide(restored({ ...earlier, status })).status.copyOf, 'shop');
});

test('a cluster that is restored in its own namespace is not a copy, and ignores the request', () => {
  const { orders, status } = decide(restored({ namespace: 'shop', detachRequest: 'shop' }));
  assert.deepEqual([orders.recovery, status.copyOf, status.recovery], [undefined, undefined, undefined]);
});

/** The observation after the operator has recorded the request to detach. */
function detaching(changes: Partial<Observed> = {}): Observed {
  const observed = restored({ detachRequest: 'drill', ...changes });
  return { ...observed, status: decide({ ...observed, status: decide(observed).status }).status };
}

test('a copy is detached with all its volumes, but only by the name of its own namespace', () => {
  assert.partialDeepStrictEqual(detaching().status.recovery, {
    fromCluster: CLUSTER,
    survivors: ['demo-0', 'demo-1', 'demo-2'],
  });
  assert.equal(detaching({ detachRequest: 'earlier-drill' }).status.recovery, undefined);
});

test('no pod with the address of the original exists when the order to detach is given', () => {
  const { pods, statefulSet = assert.fail() } = restored();
  const withLast = (last: object): Partial<Observed> => ({
    pods: pods.map((pod) => ({ ...pod, announcedNamespace: 'drill', ...(pod.ordinal === 2 && last) })),
  });
  const foreign = withLast({ announcedNamespace: 'shop' });
  for (const [changes, deleted] of [
    [foreign, ['demo-2']],
    [withLast({ announcedNamespace: 'shop', deleting: true }), []],
    [{ ...foreign, statefulSet: { ...statefulSet, current: false } }, []],
  ] as const) {
    const { status, orders, actions } = decide(detaching(changes));
    assert.deepEqual([status.recovery, orders.recovery?.detachingPod], [undefined, undefined]);
    assert.deepEqual(
      actions.flatMap((action) => (action.kind === 'deletePod' ? action.pod.name : [])),
      deleted,
    );
  }
  assert.equal(decide(detaching(withLast({}))).orders.recovery?.detachingPod, 'demo-0');
});

test("a detached copy ignores the original's settings until the annotation is removed", () => {
  const { spec, status } = healthy();
  const detached = healthy(3, {
    detachRequest: 'shop',
    spec: { ...spec, ignoredFields: ['backup'] },
    status: { ...status, copyOf: 'production' },
  });
  assert.partialDeepStrictEqual(decide(detached), { status: { copyOf: 'production' }, actions: [] });
  assert.match(
    JSON.stringify(summaryOf(detached)),
    /DetachedCopy.*ignores the original's settings in spec.backup/,
  );
  assert.equal(decide({ ...detached, detachRequest: undefined }).status.copyOf, undefined);
});

test('the claims of a hibernated cluster of an earlier release get their namespace', () => {
  const { spec, volumes } = healthy();
  const earlier = volumes.map((volume) => ({ ...volume, namespace: undefined }));
  const { actions } = decide(
    healthy(3, { spec: { ...spec, hibernated: true }, pods: [], reports: new Map(), volumes: earlier }),
  );
  assert.deepEqual(kindsOf(actions), ['annotateVolume', 'annotateVolume', 'annotateVolume']);
});

test('a copy has no fault at the moment when its new cluster answers', () => {
  const report = reportExample(0, [memberExample(0)], { cluster: OTHER_CLUSTER });
  const { status } = decide({ ...detaching(), reports: new Map([['demo-0', report]]) });
  assert.deepEqual([status.clusterId, status.copyOf, status.recovery?.done], [OTHER_CLUSTER, 'shop', true]);
  assert.ok(status.conditions.every(({ reason }) => reason !== 'ClusterIdMismatch'));
});

test('the order names the pod that detaches the copy, and no seed of an ordinary recovery', () => {
  assert.partialDeepStrictEqual(decide(detaching()).orders.recovery, { seedPod: '', detachingPod: 'demo-0' });
});
