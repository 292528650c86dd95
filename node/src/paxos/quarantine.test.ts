import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Ballot, BALLOT_NONE, type ReplicaId } from './ballot.ts';
import type { Message, Step } from './message.ts';
import { CoreUnderTest, heartbeat, lead, ofKind, prepare, restored } from './testing/core-under-test.ts';
import { A, B, C, commands, configuration } from './testing/members.ts';

const FIRST: Ballot = { round: 1, replica: A };

/** B, on a copy in which it has promised A's first ballot. */
function copy(voters: readonly ReplicaId[] = [A, B, C]): CoreUnderTest {
  const configurations = [{ from: 2, configuration: { ...configuration(voters), version: 3 } }];
  return new CoreUnderTest(B, restored({ promised: FIRST, configurations }), () => 0, false, true);
}

/** B, on a copy in which the removal of A applies from slot 10 on and is complete when slot 11 is chosen. */
function copyDuringRemoval(remaining: readonly ReplicaId[], chosen: number): CoreUnderTest {
  const configurations = [
    { from: 2, configuration: configuration([A, ...remaining], 2) },
    { from: 10, configuration: configuration(remaining, 2, [], [A]) },
  ];
  return new CoreUnderTest(B, restored({ promised: FIRST, chosen, configurations }), () => 0, false, true);
}

function report(replica: CoreUnderTest, from: ReplicaId, promised = FIRST): void {
  replica.hear(from, { kind: 'preVoteReply', ballot: BALLOT_NONE, granted: false, promised });
}

function grantsPreVote(replica: CoreUnderTest): boolean | undefined {
  const { messages } = replica.hear(C, { kind: 'preVote', ballot: { round: 9, replica: C } });
  return ofKind(messages, 'preVoteReply')[0]?.message.granted;
}

function kindsTo(peer: ReplicaId, { messages, messagesAfterSync }: Step): string[] {
  return [...messages, ...messagesAfterSync]
    .filter(({ to }) => to === peer)
    .map(({ message }) => message.kind);
}

function prepareOf(ballot: Ballot, transferredFrom = BALLOT_NONE): Message {
  return { kind: 'prepare', ballot, first: 2, transferredFrom };
}

test('a copy answers no leader until every voter has reported its promise', () => {
  const replica = copy();
  const entries = [{ slot: 2, ballot: FIRST, value: commands('x') }];
  const accept: Message = { kind: 'accept', ballot: FIRST, from: 2, chosen: 1, entries };
  report(replica, A);
  replica.step({ kind: 'newSlotApplied' });
  assert.deepEqual(ofKind(replica.tick(550).messages, 'preVote').at(-1)?.to, C);
  assert.deepEqual(kindsTo(A, replica.hear(A, heartbeat(1, A))), []);
  assert.deepEqual(kindsTo(A, replica.hear(A, accept)), []);
  assert.deepEqual(ofKind(replica.read(1).messages, 'readIndexRequest')[0]?.message.promised, BALLOT_NONE);
  assert.deepEqual(replica.core.quarantine?.unheard, [C]);

  report(replica, C);
  assert.deepEqual(kindsTo(A, replica.hear(A, heartbeat(1, A))), ['heartbeatReply']);
  assert.deepEqual(kindsTo(A, replica.hear(A, accept)), ['accepted']);
  assert.deepEqual(ofKind(replica.read(2).messages, 'readIndexRequest')[0]?.message.promised, FIRST);
});

test('a copy answers no leader until it has caught up and heard from the voters that were added', () => {
  const added = 99;
  const replica = copy();
  for (const voter of [A, C]) report(replica, voter);
  const answers = (chosen: number): unknown[] => {
    const entries = [{ slot: chosen + 1, ballot: FIRST, value: commands('x') }];
    const accept: Message = { kind: 'accept', ballot: FIRST, from: chosen + 1, chosen, entries };
    return [
      kindsTo(A, replica.hear(A, heartbeat(1, A, chosen, chosen + 1))).includes('heartbeatReply'),
      kindsTo(A, replica.hear(A, accept)).includes('accepted'),
      ofKind(replica.read(chosen).messages, 'readIndexRequest')[0]?.message.promised,
    ];
  };
  assert.deepEqual(answers(2), [false, false, BALLOT_NONE]);
  const grown = { ...configuration([A, B, C, added]), version: 3 };
  const value = { kind: 'configuration', configuration: grown } as const;
  replica.hear(A, { kind: 'chosen', entries: [{ slot: 2, ballot: FIRST, value }] });
  assert.deepEqual(answers(3), [false, false, BALLOT_NONE]);
  report(replica, added);
  assert.deepEqual(answers(4), [true, true, FIRST], 'although the leader has moved on');
});

test('a copy that does not vote fetches what is chosen', () => {
  assert.deepEqual(kindsTo(A, copy().hear(A, heartbeat(1, A, 5, 2))), ['fetch']);
});

test('a copy promises the highest reported ballot again, after any lease that it may have granted', () => {
  const replica = copy();
  const higher = { round: 7, replica: C };
  report(replica, A);
  report(replica, C, higher);
  assert.deepEqual([replica.core.promised, replica.core.quarantine?.unheard], [FIRST, [C]]);
  replica.tick(500);
  report(replica, C, higher);
  assert.deepEqual(replica.core.promised, higher);
  assert.deepEqual(kindsTo(A, replica.hear(A, heartbeat(1, A))), ['refuse']);
});

test('a copy promises only to a candidate that waits for all voters', () => {
  const replica = copy();
  const ballot = { round: 2, replica: C };
  replica.tick(500);
  report(replica, C);
  assert.deepEqual(kindsTo(C, replica.hear(C, prepareOf(ballot, ballot))), [], 'A has not reported yet');
  report(replica, A);
  assert.deepEqual(kindsTo(C, replica.hear(C, prepareOf(ballot))), ['preVote']);
  assert.deepEqual(kindsTo(C, replica.hear(C, prepareOf(ballot, FIRST))), ['preVote'], 'nor in a transfer');
  assert.deepEqual(kindsTo(C, replica.hear(C, prepareOf(ballot, ballot))), ['promise']);
});

test('a candidate that a copy has not answered waits for all voters in its next attempt, and only in that one', () => {
  const candidate = new CoreUnderTest(B, restored({}), () => 0);
  const promiseOfC = (ballot: Ballot): void =>
    void candidate.hear(C, { kind: 'promise', ballot, chosen: 1, part: 0, parts: 1, entries: [] });
  prepare(candidate, [A]);
  candidate.hear(A, { kind: 'preVote', ballot: BALLOT_NONE });
  promiseOfC(prepare(candidate, [A, C]));
  assert.equal(candidate.core.role, 'candidate');
  promiseOfC(prepare(candidate, [C]));
  assert.equal(candidate.core.role, 'leader');
});

test('a copy becomes the leader only with the promises of all voters', () => {
  const replica = copy();
  replica.tick(4_000);
  for (const voter of [A, C]) report(replica, voter);
  replica.hear(A, heartbeat(1, A));
  assert.deepEqual(kindsTo(C, replica.hear(A, { kind: 'campaignNow', ballot: FIRST })), []);
  const ballot = prepare(replica, [A, C]);
  const promise: Message = { kind: 'promise', ballot, chosen: 1, part: 0, parts: 1, entries: [] };
  replica.hear(C, promise);
  assert.equal(replica.core.role, 'candidate');
  replica.hear(A, promise);
  assert.equal(replica.core.role, 'leader');
  assert.notEqual(replica.core.quarantine, undefined, 'it does not hold what it has found yet');
});

test('a copy that is the only voter elects itself after it has waited for peers', () => {
  const replica = copy([B]);
  replica.tick(3_900);
  replica.persist();
  assert.equal(replica.core.role, 'follower');
  replica.tick(700);
  replica.persist();
  assert.equal(replica.core.role, 'leader');
});

test('a copy that is the only voter leads only if no connected peer knows more', () => {
  for (const [chosen, role, sent] of [
    [1, 'leader', false],
    [9, 'candidate', true],
  ] as const) {
    const replica = copy([B]);
    replica.linkUp(C);
    replica.tick(3_900);
    const ballot = prepare(replica, [C]);
    assert.equal(replica.core.role, 'candidate');
    const step = replica.hear(C, { kind: 'promise', ballot, chosen, part: 0, parts: 1, entries: [] });
    assert.deepEqual([replica.core.role, kindsTo(C, step).includes('fetch')], [role, sent]);
  }
});

test('a copy neither campaigns nor grants a pre-vote until it has waited for peers', () => {
  const replica = copy();
  for (const voter of [A, C]) report(replica, voter);
  replica.tick(3_900);
  assert.deepEqual([replica.core.role, grantsPreVote(replica)], ['follower', false]);
  replica.tick(700);
  assert.deepEqual([replica.core.role, grantsPreVote(replica)], ['candidate', true]);
});

test('a copy neither campaigns nor grants a pre-vote while a voter has not reported', () => {
  const replica = copy();
  report(replica, C);
  replica.tick(6_000);
  assert.deepEqual([replica.core.role, grantsPreVote(replica)], ['follower', false]);
});

test('an election of all voters needs the promise of a connected peer that is not a known voter', () => {
  const added = 99;
  const quarantined = copy();
  for (const voter of [A, C]) report(quarantined, voter);
  quarantined.tick(3_900);
  const blocked = new CoreUnderTest(B, restored({}), () => 0);
  prepare(blocked, [A]);
  blocked.hear(A, { kind: 'preVote', ballot: BALLOT_NONE });
  for (const replica of [quarantined, blocked]) {
    replica.linkUp(added);
    const ballot = prepare(replica, [A, C, added]);
    const promise: Message = { kind: 'promise', ballot, chosen: 1, part: 0, parts: 1, entries: [] };
    for (const voter of [A, C]) replica.hear(voter, promise);
    assert.equal(replica.core.role, 'candidate');
    replica.hear(added, promise);
    assert.equal(replica.core.role, 'leader');
  }
});

test('a copy is elected without a removed voter that exited before the copy knew its removal to be complete', () => {
  for (const others of [[], [C]]) {
    const replica = copyDuringRemoval([B, ...others], 9);
    for (const voter of others) report(replica, voter);
    replica.tick(3_900);
    assert.deepEqual(replica.core.quarantine?.unheard, [A]);
    replica.tick(1_000);
    if (others.length > 0) lead(replica, others);
    replica.persist();
    assert.equal(replica.core.role, 'leader');
  }
});

test('a copy that does without the report of a removed voter refuses the ballots that it may have used', () => {
  const replica = copyDuringRemoval([B, C], 9);
  report(replica, C);
  replica.tick(5_000);
  assert.deepEqual(replica.core.quarantine?.unheard, []);
  assert.deepEqual(kindsTo(C, replica.hear(C, heartbeat(2, C, 9, 10))), ['refuse']);
  assert.deepEqual(kindsTo(A, replica.hear(A, heartbeat(1_000, A, 9, 10))), ['refuse']);
});

/** Restores the copy, and returns the ballot in which it leads after this report. */
function leadAfter(promisedByC: Ballot): Ballot {
  const replica = copyDuringRemoval([B, C], 9);
  replica.tick(500);
  report(replica, C, promisedByC);
  replica.tick(5_000);
  return lead(replica, [C]);
}

test('a copy that is restored twice does not lead twice in one ballot', () => {
  const first = leadAfter(FIRST);
  assert.ok(leadAfter(first).round > first.round, 'CopyIsQuarantined');
});

test('a copy that has skipped rounds gives a removed voter no promise that a second restore could forget', () => {
  const replica = copyDuringRemoval([B, C], 9);
  report(replica, C);
  replica.tick(5_000);
  const ballot = { round: replica.core.promised.round + 1, replica: A };
  const replies = kindsTo(A, replica.hear(A, prepareOf(ballot, ballot)));
  assert.ok(!replies.includes('promise'), 'RemovedIsNotElected');
});

test('a copy keeps waiting for a removed voter that still has a vote, and for every remaining voter', () => {
  const [early, alone] = [copyDuringRemoval([B, C], 8), copyDuringRemoval([B, C], 9)];
  report(early, C);
  for (const replica of [early, alone]) replica.tick(10_000);
  assert.deepEqual([early.core.quarantine?.unheard, early.core.promised], [[A], FIRST]);
  assert.deepEqual([alone.core.quarantine?.unheard, alone.core.promised], [[A, C], FIRST]);
});

test('a copy that follows a leader does not depose it to do without a removed voter', () => {
  const replica = copyDuringRemoval([B, C], 9);
  report(replica, C);
  for (let beat = 0; beat < 100; beat += 1) {
    replica.hear(C, heartbeat(2, C, 9, 10));
    replica.tick(100);
  }
  assert.deepEqual(replica.core.promised, { round: 2, replica: C });
});

test('the quarantine ends with all reports and a new slot, or by force, but not within a lease of the start', () => {
  const [caughtUp, forced, behind] = [copy(), copy(), copy()];
  for (const voter of [A, C]) for (const replica of [caughtUp, behind]) report(replica, voter);
  caughtUp.step({ kind: 'newSlotApplied' });
  forced.step({ kind: 'trust' });
  const areOverAfter = (durationMs: number): boolean[] =>
    [caughtUp, forced, behind].map((replica) => {
      replica.tick(durationMs);
      return replica.core.quarantine === undefined;
    });
  assert.deepEqual(areOverAfter(450), [false, false, false]);
  assert.deepEqual(areOverAfter(50), [true, true, false]);
});

const LATER: ReplicaId = 9;

function named(replica: CoreUnderTest, peer: ReplicaId | undefined): void {
  replica.step({ kind: 'namedPeers', peers: [{ address: 'later:7379', replica: peer }] });
}

test('a copy that is a quorum by itself campaigns only when every named peer is connected', () => {
  const replica = copy([B]);
  named(replica, undefined);
  replica.tick(60_000);
  assert.deepEqual([replica.core.role, replica.core.quarantine?.awaitedPeers.length], ['follower', 1]);
  named(replica, LATER);
  replica.tick(10_000);
  assert.equal(replica.core.role, 'follower');
  replica.linkUp(LATER);
  assert.equal(ofKind(replica.tick(2_000).messages, 'preVote')[0]?.to, LATER);
});

test('a copy does not lead if the link to a named peer breaks during its election', () => {
  const replica = copy([B]);
  named(replica, LATER);
  replica.linkUp(LATER);
  replica.tick(3_950);
  const ballot = prepare(replica, [LATER]);
  replica.linkDown(LATER);
  replica.hear(B, { kind: 'promise', ballot, chosen: 1, part: 0, parts: 1, entries: [] });
  assert.equal(replica.core.role, 'follower');
});

test('a copy does not wait for a named peer that it knows to be removed', () => {
  const replica = copyDuringRemoval([B], 11);
  named(replica, A);
  replica.tick(5_000);
  replica.persist();
  assert.equal(replica.core.role, 'leader');
});

test('named peers are awaited only once the copies are known to be a quorum', () => {
  const replica = copy();
  named(replica, undefined);
  for (const voter of [A, C]) report(replica, voter);
  replica.tick(4_000);
  assert.equal(grantsPreVote(replica), true);
  replica.hear(C, { kind: 'preVote', ballot: BALLOT_NONE });
  assert.equal(grantsPreVote(replica), false);
  const ballot = { round: 9, replica: C };
  assert.deepEqual(kindsTo(C, replica.hear(C, prepareOf(ballot, ballot))), []);
});

test('copies that are a quorum elect only a copy', () => {
  const replica = copy();
  for (const voter of [A, C]) report(replica, voter);
  replica.hear(A, { kind: 'preVote', ballot: BALLOT_NONE });
  replica.tick(4_000);
  assert.equal(grantsPreVote(replica), false);
  replica.hear(C, { kind: 'preVote', ballot: BALLOT_NONE });
  assert.equal(grantsPreVote(replica), true);
});

test('a copy tells a new process of a voter that it is a copy, although it has its report', () => {
  const replica = copy();
  report(replica, A);
  assert.deepEqual(replica.linkUp(A).messages, [
    { to: A, message: { kind: 'preVote', ballot: BALLOT_NONE } },
  ]);
});

test('a sole voter that is a copy leads in a round above the Unix time, also if it is trusted by force', () => {
  for (const isForced of [false, true]) {
    const replica = copy([B]);
    replica.step({ kind: 'tick', nowMs: 0, clockMs: 1_800_000_000_000 });
    if (isForced) replica.step({ kind: 'trust' });
    for (let nowMs = 50; replica.core.role === 'follower'; nowMs += 50)
      replica.step({ kind: 'tick', nowMs, clockMs: 1_800_000_000_000 });
    assert.deepEqual(replica.core.promised, { round: 1_800_000_001, replica: B });
  }
});

test('a copy that may not campaign gives up a leader that has fallen silent', () => {
  const replica = copy();
  replica.hear(A, heartbeat(1, A));
  assert.equal(replica.core.leader, A);
  replica.tick(2_000);
  assert.equal(replica.core.leader, undefined);
});
