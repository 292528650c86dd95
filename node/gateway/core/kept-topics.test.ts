import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Topic, TopicChange } from '../../lib/gateway-protocol/topics.ts';
import { keySlot } from '../../lib/redis/key-slot.ts';
import { BufferBudget } from './buffer-budget.ts';
import { KeptTopics } from './kept-topics.ts';
import { GatewayBench, type PlayedReplica } from './testing/gateway-bench.ts';

const POSITION = { slot: 7, count: 1 };

function channels(count: number): Topic[] {
  return Array.from({ length: count }, (_, index): Topic => ['channel', String(index).padStart(40, '0')]);
}

function joining(topics: readonly Topic[]): TopicChange[] {
  return topics.map(([kind, name]): TopicChange => [kind, name, true]);
}

/** Reports changes, and a checkpoint after which the client has `topicCount` subscriptions. */
function report(replica: PlayedReplica, stream: number, changes: TopicChange[], topicCount: number): void {
  const state = JSON.stringify({ subscriptions: { ...POSITION, topicCount, shardChannels: 0 } });
  replica.link.topicChanges(stream, changes);
  replica.send(stream, '', 1, { state, isPinned: true });
}

function fetchAll(replica: PlayedReplica, stream: number): Topic[] {
  const { topics } = replica.stream(stream);
  while (topics.at(-1)?.length !== 0) replica.link.fetchTopics(stream);
  return topics.flat();
}

test('the next replica fetches the subscriptions as of the last checkpoint', () => {
  const bench = new GatewayBench();
  const [first, second, third] = bench.replicas;
  const [leaving = assert.fail(), ...staying] = channels(6_000);
  bench.connect('a');
  report(first, 1, joining([leaving, ...staying]), 6_000);
  report(first, 1, [[...leaving, false]], 5_999);
  first.link.topicChanges(1, [['channel', 'after the checkpoint', true]]);
  first.link.closed();
  bench.pass(50);
  assert.deepEqual(fetchAll(second, 1), staying);
  report(second, 1, [], 5_999);
  second.link.closed();
  bench.pass(1_000);
  assert.deepEqual(fetchAll(third, 1), staying);
});

test('a few subscriptions are listed in the state', () => {
  const bench = new GatewayBench();
  const [first, second, third] = bench.replicas;
  bench.connect('a');
  const state = { subscriptions: { ...POSITION, topics: [['channel', 'a']] } };
  report(first, 1, [['channel', 'a', true]], 1);
  first.link.closed();
  bench.pass(50);
  assert.deepEqual(JSON.parse(second.stream(1).opening.state), state);
  report(second, 1, [['pattern', 'b*', true]], 2);
  second.link.closed();
  bench.pass(1_000);
  assert.partialDeepStrictEqual(JSON.parse(third.stream(1).opening.state), {
    subscriptions: {
      ...POSITION,
      topics: [
        ['channel', 'a'],
        ['pattern', 'b*'],
      ],
    },
  });
});

test('subscriptions take at most a third of the buffers, and an incomplete set is never passed on', () => {
  const bench = new GatewayBench();
  const { budget } = bench.gateway;
  const [first, second] = bench.replicas;
  const applications = [9_000, 9_000, 1_000].map((count, index) => {
    const application = bench.connect('a');
    report(first, index + 1, joining(channels(count)), count);
    return application;
  });
  report(first, 2, [['channel', 'later', true]], 9_001);
  assert(budget.usedBytes > 10_000 * 40 && !budget.isScarce);
  first.link.closed();
  bench.pass(50);
  assert.deepEqual(
    [1, 2, 3].map((stream) => fetchAll(second, stream).length),
    [9_000, 0, 1_000],
  );
  for (const { connection } of applications) connection.closed();
  assert.equal(budget.usedBytes, 0, 'BuffersAreCounted');
});

test('a range of hash slots is ruled out again when its shard channel has ended', () => {
  const topics = new KeptTopics(new BufferBudget(1_000_000));
  const range = { first: keySlot('a'), last: 16_383 };
  const results = [true, false].map((isSubscribed) => {
    topics.addPending([
      ['shard', 'b', true],
      ['channel', 'a', true],
      ['shard', 'a', isSubscribed],
    ]);
    topics.applyPending();
    return topics.mayHaveChannelsIn(range);
  });
  assert.deepEqual(results, [true, false]);
});

test('if subscriptions exhaust the memory, a subscriber is closed, and no worker', () => {
  const bench = new GatewayBench();
  const [leader] = bench.replicas;
  const worker = bench.connect('x'.repeat(1_000));
  const subscribers = [];
  while (!bench.gateway.budget.isExhausted) {
    subscribers.push(bench.connect('a'));
    report(leader, 1 + subscribers.length, joining(channels(1_000)), 1_000);
  }
  bench.pass(11_000);
  assert.deepEqual([worker.isClosed, subscribers.some(({ isClosed }) => isClosed)], [false, true]);
});
