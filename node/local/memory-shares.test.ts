import assert from 'node:assert/strict';
import { test } from 'node:test';
import { divideMemory } from './memory-shares.ts';

const MIB = 1024 * 1024;

test('a cluster leaves room for a standby, shards use that room, and no process gets too little', () => {
  for (const [machine, replicas, all, replica, gateway] of [
    [7_000, 3, 3, 1_000, 500],
    [7_000, 3, 6, 1_000, 500],
    [13_000, 3, 12, 1_000, 500],
    [3_000, 1, 1, 1_000, 500],
    [1_024, 3, 3, 256, 128],
  ] as const) {
    const expected = { replicaBytes: replica * MIB, gatewayBytes: gateway * MIB };
    assert.deepEqual(divideMemory(machine * MIB, replicas, all), expected);
  }
});
