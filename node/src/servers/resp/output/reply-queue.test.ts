import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MapReply, SetReply } from '../../../../lib/redis/reply.ts';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { ReplyQueue } from './reply-queue.ts';

const ROUTES = ['server', 'read', 'write', 'readInLog'] as const;

test('replies leave in the order of their requests, whatever the order in which they are known', async () => {
  const step = fc.oneof(fc.constantFrom(...ROUTES), fc.nat({ max: 200 }));
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 300 }), (steps) => {
      const replies = new ReplyQueue();
      const unsettled: { token: number; number: number }[] = [];
      const sent: unknown[] = [];
      let opened = 0;
      for (const each of steps) {
        if (typeof each === 'string') {
          unsettled.push({ token: replies.open('get', each, 2, 0, 10).token, number: opened });
          opened += 1;
        } else if (unsettled.length > 0) {
          const [{ token, number }] = unsettled.splice(each % unsettled.length, 1) as [(typeof unsettled)[0]];
          replies.settle(replies.at(token), number);
        }
        for (let ready = replies.ready(); ready !== undefined; ready = replies.ready()) {
          sent.push(ready.value);
          replies.shift();
        }
      }
      assert.equal(replies.length, opened - sent.length);
      assert.equal(replies.unsettled, unsettled.length);
      assert.deepEqual(
        sent,
        Array.from(sent, (_, index) => index),
      );
    }),
  );
});

test('requests that the replica has not answered are counted, those of the server are not', () => {
  const replies = new ReplyQueue();
  const opened = ROUTES.map((route) => replies.open('get', route, 2, 0, 10));
  const counts = () => [replies.unsettled, replies.reads, replies.writes, replies.requestBytes];
  assert.deepEqual(counts(), [4, 1, 2, 30]);
  for (const reply of opened) replies.settle(reply, null);
  assert.deepEqual(counts(), [0, 0, 0, 0]);
});

test('to settle a request twice, or one whose reply was sent, is a bug', () => {
  const replies = new ReplyQueue();
  const reply = replies.open('get', 'server', 2, 0, 10);
  replies.settle(reply, null);
  assert.throws(() => replies.at(reply.token), /settled once/);
  replies.shift();
  assert.throws(() => replies.at(reply.token), /settled once/);
});

test('maps, sets and popped elements count as memory, and the next such reply is expected to be as long', () => {
  const long = 'x'.repeat(1_000_000);
  for (const [name, route, value] of [
    ['hgetall', 'read', new MapReply([['field', long]])],
    ['spop', 'write', new SetReply([long])],
    ['rpop', 'write', long],
  ] as const) {
    const replies = new ReplyQueue();
    replies.settle(replies.open(name, route, 2, 0, 10), value);
    assert.ok(replies.heldBytes >= long.length, name);
    replies.open(name, route, 2, 0, 10);
    assert.ok(replies.expectedBytes >= long.length, name);
  }
});
