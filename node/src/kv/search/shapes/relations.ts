/** Tests the spatial relation of two shapes. */
import type { Effort } from '../../work/effort.ts';
import type { Steps } from '../../work/long-work.ts';
import { AllEdges } from './all-edges.ts';
import type { Comparison } from './comparison.ts';
import { NearEdges } from './near-edges.ts';
import { areApart, isPoint, type Shape, toleranceOf, vertexCount } from './shape.ts';

export const RELATIONS = ['WITHIN', 'CONTAINS', 'INTERSECTS', 'DISJOINT'] as const;

export type Relation = (typeof RELATIONS)[number];

/** Which pairs of edges are compared. This decides the cost, but not the result. */
export type ComparedEdges = 'all' | 'near';

/** For a shape with up to this many vertices, finding the near edges costs more than it saves. */
const SMALL_VERTICES_MAX = 16;

/** A point on the boundary of a polygon intersects it, but is not within it. */
export function* hasRelation(
  one: Shape,
  relation: Relation,
  other: Shape,
  edges: ComparedEdges,
  effort: Effort,
): Steps<boolean> {
  if (areApart(one.ball, other.ball)) return relation === 'DISJOINT';
  const tolerance = toleranceOf(one.ball, other.ball);
  const comparison =
    edges === 'all' || Math.min(vertexCount(one), vertexCount(other)) <= SMALL_VERTICES_MAX
      ? new AllEdges(tolerance, effort)
      : new NearEdges(one, other, effort);
  if (relation === 'WITHIN') return yield* isWithin(comparison, one, other);
  if (relation === 'CONTAINS') return yield* isWithin(comparison, other, one);
  return (yield* intersects(comparison, one, other)) === (relation === 'INTERSECTS');
}

function* intersects(comparison: Comparison, one: Shape, other: Shape): Steps<boolean> {
  return (
    (yield* comparison.hasVertexIn(one, other)) ||
    (yield* comparison.hasVertexIn(other, one)) ||
    (yield* comparison.haveCrossing(one, other))
  );
}

function* isWithin(comparison: Comparison, inner: Shape, outer: Shape): Steps<boolean> {
  if (isPoint(inner)) return (yield* comparison.locatePoints(inner.rings.flat(), outer)).has('inside');
  if (isPoint(outer) || (yield* comparison.haveCrossing(inner, outer))) return false;
  const ofInner = yield* comparison.locateRings(inner.rings, outer);
  if (ofInner.has('outside')) return false;
  if ((yield* comparison.locateRings(outer.rings.slice(1), inner)).has('inside')) return false;
  // A polygon that has only the other's boundary either equals it or fills one of its holes.
  return (
    ofInner.has('inside') || !(yield* comparison.locateRings(outer.rings.slice(0, 1), inner)).has('outside')
  );
}
