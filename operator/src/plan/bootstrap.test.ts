import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import {
  answering,
  CLUSTER,
  UNJOINED,
  healthy,
  idOf,
  notBootstrapped,
  OTHER_CLUSTER,
  podExample,
  NEW_REPLICA_ID,
  volumeExample,
  withPods,
} from '../../testing/observed-example.ts';
import { NO_STATUS } from '../../testing/world.ts';
import { decide } from './decide.ts';
import type { Observed } from './observed.ts';

const kinds = (observed: Observed): string[] => decide(observed).actions.map(({ kind }) => kind);
const progressing = (observed: Observed) =>
  decide(observed).status.conditions.find(({ type }) => type === 'Progressing');
const recorded = { ...NO_STATUS, bootstrap: { clusterId: OTHER_CLUSTER, seed: idOf(0) } };

suite('decide() bootstraps a cluster once:', () => {
  test('it first records the cluster id and the seed, and does nothing else', () => {
    const { actions, status } = decide(notBootstrapped());
    assert.deepEqual(actions, [
      { kind: 'recordBootstrap', intent: { clusterId: OTHER_CLUSTER, seed: idOf(0) } },
    ]);
    assert.deepEqual(status.bootstrap, { clusterId: OTHER_CLUSTER, seed: idOf(0) });
    assert.equal(status.clusterId, undefined);
  });

  test('then the seed bootstraps the cluster with all pods', () => {
    const initialMembers = [0, 1, 2].map((ordinal) => ({ id: idOf(ordinal), pod: `demo-${ordinal}` }));
    assert.deepEqual(decide(notBootstrapped(3, { status: recorded })).actions, [
      {
        kind: 'bootstrap',
        pod: 'demo-0',
        clusterId: OTHER_CLUSTER,
        seed: idOf(0),
        initialMembers,
        version: 8,
      },
    ]);
  });

  const refused: [string, Observed, string][] = [
    ['while a pod does not answer', answering(notBootstrapped(), { 2: undefined }), 'WaitingForPods'],
    [
      'while a pod is being deleted',
      withPods(notBootstrapped(), { 1: { deleting: true } }),
      'WaitingForPods',
    ],
    [
      'while a volume is being deleted',
      {
        ...notBootstrapped(),
        volumes: [volumeExample(0, { clusterId: undefined, replicaId: undefined, deleting: true })],
      },
      'WaitingForPods',
    ],
    [
      'while two pods answer with the same id',
      answering(notBootstrapped(), { 1: { ...UNJOINED, id: idOf(0) } }),
      'WaitingForPods',
    ],
    [
      'while a volume is annotated with a cluster, although all replicas are unjoined',
      notBootstrapped(3, { volumes: [volumeExample(0, { replicaId: undefined })] }),
      'NoMemberLeft',
    ],
    [
      'while the pod of a volume that is annotated with a cluster does not answer',
      answering(notBootstrapped(3, { volumes: [volumeExample(0, { replicaId: undefined })] }), {
        0: undefined,
      }),
      'WaitingForKeptVolumes',
    ],
    [
      'while the pod of a surplus volume has not answered',
      notBootstrapped(3, { volumes: [volumeExample(4, { clusterId: undefined, replicaId: undefined })] }),
      'WaitingForPods',
    ],
    [
      'while the cluster waits for a backup',
      notBootstrapped(3, { awaitRestore: 'demo' }),
      'WaitingForRestore',
    ],
    [
      'with another seed after the first one has lost its volume',
      answering(notBootstrapped(3, { status: recorded }), { 0: { ...UNJOINED, id: NEW_REPLICA_ID } }),
      'SeedLost',
    ],
  ];
  for (const [name, observed, reason] of refused) {
    test(`not ${name}`, () => {
      assert.deepEqual(kinds(observed), []);
      assert.equal(progressing(observed)?.reason, reason);
    });
  }

  test('a surplus volume gets a pod, so that its replica can answer', () => {
    const volumes = [volumeExample(4, { clusterId: undefined, replicaId: undefined })];
    assert.equal(decide(notBootstrapped(3, { volumes })).podCount, 5);
  });

  test('the cluster of running replicas is adopted if the status is empty', () => {
    const { status, actions } = decide(healthy(3, { status: NO_STATUS }));
    assert.equal(status.clusterId, CLUSTER);
    assert.equal(status.bootstrap, undefined);
    assert.deepEqual(actions, []);
  });

  test('no second cluster is bootstrapped if the first one no longer answers', () => {
    const lost = answering(notBootstrapped(3, { status: { ...recorded, clusterId: OTHER_CLUSTER } }), {});
    assert.deepEqual(kinds(lost), []);
  });

  test('with data of two clusters, the operator changes nothing and reports it', () => {
    const observed = answering(healthy(3, { status: NO_STATUS }), { 2: { cluster: OTHER_CLUSTER } });
    const { actions, status } = decide(observed);
    assert.deepEqual(actions, []);
    const degraded = status.conditions.find(({ type }) => type === 'Degraded');
    assert.equal(degraded?.reason, 'ClusterIdMismatch');
    assert.match(degraded?.message ?? '', new RegExp(`${CLUSTER}, ${OTHER_CLUSTER}`));
  });

  test('a cluster that is paused, deleted or has an invalid spec stays unchanged', () => {
    for (const change of [
      { spec: { ...healthy().spec, paused: true } },
      { deleting: true },
      { faults: ['no'] },
    ]) {
      const { actions, podCount } = decide(notBootstrapped(3, change));
      assert.deepEqual([actions, podCount], [[], undefined]);
    }
  });

  test('all pods are created at once', () => {
    assert.equal(
      decide(notBootstrapped(3, { pods: [], volumes: [], reports: new Map(), statefulSet: undefined }))
        .podCount,
      3,
    );
    assert.equal(podExample(0).name, 'demo-0');
  });
});
