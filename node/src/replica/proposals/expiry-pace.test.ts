import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EXPIRE_KEYS_MAX } from '../../kv/limits.ts';
import * as fc from '../../../lib/testing/fast-check.ts';
import { ExpiryPace } from './expiry-pace.ts';
import { BATCH_WORK_MAX } from '../limits.ts';

test('short batches delete no keys while an earlier one that does is not applied', () => {
  const pace = new ExpiryPace();
  assert.deepEqual(
    [pace.admits(5, 1, 4), pace.admits(6, 1, 4), pace.admits(7, 1, 4), pace.admits(8, 1, 5)],
    [true, false, false, true],
  );
});

test('however many batches are in flight, they delete keys as fast as their commands can make them', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 0, max: BATCH_WORK_MAX }), { size: 'large' }), (works) => {
      const pace = new ExpiryPace();
      let keys = 0;
      for (const [index, work] of works.entries()) {
        keys += work;
        if (pace.admits(index + 1, work, 0)) keys = Math.max(0, keys - EXPIRE_KEYS_MAX);
        assert(keys < EXPIRE_KEYS_MAX / 2);
      }
    }),
  );
});
