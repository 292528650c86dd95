import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { healthy, withPods, ledBy, viewExample } from '../../../testing/observed-example.ts';
import type { Observed } from '../observed.ts';
import { isLeaderReachable, labelLeader } from './leader-label.ts';
import { servingPods } from './serving-label.ts';

const reachable = (observed: Observed, led = true): boolean =>
  isLeaderReachable(observed, servingPods(observed, []), led ? viewExample(observed) : undefined);
suite("the leader's label", () => {
  test('is added to the new leader before it is removed from the old one', () => {
    const observed = ledBy(2, healthy());
    assert.deepEqual(
      labelLeader(observed, viewExample(observed)).map(
        (action) => action.kind === 'labelLeader' && [action.pod.name, action.leads],
      ),
      [
        ['demo-2', true],
        ['demo-0', false],
      ],
    );
  });

  test('stays on a pod that is being deleted only while that pod is ready', () => {
    const observed = withPods(ledBy(2, healthy()), { 0: { deleting: true } });
    assert.equal(labelLeader(observed, viewExample(observed)).length, 1);
    const stuck = withPods(observed, { 0: { ready: false }, 2: { labelledLeader: true } });
    assert.partialDeepStrictEqual(labelLeader(stuck, viewExample(stuck)), [
      { pod: { name: 'demo-0' }, leads: false },
    ]);
  });

  test('counts only on a ready pod', () => {
    assert.equal(reachable(healthy()), true);
    assert.equal(reachable(withPods(healthy(), { 0: { ready: false } })), false);
    assert.equal(reachable(withPods(healthy(), { 0: { deleting: true } })), false);
    assert.equal(reachable(healthy(), false), true);
    assert.equal(reachable(withPods(healthy(), { 0: { labelledLeader: false } }), false), false);
  });
});
