import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply, OK, Status } from '../../lib/redis/reply.ts';
import { isSameReply, replyText } from './same-reply.ts';

test('two replies are the same exactly if their texts are', () => {
  const scalars = [null, '', '1', 1, 1n, 2, 'OK', OK, new Status('OK'), new ErrorReply('OK')];
  const replies = [[], ...scalars.flatMap((scalar) => [scalar, [scalar], [1, scalar], [[scalar], 1]])];
  for (const one of replies)
    for (const other of replies) assert.equal(isSameReply(one, other), replyText(one) === replyText(other));
});
