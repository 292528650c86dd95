import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { RUNS } from '../../json/testing/documents.arbitrary.ts';
import {
  innerProduct,
  METRICS,
  plainDistance,
  type VectorCase,
  vectorCases,
  vectorText,
} from '../../testing/hard-vectors.ts';
import { DIMENSIONS_MAX } from '../language/limits.ts';
import { DistanceBounds, type VectorShape } from './distance-bounds.ts';

/** Returns a function that bounds the distance of a vector, which it places at an unaligned offset. */
function boundsFrom(shape: VectorShape, query: readonly number[]): (vector: readonly number[]) => number {
  const bounds = DistanceBounds.of(shape, vectorText(shape, query), innerProduct(query, query));
  return (vector) =>
    bounds?.below(Buffer.from(`abc${vectorText(shape, vector)}def`, 'latin1'), 3) ?? -Infinity;
}

function assertBounded({ shape, query, vectors }: VectorCase): void {
  const boundOf = boundsFrom(shape, query);
  for (const vector of vectors) {
    const [bound, distance] = [boundOf(vector), plainDistance(shape, query, vector)];
    assert(bound === -Infinity || bound <= distance, `the bound ${bound} exceeds the distance ${distance}`);
  }
}

test('a bound never exceeds the distance of a hard vector', async () => {
  const dimensions = [1, 2, 3, 5, 7, 8, 15, 16, 17, 33, 127, 768];
  await fc.assert(fc.property(vectorCases(dimensions, 12), assertBounded), { numRuns: 4 * RUNS.numRuns });
});

test('a bound never exceeds the distance in the largest dimensions, where rounding errors add up', async () => {
  await fc.assert(fc.property(vectorCases([DIMENSIONS_MAX - 1, DIMENSIONS_MAX], 4), assertBounded), {
    numRuns: Math.ceil(RUNS.numRuns / 30),
  });
  for (const componentBytes of [4, 8] as const)
    for (const metric of METRICS)
      for (const share of [0.99, 1.01]) {
        // Each square is about half of the gap between 1 and the next number, so every addition errs fully.
        const small = Math.fround(Math.sqrt(share * 2 ** (componentBytes === 4 ? -24 : -53)));
        const vector = Array.from({ length: DIMENSIONS_MAX }, (_, index) => (index < 16 ? 1 : small));
        const query = metric === 'L2' ? vector.map(() => 0) : vector;
        const shape = { componentBytes, dimensions: DIMENSIONS_MAX, metric };
        assertBounded({ shape, query, vectors: [vector, vector.map((component) => -component)] });
      }
});

test('the bounds of ordinary vectors are close to their distances, also if queries take turns', () => {
  const searches = [771, 1, 64, 5].flatMap((dimensions) =>
    METRICS.flatMap((metric) =>
      ([4, 8] as const).map((componentBytes) => {
        const shape = { componentBytes, dimensions, metric };
        const vectorOf = (seed: number): number[] =>
          Array.from({ length: dimensions }, (_, at) =>
            Math.fround(Math.sin(seed * (at + 1)) / Math.sqrt(dimensions)),
          );
        return { shape, vectorOf, boundOf: boundsFrom(shape, vectorOf(1)) };
      }),
    ),
  );
  for (const seed of [2, 3, 4])
    for (const { shape, vectorOf, boundOf } of searches) {
      const gap = plainDistance(shape, vectorOf(1), vectorOf(seed)) - boundOf(vectorOf(seed));
      assert(
        gap >= 0 && gap < (shape.componentBytes === 4 ? 1e-3 : 1e-11),
        `${JSON.stringify(shape)}: ${gap}`,
      );
    }
});
