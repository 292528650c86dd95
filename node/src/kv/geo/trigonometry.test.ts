import assert from 'node:assert/strict';
import { it } from 'node:test';
import * as fc from '../../../lib/testing/fast-check.ts';
import { arcsine, cosine, sine } from './trigonometry.ts';

it('sine, cosine and arcsine are within the last digits of those of this machine', async () => {
  const angles = fc.oneof(
    fc.double({ min: -7, max: 7, noNaN: true }),
    fc.double({ min: -1e9, max: 1e9, noNaN: true }),
  );
  await fc.assert(
    fc.property(angles, fc.double({ min: 0, max: 1, noNaN: true }), (angle, value) => {
      const tolerance = Math.abs(angle) > 100_000 ? Math.abs(angle) * 1e-15 : 5e-16;
      assert.ok(Math.abs(sine(angle) - Math.sin(angle)) <= tolerance);
      assert.ok(Math.abs(cosine(angle) - Math.cos(angle)) <= tolerance);
      assert.ok(Math.abs(arcsine(value) - Math.asin(value)) <= 5e-16);
    }),
    { numRuns: 2_000 },
  );
});
