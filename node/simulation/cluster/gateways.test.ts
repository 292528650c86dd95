import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runGatewaySeed } from '../gateway/run.ts';

test('connections survive their moves, and a seed repeats exactly, with or without a readable trace', () => {
  const [first, second] = [runGatewaySeed(2), runGatewaySeed(3)];
  for (const { counts } of [first, second]) {
    assert.ok((counts['reply'] ?? 0) >= 100, JSON.stringify(counts));
    assert.ok((counts['connection moved (failure)'] ?? 0) >= 5, JSON.stringify(counts));
  }
  assert.notEqual(first.hash, second.hash);
  assert.deepEqual(
    runGatewaySeed(2, () => undefined),
    first,
  );
});
