import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodePulse, pulseReader } from './pulse-format.ts';

test('pulses are read however the bytes are split, and only the newest of a chunk is reported', () => {
  const pulses = [
    { leader: 7, ticks: 0 },
    { leader: undefined, ticks: 65_535 },
    { leader: 2 ** 48 - 1, ticks: 3 },
  ];
  const bytes = Buffer.concat(pulses.map(encodePulse));
  const read = (...ends: number[]): unknown[] => {
    const received: unknown[] = [];
    const reader = pulseReader((pulse) => received.push(pulse));
    for (const [index, end] of ends.entries()) reader(bytes.subarray(ends[index - 1] ?? 0, end));
    return received;
  };
  assert.deepEqual(read(0, 1, 9, 15, 16, 24), pulses);
  assert.deepEqual(read(23, 24), pulses.slice(1));
});

test('a count of ticks that has wrapped around can be sent', () => {
  assert.equal(encodePulse({ leader: 1, ticks: -2 }).toString('hex'), '010000000000feff');
});
