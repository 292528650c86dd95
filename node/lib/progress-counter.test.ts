import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Caller } from '../src/kv/testing/caller.ts';
import { evaluate } from '../src/kv/lua/testing/evaluate.ts';
import { PROGRESS_COUNTER } from './progress-counter.ts';

function stepsDuring(work: () => void): number {
  const before = Atomics.load(PROGRESS_COUNTER, 0);
  work();
  return Atomics.load(PROGRESS_COUNTER, 0) - before;
}

test('a script that only computes shows its progress while it runs', () => {
  assert.ok(stepsDuring(() => evaluate('for i = 1, 10000000 do end')) >= 5);
});

test('every call of a script shows progress', () => {
  const caller = new Caller();
  const script = "for i = 1, 100 do redis.call('SET', 'key', i) end";
  assert.ok(stepsDuring(() => caller.words('EVAL', script, '0')) >= 100);
});
