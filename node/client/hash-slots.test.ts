import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keySlot } from '../lib/redis/key-slot.ts';
import { toLatin1 } from './entry.ts';
import { slotOf } from './hash-slots.ts';

test('the client computes the same hash slots as a replica', () => {
  for (const key of [
    '',
    '123456789',
    'a{b}c',
    '{}{a}',
    '}{a',
    '{{a}}',
    'grün'.repeat(50),
    Uint8Array.of(255, 0),
  ])
    assert.equal(slotOf(key), keySlot(toLatin1(key)), String(key));
});
