import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Event } from '../../paxos/message.ts';
import { B, ballot } from '../../paxos/testing/members.ts';
import { DelayedAccepts } from './delayed-accepts.ts';
import { ACCEPT_DELAY_MS_MAX } from '../limits.ts';

const STREAM = { ballot: ballot(1, B), from: 1 };

function accept(chosen: number): Event {
  return { kind: 'message', from: B, message: { kind: 'accept', ...STREAM, chosen, entries: [] } };
}

test('proposals wait in their order while a follower is late, and heartbeats do not', () => {
  const applying = { isLate: false };
  const accepts = new DelayedAccepts(applying, () => 0);
  assert.equal(accepts.delay(accept(1)), false);
  applying.isLate = true;
  assert.equal(accepts.delay(accept(2)), true);
  const message = { kind: 'heartbeat', ...STREAM, chosen: 2, round: 1, leaseMs: 0 } as const;
  assert.equal(accepts.delay({ kind: 'message', from: B, message }), false);
  assert.deepEqual(accepts.takeDue(), []);
  applying.isLate = false;
  assert.equal(accepts.delay(accept(3)), true);
  assert.deepEqual(accepts.takeDue(), [accept(2), accept(3)]);
});

test('a follower that stays late still votes', () => {
  let nowMs = 0;
  const accepts = new DelayedAccepts({ isLate: true }, () => nowMs);
  accepts.delay(accept(1));
  nowMs = ACCEPT_DELAY_MS_MAX;
  accepts.delay(accept(2));
  assert.deepEqual(accepts.takeDue(), [accept(1)]);
});
