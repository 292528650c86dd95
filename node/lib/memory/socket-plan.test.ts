import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nextBufferBytes, socketsToReset } from './socket-plan.ts';

const KIB = 1024;
const MIB = 1024 * KIB;

test('buffers shrink with more connections, and to their minimum only if they fill half of the memory', () => {
  for (const [sockets, heldMebibytes, kibibytes] of [
    [0, 0, 4096],
    [5, 0, 4096],
    [20, 0, 1024],
    [21, 0, 512],
    [10_000, 0, 128],
    [5, 21, 128],
    [5, 51, 16],
  ] as const) {
    const usage = { sockets, heldBytes: heldMebibytes * MIB, bufferBytes: 4 * MIB };
    assert.equal(nextBufferBytes(100 * MIB, usage), kibibytes * KIB, `${sockets} hold ${heldMebibytes} MiB`);
  }
});

test('buffers grow again only when there is clearly room', () => {
  const grown = (sockets: number, heldBytes: number, bufferBytes: number): number =>
    nextBufferBytes(100 * MIB, { sockets, heldBytes, bufferBytes });
  assert.deepEqual([grown(20, 0, 512 * KIB), grown(15, 0, 512 * KIB)], [512 * KIB, MIB]);
  assert.deepEqual([grown(15, 45 * MIB, 16 * KIB), grown(15, 30 * MIB, 16 * KIB)], [16 * KIB, 128 * KIB]);
});

test('the longest stall is reset first, then the largest buffers, and never an empty socket', () => {
  const sockets = [
    { name: 'idle', heldBytes: 0, stalledMs: 0 },
    { name: 'small', heldBytes: 10, stalledMs: 0 },
    { name: 'large', heldBytes: 900, stalledMs: 0 },
    { name: 'paused', heldBytes: 500, stalledMs: 100 },
    { name: 'stopped', heldBytes: 50, stalledMs: 9_000 },
  ];
  const names = (excessBytes: number): string[] =>
    socketsToReset(sockets, excessBytes).map(({ name }) => name);
  assert.deepEqual(names(50), ['stopped']);
  assert.deepEqual(names(551), ['stopped', 'paused', 'large']);
  assert.deepEqual(names(Infinity), ['stopped', 'paused', 'large', 'small']);
});
