import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { Effort, PREPAID, withoutPauses } from '../../work/effort.ts';
import { hasRelation, RELATIONS } from './relations.ts';
import type { Shape } from './shape.ts';
import { parseShape } from './well-known-text.ts';

function relationsOf(one: string, other: string, coordinates: 'FLAT' | 'SPHERICAL'): string {
  const [first, second] = [one, other].map((text) => parseShape(text, coordinates)) as [Shape, Shape];
  return RELATIONS.filter((relation) =>
    withoutPauses(hasRelation(first, relation, second, 'near', new Effort(PREPAID))),
  ).join(' ');
}

type Box = readonly [left: number, bottom: number, right: number, top: number];

const ringOf = ([left, bottom, right, top]: Box): string =>
  `(${left} ${bottom}, ${right} ${bottom}, ${right} ${top}, ${left} ${top}, ${left} ${bottom})`;

/** A rectangle on a small grid, with a hole or a notch if it is large enough, and the cells that it covers. */
const figure = fc
  .tuple(fc.nat(3), fc.nat(3), fc.integer({ min: 1, max: 5 }), fc.integer({ min: 1, max: 5 }), fc.nat(2))
  .map(([left, bottom, width, height, kind]) => {
    const [right, top] = [left + width, bottom + height];
    const isCut = kind > 0 && width > 2 && height > 2;
    const cut: Box = [left + 1, bottom + 1, right - 1, kind === 1 ? top - 1 : top];
    const cells: (readonly [number, number])[] = [];
    for (let x = left; x < right; x += 1)
      for (let y = bottom; y < top; y += 1)
        if (!isCut || x < cut[0] || x >= cut[2] || y < cut[1] || y >= cut[3]) cells.push([x, y]);
    const outline = ringOf([left, bottom, right, top]);
    const notch = `${right - 1} ${top}, ${right - 1} ${bottom + 1}, ${left + 1} ${bottom + 1}, ${left + 1} ${top}`;
    const notched = outline.replace(`, ${left} ${top},`, `, ${notch}, ${left} ${top},`);
    const cutRings = kind === 1 ? `${outline}, ${ringOf(cut)}` : notched;
    return { text: `POLYGON (${isCut ? cutRings : outline})`, cells };
  });

test('polygons that share edges and vertices relate like the cells that they cover', async () => {
  await fc.assert(
    fc.property(figure, figure, (one, other) => {
      const isIn = (inner: typeof one, outer: typeof one): boolean =>
        inner.cells.every(([x, y]) => outer.cells.some(([a, b]) => a === x && b === y));
      const touches = one.cells.some(([x, y]) =>
        other.cells.some(([a, b]) => Math.abs(a - x) <= 1 && Math.abs(b - y) <= 1),
      );
      const holds = [isIn(one, other), isIn(other, one), touches, !touches];
      assert.equal(
        relationsOf(one.text, other.text, 'FLAT'),
        RELATIONS.filter((_, at) => holds[at]).join(' '),
      );
    }),
    { numRuns: 3000 },
  );
});

test('a point on the boundary intersects a polygon, and one in a hole does not', () => {
  const frame = `POLYGON (${ringOf([0, 0, 6, 6])}, ${ringOf([2, 2, 4, 4])})`;
  assert.deepEqual(
    ['1 2', '0 3', '4 4', '3 3', '7 6'].map((point) => relationsOf(`POINT (${point})`, frame, 'FLAT')),
    ['WITHIN INTERSECTS', 'INTERSECTS', 'INTERSECTS', 'DISJOINT', 'DISJOINT'],
  );
  assert.equal(relationsOf('POINT (1 2)', 'POINT (1 2)', 'FLAT'), 'WITHIN CONTAINS INTERSECTS');
});

test('spherical edges are arcs of great circles, also across the date line and around a pole', () => {
  const europe = 'POLYGON ((-25 35, 40 35, 40 70, -25 70, -25 35))';
  const pacific = 'POLYGON ((170 -10, -170 -10, -170 10, 170 10, 170 -10))';
  const arctic = 'POLYGON ((0 70, 120 70, -120 70, 0 70))';
  for (const [one, other, expected] of [
    // Between these corners, the great circle reaches the latitudes 39.7 and 72.9.
    ['POINT (7.5 39)', europe, 'DISJOINT'],
    ['POINT (7.5 72.5)', europe, 'WITHIN INTERSECTS'],
    ['POINT (40 50)', europe, 'INTERSECTS'],
    [europe, europe, 'WITHIN CONTAINS INTERSECTS'],
    ['POINT (180 0)', pacific, 'WITHIN INTERSECTS'],
    ['POINT (0 0)', pacific, 'DISJOINT'],
    ['POLYGON ((179 -20, -179 -20, -179 20, 179 20))', pacific, 'INTERSECTS'],
    ['POLYGON ((13.4 52.5, 13.40001 52.5, 13.4 52.50001))', europe, 'WITHIN INTERSECTS'],
    [arctic, 'POINT (33 90)', 'CONTAINS INTERSECTS'],
    ['POLYGON ((-80 0, 80 0, 0 1))', 'POLYGON ((180 -80, 180 80, 179 0))', 'DISJOINT'],
  ] as const)
    assert.equal(relationsOf(one, other, 'SPHERICAL'), expected, one);
});

test('a malformed shape gets a reason', () => {
  for (const [text, reason] of [
    ['', /must look like/],
    ['POINT (1 2', /must look like/],
    ['POINT (1 2 3)', /'1 2 3' must have two numbers/],
    ['POINT (181 0)', /longitude from -180 to 180/],
    ['POLYGON (1 1, 2 2, 3 1)', /in parentheses/],
    ['POLYGON ((1 1, 2 2, 3 1) (1 1, 2 2, 3 1))', /commas between/],
    ['POLYGON ((1 1, 2 2, 1 1))', /three vertices/],
    ['POLYGON ((0 0, 120 0, -120 0, 0 0))', /hemisphere/],
  ] as const)
    assert.match(parseShape(text, 'SPHERICAL') as string, reason);
  assert.match(parseShape('POINT (inf 0)', 'FLAT') as string, /must not exceed/);
});
