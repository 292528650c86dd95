import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import {
  answering,
  idOf,
  notBootstrapped,
  OTHER_CLUSTER,
  NEW_REPLICA_ID,
  volumeExample,
  withReplicas,
  UNJOINED,
} from '../../../testing/observed-example.ts';
import { NO_STATUS } from '../../../testing/world.ts';
import { decide } from '../decide.ts';
import type { Observed } from '../observed.ts';
import { proposeBootstrap } from './bootstrap.ts';

suite('proposeBootstrap()', () => {
  test('waits for a pod whose volume is being deleted', () => {
    const volumes = [0, 1, 2].map((ordinal) =>
      volumeExample(ordinal, { clusterId: undefined, replicaId: undefined, deleting: ordinal === 1 }),
    );
    assert.match(proposeBootstrap(notBootstrapped(3, { volumes }))?.message ?? '', /^waiting for demo-1/);
  });

  test('bootstraps with the pods of the spec, although others are unjoined, too', () => {
    const bigger = withReplicas(3, notBootstrapped(5));
    const recorded = { ...NO_STATUS, bootstrap: { clusterId: OTHER_CLUSTER, seed: idOf(0) } };
    const [action] = proposeBootstrap({ ...bigger, status: recorded })?.actions ?? [];
    assert.ok(action?.kind === 'bootstrap');
    assert.deepEqual(
      action.initialMembers.map(({ pod }) => pod),
      ['demo-0', 'demo-1', 'demo-2'],
    );
  });

  test('chooses the lowest ordinal as the seed, in whatever order the volumes are', () => {
    const volumes = [4, 2, 0].map((ordinal) =>
      volumeExample(ordinal, { clusterId: undefined, replicaId: undefined }),
    );
    const [action] = proposeBootstrap(notBootstrapped(5, { volumes }))?.actions ?? [];
    assert.ok(action?.kind === 'recordBootstrap');
    assert.equal(action.intent.seed, idOf(0));
  });

  test('waits while a replica is a candidate or belongs to a cluster', () => {
    assert.deepEqual(
      proposeBootstrap(answering(notBootstrapped(), { 1: { role: 'candidate' } }))?.actions,
      [],
    );
    assert.deepEqual(
      proposeBootstrap(answering(notBootstrapped(), { 1: { cluster: OTHER_CLUSTER } }))?.actions,
      [],
    );
  });

  const removed = { replicaId: undefined, removedReplicaId: idOf(4) };
  const empty = { clusterId: undefined, replicaId: undefined };
  const leftover: Observed = {
    ...notBootstrapped(),
    volumes: [...[0, 1, 2].map((ordinal) => volumeExample(ordinal, empty)), volumeExample(4, removed)],
  };

  test('asks for help if only volumes of removed replicas are left', () => {
    const step = proposeBootstrap(leftover);
    assert.deepEqual([step?.reason, step?.needsPerson, step?.actions], ['NoMemberLeft', true, []]);
    assert.match(step?.message ?? '', /delete the claims data-demo-4 and the pods demo-4/);
    const { status, events } = decide(leftover);
    assert.equal(status.conditions.find(({ type }) => type === 'Degraded')?.reason, 'NoMemberLeft');
    assert.deepEqual(
      events.map(({ reason }) => reason),
      ['NoMemberLeft'],
    );
    assert.deepEqual(decide({ ...leftover, status }).events, []);
  });

  test('asks for help if all annotated volumes are empty', () => {
    const wiped = { ...notBootstrapped(), volumes: [0, 1, 2].map((ordinal) => volumeExample(ordinal)) };
    assert.equal(proposeBootstrap(wiped)?.reason, 'NoMemberLeft');
  });

  test('waits while any volume may hold a member', () => {
    const waiting = [
      answering(leftover, { 1: undefined }),
      { ...leftover, volumes: [...leftover.volumes, volumeExample(3)] },
      { ...leftover, volumes: [volumeExample(4, { ...removed, replicaId: idOf(4) })] },
    ];
    for (const observed of waiting) {
      const step = proposeBootstrap(observed);
      assert.deepEqual([step?.reason, step?.needsPerson], ['WaitingForKeptVolumes', undefined]);
    }
  });

  test('asks for help if the seed lost its volume', () => {
    const recorded = { ...NO_STATUS, bootstrap: { clusterId: OTHER_CLUSTER, seed: idOf(0) } };
    const lost = answering(notBootstrapped(3, { status: recorded }), {
      0: { ...UNJOINED, id: NEW_REPLICA_ID },
    });
    assert.equal(proposeBootstrap(lost)?.needsPerson, true);
    assert.equal(decide(lost).status.conditions.find(({ type }) => type === 'Degraded')?.reason, 'SeedLost');
  });
});
