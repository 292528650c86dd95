import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import {
  answering,
  CLUSTER,
  UNJOINED,
  healthy,
  idOf,
  intentExample,
  memberExample,
  notBootstrapped,
  withLostQuorum,
  OTHER_CLUSTER,
  NEW_REPLICA_ID,
  volumeExample,
  withMembers,
  withPods,
} from '../../testing/observed-example.ts';
import { NO_STATUS } from '../../testing/world.ts';
import { decide } from './decide.ts';
import type { Observed, RecordedMember } from './observed.ts';
import { findQuorum } from './quorum.ts';
import { mayRemove, viewOf } from './cluster-view.ts';

const OLD = { revision: 'old' };
const CANDIDATE = { role: 'candidate', leader: undefined } as const;
const orders = { removedReplicas: [NEW_REPLICA_ID], retiredClusters: [], recovery: undefined };
const pausedSpec = { ...healthy().spec, paused: true };
const settled = (observed: Observed): Observed => ({ ...observed, status: decide(observed).status });
const silent = answering(healthy(), { 0: undefined, 1: undefined, 2: undefined });
const reasons = (observed: Observed): string[] => decide(observed).events.map(({ reason }) => reason);

const kindOf = (observed: Observed): string => findQuorum(observed, CLUSTER, undefined).kind;
const recorded = (members: readonly Partial<RecordedMember>[]): Observed => ({
  ...silent,
  status: {
    ...healthy().status,
    members: members.map((member, ordinal) => ({
      id: idOf(ordinal),
      pod: `demo-${ordinal}`,
      role: 'Voter' as const,
      ready: true,
      lag: 0,
      version: undefined,
      ...member,
    })),
  },
});
suite('decide()', () => {
  test('requeues soon after an action, later while it waits, and last if the cluster is healthy', () => {
    const pauses: [string, Observed, number][] = [
      ['something was done', withPods(healthy(), { 2: OLD }), 500],
      ['a label was set', withPods(healthy(), { 0: { labelledLeader: false } }), 500],
      ['something is waited for', answering(withPods(healthy(), { 1: OLD }), { 2: { ready: false } }), 2_000],
      ['no leader is known', silent, 2_000],
      ['the cluster is healthy', healthy(), 4_000],
    ];
    for (const [what, observed, pauseMs] of pauses)
      assert.equal(decide(observed).requeueAfterMs, pauseMs, what);
  });

  test('tells each pod the UID of its volume claim, also while the cluster is paused', () => {
    const observed = healthy();
    const volumes = observed.volumes.map((volume) => ({ ...volume, uid: `claim ${volume.ordinal}` }));
    const expected = Object.fromEntries(
      [0, 1, 2].map((index) => [`${observed.name}-${index}`, `claim ${index}`]),
    );
    for (const spec of [observed.spec, pausedSpec])
      assert.deepEqual(decide({ ...observed, volumes, spec, orders }).orders.volumeClaims, expected);
  });

  test('withdraws the UID of a volume claim that is being deleted', () => {
    const observed = healthy();
    const volumes = observed.volumes.map((volume) => ({ ...volume, deleting: volume.ordinal > 0 }));
    const { volumeClaims = {} } = decide({ ...observed, volumes }).orders;
    assert.deepEqual(Object.keys(volumeClaims), [`${observed.name}-0`]);
  });

  test('keeps the startup orders of a paused cluster', () => {
    const removed = answering(healthy(), { 0: { removed: ['a'.repeat(12)] } });
    const { volumeClaims: _, pods: __, ...kept } = decide({ ...removed, spec: pausedSpec, orders }).orders;
    assert.deepEqual(kept, orders);
    assert.deepEqual(decide({ ...removed, spec: pausedSpec }).orders.removedReplicas, ['a'.repeat(12)]);
    assert.deepEqual(decide({ ...removed, orders }).orders.removedReplicas, ['a'.repeat(12)]);
  });

  test('names the pods that run, or that will run when a hibernation ends', () => {
    const all = ['demo-0', 'demo-1', 'demo-2'];
    const { spec } = healthy();
    assert.deepEqual(decide({ ...healthy(), spec: { ...spec, replicas: 1 } }).orders.pods, all);
    assert.deepEqual(decide({ ...healthy(), spec: { ...pausedSpec, replicas: 5 } }).orders.pods, all);
    assert.deepEqual(decide({ ...healthy(), spec: { ...spec, hibernated: true } }).orders.pods, all);
  });

  test('does nothing else while it records an intent', () => {
    const request = 'demo=demo-0';
    const lost = answering(withPods(healthy(), { 0: { labelledLeader: true } }), {
      0: CANDIDATE,
      1: { ...UNJOINED, id: NEW_REPLICA_ID },
      2: { ...UNJOINED, id: 'e'.repeat(12) },
    });
    assert.deepEqual(
      decide({ ...withLostQuorum(lost), recover: request }).actions.map(({ kind }) => kind),
      ['recordRecovery'],
    );
  });

  test('does nothing else during a recovery', () => {
    const recovery = intentExample({ startedMs: 0 });
    const rolling = withPods(
      { ...healthy(), reports: new Map() },
      { 2: { ...OLD, running: false, ready: false } },
    );
    const under = { ...rolling, status: { ...rolling.status, recovery } };
    assert.deepEqual(decide(under).actions, []);
    assert.deepEqual(
      decide({ ...under, status: { ...under.status, recovery: { ...recovery, done: true } } }).actions.map(
        ({ kind }) => kind,
      ),
      ['deletePod'],
    );
  });

  test('carries out one step while another one waits', () => {
    const refused = { ...withPods(healthy(), { 2: OLD }), recover: 'nonsense' };
    assert.deepEqual(
      decide(refused).actions.map(({ kind }) => kind),
      ['deletePod'],
    );
    const both = withPods(answering(healthy(), { 1: { ...UNJOINED, id: NEW_REPLICA_ID } }), { 1: OLD });
    assert.deepEqual(reasons(settled(both)), ['VolumeLost']);
  });

  test('creates one event for a step that waits', () => {
    const refused = { ...healthy(), recover: 'nonsense' };
    assert.ok(reasons(refused).includes('RecoveryRefused'));
    assert.deepEqual(reasons(settled(refused)), []);
  });

  test('creates an event when a quorum exists, and none before the cluster is bootstrapped', () => {
    assert.deepEqual(reasons(healthy()), ['QuorumFollowsLeader']);
    assert.deepEqual(reasons(settled(healthy())), []);
    assert.deepEqual(reasons(answering(notBootstrapped(), { 2: undefined })), []);
    assert.deepEqual(reasons({ ...healthy(), deleting: true }), []);
  });
});

suite('findQuorum()', () => {
  const DOWN = { running: false, ready: false, waitingReason: 'CrashLoopBackOff' };

  test('counts the voters of the newest reported configuration', () => {
    const grown = [0, 1, 2, 3, 4].map((ordinal) => memberExample(ordinal));
    const observed = answering(withPods(healthy(5), { 3: DOWN, 4: DOWN }), {
      0: { ...CANDIDATE, chosen: 200, members: grown },
      1: { ...CANDIDATE, chosen: 100, members: grown.slice(0, 3) },
      2: CANDIDATE,
      3: undefined,
      4: undefined,
    });
    const five = findQuorum(observed, CLUSTER, undefined);
    assert.equal(five.kind, 'leaderless');
    const old = answering(observed, { 0: { chosen: 50 }, 1: { chosen: 60 }, 2: undefined });
    assert.equal(kindOf(withPods(old, { 2: DOWN })), 'leaderless');
    assert.equal(
      kindOf(withPods(answering(observed, { 1: undefined, 2: undefined }), { 1: DOWN, 2: DOWN })),
      'lost',
    );
  });

  test('does not count learners', () => {
    const members = [
      memberExample(0),
      memberExample(1, { voter: false }),
      memberExample(2, { voter: false }),
    ];
    const told = answering(withMembers(healthy(), members), {
      0: { ...CANDIDATE, members },
      1: undefined,
      2: undefined,
    });
    assert.equal(kindOf(withPods(told, { 1: DOWN, 2: DOWN })), 'leaderless');
    assert.equal(
      kindOf(withPods(recorded([{}, { role: 'Learner' }, { role: 'Learner' }]), { 1: DOWN, 2: DOWN })),
      'unknown',
    );
  });

  test('does not report a missing leader while a replica follows one that does not answer', () => {
    const hidden = answering(healthy(), {
      // This replica froze while it was the leader, and the others have since elected a new one.
      0: { role: 'leader', leader: idOf(0) },
      1: undefined,
      2: { leader: idOf(1) },
    });
    assert.equal(kindOf(hidden), 'unknown');
    assert.equal(kindOf(answering(hidden, { 0: CANDIDATE, 2: CANDIDATE })), 'leaderless');
  });

  test('does not count a voter outside of the pods as lost', () => {
    const elsewhere = recorded([{}, { pod: undefined }, { pod: undefined }]);
    const finding = findQuorum(withPods(elsewhere, { 0: DOWN }), CLUSTER, undefined);
    assert.deepEqual(finding, { kind: 'unknown', silent: [`replica ${idOf(1)}`, `replica ${idOf(2)}`] });
  });

  test('finds the voters in the annotations of volumes if the status has none', () => {
    const marked = { ...silent, status: { ...NO_STATUS, clusterId: CLUSTER }, pods: [] };
    assert.equal(kindOf(marked), 'lost');
    const foreign = marked.volumes.map((volume) => ({ ...volume, clusterId: OTHER_CLUSTER }));
    assert.equal(kindOf({ ...marked, volumes: foreign }), 'unknown');
    const bare = [volumeExample(0, { replicaId: undefined })];
    assert.equal(kindOf({ ...marked, volumes: bare }), 'unknown');
  });

  test('ignores answers without members', () => {
    const joined = answering(recorded([{}, {}, {}]), { 0: { ...CANDIDATE, members: [], chosen: 900 } });
    assert.equal(kindOf(withPods(joined, { 1: DOWN, 2: DOWN })), 'lost');
  });

  test('names missing pods, and pods that do not answer', () => {
    const one = { ...recorded([{}, {}, {}]), pods: healthy().pods.slice(0, 1) };
    const finding = findQuorum(one, CLUSTER, undefined);
    assert.deepEqual(finding.kind === 'lost' && finding.gone, [
      'demo-1 does not exist',
      'demo-2 does not exist',
    ]);
    const quiet = findQuorum(recorded([{}, {}, {}]), CLUSTER, undefined);
    assert.deepEqual(quiet, { kind: 'unknown', silent: ['demo-0', 'demo-1', 'demo-2'] });
  });
});

suite('viewOf()', () => {
  test('takes the leader with the highest ballot', () => {
    const two = answering(healthy(), {
      1: { role: 'leader', leader: idOf(1), ballot: `10.${idOf(1)}`, promised: `10.${idOf(1)}`, members: [] },
    });
    assert.equal(viewOf(two, CLUSTER), undefined);
  });

  test('counts the answers of voters, not of learners', () => {
    const members = [memberExample(0), memberExample(1), memberExample(2, { voter: false })];
    assert.equal(viewOf(answering(withMembers(healthy(), members), { 1: undefined }), CLUSTER), undefined);
    assert.notEqual(viewOf(answering(withMembers(healthy(), members), { 2: undefined }), CLUSTER), undefined);
  });

  test('ignores a leader that is not a member', () => {
    const others = [memberExample(1), memberExample(2)];
    assert.equal(viewOf(withMembers(healthy(), others), CLUSTER), undefined);
  });

  test('is undefined before the cluster is known', () => {
    const strangers = answering(healthy(), {
      0: { cluster: undefined },
      1: { cluster: undefined },
      2: { cluster: undefined },
    });
    assert.equal(viewOf(strangers, undefined), undefined);
  });

  test('does not allow the last voter to be removed', () => {
    const view = viewOf(healthy(1), CLUSTER);
    assert.ok(view);
    assert.equal(mayRemove(view, idOf(0)), false);
  });
});

test('a rolling update goes on only when the sidecars of the new pods keep running', () => {
  const cases = [
    [1_000, false, false],
    [15_000, false, true],
    [15_000, true, false],
    [60_000, true, true],
  ] as const;
  for (const [ageMs, restarted, goesOn] of cases) {
    const sidecars = [{ startedMs: healthy().nowMs - ageMs, restarted }];
    const { actions } = decide(withPods(healthy(), { 1: { revision: 'old' }, 2: { sidecars } }));
    assert.equal(
      actions.some(({ kind }) => kind === 'deletePod'),
      goesOn,
      `${ageMs} ms`,
    );
  }
});
