import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  answering,
  healthy,
  kindsOf,
  notBootstrapped,
  podExample,
  UNJOINED,
  volumeExample,
} from '../../../testing/observed-example.ts';
import { decide } from '../decide.ts';
import type { Observed, RestorePod } from '../observed.ts';

const POD: RestorePod = {
  name: 'demo-restore',
  uid: 'r',
  deleting: false,
  obsolete: false,
  result: undefined,
  trouble: undefined,
};
const FIRST = volumeExample(0, { clusterId: undefined, replicaId: undefined });

const restoring = (observed: Observed): Observed => ({
  ...observed,
  spec: { ...observed.spec, restores: true },
});
const REQUEST = 's3://backups, backup monday';
const requesting = (observed: Observed): Observed => ({
  ...observed,
  spec: { ...observed.spec, restores: true, restoreRequest: REQUEST },
});
const restored = (observed: Observed): Observed => ({
  ...observed,
  status: { ...observed.status, restore: { phase: 'Completed', message: '7 keys' } },
});
const NEW = restoring(
  notBootstrapped(3, { pods: [], volumes: [], reports: new Map(), statefulSet: undefined }),
);
const withPod = (pod: Partial<RestorePod>): Observed => ({
  ...NEW,
  volumes: [FIRST],
  restorePod: { ...POD, ...pod },
});

/** Replicas, phase and actions. */
function outcome(observed: Observed): unknown[] {
  const { podCount, status, actions } = decide(observed);
  return [podCount, status.restore?.phase, ...kindsOf(actions)];
}

function degradation(observed: Observed): string {
  const condition = decide(observed).status.conditions.find(({ type }) => type === 'Degraded');
  return `${condition?.status} ${condition?.reason} ${condition?.message}`;
}

test('replicas start only when the status has recorded the restore and its pod is gone', () => {
  assert.deepEqual(outcome(NEW), [0, 'Running', 'startRestore']);
  assert.deepEqual(outcome(withPod({})), [0, 'Running']);
  assert.deepEqual(outcome(withPod({ result: '7 keys' })), [0, 'Completed']);
  assert.deepEqual(outcome(restored(withPod({ result: '7 keys' }))), [0, 'Completed', 'deletePod']);
  assert.deepEqual(outcome(restored({ ...NEW, volumes: [FIRST] })), [3, 'Completed']);
});

test('a failed restore starts no replica, says why, and is one event', () => {
  const failing = withPod({ trouble: 'no backup\nis that old\n' });
  assert.deepEqual(outcome(failing), [0, 'Failed']);
  assert.equal(degradation(failing), 'True RestoreFailed demo-restore: no backup is that old');
  const { status, events } = decide(failing);
  assert.deepEqual(
    events.map(({ reason }) => reason),
    ['RestoreFailed'],
  );
  assert.deepEqual(decide({ ...failing, status }).events, []);
});

test('a success for an earlier spec, or on a volume that is being deleted, does not count', () => {
  const volumes = [{ ...FIRST, deleting: true }];
  for (const observed of [withPod({ result: '', obsolete: true }), { ...withPod({ result: '' }), volumes }])
    assert.deepEqual(outcome(observed), [0, 'Running', 'deletePod']);
});

test('empty replicas are not bootstrapped in place of a restore', () => {
  for (const observed of [restoring(notBootstrapped()), restored(notBootstrapped())]) {
    assert.deepEqual(decide(observed).actions, []);
    assert.match(degradation(observed), /^True RestoreFailed .*delete /);
  }
});

test('a restored cluster that loses its first volume, or all, is not restored again', () => {
  const cluster = restored(restoring(healthy()));
  const lost = answering(cluster, { 0: UNJOINED });
  for (const observed of [lost, { ...cluster, pods: [], volumes: [], reports: new Map() }])
    assert.deepEqual(outcome(observed), [3, 'Completed']);
});

test('retained volumes of the same request are started, not replaced', () => {
  const volumes = [0, 1, 2].map((ordinal) => volumeExample(ordinal, { restoredFrom: REQUEST }));
  assert.deepEqual(outcome(requesting({ ...NEW, volumes })), [3, undefined]);
  assert.deepEqual(outcome(requesting(healthy(3, { status: NEW.status, volumes }))), [3, 'Skipped']);
});

test('a restore waits for the volumes of a deleted cluster of the same name to go', () => {
  assert.deepEqual(outcome({ ...NEW, volumes: [volumeExample(1, { deleting: true })] }), [0, 'Running']);
});

test('a restore that has left the spec ends before replicas start', () => {
  assert.deepEqual(outcome({ ...withPod({}), spec: healthy().spec }), [0, undefined, 'deletePod']);
});

test('a deleted cluster of the same name is not adopted while its pods stop', () => {
  const leaving = {
    pods: [podExample(0, { deleting: true })],
    volumes: [volumeExample(0, { deleting: true })],
  };
  assert.deepEqual(outcome(restoring(healthy(1, { ...leaving, status: NEW.status }))), [0, 'Running']);
});

test('a restored cluster says that it waits for its restored replica', () => {
  const { conditions } = decide(restored({ ...NEW, volumes: [FIRST] })).status;
  assert.match(conditions.find(({ type }) => type === 'Progressing')?.message ?? '', /restored data/);
});

test('the first claim records the request before the status records the success', () => {
  const done = requesting(withPod({ result: '7 keys' }));
  for (const restoredFrom of [undefined, 'an earlier attempt']) {
    const observed = { ...done, volumes: [{ ...FIRST, restoredFrom }] };
    assert.deepEqual(outcome(observed), [0, 'Running', 'annotateVolume']);
    assert.partialDeepStrictEqual(decide(observed).actions, [{ restoredFrom: REQUEST }]);
  }
  assert.deepEqual(outcome({ ...done, volumes: [{ ...FIRST, restoredFrom: REQUEST }] }), [0, 'Completed']);
});

test('replicas that still run on the volumes of another request are not adopted', () => {
  const observed = requesting(healthy(3, { status: NEW.status }));
  assert.deepEqual(outcome(observed), [0, 'Failed']);
  assert.equal(decide(observed).status.clusterId, undefined);
});

test('a restore goes ahead once the volumes that block it are deleted', () => {
  const blocked = requesting({ ...NEW, volumes: [volumeExample(0)] });
  const { status } = decide(blocked);
  assert.equal(status.restore?.phase, 'Failed');
  assert.deepEqual(outcome({ ...blocked, status, volumes: [] }), [0, 'Running', 'startRestore']);
});

test('a cluster whose restore an earlier release has skipped keeps running, and records no restore', () => {
  const cluster = requesting(healthy());
  const status = { ...cluster.status, restore: { phase: 'Skipped', message: '' } } as const;
  assert.deepEqual(outcome({ ...cluster, status }), [3, 'Skipped']);
});
