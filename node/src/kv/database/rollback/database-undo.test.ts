import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { Caller } from '../../testing/caller.ts';

const SMALL_HASHES = 50;

/** The journal keeps four removed bytes as a number, and any others as text. */
const CHANGE = `
  for i = 1, ARGV[1] do
    local text = ARGV[2]:rep(i % 7 == 0 and 600 or i % 7)
    redis.call('RPUSH', 'list', text, text)
    redis.call('LPOP', 'list')
    redis.call('ZADD', 'sorted', #text + ARGV[1], i)
    redis.call('XADD', 'stream', 'MAXLEN', 100, '*', 'field', text)
    redis.call('HSET', 'small:' .. i % ${SMALL_HASHES}, i, ARGV[2])
  end`;

function contentsOf(caller: Caller): Reply[] {
  const hashes = Array.from({ length: SMALL_HASHES }, (_, index) => `HGETALL small:${index}`);
  const reads = [
    'LRANGE list 0 -1',
    'ZRANGE sorted 0 -1 WITHSCORES',
    'XINFO STREAM stream FULL COUNT 0',
    ...hashes,
  ];
  return [caller.store.databases.usedBytes, ...reads.map((line) => caller.call(line))];
}

test('a rollback restores collections after few changes and after many', () => {
  const caller = new Caller();
  assert.equal(caller.words('EVAL', CHANGE, '0', '200', 'a'), null);
  const before = contentsOf(caller);
  for (const count of ['1', '3', '8', '60']) {
    const reply = caller.words('EVAL', `${CHANGE} string.rep('x', 2^29)`, '0', count, 'b');
    assert.ok(reply instanceof ErrorReply && reply.isLimit);
    assert.deepEqual(contentsOf(caller), before, `undo-is-whole: ${count} rounds of changes are undone`);
  }
});
