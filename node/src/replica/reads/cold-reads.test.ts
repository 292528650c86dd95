import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandByName } from '../../kv/execution/registry.ts';
import { MemoryRuns, tinyTier } from '../../kv/heap/cold/testing/memory-runs.ts';
import { Store } from '../../kv/store.ts';
import { Caller } from '../../kv/testing/caller.ts';
import { inDatabase } from '../../kv/wrappers/in-database.ts';
import { unpacked } from '../../kv/replies/reply-packer.ts';
import { ReadGuard } from '../apply/read-guard.ts';
import { Failure, type ReplySink } from '../replica-api.ts';
import { PendingReads } from './pending-reads.ts';

const textOf = (name: string): string => name.padEnd(300, '.');

/** Only the keys `hot` and `filler:*` may be in memory. */
function setUp() {
  const runs = new MemoryRuns();
  const tier = tinyTier(0, runs);
  const caller = new Caller(new Store(undefined, 0, tier));
  const { store } = caller;
  caller.words('SET', 'hot', 'before');
  for (const key of ['a', 'b', 'c', 'moved']) caller.words('SET', key, textOf(key));
  caller.words('COPY', 'moved', 'a', 'DB', '1');
  for (let number = 0; number < 1_000; number += 1) {
    caller.words('HSET', 'large', `field:${number}`, textOf(`${number}`));
    caller.words('SET', `filler:${number}`, textOf('filler'));
  }
  for (let number = 0; number < 1_000; number += 1)
    caller.words('SET', `filler:${number}:`, textOf('filler'));
  while (store.reclaimer.reclaim());
  // The cache loses what the writes have read.
  for (let number = 0; number < 2_000; number += 1)
    caller.words('GET', `filler:${number >> 1}${number % 2 === 0 ? '' : ':'}`);
  tier.reader.onFetched = () => undefined;
  runs.blockingReads = 0;
  const queue = new PendingReads(0, new ReadGuard(() => assert.fail('a read has failed')));
  const replies: unknown[] = [];
  const connect = (): ReplySink => ({
    settle: (_, outcome) => replies.push(outcome instanceof Failure ? outcome : unpacked(outcome)),
  });
  const send = (sink: ReplySink, [name = '', ...words]: readonly string[], database = 0): void => {
    const { code, args } = inDatabase(database, 'read', commandByName(name)?.code ?? 0, words);
    queue.add(code, args, sink, 0, 0);
    queue.finishRound({ id: queue.startRound(0), index: 1 }, 0);
    run();
  };
  const run = (): boolean => queue.run(1, store, { nowMs: caller.nowMs, random: 0 });
  const finish = (): void => {
    while (queue.count > 0) {
      runs.completeReads();
      run();
    }
  };
  return { runs, caller, queue, replies, connect, send, finish };
}

test('a cold read holds up the later reads of its connection, but no others, and leaves the window', () => {
  const { runs, caller, queue, replies, connect, send, finish } = setUp();
  const [waiting, other] = [connect(), connect()];
  send(waiting, ['GET', 'a']);
  send(waiting, ['GET', 'hot']);
  send(other, ['GET', 'hot']);
  assert.deepEqual([replies.splice(0), queue.count, queue.cost], [['before'], 2, 0]);
  caller.words('SET', 'hot', 'after');
  finish();
  assert.deepEqual([replies, runs.blockingReads], [[textOf('a'), 'after'], 0]);
});

test('a sink that wraps another one keeps the order of that connection', () => {
  const { replies, connect, send, finish } = setUp();
  const sink = connect();
  send(sink, ['GET', 'a']);
  send({ ...connect(), connection: () => sink }, ['GET', 'hot']);
  finish();
  assert.deepEqual(replies, [textOf('a'), 'before']);
});

test('a read that needs no value does not wait', () => {
  const { runs, replies, connect, send } = setUp();
  for (const name of ['EXISTS', 'PTTL', 'STRLEN']) send(connect(), [name, 'a']);
  assert.deepEqual([replies, runs.pendingReads.length, runs.blockingReads], [[1, -1, 300], 0, 0]);
});

for (const [what, words, database, expected] of [
  ['several keys', ['MGET', 'a', 'none', 'c'], 0, [textOf('a'), null, textOf('c')]],
  ['a field of a large hash', ['HGET', 'large', 'field:77'], 0, textOf('77')],
  ['a key in another database', ['GET', 'a'], 1, textOf('moved')],
  [
    'the declared key of a script',
    ['EVAL_RO', "return redis.call('GET', KEYS[1])", '1', 'b'],
    0,
    textOf('b'),
  ],
] as const) {
  test(`a read of ${what} waits without blocking`, () => {
    const { runs, replies, connect, send, finish } = setUp();
    send(connect(), words, database);
    assert.equal(replies.length, 0);
    finish();
    assert.deepEqual([replies, runs.blockingReads], [[expected], 0]);
  });
}

test('a script reads an undeclared key at once', () => {
  const { runs, replies, connect, send } = setUp();
  send(connect(), ['EVAL_RO', "return redis.call('GET', 'b')", '0']);
  assert.deepEqual([replies, runs.blockingReads], [[textOf('b')], 1]);
});

test('a waiting read sees the flush that has removed its run', () => {
  const { caller, replies, connect, send, finish } = setUp();
  send(connect(), ['GET', 'a']);
  caller.words('FLUSHALL');
  while (caller.store.reclaimer.reclaim());
  finish();
  assert.deepEqual(replies, [null]);
});

test('a read whose fetches always fail ends with a synchronous read', () => {
  const { runs, connect, send, finish } = setUp();
  for (const piece of [...runs.files.values()].flat()) piece.fill('x');
  send(connect(), ['GET', 'a']);
  assert.throws(finish, /a read has failed/);
  assert.equal(runs.blockingReads, 1);
});

test('closing refuses the waiting reads once', () => {
  const { runs, queue, replies, connect, send } = setUp();
  send(connect(), ['GET', 'a']);
  queue.close('stopping');
  runs.completeReads();
  assert.deepEqual(
    [replies, queue.count, queue.hasRunnable],
    [[new Failure('notDone', 'stopping')], 0, false],
  );
});
