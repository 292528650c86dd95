/** Elections and stepping down, tested through the core's interface: one event in, one step out. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BALLOT_NONE, type ReplicaId } from './ballot.ts';
import {
  CoreUnderTest,
  heartbeat,
  lead,
  ofKind,
  prepare,
  restored,
  toOthers,
} from './testing/core-under-test.ts';
import { A, B, ballot, C, configuration, D, entry, textOf } from './testing/members.ts';
import { TIMING } from './timing.ts';

/** A restarted replica that has spent this time on loading its data. */
function loadedFor(durationMs: number): CoreUnderTest {
  return new CoreUnderTest(A, restored({ promised: ballot(1, C) }), () => 0, false, false, -durationMs);
}

/** The number of pre-votes that the replica sends in the next 100 ms. */
function preVotes(replica: CoreUnderTest): number {
  return ofKind(replica.tick(100).messages, 'preVote').length;
}

// --- Ballots and elections ----------------------------------------------------------------------

test('a ballot is above everything that was promised before a restart', () => {
  const replica = new CoreUnderTest(A, restored({ promised: ballot(7, A) }));
  assert.deepEqual(prepare(replica, [B]), ballot(8, A));
});

test('a restarted replica campaigns soon when it reaches a quorum and hears of no leader', () => {
  const replica = loadedFor(5_000);
  replica.linkUp(D);
  assert.equal(preVotes(replica), 0);
  replica.linkUp(C);
  assert.equal(preVotes(replica), 2);

  const follower = loadedFor(5_000);
  follower.linkUp(C);
  follower.hear(C, heartbeat(1, C));
  follower.linkUp(B);
  assert.equal(preVotes(follower), 0);
});

test('a restarted replica does not campaign during a lease that it may have granted', () => {
  const replica = loadedFor(200);
  replica.linkUp(B);
  replica.linkUp(C);
  assert.deepEqual(ofKind(replica.tick(TIMING.leaseMs - 200).messages, 'preVote'), []);
  assert.equal(preVotes(replica), 2);
});

test('a ballot is above every round that was heard of since', () => {
  const replica = new CoreUnderTest(A, restored({ promised: ballot(1, A) }));
  const preVote = ofKind(replica.tick(700).messages, 'preVote')[0]?.message;
  assert.ok(preVote);
  replica.hear(C, {
    kind: 'preVoteReply',
    ballot: preVote.ballot,
    granted: false,
    promised: ballot(41, C),
  });
  assert.deepEqual(ofKind(replica.tick(700).messages, 'preVote')[0]?.message.ballot, ballot(42, A));
});

test('a candidate that is refused waits for a whole timeout before it asks again', () => {
  const replica = new CoreUnderTest(A, restored({ promised: ballot(1, C) }));
  const own = prepare(replica, [B]);
  replica.hear(B, { kind: 'refuse', refused: own, promised: ballot(9, C) });
  assert.equal(replica.core.role, 'follower');
  assert.deepEqual(replica.tick(TIMING.electionMinMs - 50).messages, []);
  assert.deepEqual(ofKind(replica.tick(100).messages, 'preVote')[0]?.message.ballot, ballot(10, A));
});

test('in a new cluster a candidate keeps preparing while its disk is slow', () => {
  const replica = new CoreUnderTest(A, restored());
  const preVote = ofKind(replica.tick(50).messages, 'preVote')[0]?.message;
  assert.ok(preVote);
  replica.hear(B, { kind: 'preVoteReply', ballot: preVote.ballot, granted: true, promised: ballot(0, 0) });
  assert.deepEqual(replica.tick(500).messages, []);
  replica.persist();
  const promise = {
    kind: 'promise',
    ballot: preVote.ballot,
    chosen: 1,
    part: 0,
    parts: 1,
    entries: [],
  } as const;
  replica.hear(B, promise);
  assert.equal(replica.core.role, 'leader');
});

test('a replica that hears a leader grants no pre-vote, and neither does the leader', () => {
  const follower = new CoreUnderTest(B, restored());
  follower.hear(A, heartbeat(1, A));
  follower.tick(TIMING.electionMinMs - 100);
  const asked = { kind: 'preVote', ballot: ballot(2, C) } as const;
  assert.equal(ofKind(follower.hear(C, asked).messages, 'preVoteReply')[0]?.message.granted, false);
  follower.tick(150);
  assert.equal(ofKind(follower.hear(C, asked).messages, 'preVoteReply')[0]?.message.granted, true);

  const leader = new CoreUnderTest(A, restored());
  lead(leader);
  const high = { kind: 'preVote', ballot: ballot(99, C) } as const;
  assert.equal(ofKind(leader.hear(C, high).messages, 'preVoteReply')[0]?.message.granted, false);
});

test('a replica that is heard and hears nothing never raises its ballot', () => {
  const replica = new CoreUnderTest(C, restored({ promised: ballot(3, A) }));
  const step = replica.tick(20_000);
  assert.ok(ofKind(step.messages, 'preVote').length > 10);
  assert.deepEqual(step.writes, []);
  assert.deepEqual(replica.core.promised, ballot(3, A));
});

test('a learner asks for no pre-votes, and an unjoined replica promises nothing', () => {
  const learning = { from: 2, configuration: configuration([A, B], 256, [C]) };
  const learner = new CoreUnderTest(C, restored({ configurations: [learning], promised: ballot(1, A) }));
  assert.deepEqual(learner.tick(3_000).messages, []);
  const stranger = new CoreUnderTest(C, restored({ configurations: [], chosen: 0 }));
  assert.deepEqual(stranger.tick(3_000).messages, []);
  assert.deepEqual(
    stranger.hear(A, { kind: 'prepare', ballot: ballot(2, A), first: 2, transferredFrom: BALLOT_NONE })
      .writes,
    [],
  );
});

test('only answers to this very ballot count, and each sender once', () => {
  const replica = new CoreUnderTest(
    A,
    restored({
      promised: ballot(1, A),
      configurations: [{ from: 2, configuration: configuration([A, B, C, 4, 5]) }],
    }),
  );
  const own = prepare(replica, [B, C]);
  const promise = { kind: 'promise', ballot: own, chosen: 1, part: 0, parts: 1, entries: [] } as const;
  replica.hear(C, { ...promise, ballot: ballot(1, A) });
  replica.hear(B, promise);
  replica.hear(B, promise);
  replica.hear(B, promise);
  assert.equal(replica.core.role, 'candidate');
  replica.hear(C, promise);
  assert.equal(replica.core.role, 'leader');
});

test('answers to an earlier preVote do not count for a later one', () => {
  const replica = new CoreUnderTest(A, restored({ promised: ballot(1, A) }));
  const first = ofKind(replica.tick(650).messages, 'preVote')[0]?.message.ballot;
  assert.ok(first);
  replica.hear(C, { kind: 'preVoteReply', ballot: first, granted: false, promised: ballot(5, C) });
  replica.tick(650);
  const late = { kind: 'preVoteReply', ballot: first, granted: true, promised: ballot(1, A) } as const;
  assert.deepEqual(replica.hear(B, late).writes, []);
});

test('a candidate below a promised mark fetches what is chosen before it proposes anything', () => {
  const replica = new CoreUnderTest(A, restored({ promised: ballot(1, B) }));
  const own = prepare(replica, [B]);
  const old = ballot(1, B);
  const asked = replica.hear(B, {
    kind: 'promise',
    ballot: own,
    chosen: 3,
    part: 0,
    parts: 1,
    entries: [entry(4, old)],
  });
  assert.deepEqual(asked.messages, [{ to: B, message: { kind: 'fetch', from: 2 } }]);
  assert.equal(replica.core.role, 'candidate');
  const step = replica.hear(B, { kind: 'chosen', entries: [entry(2, old), entry(3, old)] });
  assert.equal(replica.core.role, 'leader');
  const proposed = step.writes.flatMap((write) => (write.kind === 'entry' ? [write.entry] : []));
  assert.deepEqual(
    proposed.map(({ slot, ballot: { round }, value }) => [slot, round, textOf(value)]),
    [
      [2, 1, 'value of 2'],
      [3, 1, 'value of 3'],
      [4, 2, 'value of 4'],
    ],
  );
});

test('what phase 1 finds is proposed again in the new ballot, with the value untouched', () => {
  const replica = new CoreUnderTest(A, restored({ promised: ballot(1, B) }));
  const own = prepare(replica, [B]);
  const found = entry(2, ballot(1, B));
  const promise = { kind: 'promise', ballot: own, chosen: 1, part: 0, parts: 1, entries: [found] } as const;
  const step = replica.hear(B, promise);
  assert.deepEqual(
    step.writes.filter((write) => write.kind === 'entry'),
    [{ kind: 'entry', entry: { slot: 2, ballot: own, value: found.value } }],
  );
});

test('a leader takes no notice of catch-up that comes too late', () => {
  const old = ballot(1, C);
  const replica = new CoreUnderTest(A, restored({ promised: old, entries: [entry(2, old)] }));
  const own = prepare(replica, [B]);
  replica.hear(B, { kind: 'promise', ballot: own, chosen: 1, part: 0, parts: 1, entries: [] });
  assert.equal(replica.core.role, 'leader');
  // This answers a fetch from before the election. It comes from the old leader, which had slots 2 and 3
  // chosen.
  replica.hear(C, { kind: 'chosen', entries: [entry(2, old)] });
  const reply = {
    kind: 'heartbeatReply',
    ballot: own,
    round: 1,
    mark: 1,
    clockMs: 0,
    leaseGranted: false,
  } as const;
  const accept = ofKind(replica.hear(B, reply).messages, 'accept')[0]?.message;
  assert.deepEqual(
    accept?.entries.map(({ slot, ballot: { round } }) => [slot, round]),
    [[2, own.round]],
  );
});

/** Returns how long the replica waits before its next pre-vote, which B grants. Its own disk is fast. */
function msUntilNextAttempt(replica: CoreUnderTest): number {
  const sinceMs = replica.nowMs;
  for (;;) {
    const asked = ofKind(replica.tick(50).messages, 'preVote')[0]?.message.ballot;
    if (asked === undefined) continue;
    replica.hear(B, { kind: 'preVoteReply', ballot: asked, granted: true, promised: BALLOT_NONE });
    replica.persist();
    return replica.nowMs - sinceMs;
  }
}

test('each attempt that times out gives the next one more time, until a leader is heard', () => {
  const replica = new CoreUnderTest(A, restored({ promised: ballot(1, C) }));
  const waits = (length: number): number[] => Array.from({ length }, () => msUntilNextAttempt(replica));
  assert.deepEqual(waits(6), [600, 600, 1_800, 4_200, 9_000, 9_000]);
  replica.hear(C, heartbeat(99, C));
  assert.deepEqual(waits(2), [600, 600]);
});

test('an attempt does not time out while its promise waits for the disk, and then allows peers two such syncs', () => {
  const replica = new CoreUnderTest(A, restored({ promised: ballot(1, C) }));
  replica.tick(TIMING.leaseMs);
  replica.hear(B, { kind: 'prepare', ballot: ballot(2, B), first: 2, transferredFrom: BALLOT_NONE });
  assert.deepEqual(replica.tick(2_000).messages, []);
  replica.persist();
  assert.equal(msUntilNextAttempt(replica), 4_600);
});

// --- Stepping down ------------------------------------------------------------------------------

test('a leader that hears of no quorum steps down', () => {
  const replica = new CoreUnderTest(A, restored());
  lead(replica);
  replica.tick(TIMING.electionMaxMs);
  assert.equal(replica.core.role, 'leader');
  replica.tick(200);
  assert.equal(replica.core.leader, undefined);
});

test('a leader that hears of a quorum stays, whatever the others do', () => {
  const replica = new CoreUnderTest(A, restored());
  const own = lead(replica);
  for (let round = 0; round < 60; round += 1) {
    replica.tick(100);
    replica.hear(B, { kind: 'heartbeatReply', ballot: own, round, mark: 1, clockMs: 0, leaseGranted: false });
  }
  assert.equal(replica.core.role, 'leader');
});

test('a leader whose own disk stalls steps down, even while the others choose without it', () => {
  const replica = new CoreUnderTest(A, restored());
  const own = lead(replica);
  replica.propose('opening');
  const { last } = replica.core.leadership ?? { last: 0 };
  for (let round = 0; round < 60 && replica.core.role === 'leader'; round += 1) {
    for (const voter of [B, C]) {
      replica.hear(voter, {
        kind: 'heartbeatReply',
        ballot: own,
        round,
        mark: last,
        clockMs: 0,
        leaseGranted: false,
      });
    }
    replica.tick(100);
  }
  assert.equal(replica.core.chosen, last);
  assert.notEqual(replica.core.role, 'leader');
});

test('a leader whose disk is done with everything stays, idle or not', () => {
  const replica = new CoreUnderTest(A, restored());
  const own = lead(replica);
  replica.propose('opening');
  replica.persist();
  for (let round = 0; round < 60; round += 1) {
    replica.hear(B, { kind: 'heartbeatReply', ballot: own, round, mark: 2, clockMs: 0, leaseGranted: false });
    replica.tick(100);
  }
  assert.equal(replica.core.role, 'leader');
  replica.propose('after a long rest');
  replica.tick(100);
  assert.equal(replica.core.role, 'leader');
});

test('a removed candidate gets no promise; an unknown one does, as it may have been promoted', () => {
  const active = { from: 2, configuration: configuration([A, B], 4, [], [C]) };
  const voter = new CoreUnderTest(A, restored({ configurations: [active], chosen: 9 }));
  const preVote = { kind: 'preVote', ballot: ballot(2, C) } as const;
  const granted = (from: ReplicaId): boolean | undefined =>
    ofKind(voter.hear(from, preVote).messages, 'preVoteReply')[0]?.message.granted;
  assert.equal(granted(C), false);
  assert.equal(granted(D), true);
  const prepared = { kind: 'prepare', ballot: ballot(2, C), first: 2, transferredFrom: BALLOT_NONE } as const;
  assert.deepEqual(voter.hear(C, prepared).messagesAfterSync, []);
  assert.deepEqual(toOthers(voter, voter.hear(D, prepared).messagesAfterSync).length, 1);
});

test('a candidate gets no promise once its removal has taken effect, even before it is complete', () => {
  const configurations = [
    { from: 2, configuration: configuration([A, B, C], 4) },
    { from: 10, configuration: configuration([A, B], 4, [], [C]) },
  ];
  const prepared = { kind: 'prepare', ballot: ballot(2, C), first: 2, transferredFrom: BALLOT_NONE } as const;
  const promisesWith = (chosen: number): number => {
    const voter = new CoreUnderTest(A, restored({ configurations, chosen }));
    return ofKind(voter.hear(C, prepared).messagesAfterSync, 'promise').length;
  };
  assert.deepEqual([8, 9, 12].map(promisesWith), [1, 0, 0]);
});

test('a follower asks around soon after the link to its leader breaks', () => {
  const replica = new CoreUnderTest(B, restored({ promised: ballot(1, A) }));
  replica.tick(TIMING.leaseMs);
  replica.hear(A, heartbeat(1, A));
  replica.linkDown(A);
  assert.equal(replica.core.leader, undefined);
  assert.ok(ofKind(replica.tick(TIMING.heartbeatMs).messages, 'preVote').length > 0);
});
