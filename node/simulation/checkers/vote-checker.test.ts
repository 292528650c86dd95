/** Replicas must honor the promises and votes that they have sent. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeMessage } from '../../src/codec/message.ts';
import type { PeerMessage } from '../../src/codec/peer-message.ts';
import { type Ballot, BALLOT_NONE } from '../../src/paxos/ballot.ts';
import type { Entry } from '../../src/paxos/entry.ts';
import { heartbeat } from '../../src/paxos/testing/core-under-test.ts';
import { configuration } from '../../src/paxos/testing/members.ts';
import { ChosenLog } from './agreement-checker.ts';
import { checkHeldByQuorum, type Holder } from './quorum-durability.ts';
import { type Memory, VoteChecker } from './vote-checker.ts';

const A = 1;
const B = 2;
const C = 3;
const low: Ballot = { round: 1, replica: A };
const high: Ballot = { round: 2, replica: B };

function entry(slot: number, ballot: Ballot, text = 'x'): Entry {
  return { slot, ballot, value: { kind: 'commands', bytes: Buffer.from(text) } };
}

function remembers(promised: Ballot, chosen = 0, entries: readonly Entry[] = []): Memory {
  return { promised, chosen, window: new Map(entries.map((each) => [each.slot, each])) };
}

function accepted(ballot: Ballot, mark: number): PeerMessage {
  return { kind: 'accepted', ballot, mark, gap: false, clockMs: 0 };
}

function promise(ballot: Ballot): PeerMessage {
  return { kind: 'promise', ballot, chosen: 0, part: 0, parts: 1, entries: [] };
}

function heard(
  told: readonly (readonly [from: number, message: PeerMessage])[],
  chosen = new ChosenLog(),
): VoteChecker {
  const voteChecker = new VoteChecker(chosen);
  for (const [from, message] of told) voteChecker.hear(from, encodeMessage(message));
  return voteChecker;
}

/** A log in which only slot 1 is chosen, with a configuration of these voters. */
function logOf(...voters: readonly number[]): ChosenLog {
  const chosen = new ChosenLog();
  const value = { kind: 'configuration', configuration: configuration(voters, 4) } as const;
  chosen.note(0, { slot: 1, ballot: BALLOT_NONE, value });
  return chosen;
}

function holder(id: number, through: number, ...held: Entry[]): Holder {
  const window = new Map(held.map((each) => [each.slot, each]));
  return { id, replica: { core: { chosen: through, window } } };
}

test('PromiseIsKept: no vote in a ballot below one that was promised', () => {
  const voteChecker = heard([
    [B, accepted(low, 1)],
    [B, promise(high)],
    [B, accepted(high, 1)],
    [C, accepted(low, 1)],
  ]);
  assert.throws(
    () => voteChecker.hear(B, encodeMessage(accepted(low, 2))),
    /^Violation: PromiseIsKept: .* in 1/,
  );
});

test('ToldIsKept: a promise, a prepared ballot, or one that a vote was given in', () => {
  const heartbeatReply = {
    kind: 'heartbeatReply',
    ballot: high,
    round: 1,
    mark: 0,
    clockMs: 0,
    leaseGranted: false,
  } as const;
  const prepare = { kind: 'prepare', ballot: high, first: 1, transferredFrom: BALLOT_NONE } as const;
  for (const message of [promise(high), prepare, accepted(high, 0), heartbeatReply]) {
    const voteChecker = heard([[B, message]]);
    voteChecker.checkMemory(B, remembers(high));
    voteChecker.checkMemory(C, remembers(low));
    assert.throws(
      () => voteChecker.checkMemory(B, remembers(low)),
      /^Violation: ToldIsKept: .* has promised 2/,
    );
  }
});

test('ToldIsKept: an acceptance, in its ballot or a higher one, or as chosen', () => {
  const voteChecker = heard([[B, accepted(low, 2)]]);
  voteChecker.checkMemory(B, remembers(high, 0, [entry(1, low), entry(2, high)]));
  assert.throws(
    () => voteChecker.checkMemory(B, remembers(high, 1)),
    /^Violation: ToldIsKept: .* slot 2 in 1/,
  );
  voteChecker.checkMemory(B, remembers(high, 2));
  voteChecker.checkMemory(B, remembers(high, 2));
  const higher = heard([[B, accepted(high, 1)]]);
  assert.throws(() => higher.checkMemory(B, remembers(high, 0, [entry(1, low)])), /ToldIsKept/);
});

test('a vote for a slot that was chosen before does not bind', () => {
  const chosen = new ChosenLog();
  chosen.note(0, entry(1, low));
  heard([[B, accepted(low, 1)]], chosen).checkMemory(B, remembers(low));
});

test('a heartbeat reply binds its sender only above the slots that it knows to be chosen', () => {
  const voteChecker = heard([]);
  const reply = { ballot: low, round: 1, mark: 2, clockMs: 0, leaseGranted: false };
  voteChecker.hear(B, encodeMessage({ kind: 'heartbeatReply', ...reply }), 1);
  voteChecker.hear(C, encodeMessage(accepted(low, 2)), 1);
  voteChecker.checkMemory(B, remembers(low, 0, [entry(2, low)]));
  assert.throws(() => voteChecker.checkMemory(B, remembers(low)), /ToldIsKept: .* slot 2/);
  assert.throws(
    () => voteChecker.checkMemory(C, remembers(low, 0, [entry(2, low)])),
    /ToldIsKept: .* slot 1/,
  );
});

test('the last vote of a leader is the last slot that it has announced as chosen', () => {
  const voteChecker = heard([[A, accepted(low, 3)]]);
  voteChecker.hear(A, encodeMessage(heartbeat(2, A, 5, 6)), 5);
  assert.equal(voteChecker.lastAccepted(A), 5);
});

test('LeadsByQuorum: an outdated leader need not know a configuration of a higher ballot', () => {
  const chosen = logOf(A, B, C);
  const value = { kind: 'configuration', configuration: configuration([B, C], 4, [], [A]) } as const;
  for (const slot of [2, 3]) chosen.note(0, entry(slot, high));
  chosen.note(0, { slot: 4, ballot: high, value });
  heard([[C, promise(low)]], chosen).checkLeads(low, 1);
  assert.throws(() => heard([], chosen).checkLeads(low, 1), /LeadsByQuorum/);
});

test('LeadsByQuorum: promises are counted by their senders, and only those of voters', () => {
  const own: PeerMessage = { kind: 'prepare', ballot: low, first: 1, transferredFrom: BALLOT_NONE };
  const told = [
    [A, own],
    [B, promise(low)],
    [B, promise(low)],
    [99, promise(low)],
  ] as const;
  heard(told, logOf(A, B, C)).checkLeads(low, 1);
  const five = heard(told, logOf(A, B, C, 4, 5));
  assert.throws(() => five.checkLeads(low, 1), /^Violation: LeadsByQuorum: 1\.0{11}1 leads with promises of/);
  assert.throws(() => heard(told, logOf(A, B, C)).checkLeads(high, 1), /LeadsByQuorum/);
});

test('LeadsByQuorum: of every configuration that was chosen for a slot above the mark of the leader', () => {
  const chosen = logOf(A, B, C);
  const value = { kind: 'configuration', configuration: configuration([A, B, C, 4], 4) } as const;
  for (const slot of [2, 3]) chosen.note(0, entry(slot, low));
  chosen.note(0, { slot: 4, ballot: low, value });
  const told = [
    [A, { kind: 'prepare', ballot: low, first: 3, transferredFrom: BALLOT_NONE }],
    [B, promise(low)],
  ] as const;
  assert.throws(() => heard(told, chosen).checkLeads(low, 3), /LeadsByQuorum/);
  heard([...told, [4, promise(low)]], chosen).checkLeads(low, 3);
});

test('ChosenByQuorum: votes of another ballot do not count, and the vote of the leader binds it', () => {
  const voteChecker = heard([[C, accepted(high, 4)]], logOf(A, B, C));
  voteChecker.checkChosen(entry(4, high));
  assert.throws(() => voteChecker.checkChosen(entry(4, low)), /^Violation: ChosenByQuorum: slot 4/);
  assert.throws(() => voteChecker.checkChosen(entry(5, high)), /ChosenByQuorum/);
  assert.throws(() => voteChecker.checkMemory(B, remembers(high)), /ToldIsKept: .* slot 4/);
});

test('ChosenByQuorum: replicas without a vote on the slot do not count', () => {
  const voteChecker = heard([[99, accepted(high, 4)]], logOf(A, B, C));
  assert.throws(() => voteChecker.checkChosen(entry(4, high)), /with 1 of 3 votes/);
});

test('ChosenIsHeld: a quorum holds the chosen value; who is down or has lost its disk is believed', () => {
  const chosen = logOf(A, B, C);
  chosen.note(0, entry(2, low, 'value 2'));
  const down: Holder = { id: C, replica: undefined };
  const second = entry(2, high, 'value 2');
  checkHeldByQuorum([holder(A, 2), holder(B, 1, second), holder(C, 0)], new Map(), 2, chosen);
  checkHeldByQuorum([holder(A, 2), holder(B, 1), down], new Map(), 2, chosen);
  checkHeldByQuorum([holder(A, 2), holder(B, 1), holder(C, 0)], new Map([[C, 2]]), 2, chosen);
  const other = entry(2, high, 'other');
  assert.throws(
    () => checkHeldByQuorum([holder(A, 2), holder(B, 1, other), holder(C, 1)], new Map(), 2, chosen),
    /^Violation: ChosenIsHeld: slot 2 is chosen, but only 1 of 3 voters hold its value/,
  );
  assert.throws(
    () => checkHeldByQuorum([holder(A, 2), holder(B, 1), holder(C, 2)], new Map([[C, 1]]), 2, chosen),
    /ChosenIsHeld: slot 2/,
  );
  // The acceptances of a non-voting replica do not count.
  assert.throws(
    () => checkHeldByQuorum([holder(A, 2), holder(B, 1), holder(99, 2)], new Map(), 2, chosen),
    /ChosenIsHeld: slot 2/,
  );
});
