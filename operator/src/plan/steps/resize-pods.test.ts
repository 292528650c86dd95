import assert from 'node:assert/strict';
import { test } from 'node:test';
import { healthy, kindsOf, NOW_MS, podExample } from '../../../testing/observed-example.ts';
import { decide } from '../decide.ts';
import type { Observed, PodResources } from '../observed.ts';

const GIB = 2 ** 30;
const amounts = (memory: string) => ({ requests: { memory }, limits: { memory } });
const [SMALL, LARGE] = [amounts('1Gi'), amounts('2Gi')];

/** The template has 2Gi, and the pods are of an earlier revision. */
function raised(own: Partial<PodResources> = {}, resizableRevisions = ['old']): Observed {
  const { statefulSet, ...observed } = healthy();
  assert.ok(statefulSet);
  const resources = { asked: SMALL, limit: GIB, initialLimit: GIB, ...own };
  return {
    ...observed,
    statefulSet: { ...statefulSet, resources: LARGE, resizableRevisions },
    pods: [0, 1, 2].map((ordinal) => podExample(ordinal, { revision: 'old', resources })),
  };
}

const steps = (observed: Observed): string[] => kindsOf(decide(observed).actions);
const progress = (observed: Observed): string =>
  decide(observed).status.conditions.find(({ type }) => type === 'Progressing')?.message ?? '';

test('all pods are resized at once, and are up to date when their kubelets have applied it', () => {
  assert.deepEqual(steps(raised()), Array(3).fill('resizePod'));
  assert.deepEqual(steps(raised({ asked: amounts('2048Mi') })), []);
  assert.deepEqual(steps(raised({ asked: LARGE, limit: 2 * GIB })), Array(3).fill('labelRevision'));
});

test('pods that also lack another change get their memory first, and then restart', () => {
  assert.deepEqual(steps(raised({}, [])), Array(3).fill('resizePod'));
  assert.deepEqual(steps(raised({ asked: LARGE, limit: 2 * GIB }, [])), ['deletePod']);
});

test('a lower limit restarts the pods', () => {
  assert.deepEqual(steps(raised({ asked: amounts('4Gi'), limit: 4 * GIB })), ['deletePod']);
});

test('a resize that the API server or the kubelet refuses restarts the pods, and is named', () => {
  const refusedChanges = [0, 1, 2].map(
    (ordinal) => ({ uid: `pod-${ordinal}`, field: 'resources', value: LARGE, message: 'no room' }) as const,
  );
  for (const observed of [{ ...raised(), refusedChanges }, raised({ asked: LARGE, obstacle: 'no room' })]) {
    assert.deepEqual(steps(observed), ['deletePod']);
    assert.match(progress(observed), /^restarting demo-2.*cannot be resized in place: no room$/);
  }
});

test('the obstacle of an earlier resize does not prevent a smaller one', () => {
  assert.deepEqual(steps(raised({ asked: amounts('1Ti'), obstacle: 'no room' })), Array(3).fill('resizePod'));
});

test('a resize that gets no answer restarts the pods after a minute of watching', () => {
  const waiting = raised({ asked: LARGE });
  const later = { ...waiting, status: decide(waiting).status, nowMs: NOW_MS + 60_000 };
  assert.deepEqual(steps(later), ['deletePod']);
  assert.deepEqual(steps({ ...later, watchedSinceMs: NOW_MS + 30_000 }), []);
});
