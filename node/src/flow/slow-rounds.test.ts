import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SlowRounds } from './slow-rounds.ts';

/** Returns how long a round that never ends counts as progress, after a round of the given duration. */
function patienceAfter(roundMs: number): number {
  const rounds = new SlowRounds();
  rounds.tick(0, 1, true);
  for (let waitedMs = 0; ; waitedMs += 100) {
    rounds.tick(roundMs + waitedMs, 2, true);
    if (!rounds.isOnTime) return waitedMs;
  }
}

test('a round gets more time after a slow round, but not after a fast one or an outage', () => {
  assert.deepEqual([10, 400, 2_000, 60_000].map(patienceAfter), [0, 0, 4_000, 0]);
});
