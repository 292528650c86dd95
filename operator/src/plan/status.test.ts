import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import {
  answering,
  CLUSTER,
  healthy,
  idOf,
  intentExample,
  memberExample,
  OTHER_CLUSTER,
  withMembers,
  withPods,
} from '../../testing/observed-example.ts';
import { decide } from './decide.ts';
import type { Observed, RecordedMember } from './observed.ts';

const statusOf = (observed: Observed) => decide(observed).status;
const memberOf = (observed: Observed, ordinal: number): RecordedMember | undefined =>
  statusOf(observed).members.find(({ id }) => id === idOf(ordinal));
const recovery = intentExample({ fromCluster: OTHER_CLUSTER, toCluster: CLUSTER, done: true });

const before = statusOf(healthy());
const leaderless = (observed: Observed): Observed => ({
  ...answering(observed, { 0: { role: 'candidate', leader: undefined }, 2: undefined }),
  status: before,
});
const readyOnes = (observed: Observed): (string | undefined)[] =>
  statusOf(leaderless(observed))
    .members.filter(({ ready }) => ready)
    .map(({ pod }) => pod);
const recovered = (recover: string | undefined): string | undefined =>
  statusOf({ ...healthy(), recover, status: { ...healthy().status, recovery } }).recovery?.request;
const withQuota = (dataQuotaBytes: number): Observed =>
  answering(healthy(), { 0: { dataQuotaBytes }, 1: { dataQuotaBytes }, 2: { dataQuotaBytes } });

suite('statusOf()', () => {
  test('counts pods, ready pods and updated pods', () => {
    const observed = withPods(healthy(), {
      0: { ready: false },
      1: { revision: 'old' },
      2: { revision: 'old' },
    });
    const { replicas, readyReplicas, updatedReplicas } = statusOf(observed);
    assert.deepEqual(
      { replicas, readyReplicas, updatedReplicas },
      { replicas: 3, readyReplicas: 2, updatedReplicas: 1 },
    );
  });

  test('keeps the release of a member that does not answer while there is no leader', () => {
    const release = memberOf(healthy(), 2)?.version;
    assert.ok(release);
    assert.equal(memberOf(leaderless(healthy()), 2)?.version, release);
  });

  test('shows the quota that the leader reports, and keeps it while there is no leader', () => {
    const status = statusOf(withQuota(616 * 2 ** 20));
    assert.equal(status.dataQuota, '616Mi');
    assert.equal(statusOf(withQuota(1_000_000)).dataQuota, '1000000');
    assert.equal(statusOf(withQuota(0)).dataQuota, undefined);
    assert.equal(statusOf({ ...leaderless(healthy()), status }).dataQuota, '616Mi');
  });

  test('counts no updated pods before the StatefulSet has the current template', () => {
    const set = { ...healthy().statefulSet!, current: false };
    assert.equal(statusOf({ ...healthy(), statefulSet: set }).updatedReplicas, 0);
  });

  test('sorts members by ordinal, and those outside of the pods last', () => {
    const elsewhere = memberExample(0, { id: idOf(3), host: 'db.example.com' });
    const shuffled = [elsewhere, memberExample(2), memberExample(0), memberExample(1)];
    assert.deepEqual(
      statusOf(withMembers(healthy(), shuffled)).members.map(({ pod }) => pod),
      ['demo-0', 'demo-1', 'demo-2', undefined],
    );
  });

  test('sorts two members of the same pod by id', () => {
    const twins = [
      memberExample(1, { id: 'f'.repeat(12) }),
      memberExample(1),
      memberExample(0),
      memberExample(2),
    ];
    assert.deepEqual(
      statusOf(withMembers(healthy(), twins)).members.map(({ id }) => id),
      [idOf(0), idOf(1), 'f'.repeat(12), idOf(2)],
    );
  });

  test('reports a member as ready if both its replica and its pod are', () => {
    assert.equal(memberOf(healthy(), 1)?.ready, true);
    assert.equal(memberOf(answering(healthy(), { 1: { ready: false } }), 1)?.ready, false);
    assert.equal(memberOf(withPods(healthy(), { 1: { ready: false } }), 1)?.ready, false);
  });

  test('rounds the lag to powers of two, and small ones to 0', () => {
    const lags: [number | undefined, number | undefined][] = [
      [undefined, undefined],
      [0, 0],
      [1_023, 0],
      [1_024, 1_024],
      [5_000, 4_096],
    ];
    for (const [lagSlots, told] of lags) {
      const members = [memberExample(0), memberExample(1), memberExample(2, { lagSlots })];
      assert.equal(memberOf(withMembers(healthy(), members), 2)?.lag, told);
    }
  });

  suite('without a leader keeps the members:', () => {
    test('without a leader and without lags', () => {
      const { members, leader } = statusOf(leaderless(healthy()));
      assert.equal(leader, undefined);
      assert.deepEqual(
        members.map(({ pod, role, lag }) => [pod, role, lag]),
        [0, 1, 2].map((ordinal) => [`demo-${ordinal}`, 'Voter', undefined]),
      );
    });

    test('ready if both the replica and its pod are', () => {
      assert.deepEqual(readyOnes(healthy()), ['demo-0', 'demo-1']);
      assert.deepEqual(readyOnes(withPods(healthy(), { 1: { ready: false } })), ['demo-0']);
      assert.deepEqual(readyOnes(answering(healthy(), { 1: { ready: false } })), ['demo-0']);
      assert.deepEqual(readyOnes(answering(healthy(), { 1: { id: 'f'.repeat(12) } })), ['demo-0']);
      assert.deepEqual(readyOnes(answering(healthy(), { 1: { cluster: OTHER_CLUSTER } })), ['demo-0']);
    });
  });

  test('does not change while the cluster is being deleted', () => {
    const observed = { ...healthy(), deleting: true };
    assert.equal(statusOf(observed), observed.status);
  });

  test('forgets the order of a completed recovery when its annotation is removed', () => {
    assert.equal(recovered('demo=demo-0'), 'demo=demo-0');
    assert.equal(recovered(undefined), '');
  });
});

test('slowed pipelines are reported with one text, which changes no condition and outlasts an election', () => {
  const slowedAt = (ordinal: number, slowedGateways: string[]) =>
    statusOf(answering(healthy(), { [ordinal]: { slowedGateways } }));
  const status = slowedAt(0, ['node-1']);
  const { slowedPipelines, ...rest } = status;
  assert.match(slowedPipelines ?? '', /slowed, because spec\.routing\.pipelineOrder is connection/);
  assert.deepEqual(rest, before);
  assert.deepEqual(slowedAt(1, ['node-2', 'node-3']), status);
  assert.equal(statusOf({ ...leaderless(healthy()), status }).slowedPipelines, slowedPipelines);
  assert.equal(statusOf({ ...healthy(), status }).slowedPipelines, undefined);
});
