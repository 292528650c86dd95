import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import {
  answering,
  healthy,
  ledBy,
  memberExample,
  withPods,
  withReplicas,
} from '../../../testing/observed-example.ts';
import { decide } from '../decide.ts';
import type { Observed } from '../observed.ts';

/** Each replica reports that it reaches exactly those with which it shares a group. */
function split(observed: Observed, ...groups: readonly (readonly number[])[]): Observed {
  const ordinals = observed.pods.map(({ ordinal }) => ordinal);
  const reports = ordinals.map((own) => {
    const reached = groups.filter((group) => group.includes(own)).flat();
    return [
      own,
      { members: ordinals.map((other) => memberExample(other, { connected: reached.includes(other) })) },
    ] as const;
  });
  return answering(observed, Object.fromEntries(reports));
}

function changes(observed: Observed): string[] {
  return decide(observed).actions.flatMap((action) =>
    action.kind === 'labelServing' ? [`${action.pod.name} ${action.serves ? 'in' : 'out'}`] : [],
  );
}

const OUT = { labelledServing: false };
const cutOff = split(healthy(), [0, 1], [2]);

suite('the serving label', () => {
  test('takes out the replicas that a quorum cannot reach, whether or not they answer the operator', () => {
    assert.deepEqual(changes(cutOff), ['demo-2 out']);
    assert.deepEqual(changes(answering(cutOff, { 2: undefined })), ['demo-2 out']);
    assert.deepEqual(changes(split(healthy(5), [0, 1], [2, 3, 4])), ['demo-0 out', 'demo-1 out']);
  });

  test('takes out no replica on the word of the operator or of a minority', () => {
    assert.deepEqual(changes(answering(healthy(), { 2: undefined })), []);
    assert.deepEqual(changes(split(healthy(), [0, 1], [1, 2])), []);
    assert.deepEqual(changes(answering(cutOff, { 1: undefined })), []);
    assert.deepEqual(changes(answering(cutOff, { 1: { cluster: 'e'.repeat(32) } })), []);
  });

  test('never takes out the last ready pod', () => {
    const last = withPods(cutOff, { 0: { ready: false }, 1: { deleting: true } });
    assert.deepEqual(changes(last), []);
    assert.deepEqual(changes(withPods(last, { 2: OUT })), ['demo-2 in']);
  });

  test('puts all replicas back when no quorum reports', () => {
    const out = withPods(cutOff, { 2: OUT });
    assert.deepEqual(changes(out), []);
    assert.deepEqual(changes({ ...out, reports: new Map() }), ['demo-2 in']);
    assert.deepEqual(changes(answering(split(out, [0], [1], [2]), { 2: undefined })), ['demo-2 in']);
  });

  test('keeps a replica out during an election', () => {
    const electing = { role: 'candidate', leader: undefined } as const;
    assert.deepEqual(changes(answering(withPods(cutOff, { 2: OUT }), { 0: electing, 1: electing })), []);
  });

  test('is on a pod that is not ready, which must return without the operator', () => {
    assert.deepEqual(changes(withPods(cutOff, { 2: { ...OUT, ready: false } })), ['demo-2 in']);
  });

  test('puts a replica back before it takes another out', () => {
    assert.deepEqual(changes(split(withPods(healthy(), { 2: OUT }), [0, 2], [1])), [
      'demo-2 in',
      'demo-1 out',
    ]);
  });

  test('leaves neither the Service of the leader nor that for reads without a pod', () => {
    const { leaderKnown, servingFollowers } = decide(split(ledBy(1, healthy()), [0], [1, 2]));
    assert.equal(leaderKnown, false, 'only the pod that is cut off has the leader label yet');
    assert.deepEqual(servingFollowers, ['demo-2']);
  });

  test("keeps a stopping pod with the leader's label from getting connections once the operator knows of it", () => {
    const moved = withPods(ledBy(1, healthy()), {
      0: { labelledLeader: false },
      1: { labelledLeader: true },
    });
    assert.equal(decide(moved).leaderKnown, true);
    assert.equal(decide(withPods(moved, { 0: { labelledLeader: true, deleting: true } })).leaderKnown, false);
  });

  test('takes out the pods that a scale-down removes, unless no other pod serves', () => {
    const shrinking = withReplicas(1, healthy());
    assert.deepEqual(changes(shrinking), ['demo-1 out', 'demo-2 out']);
    assert.deepEqual(changes(withPods(shrinking, { 0: { ready: false } })), []);
    assert.deepEqual(changes(split(ledBy(1, shrinking), [0], [1, 2])), ['demo-0 out']);
  });

  test('agrees with the status', () => {
    const { readyReplicas, members } = decide(cutOff).status;
    assert.equal(readyReplicas, 2);
    assert.deepEqual(
      members.map(({ ready }) => ready),
      [true, true, false],
    );
  });

  test('is reviewed soon while a silent pod gets clients', () => {
    assert.equal(decide(answering(healthy(), { 2: undefined })).requeueAfterMs, 500);
    assert.ok(decide(answering(withPods(cutOff, { 2: OUT }), { 2: undefined })).requeueAfterMs > 500);
  });
});
