import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KeyedReply, NULL_ARRAY } from '../../../lib/redis/reply.ts';
import { Waiting, type Written } from './testing/waiting.ts';

test('a blocked consumer claims a pending entry as soon as it has been idle for long enough', () => {
  const replica = new Waiting();
  replica.nowMs = 0;
  for (const line of ['XADD s 1 f v', 'XGROUP CREATE s g 0', 'XREADGROUP GROUP g a STREAMS s >'])
    replica.call(line);
  replica.wait('XREADGROUP GROUP g b BLOCK 0 CLAIM 100 STREAMS s >');
  replica.apply();
  replica.clients.work(99, true);
  assert.equal(replica.log.length, 0);
  replica.clients.work(100, true);
  const { code, args } = replica.log.shift() as Written;
  replica.store.executor.execute(code, args, { nowMs: 100, random: 0 });
  assert.deepEqual(replica.answers, [new KeyedReply([['s', [['1-0', ['f', 'v'], 100, 1]]]])]);
});

test('each consumer times out at its own time, also if its claim is due later or it has left', () => {
  const replica = new Waiting();
  replica.nowMs = 0;
  for (const line of ['XADD s 1 f v', 'XGROUP CREATE s g 0', 'XREADGROUP GROUP g a STREAMS s >'])
    replica.call(line);
  for (const timeoutMs of [300, 100, 0, 200, 100, 250])
    replica.wait(`XREADGROUP GROUP g b BLOCK ${timeoutMs} CLAIM 5000 STREAMS s >`);
  replica.apply();
  replica.leave?.();
  const counts = [100, 200, 250, 300].map((nowMs) => {
    replica.clockMs = nowMs;
    replica.apply();
    return replica.answers.splice(0).filter((answer) => answer === NULL_ARRAY).length;
  });
  assert.deepEqual([counts, replica.store.state.waits.size], [[2, 1, 0, 1], 1]);
});
