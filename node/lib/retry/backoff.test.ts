import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../testing/fast-check.ts';
import { backoffMs, jittered } from './backoff.ts';

const LIMITS = { initialMs: 50, maxMs: 2_000 };

/** Returns three delays of at most 400 ms, for the random numbers 0, 0.5 and 0.75. */
function jitteredDelays(jitter: 'full' | 'equal'): number[] {
  const numbers = [0, 0.5, 0.75];
  const next = (): number => backoffMs(3, { ...LIMITS, jitter }, () => numbers.shift() ?? Number.NaN);
  return [next(), next(), next()];
}

test('backoffMs() doubles up to its maximum, and needs no random number without jitter', () => {
  const delays = [0, 1, 2, 3, 4, 5, 6, 10_000].map((doublings) =>
    backoffMs(doublings, { ...LIMITS, jitter: 'none' }, () => assert.fail('no jitter')),
  );
  assert.deepEqual(delays, [50, 100, 200, 400, 800, 1_600, 2_000, 2_000]);
});

test('backoffMs() uses one random number, for the whole delay or for its upper half', () => {
  assert.deepEqual(jitteredDelays('full'), [0, 200, 300]);
  assert.deepEqual(jitteredDelays('equal'), [200, 300, 350]);
});

test('backoffMs() never exceeds its maximum', async () => {
  const random = fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true });
  await fc.assert(
    fc.property(fc.nat(), fc.constantFrom('none', 'equal', 'full'), random, (doublings, jitter, drawn) => {
      const delayMs = backoffMs(doublings, { ...LIMITS, jitter }, () => drawn);
      assert.ok(delayMs >= 0 && delayMs <= LIMITS.maxMs);
    }),
  );
});

test('jittered() varies a value in both directions', (t) => {
  const numbers = [0, 0.5, 1];
  t.mock.method(Math, 'random', () => numbers.shift());
  assert.deepEqual([jittered(400, 0.25), jittered(400, 0.25), jittered(400, 0.25)], [300, 400, 500]);
});
