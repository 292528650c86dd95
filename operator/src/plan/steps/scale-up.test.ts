import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import {
  answering,
  CLUSTER,
  healthy,
  idOf,
  kindsOf,
  memberExample,
  OTHER_CLUSTER,
  NEW_REPLICA_ID,
  withMembers,
  withPods,
  withReplicas,
  viewExample,
  UNJOINED,
} from '../../../testing/observed-example.ts';
import type { Observed } from '../observed.ts';
import { addLearner, promote } from './scale-up.ts';

const zero = memberExample(0);
const one = memberExample(1);
const two = memberExample(2);
const behind = (ordinal: number) => memberExample(ordinal, { lagSlots: 900 });

const grown = (members = [zero, one]): Observed =>
  answering(withMembers(withReplicas(4, healthy(4)), members), {
    2: { ...UNJOINED, id: NEW_REPLICA_ID },
    3: { ...UNJOINED, id: 'e'.repeat(12) },
  });
const joins = (observed: Observed): string | undefined => {
  const [action] = addLearner(observed, viewExample(observed))?.actions ?? [];
  return action?.kind === 'addLearner' ? `${action.pod} ${action.id}` : undefined;
};
const promoted = (members: ReturnType<typeof memberExample>[]): string[] => {
  const observed = withMembers(healthy(4), members);
  return kindsOf(promote(observed, viewExample(observed))?.actions);
};
suite('addLearner() and promote()', () => {
  test('add one replica at a time, the lowest ordinal first', () => {
    assert.equal(joins(grown()), `demo-2 ${NEW_REPLICA_ID}`);
    const learning = memberExample(2, { id: NEW_REPLICA_ID, voter: false, lagSlots: 900 });
    const busy = answering(grown([zero, one, learning]), { 2: { cluster: CLUSTER, leader: idOf(0) } });
    assert.equal(joins(busy), undefined);
  });

  test('do not wait for a learner that is down or lost its volume', () => {
    const down = memberExample(2, { voter: false, connected: false });
    assert.equal(joins(answering(grown([zero, one, down]), { 2: undefined })), `demo-3 ${'e'.repeat(12)}`);
    const lost = memberExample(2, { voter: false });
    assert.equal(joins(grown([zero, one, lost])), `demo-3 ${'e'.repeat(12)}`);
  });

  test('skip pods that may not join', () => {
    const next = `demo-3 ${'e'.repeat(12)}`;
    assert.equal(joins(withPods(grown(), { 2: { deleting: true } })), next);
    assert.equal(joins(answering(grown(), { 2: { cluster: OTHER_CLUSTER } })), next);
    assert.equal(joins(answering(grown(), { 0: { removed: [NEW_REPLICA_ID] } })), next);
    assert.equal(joins(answering(grown(), { 2: undefined })), next);
    assert.equal(joins({ ...grown(), pods: grown().pods.filter(({ ordinal }) => ordinal !== 2) }), next);
    assert.equal(joins(answering(grown(), { 2: { cluster: CLUSTER } })), `demo-2 ${NEW_REPLICA_ID}`);
  });

  test('name the pod that they wait for', () => {
    const silent = answering(grown(), { 2: undefined, 3: undefined });
    assert.match(addLearner(silent, viewExample(silent))?.message ?? '', /^waiting for demo-2/);
    assert.equal(addLearner(healthy(), viewExample(healthy())), undefined);
  });

  test('do not promote a surplus learner, or one whose predecessor is still a member', () => {
    const learner = memberExample(2, { voter: false });
    const members = [zero, one, learner];
    const stays = withMembers(healthy(), members);
    assert.deepEqual(kindsOf(promote(stays, viewExample(stays))?.actions), ['promote']);
    const goes = withReplicas(2, stays);
    assert.equal(promote(goes, viewExample(goes)), undefined);
    const twin = withMembers(answering(healthy(), { 2: { id: NEW_REPLICA_ID } }), [
      zero,
      one,
      two,
      memberExample(2, { id: NEW_REPLICA_ID, voter: false }),
    ]);
    assert.equal(promote(twin, viewExample(twin)), undefined);
  });

  test('promote a learner only if a quorum that includes it has caught up', () => {
    const learner = memberExample(3, { voter: false });
    // With four voters, the quorum is three: two existing voters and the new one.
    assert.deepEqual(promoted([zero, one, behind(2), learner]), ['promote']);
    assert.deepEqual(promoted([zero, behind(1), behind(2), learner]), []);
    // With three voters, the quorum is two.
    assert.deepEqual(promoted([zero, behind(1), learner]), ['promote']);
    assert.deepEqual(promoted([behind(0), behind(1), learner]), []);
  });
});
