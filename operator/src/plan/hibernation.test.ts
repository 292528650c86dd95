import assert from 'node:assert/strict';
import { test } from 'node:test';
import { healthy, kindsOf, notBootstrapped } from '../../testing/observed-example.ts';
import { withHealth } from './conditions/health.ts';
import { decide } from './decide.ts';
import type { Observed } from './observed.ts';

function hibernated(observed: Observed, restores = false): Observed {
  const spec = { ...observed.spec, hibernated: true, restores };
  return { ...observed, spec, pods: [], reports: new Map(), statefulSet: undefined };
}

function conditionText(observed: Observed, type: string): string {
  const found = withHealth(decide(observed).status, observed).conditions.find((each) => each.type === type);
  return `${found?.status} ${found?.reason}: ${found?.message}`;
}

test('a cluster is restored before it hibernates, and is not ready until then', () => {
  const empty = hibernated(notBootstrapped(3, { volumes: [] }), true);
  assert.deepEqual(kindsOf(decide(empty).actions), ['startRestore']);
  assert.match(conditionText(empty, 'Hibernated'), /^False Postponed: .*restore/);
  assert.match(conditionText(empty, 'Ready'), /^False Restoring/);
  const restored: Observed = {
    ...empty,
    status: { ...empty.status, restore: { phase: 'Completed', message: '' } },
  };
  assert.equal(decide(restored).podCount, 0);
  assert.match(conditionText(restored, 'Ready'), /^True Hibernated/);
});

test('a hibernated cluster that loses the volume of a voter is degraded', () => {
  const whole = hibernated({ ...healthy(), status: decide(healthy()).status });
  assert.match(conditionText(whole, 'Ready'), /^True Hibernated/);
  const damaged = { ...whole, volumes: whole.volumes.slice(1) };
  assert.match(conditionText(damaged, 'Degraded'), /^True VoterMissing: .*: demo-0\./);
  assert.match(conditionText(damaged, 'Ready'), /^False VoterMissing/);
});
