import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ELEMENT_BYTES } from '../codec/pubsub-message.ts';
import { DeliveryQueue } from './delivery-queue.ts';

const BALLOT = { round: 1, replica: 1 };

class Follower {
  readonly log = { applied: 5, epoch: BALLOT };
  readonly seen: (number | 'missed')[] = [];
  readonly queue = new DeliveryQueue(
    this.log,
    { send: () => true, nowMs: () => 0, wake: () => undefined },
    { deliver: ({ number }) => this.seen.push(number), missed: () => this.seen.push('missed') },
  );

  /** Receives the leader's batch with this number, counted from 0. */
  take(number: number, slot: number): void {
    const messages = [{ isSharded: false, channel: '', payload: '' }];
    this.queue.take({
      kind: 'published',
      ballot: BALLOT,
      process: 1,
      number,
      slot,
      offset: number * ELEMENT_BYTES,
      messages,
    });
    this.queue.deliverDue();
  }
}

test('a batch is delivered once, and a gap is reported', () => {
  const follower = new Follower();
  for (const number of [0, 0, 2, 1]) follower.take(number, 5);
  assert.deepEqual(follower.seen, [0, 'missed', 2]);
});

test('a late batch is dropped only if a message of a later slot has been delivered', () => {
  const follower = new Follower();
  follower.take(0, 4);
  follower.queue.noteMessageFromLog();
  follower.take(1, 4);
  follower.take(2, 5);
  assert.deepEqual(follower.seen, [0, 'missed', 2]);
});

test('a batch whose slot is never chosen is delivered when the next leadership opens', () => {
  const follower = new Follower();
  follower.take(0, 9);
  assert.deepEqual(follower.seen, []);
  Object.assign(follower.log, { applied: 6, epoch: { round: 2, replica: 2 } });
  follower.queue.deliverDue();
  assert.deepEqual(follower.seen, [0]);
});
