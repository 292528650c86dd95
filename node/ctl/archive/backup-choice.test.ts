import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isOutvoted } from './backup-choice.ts';

test('a backup is discarded only if a single other digest has more votes', () => {
  for (const votes of ['abb', 'b', 'bc', 'aabbb', 'abbcc'])
    assert.ok(isOutvoted('a', votes.split('')), votes);
  for (const votes of ['', 'aaa', 'aab', 'ab', 'abc', 'aabbc', 'aabcd'])
    assert.ok(!isOutvoted('a', votes.split('')), votes);
});
