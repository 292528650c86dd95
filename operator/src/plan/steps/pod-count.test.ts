import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import {
  answering,
  healthy,
  memberExample,
  withMembers,
  withReplicas,
  notBootstrapped,
} from '../../../testing/observed-example.ts';
import { clusterStateOf } from '../cluster-state.ts';
import { podCountOf } from './pod-count.ts';

const counted = (changeUnderWay: boolean | undefined): number => {
  const left = withMembers(withReplicas(1, { ...healthy(), volumes: [] }), [memberExample(0)]);
  const observed = answering(left, { 0: { changeUnderWay } });
  return podCountOf(clusterStateOf(observed));
};
suite('podCountOf()', () => {
  test('keeps the pods of members without annotated volumes', () => {
    const grown = withReplicas(1, { ...healthy(), volumes: [] });
    assert.equal(podCountOf(clusterStateOf(grown)), 3);
  });

  test('removes no pod during a change of members', () => {
    assert.deepEqual([counted(true), counted(undefined), counted(false)], [3, 3, 1]);
  });

  test('counts the members that a replica reports while there is no leader', () => {
    const members = [0, 1, 2, 3, 4].map((ordinal) => memberExample(ordinal));
    const alone = { ...withReplicas(3, healthy(3)), statefulSet: undefined, volumes: [] };
    const observed = answering(withMembers(alone, members), { 0: undefined, 1: undefined });
    assert.equal(podCountOf(clusterStateOf(observed)), 5);
    assert.equal(podCountOf({ ...clusterStateOf(observed), clusterId: undefined }), 3);
  });

  test('ignores members that unjoined replicas report', () => {
    const confused = answering(
      withReplicas(3, { ...notBootstrapped(), statefulSet: undefined, volumes: [] }),
      {
        0: { members: [memberExample(6)] },
      },
    );
    assert.equal(podCountOf(clusterStateOf(confused)), 3);
  });
});
