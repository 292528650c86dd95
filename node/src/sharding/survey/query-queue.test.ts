import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { QueryQueue } from './query-queue.ts';

const PATIENCE_MS = 1_000;

function start() {
  const running: { query: string; answer: (value: number) => void }[] = [];
  const run = (query: string): Promise<number> =>
    new Promise((resolve) => void running.push({ query, answer: resolve }));
  const answer = async (index: number, value: number): Promise<void> => {
    running[index]?.answer(value);
    await turn();
  };
  return { queue: new QueryQueue(run, PATIENCE_MS), answer, sent: () => running.map(({ query }) => query) };
}

test('callers share a query only if it begins after they have asked', async () => {
  const { queue, answer, sent } = start();
  const answers = Promise.all(['a', 'a', 'b', 'a', 'b'].map((query) => queue.ask(query)));
  for (const index of [0, 1, 2]) await answer(index, index);
  assert.deepEqual(sent(), ['a', 'a', 'b']);
  assert.deepEqual(await answers, [0, 1, 2, 1, 2]);
});

test('nobody waits for a shard while one of its queries is overdue', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { queue, answer, sent } = start();
  const early = Promise.all([queue.ask('a'), queue.ask('b')]);
  t.mock.timers.tick(PATIENCE_MS);
  assert.deepEqual([await early, await queue.ask('c')], [[undefined, undefined], undefined]);
  await answer(0, 0);
  const late = queue.ask('d');
  await answer(1, 1);
  assert.deepEqual([await late, sent()], [1, ['a', 'd']]);
});

test('large queries fill the queue until one has begun, but an equal one needs no room', async () => {
  const { queue, answer } = start();
  const [first = '', second = '', third = ''] = ['a', 'b', 'c'].map((letter) => letter.repeat(7_000_000));
  const answers = Promise.all(['running', first, second].map((query) => queue.ask(query)));
  assert.deepEqual([queue.hasRoomFor(second), queue.hasRoomFor(third)], [true, false]);
  await answer(0, 0);
  assert.ok(queue.hasRoomFor(third));
  for (const index of [1, 2]) await answer(index, index);
  assert.deepEqual(await answers, [0, 1, 2]);
});
