import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keySlot, SLOT_COUNT } from '../../../lib/redis/key-slot.ts';
import { hashTagFor } from './slot-tags.ts';

test('there is a hash tag for every hash slot', () => {
  const slots = new Set<number>();
  for (let index = 0; index < 2 ** 16; index += 1) {
    const key = String.fromCodePoint(index >> 8, index & 0xff);
    assert.equal(keySlot(`temporary:${hashTagFor(key)}`), keySlot(key));
    slots.add(keySlot(key));
  }
  assert.equal(slots.size, SLOT_COUNT);
});
