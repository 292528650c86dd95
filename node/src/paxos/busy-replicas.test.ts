/** Pauses of the replica itself, pulses of busy peers, and the sole voter. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Ballot, ReplicaId } from './ballot.ts';
import type { Envelope } from './message.ts';
import { CoreUnderTest, heartbeat, lead, ofKind, prepare, restored } from './testing/core-under-test.ts';
import { A, B, ballot, C, configuration } from './testing/members.ts';
import { TIMING } from './timing.ts';

const MINUTE_MS = 60_000;

function leader(lease = false): { replica: CoreUnderTest; own: Ballot } {
  const replica = new CoreUnderTest(A, restored(), () => 0, lease);
  for (const peer of [B, C]) replica.linkUp(peer);
  return { replica, own: lead(replica) };
}

function follower(): CoreUnderTest {
  const replica = new CoreUnderTest(B, restored({ promised: ballot(1, A) }));
  for (const peer of [A, C]) replica.linkUp(peer);
  replica.hear(A, heartbeat(1, A));
  return replica;
}

function soleVoter(promised: Ballot): CoreUnderTest {
  const configurations = [{ from: 2, configuration: configuration([A], 256, [B]) }];
  return new CoreUnderTest(A, restored({ configurations, promised }));
}

/** Lets time pass while `from` sends pulses that name `named`. Returns what the replica has sent. */
function hearPulses(
  replica: CoreUnderTest,
  from: ReplicaId,
  named: ReplicaId | undefined,
  durationMs: number,
): Envelope[] {
  const sent: Envelope[] = [];
  for (let passedMs = 0; passedMs < durationMs; passedMs += 50) {
    sent.push(...replica.tick(50).messages);
    replica.step({ kind: 'pulse', from, leader: named });
  }
  return sent;
}

function grantsPreVote(replica: CoreUnderTest): boolean | undefined {
  const { messages } = replica.hear(C, { kind: 'preVote', ballot: ballot(2, C) });
  return ofKind(messages, 'preVoteReply')[0]?.message.granted;
}

function reply(own: Ballot, round: number, mark: number) {
  return { kind: 'heartbeatReply', ballot: own, round, mark, clockMs: 0, leaseGranted: true } as const;
}

test('a leader that was paused with a write on its way to the disk keeps leading', () => {
  const { replica } = leader();
  replica.propose('a long script');
  const { messages } = replica.tick(MINUTE_MS, MINUTE_MS);
  assert.equal(replica.core.role, 'leader');
  assert.equal(ofKind(messages, 'heartbeat').length, 2);
});

test('a leader that hears nobody after its pause steps down within the usual timeout', () => {
  const { replica } = leader();
  replica.tick(MINUTE_MS, MINUTE_MS);
  replica.tick(TIMING.electionMaxMs);
  assert.notEqual(replica.core.role, 'leader');
});

test('neither a pause nor pulses extend the lease of a leader', () => {
  for (const wait of ['pause', 'pulses']) {
    const { replica, own } = leader(true);
    replica.propose('opening');
    replica.persist();
    const round = ofKind(replica.tick(100).messages, 'heartbeat').at(-1)?.message.round ?? 0;
    replica.hear(B, reply(own, round, 2));
    assert.deepEqual(replica.read(1).reads, [{ id: 1, index: 2 }]);
    if (wait === 'pause') replica.tick(TIMING.leaseMs, TIMING.leaseMs);
    else hearPulses(replica, B, A, TIMING.leaseMs);
    assert.deepEqual(replica.read(2).reads, [], wait);
  }
});

test('a follower does not count its own pause as silence of the leader', () => {
  const replica = follower();
  assert.deepEqual(replica.tick(MINUTE_MS, MINUTE_MS).messages, []);
  assert.equal(grantsPreVote(replica), false);
  assert.equal(ofKind(replica.tick(TIMING.electionMinMs).messages, 'preVote').length, 2);
});

test('a follower waits for a busy leader, and campaigns when its pulses end', () => {
  const replica = follower();
  assert.equal(replica.core.waitsForBusyPeer, false);
  assert.deepEqual(hearPulses(replica, A, A, MINUTE_MS), []);
  assert.equal(replica.core.waitsForBusyPeer, true);
  assert.equal(grantsPreVote(replica), false);
  assert.equal(ofKind(replica.tick(TIMING.electionMinMs).messages, 'preVote').length, 2);
  assert.equal(replica.core.waitsForBusyPeer, false);
});

test('pulses of a replica that does not lead, or whose link is down, postpone no election', () => {
  const cases = [
    { from: A, named: undefined, isLinked: true },
    { from: A, named: C, isLinked: true },
    { from: C, named: C, isLinked: true },
    { from: A, named: A, isLinked: false },
  ];
  for (const { from, named, isLinked } of cases) {
    const replica = follower();
    if (!isLinked) replica.linkDown(from);
    const sent = hearPulses(replica, from, named, TIMING.electionMinMs);
    assert.equal(ofKind(sent, 'preVote').length, 2, JSON.stringify({ from, named, isLinked }));
  }
});

test('a leader keeps its quorum while a follower is busy, unless that follower supports another', () => {
  const { replica } = leader();
  hearPulses(replica, B, A, MINUTE_MS);
  assert.equal(replica.core.role, 'leader');
  assert.equal(replica.core.waitsForBusyPeer, true);
  hearPulses(replica, B, C, TIMING.electionMaxMs + 50);
  assert.notEqual(replica.core.role, 'leader');
});

test('a leader does not wait for a busy follower while the others form a quorum', () => {
  const { replica, own } = leader();
  hearPulses(replica, B, A, 1_000);
  replica.hear(C, reply(own, 1, 1));
  assert.equal(replica.core.waitsForBusyPeer, false);
});

test('the pausable clock stops during a pause, and while any peer is busy', () => {
  const replica = follower();
  const passing = (pass: () => void): number => {
    const sinceMs = replica.core.pausableMs;
    pass();
    return replica.core.pausableMs - sinceMs;
  };
  assert.equal(
    passing(() => replica.tick(400)),
    400,
  );
  assert.equal(
    passing(() => replica.tick(MINUTE_MS, MINUTE_MS)),
    100,
  );
  assert.equal(
    passing(() => hearPulses(replica, C, A, MINUTE_MS)),
    50,
  );
  assert.equal(
    passing(() => replica.tick(400)),
    300,
  );
});

test('a replica supports itself only while it leads', () => {
  const { replica } = leader();
  assert.equal(replica.core.supportedLeader, A);
  replica.tick(2 * TIMING.electionMaxMs);
  assert.equal(replica.core.supportedLeader, undefined);
  replica.hear(C, heartbeat(9, C));
  assert.equal(replica.core.supportedLeader, C);
});

test('a sole voter leads as soon as its promise is on disk, through pauses and a stalled disk', () => {
  const replica = soleVoter(ballot(3, A));
  replica.persist();
  assert.equal(replica.core.role, 'leader');
  replica.propose('never written');
  replica.tick(MINUTE_MS, MINUTE_MS);
  replica.tick(MINUTE_MS);
  assert.deepEqual(replica.core.leadership?.ballot, ballot(4, A));
});

test('a sole voter that last promised another replica waits for the lease that it may have granted', () => {
  const replica = soleVoter(ballot(3, B));
  replica.tick(TIMING.leaseMs - 50);
  assert.deepEqual(replica.core.promised, ballot(3, B));
});

test('a follower that runs long reads back to back notices a silent leader after two of them', () => {
  const replica = follower();
  assert.deepEqual(replica.tick(2_000, 2_000).messages, []);
  assert.equal(ofKind(replica.tick(2_000, 2_000).messages, 'preVote').length, 2);
  assert.equal(grantsPreVote(replica), true);
});

test('a follower that runs long reads back to back keeps a leader that it hears between them', () => {
  const replica = follower();
  for (let reads = 0; reads < 20; reads += 2) {
    // Two reads may run before the next tick, and the sockets are read only after that tick.
    replica.nowMs += 2_000;
    replica.step({ kind: 'time', nowMs: replica.nowMs });
    assert.deepEqual(replica.tick(2_000, 2_000).messages, []);
    assert.equal(grantsPreVote(replica), false);
    replica.hear(A, heartbeat(1, A));
  }
});

test('a candidate keeps its ballot while it or a voter that has not promised yet is busy', () => {
  const replica = new CoreUnderTest(A, restored());
  replica.linkUp(B);
  const own = prepare(replica, [B]);
  const sent = [...hearPulses(replica, B, C, 5_000), ...replica.tick(6_000, 2_000).messages];
  assert.deepEqual(ofKind(sent, 'preVote'), []);
  replica.hear(B, { kind: 'promise', ballot: own, chosen: 1, part: 0, parts: 1, entries: [] });
  assert.equal(replica.core.role, 'leader');
});
