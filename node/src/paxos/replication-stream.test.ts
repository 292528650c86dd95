/** Tests when proposals are sent to the member outside the quorum. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReplicaId, Slot } from './ballot.ts';
import type { Step } from './message.ts';
import { DEFERRED_BYTES_MAX, DEFERRED_SLOTS_MAX, QUICK_ROUND_MS } from './replication-stream.ts';
import { CoreUnderTest, lead, ofKind, restored } from './testing/core-under-test.ts';
import { A, B, C } from './testing/members.ts';
import { TIMING } from './timing.ts';

/** A is the leader, and B has been faster than C for enough rounds that the next proposal is deferred. */
function busyLeader(): CoreUnderTest {
  const leader = new CoreUnderTest(A, restored());
  const ballot = lead(leader, [B]);
  for (const member of [B, C])
    leader.hear(member, {
      kind: 'heartbeatReply',
      ballot,
      round: 1,
      mark: 1,
      clockMs: 0,
      leaseGranted: false,
    });
  for (let count = 0; count < TIMING.quickRoundsMin; count += 1)
    assert.equal(slotsFor(C, round(leader)).length, 1);
  return leader;
}

function vote(leader: CoreUnderTest, member: ReplicaId, mark = leader.core.acceptedThrough): Step {
  return leader.hear(member, {
    kind: 'accepted',
    ballot: leader.core.promised,
    mark,
    gap: false,
    clockMs: 0,
  });
}

function round(leader: CoreUnderTest): Step {
  const step = leader.propose('write');
  leader.persist();
  vote(leader, B);
  return step;
}

/** Returns the slots that are sent to a member, grouped by message. */
function slotsFor(member: ReplicaId, { messages }: Step): Slot[][] {
  return ofKind(messages, 'accept')
    .filter(({ to }) => to === member)
    .map(({ message }) => message.entries.map(({ slot }) => slot));
}

test('in quick rounds the slower member gets the proposals of a tick in one message', () => {
  const leader = busyLeader();
  const { chosen } = leader.core;
  for (const slot of [chosen + 1, chosen + 2]) {
    const step = round(leader);
    assert.deepEqual([slotsFor(B, step), slotsFor(C, step)], [[[slot]], []]);
  }
  assert.deepEqual(slotsFor(C, vote(leader, C, chosen)), []);
  assert.deepEqual(slotsFor(C, leader.tick(1, 1)), [[chosen + 1, chosen + 2]]);
});

test('when the quicker member stalls, the other takes its place after one tick', () => {
  const leader = busyLeader();
  const slot = leader.core.chosen + 1;
  leader.propose('write');
  leader.persist();
  assert.deepEqual(slotsFor(C, leader.tick(1, 1)), [[slot]]);
  vote(leader, C);
  const step = leader.propose('next');
  assert.deepEqual([leader.core.chosen, slotsFor(C, step), slotsFor(B, step)], [slot, [[slot + 1]], []]);
});

test('nothing is deferred while the leader needs both members, since its own disk is slow', () => {
  const leader = busyLeader();
  leader.propose('write');
  vote(leader, B);
  leader.tick(1, 1);
  vote(leader, C);
  assert.equal(ofKind(leader.propose('next').messages, 'accept').length, 2);
});

test('nothing is deferred after a slow round', () => {
  const leader = busyLeader();
  leader.tick(QUICK_ROUND_MS, QUICK_ROUND_MS);
  assert.equal(slotsFor(C, round(leader)).length, 1);
});

test('no more than a bounded number of slots is deferred', () => {
  const leader = busyLeader();
  for (let count = 0; count < DEFERRED_SLOTS_MAX; count += 1)
    assert.deepEqual(slotsFor(C, round(leader)), []);
  assert.equal(slotsFor(C, round(leader))[0]?.length, DEFERRED_SLOTS_MAX + 1);
});

const OCCASIONS: Record<string, (leader: CoreUnderTest) => Step> = {
  'a long proposal': (leader) => leader.propose('x'.repeat(DEFERRED_BYTES_MAX)),
  'a forwarded write': (leader) => leader.propose('write', true),
  'a read at a follower': (leader) =>
    leader.hear(C, { kind: 'readIndexRequest', id: 1, promised: leader.core.promised }),
  'a message for subscribers': (leader) => leader.step({ kind: 'announce' }),
  'a transfer of leadership': (leader) => leader.step({ kind: 'transfer', to: C }),
};

for (const [occasion, act] of Object.entries(OCCASIONS)) {
  test(`${occasion} sends what was deferred at once`, () => {
    const leader = busyLeader();
    round(leader);
    assert.equal(slotsFor(C, act(leader))[0]?.[0], leader.core.chosen);
  });
}

test('a slow member gets only the last entry again, and the others when it reports a gap', () => {
  const leader = busyLeader();
  const mark = leader.core.chosen;
  vote(leader, C);
  for (let count = 0; count < 3; count += 1) round(leader);
  assert.deepEqual(slotsFor(C, leader.tick(1, 1)), [[mark + 1, mark + 2, mark + 3]]);
  assert.deepEqual(slotsFor(C, leader.tick(2 * TIMING.repeatMs)), [[mark + 3]]);
  const gap = { kind: 'accepted', ballot: leader.core.promised, mark, gap: true, clockMs: 0 } as const;
  assert.deepEqual(slotsFor(C, leader.hear(C, gap)), [[mark + 1, mark + 2, mark + 3]]);
});

test('the leader keeps only a few long entries that every member has', () => {
  const leader = busyLeader();
  for (let count = 0; count < 10; count += 1) {
    leader.propose('v'.repeat(2 ** 20));
    leader.persist();
    for (const member of [B, C]) vote(leader, member);
    leader.core.applied(leader.core.chosen);
  }
  assert.equal(leader.core.window.bytes, 4 * 2 ** 20);
});
