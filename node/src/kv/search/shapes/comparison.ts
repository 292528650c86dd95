/** The questions from which the relation of two shapes follows. */
import { COST, type Steps } from '../../work/long-work.ts';
import { halfway, normalized, type Point, separation } from './points.ts';
import type { Shape } from './shape.ts';

export type Location = 'inside' | 'boundary' | 'outside';

export interface Comparison {
  /** Whether a vertex of `shape` is inside `around`, or on its boundary. */
  hasVertexIn(shape: Shape, around: Shape): Steps<boolean>;
  /** Whether an edge passes through an edge of the other shape, at a point that is not a vertex. */
  haveCrossing(one: Shape, other: Shape): Steps<boolean>;
  locatePoints(points: readonly Point[], shape: Shape): Steps<Set<Location>>;
  /** The rings must not cross the polygon. Single points of its boundary may go unreported. */
  locateRings(rings: Shape['rings'], polygon: Shape): Steps<Set<Location>>;
}

/** The cost of comparing an edge with a point or with another edge. */
export const EDGE_COST = COST.read / 2;

/**
 * Returns the middle of each part into which the vertices of a polygon that touch an edge divide it. Without
 * crossings, the edge can change its location only at these vertices.
 */
export function middlesOf(from: Point, to: Point, touching: readonly Point[], polygon: Shape): Point[] {
  const stops = [to, ...touching].toSorted((one, other) => separation(from, one) - separation(from, other));
  return stops.map((stop, index) => {
    const middle = halfway(index === 0 ? from : (stops[index - 1] as Point), stop);
    return polygon.isSpherical ? normalized(middle) : middle;
  });
}
