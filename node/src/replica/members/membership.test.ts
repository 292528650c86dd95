/** Which changes of the members are allowed, and why others are not. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isQuorum, MEMBERS_MAX, REMOVED_MAX } from '../../paxos/configuration.ts';
import { A, B, C, configuration, D, E, member } from '../../paxos/testing/members.ts';
import * as fc from '../../../lib/testing/fast-check.ts';
import { type Change, decide, type Decision, type MembershipView } from './membership.ts';

function view(given: Partial<MembershipView> = {}): MembershipView {
  return {
    configuration: configuration([A, B, C]),
    changeUnderWay: false,
    caughtUp: new Set([A, B, C]),
    supports: () => 2,
    ...given,
  };
}

const add = (id: number): Change => ({ kind: 'addLearner', id, addresses: member(id).addresses });
const promote = (id: number): Change => ({ kind: 'promote', id });
const remove = (id: number): Change => ({ kind: 'remove', id });

function refusal(decision: Decision): string {
  assert.equal(decision.kind, 'refuse');
  return decision.code;
}

function proposed(decision: Decision) {
  assert.equal(decision.kind, 'propose');
  return decision.configuration;
}

test('a new replica enters as a learner, whatever the others are', () => {
  const { members, removed, alpha } = proposed(decide(add(D), view({ caughtUp: new Set([A]) })));
  assert.deepEqual(
    members.map(({ id, voter }) => [id, voter]),
    [
      [A, true],
      [B, true],
      [C, true],
      [D, false],
    ],
  );
  assert.deepEqual([removed, alpha], [[], 256]);
});

test('a learner is promoted when it has caught up, and not before', () => {
  const learning = configuration([A, B, C], 256, [D]);
  assert.equal(refusal(decide(promote(D), view({ configuration: learning }))), 'not-caught-up');
  const all = view({ configuration: learning, caughtUp: new Set([A, B, C, D]) });
  assert.ok(proposed(decide(promote(D), all)).members.every(({ voter }) => voter));
  assert.equal(refusal(decide(promote(E), all)), 'unknown-id');
});

test('a removed replica is remembered, and never comes back', () => {
  const after = proposed(decide(remove(C), view()));
  assert.deepEqual(after.removed, [C]);
  assert.ok(after.members.every(({ id }) => id !== C));
  assert.equal(refusal(decide(add(C), view({ configuration: after }))), 'removed-before');
  assert.equal(refusal(decide(promote(C), view({ configuration: after }))), 'removed-before');
});

test('a change that would leave no quorum of caught-up voters is refused', () => {
  const down = view({ caughtUp: new Set([A, B]) });
  assert.equal(refusal(decide(remove(B), down)), 'quorum-at-risk');
  assert.equal(proposed(decide(remove(C), down)).members.length, 2);
  assert.equal(refusal(decide(remove(A), view({ configuration: configuration([A]) }))), 'quorum-at-risk');
  const wide = configuration([A, B, C], 256, [D]);
  assert.equal(
    refusal(decide(promote(D), view({ configuration: wide, caughtUp: new Set([A, D]) }))),
    'quorum-at-risk',
  );
});

test('one change at a time', () => {
  for (const change of [add(D), remove(B)]) {
    assert.equal(refusal(decide(change, view({ changeUnderWay: true }))), 'change-under-way');
  }
});

test('what is so already is said to be done, even while another change is in progress', () => {
  const configured = configuration([A, B], 256, [D], [C]);
  const changing = view({ configuration: configured, changeUnderWay: true });
  for (const change of [add(D), add(A), promote(B), remove(C)]) {
    assert.equal(decide(change, changing).kind, 'already', JSON.stringify(change));
  }
});

test('a member that has moved gets its new addresses and keeps its vote, whichever members have caught up', () => {
  const { addresses } = member(D);
  const moved: Change = { kind: 'move', id: B, addresses };
  const after = proposed(decide(moved, view({ caughtUp: new Set([A]) })));
  assert.deepEqual(after.members, [member(A), { ...member(B), addresses }, member(C)]);
  assert.equal(decide(moved, view({ configuration: after })).kind, 'already');
  assert.equal(refusal(decide({ kind: 'move', id: E, addresses }, view())), 'unknown-id');
  assert.equal(refusal(decide(moved, view({ changeUnderWay: true }))), 'change-under-way');
});

test('a member at other addresses is not overwritten', () => {
  const elsewhere = { ...member(B).addresses, host: 'elsewhere' };
  assert.equal(
    refusal(decide({ kind: 'addLearner', id: B, addresses: elsewhere }, view())),
    'address-differs',
  );
});

test('the lists have ends: no more members than the limit, and the oldest removed id is forgotten', () => {
  const ids = Array.from({ length: MEMBERS_MAX }, (_, index) => index + 1);
  const full = view({ configuration: configuration(ids), caughtUp: new Set(ids) });
  assert.equal(refusal(decide(add(900), full)), 'members-max');
  const past = Array.from({ length: REMOVED_MAX }, (_, index) => index + 1_000);
  const old = view({ configuration: configuration([A, B, C], 256, [], past) });
  assert.deepEqual(proposed(decide(remove(C), old)).removed, [...past.slice(1), C]);
});

test('every proposed configuration has a quorum of voters that are caught up, or keeps its voters', async () => {
  const ids = [A, B, C, D, E];
  const someIds = fc.subarray(ids);
  const someChange = fc.constantFrom(...ids.flatMap((id) => [add(id), promote(id), remove(id)]));
  await fc.assert(
    fc.property(someIds, someIds, someIds, someChange, (voters, learners, caughtUp, change) => {
      fc.pre(voters.length > 0);
      const before = configuration(
        voters,
        8,
        learners.filter((id) => !voters.includes(id)),
      );
      const decision = decide(change, view({ configuration: before, caughtUp: new Set(caughtUp) }));
      if (decision.kind !== 'propose') return;
      const after = decision.configuration;
      const votersOf = ({ members }: typeof after) =>
        members.filter(({ voter }) => voter).map(({ id }) => id);
      const same = JSON.stringify(votersOf(before)) === JSON.stringify(votersOf(after));
      assert.ok(same || isQuorum(after, new Set(caughtUp)));
      assert.ok(Math.abs(votersOf(after).length - votersOf(before).length) <= 1);
      assert.ok(after.members.every(({ id }) => !after.removed.includes(id)));
    }),
  );
});

test('a learner whose program is too old for the cluster is not promoted', () => {
  const learning = configuration([A, B, C], 256, [D]);
  const old = view({
    configuration: learning,
    caughtUp: new Set([A, B, C, D]),
    supports: (id) => (id === D ? 1 : 2),
  });
  const decision = decide(promote(D), old);
  assert.equal(refusal(decision), 'older-release');
  assert.match(decision.kind === 'refuse' ? decision.reason : '', /version 2.*supports versions up to 1/);
  // The learner was just added and has not responded yet, so the advice is to retry, not to upgrade it.
  const silent = view({
    configuration: learning,
    caughtUp: new Set([A, B, C]),
    supports: (id) => (id === D ? 0 : 2),
  });
  assert.equal(refusal(decide(promote(D), silent)), 'not-caught-up');
});
