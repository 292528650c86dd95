/** Detects older copies of disks, and second processes with one id. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BALLOT_NONE } from './ballot.ts';
import type { Message } from './message.ts';
import { RollbackDetector, type DiskState } from './rollback-detector.ts';
import { A, B, ballot, entry } from './testing/members.ts';

function diskState(given: Partial<DiskState> = {}): DiskState {
  return { process: 'p1', start: 1, promised: BALLOT_NONE, held: 0, ...given };
}

function memoryOf(...told: readonly Message[]): RollbackDetector {
  const memory = new RollbackDetector();
  assert.equal(memory.checkHello(B, diskState()), undefined);
  for (const message of told) memory.noteMessage(B, message);
  return memory;
}

const accepted: Message = { kind: 'accepted', ballot: ballot(3, A), mark: 9, gap: false, clockMs: 0 };

test('a restarted replica that holds everything that it has reported is accepted', () => {
  const memory = memoryOf(accepted);
  assert.equal(
    memory.checkHello(B, diskState({ process: 'p2', start: 2, promised: ballot(3, A), held: 9 })),
    undefined,
  );
});

test('a disk that has lost a promise or a vote is detected as an older copy', () => {
  const memory = memoryOf(accepted);
  const forgetful = [
    { promised: ballot(2, A), held: 9 },
    { promised: ballot(3, A), held: 8 },
    { promised: ballot(9, A), held: 8 },
  ];
  for (const each of forgetful) {
    const objection = memory.checkHello(B, diskState({ process: 'p2', start: 2, ...each }));
    assert.equal(objection?.kind, 'forgot');
    assert.match(objection.reason, /the disk of 000000000002 is an older copy/);
  }
});

test('a promise tells what is held, too: the chosen mark and what is accepted above it', () => {
  const promise = { kind: 'promise', ballot: ballot(4, A), chosen: 5, part: 0, parts: 1 } as const;
  for (const [entries, held] of [
    [[], 5],
    [[entry(6, ballot(1, A)), entry(7, ballot(1, A))], 7],
  ] as const) {
    const memory = memoryOf({ ...promise, entries: [...entries] });
    assert.equal(memory.contradicts(B, { promised: ballot(4, A), held }), false);
    assert.equal(memory.contradicts(B, { promised: ballot(4, A), held: held - 1 }), true);
  }
});

test("the mark in a heartbeat's answer is no evidence: it may count what only others have on disk", () => {
  const reply = { kind: 'heartbeatReply', ballot: ballot(3, A), round: 1, mark: 9 } as const;
  const memory = memoryOf({ ...reply, clockMs: 0, leaseGranted: false });
  assert.equal(memory.contradicts(B, { promised: ballot(3, A), held: 0 }), false);
  assert.equal(memory.contradicts(B, { promised: ballot(2, A), held: 0 }), true);
});

test('one process may link any number of times, whatever it has reported since its start', () => {
  const memory = memoryOf(accepted);
  assert.equal(memory.checkHello(B, diskState()), undefined);
});

test('of two processes with one id the newer start wins, at each hello again', () => {
  const memory = memoryOf();
  assert.equal(memory.checkHello(B, diskState({ process: 'p2', start: 2 })), undefined);
  assert.equal(memory.checkHello(B, diskState())?.kind, 'superseded');
  assert.equal(memory.checkHello(B, diskState({ process: 'p2', start: 2 })), undefined);
});

test('two copies of one disk have the same number of starts: one of them wins, the same one everywhere', () => {
  const [one, other] = [diskState({ process: 'aa', start: 4 }), diskState({ process: 'bb', start: 4 })];
  for (const order of [
    [one, other],
    [other, one],
  ]) {
    const memory = new RollbackDetector();
    for (const each of order) memory.checkHello(B, each);
    assert.equal(memory.checkHello(B, one)?.kind, 'superseded');
    assert.equal(memory.checkHello(B, other), undefined);
  }
});

test('reports that do not come from a disk are not remembered, and neither are removed replicas', () => {
  const memory = memoryOf(
    { kind: 'preVote', ballot: ballot(9, B) },
    { kind: 'preVoteReply', ballot: ballot(9, A), granted: true, promised: ballot(8, A) },
    { kind: 'fetch', from: 30 },
  );
  assert.equal(memory.contradicts(B, { promised: BALLOT_NONE, held: 0 }), false);
  memory.noteMessage(B, accepted);
  memory.forget([B]);
  assert.equal(memory.contradicts(B, { promised: BALLOT_NONE, held: 0 }), false);
});
