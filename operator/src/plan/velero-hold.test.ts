import assert from 'node:assert/strict';
import { test } from 'node:test';
import { healthy, kindsOf, withPods } from '../../testing/observed-example.ts';
import { decide } from './decide.ts';
import type { Observed } from './observed.ts';

const awaiting = (pod: string, observed: Observed): Observed => ({ ...observed, podsAwaitingVelero: [pod] });

test('an outdated pod is not restarted while Velero fills a volume', () => {
  const observed = withPods(healthy(), { 2: { revision: 'old', ready: false, running: false } });
  assert.deepEqual(
    kindsOf(decide(observed).actions).filter((kind) => kind === 'deletePod'),
    ['deletePod'],
  );
  const { actions, status } = decide(awaiting('demo-2', observed));
  assert.ok(!kindsOf(actions).includes('deletePod'));
  const progressing = status.conditions.find(({ type }) => type === 'Progressing');
  assert.equal(progressing?.reason, 'WaitingForVelero');
  assert.match(progressing.message, /the volumes of demo-2/);
});

test('hibernation does not stop a pod whose volume Velero fills', () => {
  const running = healthy();
  const observed = { ...running, spec: { ...running.spec, hibernated: true } };
  assert.equal(decide(observed).podCount, 0);
  assert.equal(decide(awaiting('demo-2', observed)).podCount, 3);
  assert.equal(decide(awaiting('demo-archiver-1', observed)).podCount, 0);
});

test('a restored pod beyond the number of replicas stays', () => {
  assert.equal(decide(awaiting('demo-4', healthy())).podCount, 5);
});
