import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { power } from './power.ts';

test('whole powers are rounded correctly', () => {
  for (let exponent = -307; exponent <= 309; exponent++)
    assert.equal(power(10, exponent), Number(`1e${exponent}`));
  for (let exponent = 0; exponent < 100; exponent++)
    assert.equal(power(-3, exponent), Number((-3n) ** BigInt(exponent)));
});

test('any power differs from that of the platform in the last bit at most', async () => {
  const numbers = fc.oneof(
    fc.double(),
    fc.integer({ min: -9999, max: 9999 }).map((count) => count / 100),
  );
  await fc.assert(
    fc.property(
      numbers.filter((base) => Math.abs(base) !== 1),
      numbers,
      (base, exponent) => {
        const [ours, theirs] = [power(base, exponent), base ** exponent];
        return (
          Object.is(ours, theirs) ||
          Math.abs(ours - theirs) <= Math.abs(theirs) * Number.EPSILON + Number.MIN_VALUE
        );
      },
    ),
    { numRuns: 3000 },
  );
});
