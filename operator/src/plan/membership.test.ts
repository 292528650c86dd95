import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import {
  answering,
  CLUSTER,
  UNJOINED,
  healthy,
  idOf,
  memberExample,
  NOW_MS,
  podExample,
  reportExample,
  NEW_REPLICA_ID,
  volumeExample,
  withMembers,
  withPods,
} from '../../testing/observed-example.ts';
import type { Action } from './decision.ts';
import { decide } from './decide.ts';
import type { Observed } from './observed.ts';
import { viewOf } from './cluster-view.ts';

const actions = (observed: Observed): readonly Action[] => decide(observed).actions;
const reason = (observed: Observed): string | undefined =>
  decide(observed).status.conditions.find(({ type }) => type === 'Progressing')?.reason;
const deletes = (observed: Observed): string[] =>
  actions(observed).flatMap((action) =>
    action.kind === 'deletePod' ? [`${action.pod.name} ${action.why}`] : [],
  );
const OLD = { revision: 'old' };
const BROKEN = { ready: false, running: false, waitingReason: 'ImagePullBackOff' };
const three = [0, 1, 2].map((ordinal) => memberExample(ordinal));
/** With another `spec.replicas`. */
const withReplicas = (replicas: number, observed: Observed): Observed => ({
  ...observed,
  spec: { ...observed.spec, replicas },
});
/** demo-1 runs a different replica from the member that has its address. */
const volumeLost = answering(healthy(), { 1: { ...UNJOINED, id: NEW_REPLICA_ID } });
const newReplica = memberExample(1, { id: NEW_REPLICA_ID, voter: false });

test('a healthy cluster stays unchanged', () => {
  assert.deepEqual(actions(healthy()), []);
  assert.equal(reason(healthy()), 'AsAskedFor');
});

suite('viewOf() trusts a leader', () => {
  const cases: [string, Observed, boolean][] = [
    ['that all confirm', healthy(), true],
    ['that a quorum confirms', answering(healthy(), { 2: undefined }), true],
    ['not without a quorum of answers', answering(healthy(), { 1: undefined, 2: undefined }), false],
    [
      'not when a quorum follows another leader',
      answering(healthy(), { 1: { leader: idOf(2) }, 2: { leader: idOf(2) } }),
      false,
    ],
    [
      'not when its followers have promised a higher ballot',
      answering(healthy(), { 1: { promised: `8.${idOf(2)}` }, 2: { promised: `8.${idOf(2)}` } }),
      false,
    ],
    ['not of another cluster', answering(healthy(), { 0: { cluster: 'e'.repeat(32) } }), false],
  ];
  for (const [name, observed, believed] of cases) {
    test(name, () => assert.equal(viewOf(observed, CLUSTER) !== undefined, believed));
  }
});

suite('decide() restarts outdated pods:', () => {
  const outdated = withPods(healthy(), { 0: OLD, 1: OLD, 2: OLD });
  const cases: [string, Observed, string[]][] = [
    ['a follower first, the highest ordinal', outdated, ['demo-2 Outdated']],
    [
      'a broken pod before all others',
      withPods(
        answering(withMembers(outdated, [three[0]!, memberExample(1, { connected: false }), three[2]!]), {
          1: undefined,
        }),
        { 1: { ...OLD, ...BROKEN } },
      ),
      ['demo-1 Broken'],
    ],
    [
      'no pod that merely does not answer the operator',
      answering(outdated, { 1: undefined, 2: undefined }),
      [],
    ],
    [
      'none while a restarted pod has not caught up',
      answering(withPods(healthy(), { 0: OLD, 1: OLD }), { 2: { ready: false } }),
      [],
    ],
    [
      'none while a restarted pod is not ready',
      withPods(healthy(), { 0: OLD, 1: OLD, 2: { ready: false } }),
      [],
    ],
    [
      'an unready pod before the others',
      withPods(outdated, { 1: { ...OLD, ready: false } }),
      ['demo-1 Outdated'],
    ],
    ['none while a voter is being deleted', withPods(outdated, { 2: { ...OLD, deleting: true } }), []],
    [
      'a voter that has not caught up first, to keep the quorum',
      withPods(withMembers(healthy(), [three[0]!, three[1]!, memberExample(2, { lagSlots: 65 })]), {
        1: OLD,
        2: OLD,
        0: OLD,
      }),
      ['demo-2 Outdated'],
    ],
    ['none with the update strategy OnDelete', { ...outdated, spec: { ...outdated.spec, rolls: false } }, []],
    [
      'none before the StatefulSet has the current template',
      { ...outdated, statefulSet: { ...outdated.statefulSet!, current: false } },
      [],
    ],
    ['the only replica of a cluster of one', withPods(healthy(1), { 0: OLD }), ['demo-0 Outdated']],
    [
      'the leader after failed transfers',
      { ...withPods(healthy(), { 0: OLD }), transferFailures: 3 },
      ['demo-0 Outdated'],
    ],
  ];
  for (const [name, observed, wanted] of cases) test(name, () => assert.deepEqual(deletes(observed), wanted));

  test('the leader last, after it has transferred leadership', () => {
    assert.deepEqual(actions(withPods(healthy(), { 0: OLD })), [
      { kind: 'transfer', leaderPod: 'demo-0', to: idOf(1) },
    ]);
  });

  test('with a warning about the outage if there is only one replica', () => {
    assert.deepEqual(
      decide(withPods(healthy(1), { 0: OLD }))
        .events.map((event) => event.reason)
        .slice(0, 1),
      ['RollIsOutage'],
    );
  });

  const leaderless = (sinceMs: number): Observed => {
    const candidates = answering(withPods(healthy(), { 0: OLD, 1: OLD, 2: OLD }), {
      0: { role: 'candidate', leader: undefined },
      1: { leader: undefined },
      2: { leader: undefined },
    });
    const condition = {
      type: 'QuorumAvailable',
      status: 'False',
      reason: 'NoLeader',
      message: '',
      observedGeneration: 1,
      sinceMs,
    } as const;
    return { ...candidates, status: { ...candidates.status, conditions: [condition] } };
  };
  test('without a leader, only after 30 s', () => {
    assert.deepEqual(deletes(leaderless(NOW_MS - 29_000)), []);
    assert.deepEqual(deletes(leaderless(NOW_MS - 30_000)), ['demo-2 Outdated']);
  });
});

const learning = (lagSlots: number): Observed =>
  withMembers(healthy(), [three[0]!, three[1]!, memberExample(2, { voter: false, lagSlots })]);
const led = (ordinal: number) =>
  ordinal === 2 ? { role: 'leader' as const } : { role: 'follower' as const };

const silentOf = (observed: Observed): Observed => answering(observed, { 0: { changeUnderWay: undefined } });

suite('decide() adds and removes members:', () => {
  test('an unjoined replica joins as a learner', () => {
    const grown = { ...withReplicas(3, healthy(2)), pods: [0, 1, 2].map((ordinal) => podExample(ordinal)) };
    const observed = answering(grown, { 2: { ...UNJOINED, id: NEW_REPLICA_ID } });
    assert.deepEqual(actions(observed), [
      { kind: 'addLearner', leaderPod: 'demo-0', id: NEW_REPLICA_ID, pod: 'demo-2' },
    ]);
  });

  test('a removed replica does not join', () => {
    const grown = { ...withReplicas(3, healthy(2)), pods: [0, 1, 2].map((ordinal) => podExample(ordinal)) };
    const observed = answering(grown, {
      2: { ...UNJOINED, id: NEW_REPLICA_ID },
      0: { removed: [NEW_REPLICA_ID] },
    });
    assert.deepEqual(
      actions(observed).map(({ kind }) => kind),
      ['deletePod'],
    );
    assert.deepEqual(decide(observed).orders.removedReplicas, [NEW_REPLICA_ID]);
  });

  test('a learner is promoted after it has caught up', () => {
    assert.deepEqual(actions(learning(65)), []);
    assert.equal(reason(learning(65)), 'CatchingUp');
    assert.deepEqual(actions(learning(64)), [{ kind: 'promote', leaderPod: 'demo-0', id: idOf(2) }]);
  });

  const takenOut = [1, 2].map((ordinal) => ({
    kind: 'labelServing',
    pod: { name: `demo-${ordinal}`, uid: `pod-${ordinal}` },
    serves: false,
  }));

  test('the highest ordinal is removed first, after its clients have left', () => {
    assert.deepEqual(actions(withReplicas(1, healthy())), [
      ...takenOut,
      { kind: 'disconnectClients', pod: 'demo-2' },
      { kind: 'removeMember', leaderPod: 'demo-0', id: idOf(2) },
    ]);
    assert.equal(decide(withReplicas(1, healthy())).podCount, 3);
  });

  test('a voter stays while the quorum needs it', () => {
    const observed = withMembers(withReplicas(1, healthy()), [
      three[0]!,
      memberExample(1, { lagSlots: 65 }),
      three[2]!,
    ]);
    assert.deepEqual(actions(observed), [
      ...takenOut,
      { kind: 'disconnectClients', pod: 'demo-1' },
      { kind: 'removeMember', leaderPod: 'demo-0', id: idOf(1) },
    ]);
    const worse = withMembers(withReplicas(1, healthy(2)), [three[0]!, memberExample(1, { lagSlots: 65 })]);
    assert.deepEqual(
      actions(worse).map(({ kind }) => kind),
      ['labelServing', 'disconnectClients', 'removeMember'],
    );
    const zero = withMembers(withReplicas(1, healthy()), [
      memberExample(0, { lagSlots: 65 }),
      three[1]!,
      three[2]!,
    ]);
    assert.deepEqual(actions(zero), takenOut);
  });

  test('a surplus leader transfers leadership to a remaining member', () => {
    const observed = withReplicas(1, {
      ...healthy(),
      reports: new Map(
        [0, 1, 2].map((ordinal) => [
          `demo-${ordinal}`,
          reportExample(ordinal, three, {
            ...led(ordinal),
            changeUnderWay: ordinal === 2 ? false : undefined,
            leader: idOf(2),
            ballot: `8.${idOf(2)}`,
            promised: `8.${idOf(2)}`,
            members: three,
          }),
        ]),
      ),
    });
    assert.deepEqual(
      actions(observed).filter(({ kind }) => kind !== 'labelLeader'),
      [...takenOut, { kind: 'transfer', leaderPod: 'demo-2', to: idOf(0) }],
    );
  });

  test('surplus pods stay until their volumes are annotated, since the volumes may be deleted with them', () => {
    const left = withMembers(withReplicas(1, healthy()), [three[0]!]);
    const { podCount, actions: marks } = decide(answering(left, { 1: undefined, 2: undefined }));
    assert.equal(podCount, 3);
    assert.deepEqual(
      marks.map((action) => action.kind === 'annotateVolume' && action.removedReplicaId),
      [idOf(1), idOf(2)],
    );
    const volumes = [
      volumeExample(0),
      ...[1, 2].map((ordinal) =>
        volumeExample(ordinal, { replicaId: undefined, removedReplicaId: idOf(ordinal) }),
      ),
    ];
    assert.equal(decide(answering({ ...left, volumes }, { 1: undefined, 2: undefined })).podCount, 1);
  });

  test('no pod is removed without a confirmed leader', () => {
    const observed = answering(withReplicas(1, healthy()), { 0: undefined, 1: undefined });
    assert.equal(decide(observed).podCount, 3);
  });

  test('during a change of members, no other change and no restart begins', () => {
    const busy: [string, Observed][] = [
      ['a surplus', withReplicas(1, healthy())],
      ['a learner', learning(0)],
      ['a lost volume', volumeLost],
      ['a directory of one that was removed', answering(healthy(), { 0: { removed: [idOf(2)] } })],
      ['an outdated pod', withPods(healthy(), { 2: OLD })],
    ];
    for (const [what, observed] of busy) {
      assert.notDeepEqual(actions(observed), [], what);
      const changing = answering(observed, { 0: { changeUnderWay: true } });
      assert.deepEqual(actions(changing), [], what);
      assert.equal(reason(changing), 'ChangingMembers', what);
    }
  });

  test('a leader of an older release, which cannot report changes of members, is updated first', () => {
    assert.deepEqual(actions(silentOf(withReplicas(1, healthy()))), []);
    assert.equal(reason(silentOf(healthy())), 'ChangingMembers');
    assert.deepEqual(deletes(silentOf(withPods(healthy(), { 0: OLD, 2: OLD }))), ['demo-2 Outdated']);
  });

  test('a removed voter that is still needed does not count as broken while it runs', () => {
    const left = withMembers(withReplicas(1, healthy(2)), [three[0]!]);
    const quiet = withPods(answering(left, { 1: undefined, 0: { changeUnderWay: true } }), {
      1: { ...OLD, ready: false },
    });
    assert.deepEqual(deletes(quiet), []);
    assert.deepEqual(deletes(withPods(quiet, { 1: { running: false } })), ['demo-1 Broken']);
  });

  test('lost pods never reduce the number of members', () => {
    const observed = answering({ ...healthy(), pods: [podExample(0), podExample(1)] }, { 2: undefined });
    assert.deepEqual(actions(observed), []);
    assert.equal(decide(observed).podCount, 3);
  });
});

suite('decide() replaces a lost volume:', () => {
  const steps: [string, Observed, Action[]][] = [
    [
      'the new replica joins',
      volumeLost,
      [{ kind: 'addLearner', leaderPod: 'demo-0', id: NEW_REPLICA_ID, pod: 'demo-1' }],
    ],
    [
      'the new replica catches up',
      withMembers(answering(volumeLost, { 1: { cluster: CLUSTER, leader: idOf(0), role: 'follower' } }), [
        ...three,
        { ...newReplica, lagSlots: 65 },
      ]),
      [],
    ],
    [
      'the old replica is removed',
      withMembers(
        answering(volumeLost, { 1: { cluster: CLUSTER, leader: idOf(0), role: 'follower', ready: true } }),
        [...three, newReplica],
      ),
      [{ kind: 'removeMember', leaderPod: 'demo-0', id: idOf(1) }],
    ],
    [
      'the new replica is promoted',
      withMembers(
        answering(volumeLost, { 1: { cluster: CLUSTER, leader: idOf(0), role: 'follower', ready: true } }),
        [three[0]!, newReplica, three[2]!],
      ),
      [{ kind: 'promote', leaderPod: 'demo-0', id: NEW_REPLICA_ID }],
    ],
  ];
  for (const [name, observed, wanted] of steps) {
    test(name, () =>
      assert.deepEqual(
        actions(observed).filter(({ kind }) => kind !== 'annotateVolume'),
        wanted,
      ),
    );
  }

  test('the old replica stays while the quorum needs it', () => {
    const members = [three[0]!, three[1]!, memberExample(2, { lagSlots: 65 }), newReplica];
    const observed = withMembers(
      answering(volumeLost, { 1: { cluster: CLUSTER, leader: idOf(0), role: 'follower', ready: true } }),
      members,
    );
    assert.deepEqual(
      actions(observed).filter(({ kind }) => kind !== 'annotateVolume'),
      [],
    );
  });
});
