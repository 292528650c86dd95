import assert from 'node:assert/strict';
import { test } from 'node:test';
import { affordableScriptBytes, usableMemoryBytes } from './script-budget.ts';

const MIB = 2 ** 20;

test('a replica can afford what the smaller of its heap and its container allows', () => {
  for (const [heap, memory, affordable] of [
    [96, 128, 16],
    [192, 256, 32],
    [192, 16_384, 32],
    [4096, 256, 32],
    [384, 512, 117],
    [768, 1024, 288],
    [3072, 4096, 1024],
    [49_152, 65_536, 1024],
  ] as const) {
    const usable = usableMemoryBytes({ heapBytes: heap * MIB, memoryBytes: memory * MIB });
    assert.equal(affordableScriptBytes(usable) / MIB, affordable, `heap ${heap} MiB, memory ${memory} MiB`);
  }
});
