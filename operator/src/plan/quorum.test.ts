import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import {
  answering,
  CLUSTER,
  UNJOINED,
  healthy,
  notBootstrapped,
  NOW_MS,
  OTHER_CLUSTER,
  podExample,
  withLostQuorum,
  NEW_REPLICA_ID,
  volumeExample,
  withPods,
} from '../../testing/observed-example.ts';
import { decide } from './decide.ts';
import type { Condition } from './decision.ts';
import type { Observed, ObservedVolume, RecordedStatus } from './observed.ts';

const condition = (observed: Observed, type: string): Condition => {
  const found = decide(observed).status.conditions.find((each) => each.type === type);
  assert.ok(found);
  return found;
};
const said = (observed: Observed, type: string): string => {
  const { status, reason } = condition(observed, type);
  return `${status} ${reason}`;
};
const DOWN = { running: false, ready: false, waitingReason: 'CrashLoopBackOff' };
const CANDIDATE = { role: 'candidate', leader: undefined } as const;
/** Two of three voters are gone: one lost its volume, one does not run. */
const lost = withPods(
  answering(healthy(), { 0: CANDIDATE, 1: { ...UNJOINED, id: NEW_REPLICA_ID }, 2: undefined }),
  { 2: DOWN },
);
const recorded = (observed: Observed, changes: Partial<RecordedStatus>): Observed => ({
  ...observed,
  status: { ...observed.status, ...changes },
});

suite('QuorumAvailable', () => {
  test('links to the manual in its message and in its event', () => {
    const observed = { ...lost, documentation: 'https://example.com/docs' };
    const link = /see https:\/\/example\.com\/docs\/kubernetes\/operator\.md#when-the-quorum-is-lost$/;
    assert.match(condition(observed, 'QuorumAvailable').message, link);
    assert.match(decide(observed).events[0]?.message ?? '', link);
  });

  const cases: [string, Observed, string][] = [
    ['is true while a quorum follows a leader', healthy(), 'True QuorumFollowsLeader'],
    [
      'is true when two of three voters follow a leader that does not answer the operator',
      answering(healthy(), { 0: undefined }),
      'True QuorumFollowsLeader',
    ],
    ['is false before the cluster is bootstrapped', notBootstrapped(), 'False NotFounded'],
    ['is false when the remaining voters are not a quorum', lost, 'False QuorumLost'],
    [
      'is unknown when too few answer, though their pods run',
      answering(healthy(), { 0: undefined, 1: undefined, 2: CANDIDATE }),
      'Unknown NoAnswer',
    ],
    [
      'is unknown during an election',
      answering(healthy(), { 0: CANDIDATE, 1: CANDIDATE, 2: CANDIDATE }),
      'Unknown Electing',
    ],
  ];
  for (const [name, observed, wanted] of cases)
    test(name, () => assert.equal(said(observed, 'QuorumAvailable'), wanted));

  test('is not lost while the seed has not contacted the other initial members', () => {
    const founding = answering(healthy(), { 0: CANDIDATE, 1: UNJOINED, 2: UNJOINED });
    assert.equal(said(founding, 'QuorumAvailable'), 'Unknown Electing');
  });

  test('is false when an election does not end', () => {
    const electing = {
      type: 'QuorumAvailable',
      status: 'Unknown',
      reason: 'Electing',
      message: '',
      observedGeneration: 1,
      sinceMs: NOW_MS - 5_000,
    } as const;
    const observed = answering(healthy(), { 0: CANDIDATE, 1: CANDIDATE, 2: CANDIDATE });
    assert.equal(said(recorded(observed, { conditions: [electing] }), 'QuorumAvailable'), 'False NoLeader');
  });

  test('counts the voters in the status if no replica answers', () => {
    const silent = withPods({ ...healthy(), reports: new Map() }, { 1: DOWN, 2: DOWN });
    assert.equal(said(silent, 'QuorumAvailable'), 'False QuorumLost');
  });

  test('a lost quorum causes one event and no action', () => {
    const { events, actions, status } = decide(lost);
    assert.deepEqual(actions, []);
    assert.deepEqual(
      events.map(({ reason }) => reason),
      ['QuorumLost'],
    );
    assert.match(
      events[0]?.message ?? '',
      /demo-1 has lost its volume; demo-2 is not running \(CrashLoopBackOff\).*docs\/kubernetes\/operator\.md#/,
    );
    assert.deepEqual(decide({ ...lost, status }).events, []);
  });
});

suite('conditions', () => {
  test('all exist from the beginning, and are Unknown without evidence', () => {
    const { conditions } = decide({
      ...healthy(),
      generation: 7,
      reports: new Map(),
      statefulSet: undefined,
    }).status;
    assert.equal(conditions.length, 20);
    assert.ok(conditions.every(({ observedGeneration }) => observedGeneration === 7));
    const unknown = conditions.filter(({ status }) => status === 'Unknown').map(({ type }) => type);
    assert.deepEqual(unknown, [
      'Available',
      'Progressing',
      'Degraded',
      'QuorumAvailable',
      'MembersReady',
      'MembersUpdated',
      'Writable',
      'MemorySufficient',
      'MembersSpread',
      'UpgradeFinished',
    ]);
  });

  test('do not change while the observed state stays the same', () => {
    const { status } = decide(healthy());
    assert.deepEqual(decide({ ...healthy(), status, nowMs: NOW_MS + 1_000 }).status, status);
  });

  test('name a failing pod and explain its exit code', () => {
    const failing = withPods(answering(healthy(), { 2: undefined }), { 2: { ...DOWN, exitCode: 3 } });
    assert.equal(said(failing, 'Degraded'), 'True VoterMissing');
    assert.match(
      condition(failing, 'Degraded').message,
      /demo-2: CrashLoopBackOff, exit code 3: the data directory is damaged or in use/,
    );
  });

  test('StorageReady names the problem of a volume, and Progressing waits for it', () => {
    const cases: [Partial<ObservedVolume> | undefined, string][] = [
      [undefined, 'False VolumeMissing'],
      [{ deleting: true }, 'False VolumeDeleting'],
      [{ bound: false }, 'False VolumePending'],
      [{ capacity: '5Gi' }, 'False VolumeResizing'],
      [{}, 'True AllVolumesBound'],
    ];
    for (const [changes, wanted] of cases) {
      const first = changes === undefined ? [] : [volumeExample(0, changes)];
      const observed = { ...healthy(), volumes: [...first, volumeExample(1), volumeExample(2)] };
      assert.equal(said(observed, 'StorageReady'), wanted);
      const progress = wanted.startsWith('True') ? 'False AsAskedFor' : wanted.replace('False', 'True');
      assert.equal(said(observed, 'Progressing'), progress);
    }
  });

  test('the status names no leader that a quorum does not confirm', () => {
    const observed = recorded(answering(healthy(), { 1: undefined, 2: undefined }), { leader: 'demo-0' });
    assert.equal(decide(observed).status.leader, undefined);
  });
});

/** With a recovery order. */
const ordered = (recover: string, observed = lost): Observed => ({ ...withLostQuorum(observed), recover });

suite('decide() recovers a lost quorum', () => {
  const refusals: [string, Observed, RegExp][] = [
    ['without the name of the cluster', ordered('demo-0'), /must repeat the cluster's name/],
    ['with the name of another cluster', ordered('other=demo-0'), /must repeat the cluster's name/],
    ['with an invalid pod name', ordered('demo=demo-x'), /"demo-x" is not a pod of demo/],
    ['while a quorum exists', ordered('demo=demo-0', healthy()), /not known to be lost/],
    [
      'while a quorum may exist',
      ordered('demo=demo-2', answering(healthy(), { 0: undefined, 1: undefined, 2: CANDIDATE })),
      /not known to be lost/,
    ],
    ['with a pod that has no volume of the cluster', ordered('demo=demo-0,demo-4'), /demo-4 has no volume/],
    ['without a pod that answers', ordered('demo=demo-2'), /demo-0 is also running/],
  ];
  for (const [name, observed, message] of refusals) {
    test(`not ${name}`, () => {
      const { actions, events } = decide(observed);
      assert.ok(actions.every(({ kind }) => kind !== 'recordRecovery' && kind !== 'deletePod'));
      assert.match(events.find(({ reason }) => reason === 'RecoveryRefused')?.message ?? '', message);
      assert.equal(said(observed, 'Degraded').startsWith('True'), true);
    });
  }

  const begun = decide(ordered('demo=demo-0,demo-2'));
  const withIntent = recorded(ordered('demo=demo-0,demo-2'), begun.status);

  test('after it has recorded the order in the status', () => {
    assert.deepEqual(
      begun.actions.map(({ kind }) => kind),
      ['recordRecovery'],
    );
    const { startedMs: _, ...intent } = begun.status.recovery ?? { startedMs: 0 };
    assert.deepEqual(intent, {
      request: 'demo=demo-0,demo-2',
      fromCluster: CLUSTER,
      toCluster: OTHER_CLUSTER,
      seedPod: 'demo-0',
      survivors: ['demo-0', 'demo-2'],
      done: false,
    });
    assert.equal(begun.status.clusterId, CLUSTER);
  });

  test('by restarting all pods, which then read the order', () => {
    const { actions, orders } = decide(withIntent);
    assert.deepEqual(
      actions.map((action) => action.kind === 'deletePod' && action.pod.name),
      ['demo-0', 'demo-1', 'demo-2'],
    );
    assert.deepEqual(orders.recovery, {
      fromCluster: CLUSTER,
      toCluster: OTHER_CLUSTER,
      seedPod: 'demo-0',
      survivors: ['demo-0', 'demo-2'],
    });
    assert.deepEqual(orders.retiredClusters, []);
  });

  test('and waits for the restarted pods', () => {
    const renewed = {
      ...withIntent,
      reports: new Map(),
      pods: [0, 1, 2].map((ordinal) => podExample(ordinal, { createdMs: NOW_MS, ...DOWN })),
    };
    assert.deepEqual(decide(renewed).actions, []);
    assert.equal(said(renewed, 'Progressing'), 'True Recovering');
  });

  test('and retires the old cluster when the seed answers as a member of the new one', () => {
    const recovered = answering(
      { ...withIntent, reports: new Map() },
      { 0: { id: NEW_REPLICA_ID, cluster: OTHER_CLUSTER } },
    );
    const { status } = decide(recovered);
    assert.equal(status.clusterId, OTHER_CLUSTER);
    assert.equal(status.recovery?.done, true);
    assert.deepEqual(status.bootstrap, withIntent.status.bootstrap);
    const after = decide({ ...recovered, status });
    assert.deepEqual(after.orders.retiredClusters, [CLUSTER]);
    assert.ok(after.actions.every(({ kind }) => kind !== 'recordRecovery'));
  });

  test('only once for each annotation', () => {
    const done = {
      ...begun.status,
      clusterId: OTHER_CLUSTER,
      recovery: { ...begun.status.recovery!, done: true },
    };
    const again = recorded(
      ordered(
        'demo=demo-0,demo-2',
        withPods(answering(lost, { 0: { ...CANDIDATE, cluster: OTHER_CLUSTER } }), {}),
      ),
      done,
    );
    const volumes = [0, 1, 2].map((ordinal) => volumeExample(ordinal, { clusterId: OTHER_CLUSTER }));
    assert.ok(decide({ ...again, volumes }).actions.every(({ kind }) => kind !== 'recordRecovery'));
  });
});
