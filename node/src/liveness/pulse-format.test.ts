import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodePulse, pulseReader } from './pulse-format.ts';

test('pulses are read however the bytes are split, and only the newest of a chunk is reported', () => {
  const bytes = Buffer.concat([7, undefined, 2 ** 48 - 1].map(encodePulse));
  const read = (...ends: number[]): unknown[] => {
    const leaders: unknown[] = [];
    const reader = pulseReader((leader) => leaders.push(leader));
    for (const [index, end] of ends.entries()) reader(bytes.subarray(ends[index - 1] ?? 0, end));
    return leaders;
  };
  assert.deepEqual(read(0, 1, 7, 11, 12, 18), [7, undefined, 2 ** 48 - 1]);
  assert.deepEqual(read(17, 18), [undefined, 2 ** 48 - 1]);
});
