import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { backoffMs, jittered } from './backoff.ts';

const LIMITS = { initialMs: 50, maxMs: 2_000 };

test('backoffMs() doubles up to its maximum, and needs no random number without jitter', () => {
  const delays = [0, 1, 2, 3, 4, 5, 6, 10_000].map((doublings) =>
    backoffMs(doublings, { ...LIMITS, jitter: 'none' }, () => assert.fail('no jitter')),
  );
  assert.deepEqual(delays, [50, 100, 200, 400, 800, 1_600, 2_000, 2_000]);
});

test('backoffMs() uses one random number, for the whole delay or for its upper half', () => {
  const delays = (jitter: 'full' | 'equal'): number[] => {
    const numbers = [0, 0.5, 0.75];
    return [3, 3, 3].map((doublings) =>
      backoffMs(doublings, { ...LIMITS, jitter }, () => numbers.shift() ?? Number.NaN),
    );
  };
  assert.deepEqual(delays('full'), [0, 200, 300]);
  assert.deepEqual(delays('equal'), [200, 300, 350]);
});

test('backoffMs() never exceeds its maximum', () => {
  const random = fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true });
  fc.assert(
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
