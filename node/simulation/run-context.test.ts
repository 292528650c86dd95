import assert from 'node:assert/strict';
import { test } from 'node:test';
import { within } from './run-context.ts';
import { Time } from './runtime/time.ts';

test('a check that has passed is not repeated', () => {
  const time = new Time();
  const results = ['not yet', undefined, 'no longer'];
  within(time, 1_000, 10, () => results.shift());
  assert.deepEqual(results, ['no longer']);
  assert.equal(time.now, 10);
});

test('the last fault is reported when the time is up', () => {
  const time = new Time();
  assert.throws(() => within(time, 30, 10, () => `still failing at ${time.now}`), /still failing at 30$/);
});
