import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HistoryPosition } from '../../paxos/rollback-detector.ts';
import { A, B, C, configuration } from '../../paxos/testing/members.ts';
import { forkEvidence } from './fork-evidence.ts';

const RESTORED = 1_800_000_000;

function at(applied: number, round: number, configuredFrom = 2): HistoryPosition {
  return { applied, epoch: { round, replica: A }, configuredFrom, isMember: true, forkPoints: [] };
}

/** What A, whose members are `members`, says about B. */
function judge(own: HistoryPosition, history: HistoryPosition, members = [A]): string | undefined {
  return forkEvidence(own, configuration(members), B, history);
}

test('a replica that only lags is not a fork, whichever end judges', () => {
  const [behind, ahead] = [at(10, 1), at(3_000, RESTORED, 2_000)];
  assert.equal(judge(behind, ahead), undefined);
  assert.equal(judge(ahead, behind, [A, B]), undefined);
  assert.equal(judge(ahead, { ...behind, isMember: false }), undefined);
  const withoutB = configuration([A, C], 2, [], [B]);
  assert.equal(forkEvidence(ahead, withoutB, B, behind), undefined);
});

test('a later leadership at an earlier slot is a fork', () => {
  const [copy, original] = [at(12, RESTORED), at(3_000, 4, 2_000)];
  assert.match(judge(copy, original) ?? '', /at slot 12, the other ballot 4\.\w+ at slot 3000/);
  assert.match(judge(original, copy, [A, B]) ?? '', /at slot 12, the other ballot 4\.\w+ at slot 3000/);
});

test('a copy that has passed a change of members without knowing it is a fork', () => {
  const [copy, original] = [at(5_000, RESTORED), at(3_000, 4, 2_000)];
  assert.match(judge(original, copy, [A, B]) ?? '', /the members changed at slot 2000/);
  assert.match(judge(at(5_000, RESTORED, 4_000), original, [A, C]) ?? '', /was a member at slot 2000/);
});

test('a known peer that has passed a fork point under an earlier leadership is a fork, although it lags', () => {
  const copy = { ...at(5_000, RESTORED, 4_000), forkPoints: [at(12, RESTORED)] };
  assert.match(judge(copy, at(3_000, 4, 2_000), [A, B]) ?? '', /at slot 12, the other/);
  assert.match(judge(at(3_000, 4, 2_000), copy, [A, B]) ?? '', /at slot 12, the other/);
  assert.equal(judge(copy, at(11, 4), [A, B]), undefined);
  assert.equal(judge(copy, at(3_000, RESTORED), [A, B]), undefined);
});
