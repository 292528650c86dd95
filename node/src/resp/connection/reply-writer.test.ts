import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Reply, SetReply } from '../../redis/reply.ts';
import { REPLY_BYTES_MAX } from '../limits.ts';
import { ReplyQueue } from './reply-queue.ts';
import { takeReplies } from './reply-writer.ts';

/** Just within the limit without their framing. */
const TEXTS = Array<string>(1024).fill('x'.repeat(REPLY_BYTES_MAX / 1024));

function beginningOf(reply: Reply): string {
  const queue = new ReplyQueue();
  queue.settle(queue.open('exec', 'write', 2, 0, 0), reply);
  return takeReplies(queue, 1024, undefined).slice(0, 1024);
}

test('the error for a reply that is too large to send says that the request was executed', () => {
  for (const reply of [[...TEXTS, 'x'], new SetReply(TEXTS)])
    assert.match(beginningOf(reply), /^-ERR the reply is too large.*this request was executed.*\r\n$/);
});

test('an element that is too large to send becomes that error, and is not cut short', () => {
  assert.match(beginningOf([TEXTS, 1]), /^\*2\r\n-ERR .*this request was executed.*\r\n:1\r\n$/);
});
