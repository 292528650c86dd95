/** Which members a leader needs for a read. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Ballot, BALLOT_NONE, type ReplicaId } from './ballot.ts';
import type { Step } from './message.ts';
import { CoreUnderTest, lead, ofKind, restored } from './testing/core-under-test.ts';
import { A, B, C, configuration, D, E } from './testing/members.ts';

/** A leads, and slot 2 is chosen by the votes of `voters`. */
function leading(members = [A, B, C], voters = [B]): { leader: CoreUnderTest; ballot: Ballot } {
  const configurations = [{ from: 2, configuration: configuration(members) }];
  const leader = new CoreUnderTest(A, restored({ configurations }));
  const ballot = lead(leader, voters);
  leader.propose('first');
  leader.persist();
  for (const voter of voters)
    leader.hear(voter, { kind: 'accepted', ballot, mark: 2, gap: false, clockMs: 0 });
  return { leader, ballot };
}

function askedIn(step: Step): ReplicaId[] {
  return ofKind(step.messages, 'heartbeat').map(({ to }) => to);
}

function answer(leader: CoreUnderTest, member: ReplicaId, step: Step): Step {
  const sent = ofKind(step.messages, 'heartbeat').find(({ to }) => to === member);
  assert.ok(sent !== undefined);
  const { ballot, round } = sent.message;
  return leader.hear(member, {
    kind: 'heartbeatReply',
    ballot,
    round,
    mark: 2,
    clockMs: 0,
    leaseGranted: false,
  });
}

test('a round asks the member that was quickest, and the next tick asks all when it is silent', () => {
  const { leader } = leading();
  answer(leader, C, leader.read(1));
  assert.deepEqual(askedIn(leader.read(2)), [C]);
  assert.deepEqual(answer(leader, B, leader.tick(10, 10)).reads, [{ id: 2, index: 2 }]);
  assert.deepEqual(askedIn(leader.read(3)), [B]);
});

test('of three voters, a follower in the same ballot gets the chosen mark and its answer at once', () => {
  const { leader, ballot } = leading();
  const { messages } = leader.hear(C, { kind: 'readIndexRequest', id: 7, promised: ballot });
  assert.deepEqual(messages.at(-1), { to: C, message: { kind: 'readIndexReply', id: 7, index: 2 } });
  assert.equal(ofKind(messages, 'heartbeat').find(({ to }) => to === C)?.message.chosen, 2);
});

test('a follower that names another ballot, or none, waits for a round', () => {
  for (const promised of [BALLOT_NONE, { round: 9, replica: B }]) {
    const { leader } = leading();
    const step = leader.hear(C, { kind: 'readIndexRequest', id: 7, promised });
    assert.deepEqual(ofKind(step.messages, 'readIndexReply'), []);
    assert.equal(ofKind(answer(leader, B, step).messages, 'readIndexReply').length, 1);
  }
});

test('of five voters, a follower waits for a round', () => {
  const { leader, ballot } = leading([A, B, C, D, E], [B, C]);
  const step = leader.hear(C, { kind: 'readIndexRequest', id: 7, promised: ballot });
  assert.deepEqual([askedIn(step), ofKind(step.messages, 'readIndexReply')], [[B, C, D, E], []]);
});
