import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OK } from '../../../lib/redis/reply.ts';
import type { Reply } from '../../../lib/redis/reply.ts';
import * as fc from '../../../lib/testing/fast-check.ts';
import { replyOfText, replyText } from './reply-text.ts';
import { anyReply } from './reply.arbitrary.ts';

test('any reply comes back from its text as it was', async () => {
  await fc.assert(
    fc.property(anyReply, (given) => {
      const kept = replyText(given, Number.POSITIVE_INFINITY);
      assert(kept !== undefined);
      assert.deepEqual(replyOfText(kept), given);
      assert.equal(replyText(given, kept.length), kept);
      assert.equal(replyText(given, kept.length - 1), undefined);
    }),
  );
  assert.equal(replyOfText(replyText(OK, 10) ?? ''), OK);
});

test('a reply over the limit is given up early, however long it is', () => {
  const element = 'x'.repeat(1_000);
  let read = 0;
  const counted = Object.assign([], {
    length: 1_000_000,
    *[Symbol.iterator]() {
      for (; read < 1_000_000; read += 1) yield element;
    },
  });
  assert.equal(replyText([element, element], 1_500), undefined);
  assert.equal(replyText(counted as unknown as Reply[], 10_000), undefined);
  assert.ok(read < 20, `${read} elements were looked at`);
});

test('a text that replyText did not give is a bug of ours (reply-text-is-whole)', () => {
  for (const bad of ['', 'x', '$5:', '#1', '_ ', '*2:_']) {
    assert.throws(() => replyOfText(bad), /reply-text-is-whole/, bad);
  }
});
