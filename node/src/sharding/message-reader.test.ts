import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RELAYED_BYTES_MAX, RELAYED_MESSAGE_BYTES_MAX } from '../pubsub/limits.ts';
import { OutgoingMessages } from '../pubsub/outgoing-messages.ts';
import { Failure, type ReplicaApi } from '../replica/replica-api.ts';
import { StoreReplica } from '../replica/testing/store-replica.ts';
import { FAILURES_MAX, MessageReader, REFUSALS_MAX } from './message-reader.ts';
import { decodeBatch, encodeBatch } from './relayed-messages.ts';

const EVENTS = '__keyevent@0__:set';

function twoShards(wantsEvents = false) {
  const log = { historySlot: 0, isPrimary: true };
  const outgoing = new OutgoingMessages(log);
  const replica = new StoreReplica();
  const seen: string[] = [];
  replica.broker.subscribe('channel', 'news', {
    receive: ({ payload }) => seen.push(payload.slice(0, 2)),
    invalidate: () => assert.fail('nothing is tracked'),
    missedMessages: () => seen.push('gap'),
  });
  const publish = (...payloads: string[]): void => {
    log.historySlot += 1;
    outgoing.record(
      payloads.map((payload) => ({
        isSharded: false,
        channel: payload === 'event' ? EVENTS : 'news',
        payload,
      })),
      false,
    );
  };
  const leader = (write: ReplicaApi['write'] = replica.write.bind(replica)): MessageReader =>
    new MessageReader({
      shard: 1,
      first: { cluster: '', slot: 1, count: 0 },
      replica: { broker: replica.broker, definitions: replica.definitions, write },
      fetch: (after) => Promise.resolve(decodeBatch(encodeBatch('ab', outgoing.read(after, wantsEvents)))),
      failing: assert.ifError,
      lost: () => undefined,
    });
  return { outgoing, replica, seen, publish, leader };
}

test('competing and later leaders publish each message once, also if a slot needs several batches', async () => {
  const { seen, publish, leader } = twoShards();
  publish('\u00ff', 'b'.repeat(RELAYED_BYTES_MAX), 'c');
  for (let round = 0; round < 4; round += 1) await Promise.all([leader().step(), leader().step()]);
  assert.deepEqual(seen, ['\u00ff', 'bb', 'c']);
});

test('a message may exceed the history, and subscribers notice those that have left it', async () => {
  const { outgoing, seen, publish, leader } = twoShards();
  outgoing.limitTo(300);
  for (const payloads of [['a'.repeat(1_000), 'b'], ['c', 'd', 'e'], ['f']]) {
    publish(...payloads);
    await leader().step();
  }
  assert.deepEqual(seen, ['aa', 'b', 'gap', 'f']);
});

test('a quiet shard causes no writes, and no gap when a restarted replica takes over', async () => {
  const { outgoing, replica, seen, publish, leader } = twoShards();
  const reader = leader();
  await reader.step();
  const settings = replica.definitions.generation;
  publish();
  publish();
  await reader.step();
  assert.equal(replica.definitions.generation, settings);
  outgoing.restart();
  await reader.step();
  publish('a');
  await leader().step();
  assert.deepEqual(seen, ['a']);
});

test('a batch that the log keeps refusing becomes a gap', async () => {
  const { replica, seen, publish, leader } = twoShards();
  const reader = leader((code, args, sink, token) => {
    if (args.includes('large')) sink.settle(token, new Failure('notDone', 'there is no room'));
    else replica.write(code, args, sink, token);
  });
  publish('large');
  for (let round = 0; round <= REFUSALS_MAX; round += 1) await reader.step();
  publish('a');
  await reader.step();
  assert.deepEqual(seen, ['gap', 'a']);
});

test('a response that is cut off is refused', () => {
  const body = encodeBatch('ab', twoShards().outgoing.read(undefined, false));
  for (let length = 0; length < body.length; length += 1)
    assert.throws(() => decodeBatch(body.subarray(0, length)), /must be at least/);
});

test('a burst of keyspace notifications disconnects only those who subscribe to them', async () => {
  for (const wantsEvents of [false, true]) {
    const { outgoing, replica, seen, publish, leader } = twoShards(wantsEvents);
    replica.broker.subscribe('channel', EVENTS, {
      seesAllShards: true,
      receive: () => assert.fail('the events are lost'),
      invalidate: () => assert.fail('nothing is tracked'),
      missedMessages: () => seen.push('lost events'),
    });
    outgoing.limitTo(300);
    publish('a', 'event', 'event', 'event', 'b');
    await leader().step();
    await leader().step();
    assert.deepEqual(seen, wantsEvents ? ['lost events', 'a', 'b'] : ['a', 'b']);
  }
});

test('a message that no response can carry becomes a gap', async () => {
  const { seen, publish, leader } = twoShards();
  for (const payload of ['x'.repeat(RELAYED_MESSAGE_BYTES_MAX), 'a']) {
    publish(payload);
    await leader().step();
  }
  assert.deepEqual(seen, ['gap', 'a']);
});

test('requests that keep failing are reported', async () => {
  const reported: string[] = [];
  const reader = new MessageReader({
    shard: 1,
    first: { cluster: '', slot: 0, count: 0 },
    replica: new StoreReplica(),
    fetch: () => Promise.reject(new Error('refused')),
    failing: ({ message }) => reported.push(message),
    lost: (reason) => assert.fail(reason),
  });
  for (let round = 0; round < FAILURES_MAX; round += 1) await reader.step();
  assert.deepEqual(reported, ['refused']);
});
