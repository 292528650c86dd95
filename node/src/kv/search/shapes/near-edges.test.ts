import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { NESTED_POLYGONS, polygonText, type Ring } from '../../testing/polygons.ts';
import { Effort, PREPAID, withoutPauses } from '../../work/effort.ts';
import { AllEdges } from './all-edges.ts';
import type { Comparison, Location } from './comparison.ts';
import { NearEdges } from './near-edges.ts';
import { hasRelation, RELATIONS } from './relations.ts';
import { type Shape, toleranceOf } from './shape.ts';
import { parseShape } from './well-known-text.ts';

function shapeFrom(rings: readonly Ring[], isSpherical: boolean): Shape {
  const shape = parseShape(polygonText(rings, isSpherical), isSpherical ? 'SPHERICAL' : 'FLAT');
  fc.pre(shape !== 'a spherical polygon must fit within a hemisphere');
  return typeof shape === 'string' ? assert.fail(shape) : shape;
}

const sidesIn = (locations: Set<Location>): boolean[] => [locations.has('inside'), locations.has('outside')];

/** One point in the wrong place would hide among the others, so the points of each location are asked apart. */
function assertSameAnswers(one: Shape, other: Shape): void {
  const effort = new Effort(PREPAID);
  const all = new AllEdges(toleranceOf(one.ball, other.ball), effort);
  const near = new NearEdges(one, other, effort);
  const answersOf = (comparison: Comparison): unknown[] => [
    withoutPauses(comparison.haveCrossing(one, other)),
    withoutPauses(comparison.hasVertexIn(one, other)),
    sidesIn(withoutPauses(comparison.locateRings(one.rings, other))),
  ];
  assert.deepEqual(answersOf(near), answersOf(all));
  const byLocation = Map.groupBy(
    one.rings.flat(),
    (vertex) => [...withoutPauses(all.locatePoints([vertex], other))][0],
  );
  for (const [location, points] of byLocation)
    assert.deepEqual([...withoutPauses(near.locatePoints(points, other))], [location]);
  for (const relation of RELATIONS)
    assert.equal(
      withoutPauses(hasRelation(one, relation, other, 'near', effort)),
      withoutPauses(hasRelation(one, relation, other, 'all', effort)),
    );
  assert.equal(effort.heldBytes, 0);
}

/** Tiny, ordinary, and on the sphere almost a hemisphere. */
const scale = fc.constantFrom(1e-7, 1, 50);

/** Nothing, distances around the tolerance, and distances that make edges cross. */
const shift = fc.constantFrom(0, 0, 3e-13, -7e-13, 2e-12, -1e-11, 1e-3, -0.02, 0.3);

test('near edges give the answers of all edges, for polygons that are nested, touch or cross', async () => {
  const pair = fc.constantFrom(...Object.values(NESTED_POLYGONS));
  const move = fc.tuple(fc.nat(), shift, shift);
  await fc.assert(
    fc.property(
      fc.record({ pair, vertices: fc.constantFrom(48, 192), scale, isSpherical: fc.boolean() }),
      fc.record({ isSame: fc.boolean(), right: shift, moves: fc.array(move, { maxLength: 3 }) }),
      (setting, { isSame, right, moves }) => {
        const [inner, outer] = setting.pair(setting.vertices);
        const scaled = (rings: readonly Ring[]): Ring[] =>
          rings.map((ring) => ring.map(([x, y]) => [x * setting.scale, y * setting.scale]));
        const moved = scaled(isSame ? outer : inner).map((ring): Ring =>
          ring.map(([x, y], index) => {
            const [, across = 0, up = 0] = moves.find(([at]) => at % ring.length === index) ?? [];
            return [x + right + across, y + up];
          }),
        );
        const [one, other] = [moved, scaled(outer)].map((rings) => shapeFrom(rings, setting.isSpherical));
        assertSameAnswers(one as Shape, other as Shape);
        assertSameAnswers(other as Shape, one as Shape);
      },
    ),
    { numRuns: 60 },
  );
});

test('near edges give the answers of all edges, for rings that cross and retrace themselves', async () => {
  const step = fc.tuple(fc.integer({ min: -2, max: 2 }), fc.integer({ min: -2, max: 2 }));
  const walk = fc.tuple(fc.array(step, { minLength: 20, maxLength: 120, size: 'max' }), fc.nat(8));
  const polygon = fc.array(walk, { minLength: 1, maxLength: 2 });
  await fc.assert(
    fc.property(polygon, polygon, scale, fc.boolean(), (first, second, size, isSpherical) => {
      const [one, other] = [first, second].map((walks) => {
        const rings = walks.map(([steps, start]): Ring => {
          let [x, y] = [start, 0];
          return steps.map(([right, up]) => [((x += right) * size) / 256, ((y += up) * size) / 256]);
        });
        return shapeFrom(rings, isSpherical);
      });
      assertSameAnswers(one as Shape, other as Shape);
    }),
    { numRuns: 100 },
  );
});

for (const [name, pair] of Object.entries(NESTED_POLYGONS))
  test(`${name} with eight times the vertices cost less than twice as much for each`, () => {
    for (const isSpherical of [false, true]) {
      const [small = 0, large = 0] = [768, 8 * 768].map((vertices) => {
        const [inner, outer] = pair(vertices).map((rings) => shapeFrom(rings, isSpherical));
        let cost = 0;
        const effort = new Effort({ ...PREPAID, charge: (more) => (cost += more) });
        assert.ok(withoutPauses(hasRelation(inner as Shape, 'WITHIN', outer as Shape, 'near', effort)));
        return cost / vertices;
      });
      assert.ok(large < 2 * small, `the cost of a vertex rises from ${small} to ${large}`);
    }
  });
