import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MessageBatch } from '../../codec/pubsub-message.ts';
import { OwnedSlots } from '../../kv/sharding/owned-slots.ts';
import { NotOwned } from '../../kv/sharding/refusals.ts';
import { REPEAT_MS } from '../../pubsub/limits.ts';
import type { Peers } from '../../pubsub/peers.ts';
import type { Outcome, ReplySink } from '../replica-api.ts';
import { StoreReplica } from '../testing/store-replica.ts';
import { PendingMessages } from './pending-messages.ts';

const FIRST = { round: 1, replica: 1 };
const SECOND = { round: 2, replica: 2 };

/** Publishes one message and sends it to the first leader. */
function published(isSharded = false) {
  const { broker, store } = new StoreReplica();
  const clock = { nowMs: 0 };
  const sent: { leader: number; batch: MessageBatch }[] = [];
  const replies: Outcome[] = [];
  const peers: Peers = {
    send: (leader, batch) => sent.push({ leader, batch: batch as MessageBatch }) > 0,
    nowMs: () => clock.nowMs,
    wake: () => undefined,
  };
  const pending = new PendingMessages(7, peers, broker, () => assert.fail('a message was logged'));
  const sink: ReplySink = { settle: (_token, reply) => void replies.push(reply) };
  pending.add({ isSharded, channel: 'foo', payload: 'hello' }, sink, 0);
  pending.work(FIRST);
  return { broker, store, pending, clock, sent, replies, leaders: () => sent.map(({ leader }) => leader) };
}

test('an unconfirmed message is sent again to the same leader', () => {
  const { pending, clock, sent, replies, leaders } = published();
  clock.nowMs += REPEAT_MS;
  pending.work(FIRST);
  assert.deepEqual(leaders(), [1, 1]);
  assert.deepEqual(sent[1], sent[0]);
  assert.deepEqual(replies, []);
});

test('an unconfirmed message is not sent to the next leader, and reports no receivers', () => {
  const { pending, clock, replies, leaders } = published();
  clock.nowMs += REPEAT_MS;
  pending.work(SECOND);
  assert.deepEqual(leaders(), [1]);
  assert.deepEqual(replies, [0]);
});

test('a message that its leader has declined is sent to the next leader', () => {
  const { pending, sent, replies, leaders } = published();
  pending.declined(sent[0]?.batch ?? assert.fail('nothing was sent'));
  pending.work(FIRST);
  pending.work(SECOND);
  assert.deepEqual(leaders(), [1, 2]);
  assert.deepEqual(replies, []);
});

test('a message that a split has overtaken is redirected, and reaches no subscriber here', () => {
  const { broker, store, pending, sent, replies } = published(true);
  broker.subscribe('shard', 'foo', {
    receive: () => assert.fail('it was delivered'),
    invalidate() {},
    missedMessages() {},
  });
  const kept = { shard: 0, slots: { first: 0, last: 8191 }, shards: [], isSweeping: false, needsJoin: false };
  store.state.shard = new OwnedSlots(kept, true);
  const batch = sent[0]?.batch ?? assert.fail('nothing was sent');
  pending.delivered(batch);
  for (const message of batch.messages) broker.deliver(message);
  assert.deepEqual(replies, [new NotOwned(12_182)]);
});
