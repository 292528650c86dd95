import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BackupSources, isOutvoted } from './backup-choice.ts';

test('a backup is discarded only if a single other digest has more votes', () => {
  for (const votes of ['abb', 'b', 'bc', 'aabbb', 'abbcc'])
    assert.ok(isOutvoted('a', votes.split('')), votes);
  for (const votes of ['', 'aaa', 'aab', 'ab', 'abc', 'aabbc', 'aabcd'])
    assert.ok(!isOutvoted('a', votes.split('')), votes);
});

test('after a failed backup another replica is asked, in whatever order the replicas are found', () => {
  const sources = new BackupSources();
  const next = (order: string): string => {
    const [first = '', ...rest] = order.split('');
    return sources.next([{ endpoint: first }, ...rest.map((endpoint) => ({ endpoint }))]).endpoint;
  };
  assert.deepEqual(['abc', 'bac', 'abc', 'cba', 'ac', 'c'].map(next), ['a', 'b', 'c', 'a', 'c', 'c']);
  sources.succeeded();
  assert.equal(next('cab'), 'c');
});
