import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryBudget } from './budget.ts';

const MIB = 2 ** 20;
const budgetOf = (mebibytes: number) => memoryBudget({ memoryBytes: mebibytes * MIB });

test('a 256Mi pod holds 32 MiB of data, and from 1Gi on 60 % of the limit is for data', () => {
  assert.ok(budgetOf(256).dataBytes >= 32 * MIB);
  for (let limit = 1024; limit < 1024 * 1024; limit = Math.ceil(limit * 1.07))
    assert.ok(budgetOf(limit).dataBytes >= 0.6 * limit * MIB, `${limit} MiB`);
});

test('from 256Mi on, all shares together leave 108 MiB for the runtime, and hold 300 connections', () => {
  for (let limit = 256; limit < 1024 * 1024; limit = Math.ceil(limit * 1.001)) {
    const { limitBytes, logBytes, ...others } = budgetOf(limit);
    const sum = 4 * logBytes + Object.values(others).reduce((a, b) => a + b);
    assert.ok(sum + 108 * MIB <= limitBytes, `${limit} MiB`);
    assert.ok(others.connectionsBytes >= 300 * 8192, `${limit} MiB`);
  }
});

test('a replica with more memory never holds less data', () => {
  for (let limit = 128; limit < 8192; limit += 1)
    assert.ok(budgetOf(limit + 1).dataBytes >= budgetOf(limit).dataBytes, `${limit} MiB`);
});

test('a value of 100 MiB fits a 2Gi replica, and one of 256 MiB a 4Gi replica', () => {
  for (const [limit, value] of [
    [2048, 100],
    [4096, 256],
  ] as const) {
    const { commandBytes, clientsBytes } = budgetOf(limit);
    assert.ok(Math.min(commandBytes, clientsBytes) > value * MIB);
  }
});

test('a small heap limits commands, but not the data, which lies outside of it', () => {
  const budget = memoryBudget({ memoryBytes: 16_384 * MIB, heapBytes: 192 * MIB });
  assert.equal(budget.commandBytes, 32 * MIB);
  assert.ok(budget.dataBytes > 10_000 * MIB);
});
