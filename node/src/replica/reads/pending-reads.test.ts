/** Reads wait for their read index, then for that slot to be applied. Their outcome is never unknown. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandByName } from '../../kv/execution/registry.ts';
import { Store } from '../../kv/store.ts';
import { Caller } from '../../kv/testing/caller.ts';
import { Failure, type ReplySink } from '../replica-api.ts';
import { PendingReads } from './pending-reads.ts';
import { Outcomes } from '../testing/outcomes.ts';

const GET = 1;
const SET = 2;
const CONTEXT = { nowMs: 0, random: 0 };

function storeWith(key: string, value: string): Store {
  const store = new Store();
  store.executor.execute(SET, [key, value], CONTEXT);
  return store;
}

test('reads that gathered are asked for together, and run when their slot is applied', () => {
  const queue = new PendingReads(100);
  const sink = new Outcomes();
  const store = storeWith('a', '1');
  queue.add(GET, ['a'], sink, 1, 0);
  queue.add(GET, ['b'], sink, 2, 0);
  assert.equal(queue.hasQueued, true);
  assert.equal(queue.startRound(5), 100);
  assert.equal(queue.hasQueued, false);
  assert.deepEqual(queue.finishRound({ id: 100, index: 8 }, 9), { durationMs: 4, reads: 2 });
  queue.run(7, store, CONTEXT);
  assert.deepEqual(sink.take(), []);
  queue.run(8, store, CONTEXT);
  assert.deepEqual(sink.take(), [
    [1, '"1"'],
    [2, 'null'],
  ]);
  queue.run(9, store, CONTEXT);
  assert.deepEqual(sink.take(), []);
  assert.equal(queue.count, 0);
});

test('reads that come after the question was asked wait for the next one', () => {
  const queue = new PendingReads(100);
  const sink = new Outcomes();
  queue.add(GET, ['a'], sink, 1, 0);
  queue.startRound(0);
  queue.add(GET, ['a'], sink, 2, 0);
  queue.finishRound({ id: 100, index: 1 }, 0);
  queue.run(1, new Store(), CONTEXT);
  assert.deepEqual(sink.take(), [[1, 'null']]);
  assert.equal(queue.hasQueued, true);
});

test('an answer of 0 means "ask again": the reads keep their place, under a new id', () => {
  const queue = new PendingReads(100);
  const sink = new Outcomes();
  queue.add(GET, ['a'], sink, 1, 0);
  queue.startRound(0);
  queue.add(GET, ['a'], sink, 2, 0);
  assert.equal(queue.finishRound({ id: 100, index: 0 }, 0), undefined);
  queue.retry();
  assert.equal(queue.startRound(0), 101);
  queue.finishRound({ id: 101, index: 1 }, 0);
  queue.run(1, new Store(), CONTEXT);
  assert.deepEqual(
    sink.take().map(([token]) => token),
    [1, 2],
  );
});

test('an answer to an unknown id is ignored', () => {
  const queue = new PendingReads(100);
  const sink = new Outcomes();
  queue.add(GET, ['a'], sink, 1, 0);
  queue.startRound(0);
  assert.equal(queue.finishRound({ id: 99, index: 1 }, 0), undefined);
  queue.finishRound({ id: 100, index: 1 }, 0);
  assert.equal(queue.finishRound({ id: 100, index: 1 }, 0), undefined);
  queue.run(1, new Store(), CONTEXT);
  assert.equal(sink.take().length, 1);
});

test('a read that waits too long is surely not done, wherever it waits', () => {
  const queue = new PendingReads(100);
  const sink = new Outcomes();
  queue.add(GET, ['a'], sink, 1, 10);
  queue.finishRound({ id: queue.startRound(10), index: 50 }, 10);
  queue.add(GET, ['a'], sink, 2, 20);
  queue.startRound(20);
  queue.add(GET, ['a'], sink, 3, 30);
  queue.add(GET, ['a'], sink, 4, 90);
  queue.expire(5);
  assert.deepEqual(sink.take(), []);
  queue.expire(30);
  assert.deepEqual(
    sink.take().toSorted(([one], [other]) => one - other),
    [
      [1, 'notDone'],
      [2, 'notDone'],
      [3, 'notDone'],
    ],
  );
  assert.equal(queue.count, 1);
  assert.equal(queue.finishRound({ id: 101, index: 60 }, 40), undefined);
  queue.run(60, new Store(), CONTEXT);
  assert.deepEqual(sink.take(), []);
});

test('without a leader only what has gathered is refused', () => {
  const queue = new PendingReads(100);
  const sink = new Outcomes();
  queue.add(GET, ['a'], sink, 1, 0);
  queue.startRound(0);
  queue.add(GET, ['a'], sink, 2, 0);
  queue.add(GET, ['a'], sink, 3, 50);
  queue.refuseQueued(40, 'no leader is known');
  assert.deepEqual(sink.take(), [[2, 'notDone']]);
  assert.equal(queue.count, 2);
});

test('a read that needs only this replica any more is never late', () => {
  const queue = new PendingReads(100);
  const reasons: string[] = [];
  const sink: ReplySink = {
    settle: (_token, outcome) => {
      reasons.push(outcome instanceof Failure ? outcome.reason : 'answered');
    },
  };
  const store = storeWith('a', '1');
  for (const token of [1, 2]) queue.add(GET, ['a'], sink, token, 0);
  queue.finishRound({ id: queue.startRound(0), index: 1 }, 0);
  queue.run(1, store, CONTEXT, store.work.total);
  queue.add(GET, ['a'], sink, 3, 0);
  queue.startRound(0);
  queue.expire(10);
  while (queue.run(1, store, CONTEXT));
  assert.deepEqual(reasons, ['answered', 'timed out waiting for a quorum', 'answered']);
  assert.equal(queue.cost, 0);
});

test('a read that has waited at its replica takes no others along when it is late', () => {
  for (const isAnswered of [false, true]) {
    const queue = new PendingReads(100);
    const sink = new Outcomes();
    queue.add(GET, ['a'], sink, 1, 1_000);
    queue.add(GET, ['a'], sink, 2, 200);
    queue.startRound(1_000);
    if (isAnswered) queue.finishRound({ id: 100, index: 7 }, 1_001);
    queue.expire(200);
    assert.deepEqual(
      sink.take().map(([token]) => token),
      [2],
    );
    if (!isAnswered) queue.finishRound({ id: 100, index: 7 }, 1_001);
    queue.run(7, storeWith('a', '1'), CONTEXT);
    assert.deepEqual(sink.take(), [[1, '"1"']]);
  }
});

test('short reads share a reading of the clock, but a long one and a new run get their own', () => {
  const queue = new PendingReads(100);
  const store = storeWith('a', '1');
  const mget = commandByName('MGET')?.code ?? assert.fail('MGET exists');
  const times: (number | undefined)[] = [];
  const sink: ReplySink = { settle: (_token, _outcome, endMs) => void times.push(endMs) };
  let readings = 0;
  queue.clock = { nowMs: () => (readings += 1) };
  for (const keyCounts of [[1, 1, 1_000, 1], [1]]) {
    for (const length of keyCounts)
      queue.add(
        mget,
        Array.from({ length }, () => 'a'),
        sink,
        0,
        0,
      );
    queue.finishRound({ id: queue.startRound(0), index: 1 }, 0);
    queue.run(1, store, CONTEXT);
  }
  assert.deepEqual(times, [1, 1, 2, 2, 3]);
});

test('a search waits for its index for 30 s, without a share of the window', () => {
  const caller = new Caller();
  for (let index = 0; index < 300; index += 1) caller.call(`HSET k${index} n 1`);
  caller.call('FT.CREATE idx SCHEMA n NUMERIC');
  const queue = new PendingReads(100);
  const sink = new Outcomes();
  queue.add(commandByName('FT.SEARCH')?.code ?? 0, ['idx', '*'], sink, 1, 0);
  for (const nowMs of [0, 29_999, 30_000]) {
    assert.deepEqual(sink.take(), []);
    queue.clock = { nowMs: () => nowMs };
    queue.retry();
    queue.finishRound({ id: queue.startRound(nowMs), index: 1 }, nowMs);
    queue.run(1, caller.store, CONTEXT);
    assert.equal(queue.cost, 0);
  }
  assert.match(String(sink.take()), /still being built/);
});
