import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { refused } from './problem.ts';

test('a shard that cannot serve a request yet tells the client when to retry', () => {
  const { status, name, headers, more } = refused(new ErrorReply('CLUSTERDOWN a split has not finished'));
  assert.deepEqual(
    { status, name, headers, more },
    { status: 503, name: 'not-done', headers: { 'Retry-After': '1' }, more: { outcome: 'not-done' } },
  );
});
